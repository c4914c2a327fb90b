/**
 * Checks change streams: every stream delivers every change from its starting position, once, in order and at the position
 * that its writer was told. `docs/reference/checks.md` has the operations, and `README.md` the rules.
 *
 * Holds all events in memory. `details`: `BreachDetails` if the verdict is invalid.
 */
import { getOwnProperty } from '../../history/json.ts';
import type { Op } from '../../history/op.ts';
import { resultForBreaches, type RuleViolation } from '../breaches.ts';
import { SUSPECT, TOO_FEW_OPERATIONS, UNFINISHED, valid, type Conclusion } from '../conclusion.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { Pairing } from '../pairing.ts';
import { FaultLog, wasActive } from '../run/faults.ts';
import type { Checker, CheckResult } from '../types.ts';
import { plural } from '../../history/wording.ts';
import { ChangeTracker } from './changes.ts';
import { parseItems, parsePosition, type StreamItem } from './items.ts';
import { Stream, type Delivery, type StreamCheckContext } from './stream.ts';

const WRITE_FUNCTIONS = ['put', 'delete', 'batch'];
export const WATCH_FUNCTIONS = [...WRITE_FUNCTIONS, 'trim', 'open', 'poll', 'close'];

/**
 * An operation on a stream. `op` and `end` are the op indices of its invocation and completion. A poll without `items`
 * has an unknown outcome.
 */
type StreamOperation = { readonly stream: string; readonly op: number; readonly end: number } & (
  | { readonly f: 'open'; readonly from: number }
  | { readonly f: 'poll'; readonly items: readonly StreamItem[] | undefined }
  | { readonly f: 'close' }
);

export interface WatchOptions {
  /** Defaults to `exactly-once`. */
  readonly delivery?: Delivery | undefined;
}

interface StreamSummary {
  readonly streams: readonly Stream[];
  /** The streams that the final reads polled. */
  readonly finalStreams: ReadonlyMap<string, Stream>;
  /** For each stream, the op indices of its opening and of the end of its last successful poll. */
  readonly spans: readonly (readonly [from: number, until: number])[];
  /** A poll that returned items of a stream whose start is not known. */
  readonly stray: StreamOperation | undefined;
}

export class WatchChecker implements Checker {
  readonly #delivery: Delivery;
  readonly #faults = new FaultLog();
  readonly #pairing = new Pairing();
  readonly #breaches: RuleViolation[] = [];
  readonly #changes = new ChangeTracker((breach) => this.#breaches.push(breach));
  readonly #streamOperations: StreamOperation[] = [];
  /** The position of each trim that has not failed, by invocation. */
  readonly #trimPositions = new Map<number, number>();
  #finalReads = Infinity;
  #problem: MalformedOpError | undefined;

  constructor({ delivery = 'exactly-once' }: WatchOptions = {}) {
    this.#delivery = delivery;
  }

  push(op: Op): void {
    this.#faults.push(op);
    if (op.process === 'runner' && op.f === 'final-reads') this.#finalReads = op.index;
    const paired = this.#pairing.push(op);
    if (paired === undefined || this.#problem !== undefined) return;
    try {
      if (paired.kind === 'invoked') this.#onInvocation(op);
      else this.#onCompletion(paired.invocation, op);
    } catch (error) {
      if (!(error instanceof MalformedOpError)) throw error;
      this.#problem = error;
    }
  }

  finish(): CheckResult {
    if (this.#problem !== undefined)
      return createCheckResult(this.#problem.conclusion, this.#problem.message);
    const events = this.#recordPolledEvents();
    const { streams, finalStreams, spans, stray } = this.#followStreams();
    if (this.#breaches.length > 0) return resultForBreaches('watch', this.#breaches);
    if (events === 0) return createCheckResult(TOO_FEW_OPERATIONS, 'no stream delivered an event');
    if (stray !== undefined)
      return createCheckResult(
        SUSPECT,
        `op ${stray.op} received from stream ${stray.stream}, but no \`open\` of it had succeeded`,
      );
    const last = this.#changes.highestAcknowledged?.position ?? -Infinity;
    const laggingStream = [...finalStreams].find(
      ([, { isOpen, nextPosition }]) => isOpen && nextPosition <= last,
    );
    if (laggingStream !== undefined)
      return createCheckResult(
        UNFINISHED,
        `stream ${laggingStream[0]} had not received position ${last} by the end of the run`,
      );
    if (
      this.#finalReads < Infinity &&
      ![...finalStreams.values()].some(({ nextPosition }) => nextPosition > last)
    )
      return createCheckResult(UNFINISHED, `no stream had received position ${last} by the end of the run`);
    const faults = this.#faults.faults.filter(wasActive);
    if (
      faults.length > 0 &&
      !faults.some(({ index }) => spans.some(([from, until]) => from < index && index < until))
    )
      return createCheckResult(TOO_FEW_OPERATIONS, 'no stream was open when a fault began');
    const changes = plural(this.#changes.knownPositions.size, 'change');
    const repeats = streams.reduce((sum, stream) => sum + stream.redeliveryCount, 0);
    const gaps = streams.reduce((sum, stream) => sum + stream.excusedGaps, 0);
    const excused = gaps > 0 && `with ${plural(gaps, 'gap')} after a poll of unknown outcome`;
    const deliveryText = {
      'exactly-once': `in order and ${excused || 'without gaps'}`,
      'at-least-once': `${excused || 'without gaps'} and with ${plural(repeats, 'repeat')}`,
      latest: `in order and ${excused || 'with the last change of each key'}`,
    }[this.#delivery];
    return createCheckResult(
      valid(events),
      `${plural(streams.length, 'stream')} delivered ${plural(events, 'event')} of ${changes}, ${deliveryText}`,
    );
  }

  #onInvocation(invocation: Op): void {
    const { f, index, value } = invocation;
    if (!WATCH_FUNCTIONS.includes(f))
      throw new MalformedOpError(invocation, `expected ${WATCH_FUNCTIONS.join(', ')}`);
    if (WRITE_FUNCTIONS.includes(f)) this.#changes.onInvocation(invocation);
    else if (f === 'trim')
      this.#trimPositions.set(index, parsePosition(value) ?? throwMalformed(invocation, 'a position'));
  }

  #onCompletion(invocation: Op, completion: Op): void {
    const { f, key = '', index, value } = invocation;
    const isOk = completion.type === 'ok';
    const step = { stream: key, op: index, end: completion.index };
    if (WRITE_FUNCTIONS.includes(f)) this.#changes.onCompletion(invocation, completion);
    // Any other operation that failed had no effect.
    else if (completion.type === 'fail') this.#trimPositions.delete(index);
    else if (f === 'close') this.#streamOperations.push({ ...step, f });
    else if (f === 'open' && isOk) {
      const from =
        parsePosition(getOwnProperty(value, 'from')) ?? throwMalformed(invocation, '{ from: position }');
      this.#streamOperations.push({ ...step, f, from });
    } else if (f === 'poll') {
      const expected = 'a list of events, lists of events, { progress } or { ended }';
      const items = isOk ? (parseItems(completion.value) ?? throwMalformed(completion, expected)) : undefined;
      this.#streamOperations.push({ ...step, f, items });
    }
  }

  /** Records the events that the polls returned as known changes, and returns their number. */
  #recordPolledEvents(): number {
    let count = 0;
    for (const step of this.#streamOperations) {
      const items = step.f === 'poll' ? (step.items ?? []) : [];
      for (const event of items.flatMap((item) => ('length' in item ? item : []))) {
        this.#changes.recordEvent(event, step.op, step.end);
        count++;
      }
    }
    return count;
  }

  #followStreams(): StreamSummary {
    const trims = [...this.#trimPositions];
    const store: StreamCheckContext = {
      delivery: this.#delivery,
      knownChanges:
        this.#delivery === 'latest'
          ? this.#changes.latestChanges()
          : [...this.#changes.knownPositions.values()].sort((a, b) => a.position - b.position),
      wasTrimmed: (position, index) =>
        trims.findLast(([op, trimmed]) => op < index && trimmed >= position) !== undefined,
      onBreach: (breach) => this.#breaches.push(breach),
    };
    const open = new Map<string, Stream>();
    const finalStreams = new Map<string, Stream>();
    const spans = new Map<Stream, readonly [number, number]>();
    const opened = new Set<string>();
    let stray: StreamOperation | undefined;
    // A poll may return before the `open` that it overlaps, so an `open` counts from its invocation.
    const startOf = (step: StreamOperation): number => (step.f === 'open' ? step.op : step.end);
    for (const step of this.#streamOperations.toSorted((a, b) => startOf(a) - startOf(b))) {
      const stream = open.get(step.stream);
      if (step.f === 'open') {
        const openedStream = new Stream(step.stream, step.from, step.op, store);
        open.set(step.stream, openedStream);
        opened.add(step.stream);
        spans.set(openedStream, [step.op, step.op]);
      } else if (step.f === 'close') open.delete(step.stream);
      else if (step.items === undefined) stream?.recordLostPoll();
      else if (stream !== undefined) {
        for (const item of step.items) stream.checkItem(item, step.op, step.end);
        spans.set(stream, [spans.get(stream)![0], step.end]);
        if (step.op > this.#finalReads) finalStreams.set(step.stream, stream);
      } else if (step.items.length > 0 && !opened.has(step.stream)) stray ??= step;
    }
    return { streams: [...spans.keys()], finalStreams, spans: [...spans.values()], stray };
  }
}

function throwMalformed(op: Op, expected: string): never {
  throw new MalformedOpError(op, `expected ${expected}`);
}

function createCheckResult(conclusion: Conclusion, summary: string): CheckResult {
  return { checker: 'watch', ...conclusion, summary, details: null };
}
