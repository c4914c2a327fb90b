/** Tells the user about a slow step that any run may need, such as the analysis of a large program. */
import { channel } from 'node:diagnostics_channel';

/** A channel also connects two instances of this module. */
const slowSteps = channel('faultline:slow-step');

export const announceSlowStep = (text: string): void => slowSteps.publish(text);

/** Calls `listener` once for each text, until the returned function is called. */
export function onSlowStep(listener: (text: string) => void): () => void {
  const told = new Set<unknown>();
  const tell = (text: unknown): void => {
    if (!told.has(text)) listener(String(text));
    told.add(text);
  };
  slowSteps.subscribe(tell);
  return () => slowSteps.unsubscribe(tell);
}
