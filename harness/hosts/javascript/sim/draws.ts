/**
 * Random numbers for a simulation. Each consumer has its own stream, derived from the run's seed and a name, so an
 * extra draw in one place does not affect the others. For example, an extra message on one link changes neither other
 * links nor election timeouts.
 *
 * Each draw has a label, so that traces show where two runs diverge.
 */
import type { Branching } from '../../../../nemesis/branching.ts';
import { createGenerator, subSeed } from '../../../../nemesis/random.ts';

/** Returns a random number in [0, 1) that is a multiple of 2⁻³². `label` identifies the call in traces. */
export type RandomDraw = (label: string) => number;

export type TraceListener = (line: string) => void;

export function createRandomDraw(
  seed: number,
  name: string,
  trace: TraceListener | undefined,
  branching?: Branching,
): RandomDraw {
  const generator = createGenerator(subSeed(seed, name), branching);
  if (trace === undefined) return () => (generator.next() >>> 0) / 2 ** 32;
  return (label) => {
    const fraction = (generator.next() >>> 0) / 2 ** 32;
    trace(`draw ${name}: ${label} = ${fraction}`);
    return fraction;
  };
}
