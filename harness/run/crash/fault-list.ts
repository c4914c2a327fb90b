/**
 * Lists the faults to try on a seed, one for each distinct state, simplest first.
 *
 * The tiers take turns, so that a long run gets some of each: crashes between calls, crashes within writes, disk errors,
 * and ever finer losses of power. The first batch ends with the tiers. Later batches go on through all combinations.
 */
import { setImmediate } from 'node:timers/promises';
import type { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import type { DiskError, Stop } from '../../../platform/disk/log/operations.ts';
import { byVariety, inTurns } from '../../../platform/disk/log/order.ts';
import { crashStops, lossStops, type StopList } from '../../../platform/disk/log/stops.ts';
import { addedPages } from '../../../platform/disk/space.ts';
import type { Fault, FaultName, Interruption } from '../../store/crash.ts';
import type { LoggedRun, StoppedRun } from './logged-run.ts';
import type { Trials } from './trials.ts';

const STATES_PER_BATCH = 1000;
/** The most second faults that are listed for one first fault. */
const MAX_FOLLOW_UPS = 60;
/** A list gives up on filling a batch after this many candidates for each place, because most are duplicates. */
const CANDIDATES_PER_STATE = 10;
const TURNS_PER_BATCH = 8;
/** If no more states remain after the tiers, the first batch takes them too. */
const FEW_REMAINING = 256;
/** JSON has no infinity. */
const COUNTLESS = 1e9;

export interface ListedFault {
  readonly fault: Fault;
  /** Equal for faults that lead to the same state. */
  readonly key: string;
}

export interface Batch {
  readonly faults: readonly ListedFault[];
  /** An upper bound for the number of states that no batch so far has listed, up to `COUNTLESS`. */
  readonly remaining: number;
}

interface FaultSource extends Pick<StopList, 'remaining'> {
  readonly tiers: readonly Iterable<Fault>[];
  readonly rest: Iterable<Fault>;
}

export class FaultList {
  readonly #sources: readonly FaultSource[];
  readonly #keyOf: (fault: Fault) => string;
  readonly #size: number;
  readonly #tiers: Iterator<Fault, undefined>;
  readonly #rest: Iterator<Fault, undefined>;
  readonly #seen: Set<string>;
  readonly #batches: Promise<Batch>[] = [];

  /** The states of the `judged` faults are left out. */
  constructor(
    sources: readonly FaultSource[],
    keyOf: (fault: Fault) => string,
    judged: readonly Fault[],
    size: number,
  ) {
    this.#sources = sources;
    this.#keyOf = keyOf;
    this.#size = size;
    this.#tiers = inTurns(
      sources.flatMap(({ tiers }) => tiers),
      Math.ceil(size / TURNS_PER_BATCH),
    );
    this.#rest = inTurns(sources.map(({ rest }) => rest));
    this.#seen = new Set(judged.map(keyOf));
  }

  batch(number: number, signal?: AbortSignal): Promise<Batch> {
    while (this.#batches.length <= number) {
      const previous = this.#batches.at(-1);
      this.#batches.push(
        previous?.then(() => this.#nextBatch(true, signal)) ?? this.#nextBatch(false, signal),
      );
    }
    return this.#batches[number]!;
  }

  async #nextBatch(isExhaustive: boolean, signal: AbortSignal | undefined): Promise<Batch> {
    const faults: ListedFault[] = [];
    const remaining = (): number => this.#sources.reduce((sum, source) => sum + source.remaining(), 0);
    for (let count = 0; faults.length < this.#size && count < this.#size * CANDIDATES_PER_STATE; count++) {
      const fault =
        this.#tiers.next().value ??
        (isExhaustive || remaining() <= FEW_REMAINING ? this.#rest.next().value : undefined);
      if (fault === undefined) break;
      const key = this.#keyOf(fault);
      if (!this.#seen.has(key)) faults.push({ fault, key });
      this.#seen.add(key);
      await setImmediate(undefined, { signal });
    }
    return { faults, remaining: Math.min(COUNTLESS, remaining()) };
  }
}

export function faultsOfSeed(trials: Trials, names: readonly FaultName[]): FaultList {
  const { normal } = trials;
  const [crashes = [], losses = []] = stopSources(normal.history, names, (stop) => ({ stop }));
  const errors = names.includes('disk') ? errorSource(normal.history) : [];
  // Seeds whose normal runs are alike are taken to handle errors alike.
  const run = `${trials.keyOf([normal.stoppedAt()])} ${normal.shapeUntil(Infinity)}`;
  const keyOf = ({ error, stop }: Fault): string =>
    error ? `${run} ${Object.values(error).join()}` : trials.keyOf([normal.stoppedAt(stop)]);
  return new FaultList([crashes, errors, losses].flat(), keyOf, [], STATES_PER_BATCH);
}

/** Lists the power losses after a failed sync, whose data only they reveal to be lost. */
export function faultsAfterFailedSync(trials: Trials, fault: Fault, run: LoggedRun): FaultList {
  const { history, firstError } = run;
  const stops = lossStops(history, firstError + 1);
  const atEnd = { moment: history.end, lost: [{ from: 0, node: history.operations[firstError]!.node }] };
  const source = asFaults(
    { ...stops, tiers: [[atEnd, { ...atEnd, keepsSizes: true }], ...stops.tiers] },
    'power-loss',
    (stop) => ({
      ...fault,
      stop,
    }),
  );
  return new FaultList([source], ({ stop }) => trials.keyOf([run.stoppedAt(stop)]), [fault], MAX_FOLLOW_UPS);
}

export function faultsInRecovery(
  trials: Trials,
  names: readonly FaultName[],
  fault: Fault,
  command: StoppedRun,
  recovery: LoggedRun,
): FaultList {
  const sources = stopSources(recovery.history, names, (secondStop) => ({ ...fault, secondStop }));
  const keyOf = ({ secondStop }: Fault): string =>
    trials.keyOf([command, recovery.stoppedAt(secondStop ?? { moment: 0 })]);
  return new FaultList(sources, keyOf, [fault], MAX_FOLLOW_UPS);
}

/** A power loss may also lose nothing, so it includes the states of crashes. */
function stopSources(
  history: DiskHistory,
  names: readonly FaultName[],
  faultOf: (stop: Interruption) => Fault,
): readonly FaultSource[] {
  const mildest = (['crash', 'power-loss'] as const).find((name) => names.includes(name));
  return [
    ...(mildest === undefined ? [] : [asFaults(crashStops(history), mildest, faultOf)]),
    ...(names.includes('power-loss') ? [asFaults(lossStops(history), 'power-loss', faultOf)] : []),
  ];
}

function asFaults(
  { tiers, rest, remaining }: StopList,
  kind: Interruption['kind'],
  faultOf: (stop: Interruption) => Fault,
): FaultSource {
  function* convert(stops: Iterable<Stop>): Generator<Fault> {
    for (const stop of stops) yield faultOf({ kind, ...stop });
  }
  return { tiers: tiers.map(convert), rest: convert(rest), remaining };
}

function errorSource(history: DiskHistory): FaultSource {
  const moments = history.operations.map((_, index) => index + 1);
  const errors = byVariety(history.operations, moments).flatMap((moment) => errorsAt(history, moment - 1));
  let remaining = errors.length;
  function* faults(): Generator<Fault> {
    for (const error of errors) {
      remaining--;
      yield { error };
    }
  }
  return { tiers: [faults()], rest: [], remaining: () => remaining };
}

/** Any call can fail. The disk can be full at one that needs space, or become full within a write. */
function errorsAt({ operations, fileChanges }: DiskHistory, index: number): readonly DiskError[] {
  const operation = operations[index]!;
  const { attempt, kind, call } = operation;
  if (attempt === undefined) return [];
  const pages =
    operation.kind === 'write'
      ? addedPages(fileChanges.get(index)!.sizeBefore, {
          from: operation.offset,
          to: operation.offset + operation.length,
        })
      : Number(kind === 'link' || (kind === 'resize' && call === 'fallocate'));
  const fullDisks = [1, 0]
    .filter((freePages) => freePages < pages)
    .map((freePages) => ({ trouble: 'full', attempt, freePages }) as const);
  return [...fullDisks, { trouble: 'fail', attempt }];
}
