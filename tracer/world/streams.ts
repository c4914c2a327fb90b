/** The random streams of a run. Each kind of decision has its own, so that adding one does not shift the others. */
import type { Branching } from '../../nemesis/branching.ts';
import { createRandom, subSeed, type Random } from '../../nemesis/random.ts';

/** To add a stream, add its name here. Each process also has a stream of random bytes (`Process.random`). */
const STREAM_NAMES = [
  /** The thread of each step. */
  'threads',
  /** How late timed waits end. */
  'slack',
  /** How long syncs take. */
  'syncs',
  /** Losses and delays on slow links. */
  'links',
  /** The number of processors. */
  'processors',
  /** Where and for how long threads are held. */
  'holds',
  /** Which file calls and TCP data are late. */
  'events',
  /** Which waits end spuriously. */
  'wakeups',
] as const;

export type RandomStreams = Readonly<Record<(typeof STREAM_NAMES)[number], Random>>;

export function createRandomStreams(seed: number, branching: Branching | undefined): RandomStreams {
  return Object.fromEntries(
    STREAM_NAMES.map((name) => [name, createRandom(subSeed(seed, name), branching)]),
  ) as RandomStreams;
}
