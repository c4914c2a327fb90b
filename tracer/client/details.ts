/**
 * A *detail* is a stack, a source line or coverage. It comes from the private structures of a runtime or a compiler, which
 * change between releases. A failure to read one must not change the verdict, so it only leaves a sentence in the run's summary.
 */

/** By the name of the detail. */
const reasons = new Map<string, string>();

/** Returns undefined if `read` throws. `name` completes "could not read". */
export function readDetail<Detail>(name: string, read: () => Detail): Detail | undefined {
  try {
    return read();
  } catch (error) {
    return noteMissingDetail(name, error instanceof Error ? error.message : String(error));
  }
}

export function noteMissingDetail(name: string, reason: string): undefined {
  if (!reasons.has(name)) reasons.set(name, reason.split('\n', 1)[0]!);
}

/** Returns a sentence for each detail that was missing since the last call, or undefined if none was. */
export function takeMissingDetails(): readonly string[] | undefined {
  const sentences = [...reasons].map(([name, reason]) => `could not read ${name}: ${reason}`);
  reasons.clear();
  return sentences.length > 0 ? sentences : undefined;
}
