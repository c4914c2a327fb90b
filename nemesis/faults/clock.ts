/**
 * Skews node clocks: ahead or behind (`bump`), too fast or too slow (`drift`), or jumping back and forth (`strobe`).
 * Only clock readings are affected, not timers.
 *
 * Observed by reading the clocks. While the fault is active, each responding clock must show the combined skew of all
 * lanes, and afterwards only the skew of the other lanes. Nodes that are down or paused throughout give no evidence.
 */
import { z } from 'zod';
import type { Json, NodeId } from '../../systems/contract.ts';
import type { Clock } from '../clock.ts';
import type { Span, Target, Timing } from '../entry.ts';
import { effectFields, type Fault, type StartOptions } from '../fault.ts';
import { errorText, type ReleaseHold } from '../holds.ts';
import type { Skew } from '../host.ts';
import { targetsInStates, targetText } from './node-fault.ts';
import { randomDuration, type Random } from '../random.ts';

/** Defaults for the mode-specific parameters of an entry. */
export const CLOCK_DEFAULTS = { offset: fixedSpan(500), drift: fixedSpan(0.02), period: 200 } as const;
/** Tolerance of a clock reading: an absolute part in ms plus a fraction of the requested skew. */
const READING_TOLERANCE = { ms: 1, share: 0.1 } as const;

/** Smallest detectable clock error, in ms. */
const MIN_DETECTABLE_MS = 1;

export interface ClocksEntry {
  readonly fault: 'clock';
  readonly target: Target;
  readonly timing: Timing;
}

/** Sets clocks `offset` ms ahead (behind if negative). The offset is chosen at random for each node. */
export interface BumpEntry extends ClocksEntry {
  readonly mode: 'bump';
  readonly offset: Span;
}

/**
 * Clocks gain the fraction `drift` of elapsed time (or lose it if negative); 0.01 is 10 ms per second. The drift is
 * chosen at random for each node.
 */
export interface DriftEntry extends ClocksEntry {
  readonly mode: 'drift';
  readonly drift: Span;
}

/** Clocks jump by `offset` ms and back again, every `period` ms. */
export interface StrobeEntry extends ClocksEntry {
  readonly mode: 'strobe';
  readonly offset: Span;
  readonly period: number;
}

type ClockEntry = BumpEntry | DriftEntry | StrobeEntry;

const { about, nodes } = effectFields;
const effectSchema = z
  .strictObject({
    fault: z.literal('clock'),
    about,
    nodes,
    /** The skew of each node. */
    skews: z
      .record(z.string(), z.strictObject({ offset: z.number(), rate: z.number().positive() }).readonly())
      .readonly(),
    /** Interval between strobe jumps in ms, or 0 for no strobe. */
    period: z.number().nonnegative(),
  })
  .readonly();

type SkewsByNode = z.infer<typeof effectSchema>['skews'];

export const clock: Fault<ClockEntry, z.infer<typeof effectSchema>> = {
  name: 'clock',
  about: 'shift the clocks of nodes, change their speed, or make them jump back and forth',
  parameters: [
    { name: 'target', about: 'which nodes' },
    { name: 'mode', about: 'bump: shift by offset; drift: run fast or slow; strobe: jump back and forth' },
    { name: 'offset', about: 'clock offset for bump and strobe; negative values set the clock back' },
    { name: 'drift', about: 'change in clock speed; negative values slow the clock down' },
    { name: 'period', about: 'time between the jumps of a strobe' },
  ],
  defaults: { target: 'one', mode: 'bump', offset: CLOCK_DEFAULTS.offset, every: 10_000, for: 3000 },
  needs: ['skew', 'clockError', 'state'],
  effect: effectSchema,
  recordedParameters: (entry) => ({
    target: targetText(entry.target),
    mode: entry.mode,
    ...(entry.mode === 'drift' ? { drift: spanToJson(entry.drift) } : { offset: spanToJson(entry.offset) }),
    ...(entry.mode === 'strobe' && { period: entry.period }),
  }),

  async resolveEffect(entry, options) {
    const hit = await targetsInStates(entry.target, ['up', 'paused', 'down'], options);
    if ('skipped' in hit) return hit;
    const { nodes } = hit;
    const skews: SkewsByNode = Object.fromEntries(
      nodes.map((node) => [
        node,
        entry.mode === 'drift'
          ? { offset: 0, rate: 1 + drawDrift(entry.drift, options.random) }
          : { offset: drawOffset(entry.offset, options.random), rate: 1 },
      ]),
    );
    const description = `${entry.mode} ${nodes.map((node) => `${node} ${skewText(skews[node]!)}`).join(' ')}`;
    const period = entry.mode === 'strobe' ? entry.period : 0;
    return { effect: { fault: 'clock', about: description, nodes, skews, period } };
  },

  async start({ nodes, skews, period }, options) {
    const { holds } = options;
    const skewed = nodes.map((node) => {
      const skew = skews[node];
      if (skew === undefined) throw new Error(`no clock skew is defined for ${node}`);
      return { node, skew };
    });
    const strobe = new Strobe(() => holds.skew(skewed), period, options.clock);
    const requested = options.clock.now();
    await strobe.start();
    // A busy node starts to drift up to this many ms later than requested, and then stays behind the expected error.
    const delay = options.clock.now() - requested;
    const slackOf = (node: NodeId): number => delay * Math.abs(skews[node]!.rate - 1);
    const first = await readClocks(nodes, options);
    let last: readonly ClockReading[] = [];
    let after: readonly ClockReading[] = [];
    return {
      targets: nodes,
      async stop() {
        try {
          await strobe.settle();
          last = await readClocks(nodes, options);
        } finally {
          await strobe.stop();
        }
        after = await readClocks(nodes, options);
      },
      observe() {
        const all = [...first, ...last, ...after];
        const wrongReadings = all.filter((reading) => !isWithinTolerance(reading, slackOf(reading.node)));
        const problem = all.find((reading) => reading.problem !== undefined)?.problem;
        const evidence = {
          skewed: readingsAsJson(last),
          after: readingsAsJson(after),
          ...(period > 0 && { jumps: strobe.jumps }),
          ...(wrongReadings.length > 0 && {
            wrong: wrongReadings.map(({ node, error, wanted }) => ({ node, error: error ?? null, wanted })),
          }),
          ...(problem !== undefined && { error: problem }),
        };
        const telling = [...first, ...last].filter(isDetectable);
        if (telling.length === 0 && wrongReadings.length === 0 && problem === undefined) {
          return { observed: false, idle: true, evidence };
        }
        const observed =
          problem === undefined && wrongReadings.length === 0 && telling.some(showsExpectedError);
        return { observed, evidence };
      },
    };
  },
};

/** Alternately applies and releases a clock skew. With a period of 0, applies the skew once. */
class Strobe {
  readonly #acquireHold: () => Promise<ReleaseHold>;
  readonly #period: number;
  readonly #clock: Clock;
  readonly #stopController = new AbortController();
  #releaseHold: ReleaseHold | undefined;
  #jumpLoop: Promise<void> = Promise.resolve();
  #failure: unknown;
  /** Number of clock jumps in either direction. */
  jumps = 0;

  constructor(acquireHold: () => Promise<ReleaseHold>, period: number, clock: Clock) {
    this.#acquireHold = acquireHold;
    this.#period = period;
    this.#clock = clock;
  }

  async start(): Promise<void> {
    await this.#applySkew();
    if (this.#period > 0)
      this.#jumpLoop = this.#alternateSkews().catch((error: unknown) => void (this.#failure = error));
  }

  /** Stops jumping and leaves the clocks skewed. */
  async settle(): Promise<void> {
    // Pass a reason, or `abort()` allocates a stack trace.
    if (this.#period > 0) this.#stopController.abort('over');
    await this.#jumpLoop;
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#releaseHold === undefined) await this.#applySkew();
  }

  async stop(): Promise<void> {
    await this.#releaseSkew();
  }

  async #alternateSkews(): Promise<void> {
    const { signal } = this.#stopController;
    for (;;) {
      await this.#clock.sleepUntil(this.#clock.now() + this.#period, signal);
      if (signal.aborted) return;
      if (this.#releaseHold === undefined) await this.#applySkew();
      else await this.#releaseSkew();
    }
  }

  async #applySkew(): Promise<void> {
    this.#releaseHold = await this.#acquireHold();
    this.jumps++;
  }

  async #releaseSkew(): Promise<void> {
    await this.#releaseHold?.();
    this.#releaseHold = undefined;
    this.jumps++;
  }
}

/** A node's measured (`error`) and expected (`wanted`) clock error, in ms ahead of the true time. */
interface ClockReading {
  readonly node: NodeId;
  /** Undefined if the node did not respond. */
  readonly error: number | undefined;
  /** Error message if reading the clock failed. */
  readonly problem?: string;
  readonly wanted: number;
}

function readClocks(
  nodes: readonly NodeId[],
  { host, holds }: StartOptions,
): Promise<readonly ClockReading[]> {
  const read = async (node: NodeId): Promise<ClockReading> => {
    const before = holds.clockError(node);
    try {
      const error = host.state(node) === 'up' ? await host.clockError?.(node) : undefined;
      return { node, error, wanted: clampToExpected(error, [before, holds.clockError(node)]) };
    } catch (cause) {
      return { node, error: undefined, problem: errorText(cause), wanted: before };
    }
  };
  return holds.whileClocksStay(() => Promise.all(nodes.map(read)));
}

/** Clamps the measured error to the range between the errors expected before and after the reading. */
function clampToExpected(error: number | undefined, [before, after]: readonly [number, number]): number {
  return error === undefined
    ? after
    : Math.min(Math.max(before, after), Math.max(Math.min(before, after), error));
}

/** Returns whether the reading is missing or within the tolerance, plus `slack` ms, of the expected error. */
function isWithinTolerance({ error, wanted }: ClockReading, slack: number): boolean {
  const tolerance = READING_TOLERANCE.ms + Math.abs(wanted) * READING_TOLERANCE.share + slack;
  return error === undefined || Math.abs(error - wanted) <= tolerance;
}

/**
 * Returns whether the node responded and its expected error is large enough to detect. Lanes can cancel each other out,
 * and a drift starts small.
 */
function isDetectable({ error, wanted }: ClockReading): boolean {
  return error !== undefined && Math.abs(wanted) >= MIN_DETECTABLE_MS;
}

/** Returns whether the reading differs from the expected error by less than half of that error. */
function showsExpectedError({ error = 0, wanted }: ClockReading): boolean {
  return Math.abs(error - wanted) < Math.abs(wanted) / 2;
}

function readingsAsJson(readings: readonly ClockReading[]): { readonly [node: NodeId]: Json } {
  return Object.fromEntries(
    readings.map(({ node, error }) => [node, error === undefined ? null : Math.round(error * 1000) / 1000]),
  );
}

/** Picks a random offset. An offset of 0 is replaced by the end of the span that is farther from 0. */
function drawOffset(offset: Span, random: Random): number {
  const drawnOffset = randomDuration(offset, random);
  return drawnOffset === 0 ? largestMagnitude(offset) : drawnOffset;
}

function drawDrift(drift: Span, random: Random): number {
  const steps = 10_000;
  const drawnDrift = drift.min + ((drift.max - drift.min) * random.int(steps + 1)) / steps;
  return Math.abs(drawnDrift) < 1e-6 ? largestMagnitude(drift) : drawnDrift;
}

function largestMagnitude({ min, max }: Span): number {
  return Math.abs(min) > Math.abs(max) ? min : max;
}

function spanToJson({ min, max }: Span): Json {
  return min === max ? min : { min, max };
}

function fixedSpan(value: number): Span {
  return { min: value, max: value };
}

/** Formats a skew, such as `+500 ms` or `−2 %`. */
export function skewText({ offset, rate }: Skew): string {
  if (rate === 1) return `${offset < 0 ? '−' : '+'}${Math.abs(offset)} ms`;
  return `${rate < 1 ? '−' : '+'}${Number((Math.abs(rate - 1) * 100).toPrecision(3))} %`;
}
