/**
 * Generates histories of a correct key-value store. Each operation takes effect atomically. Half of the operations of
 * unknown outcome take effect, some long after the client timed out. The same options always produce the same history.
 */
import { ILLEGAL, type Operation } from '../model.ts';
import { kv, getStoredValue, type KvInput, type KvOutput, type KvState } from '../models/kv.ts';
import type { Value } from '../models/value.ts';
import { Random } from './random.ts';

export interface SimulationSettings {
  readonly seed: number;
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  readonly weights: Readonly<Record<'get' | 'put' | 'append' | 'cas' | 'delete', number>>;
  /** The number of distinct values. By default every written value is unique. */
  readonly values?: number;
  /** The share of operations of unknown outcome. */
  readonly unknownOutcomeShare: number;
  /** If true, all unknown outcomes occur in bursts that cover a fifth of the time. */
  readonly bursts?: boolean;
}

export type KvOperation = Operation<KvInput, KvOutput>;

interface PlannedOperation {
  readonly id: number;
  readonly process: number;
  readonly key: string;
  readonly call: number;
  readonly apply: number;
  readonly return: number;
  input?: KvInput;
  output?: KvOutput | undefined;
}

/** The interval between the starts of two bursts, and the duration of a burst, in units of virtual time. */
const BURST_PERIOD = 5000;
const BURST_DURATION = 1000;
const CLIENT_TIMEOUT = 100;

export function simulate(options: SimulationSettings): KvOperation[] {
  const random = new Random(options.seed);
  const drafts = scheduleOperations(options, random);
  const byEffect = drafts.filter(({ apply }) => apply !== Infinity).sort((a, b) => a.apply - b.apply);
  const model = kv();
  const states = new Map<string, KvState>();
  let fresh = 0;
  const value = (): string => (options.values ? `v${random.int(options.values)}` : `${fresh++} `);
  let called = 0;
  const callUntil = (time: number): void => {
    for (; called < drafts.length && drafts[called]!.call <= time; called++) {
      const draft = drafts[called]!;
      const state = states.get(draft.key) ?? model.init();
      draft.input = createKvInput(
        random.pickWeighted(options.weights),
        draft.key,
        getStoredValue(state),
        value,
      );
    }
  };
  for (const draft of byEffect) {
    callUntil(draft.apply);
    const state = states.get(draft.key) ?? model.init();
    const input = draft.input!;
    const next = model.step(state, input, undefined);
    if (next === ILLEGAL) throw new Error('every operation is legal when its answer is open');
    draft.output = computeKvOutput(input, getStoredValue(state));
    states.set(draft.key, next);
  }
  callUntil(Infinity);
  return drafts.map(({ id, process, call, return: returned, input, output }) => {
    return {
      id,
      process,
      input: input!,
      output: returned === Infinity ? undefined : output,
      call,
      return: returned,
    };
  });
}

/**
 * Chooses when each operation is called, takes effect and returns. After an unknown outcome, the client continues as a
 * new process.
 */
function scheduleOperations(
  { operations, clients, keys, unknownOutcomeShare, bursts }: SimulationSettings,
  random: Random,
): PlannedOperation[] {
  const free = Array.from({ length: clients }, (_, process) => ({ process, at: random.fraction() * 10 }));
  free.sort((a, b) => a.at - b.at);
  let processes = clients;
  return Array.from({ length: operations }, (_, id) => {
    const next = free[0]!;
    const { process, at: call } = next;
    const inBurst = call % BURST_PERIOD < BURST_DURATION;
    const chance = bursts
      ? inBurst
        ? Math.min(1, (unknownOutcomeShare * BURST_PERIOD) / BURST_DURATION)
        : 0
      : unknownOutcomeShare;
    const lost = random.fraction() < chance;
    const maxDelay = lost && random.fraction() < 0.1 ? 20 * CLIENT_TIMEOUT : CLIENT_TIMEOUT;
    const apply = call + random.fraction() * (lost ? maxDelay : 10);
    const returned = lost ? Infinity : apply + random.fraction() * 10;
    next.at = lost ? call + CLIENT_TIMEOUT : returned + random.fraction() * 2;
    if (lost) next.process = processes++;
    siftDown(free);
    const hasNoEffect = lost && random.fraction() < 0.5;
    return {
      id,
      process,
      key: `k${random.int(keys)}`,
      call,
      apply: hasNoEffect ? Infinity : apply,
      return: returned,
    };
  });
}

/** Restores the order of a min-heap, keyed by `at`, in which only the root may be out of place. */
function siftDown(heap: { at: number }[]): void {
  const moved = heap[0]!;
  let hole = 0;
  for (let child = 1; child < heap.length; child = 2 * hole + 1) {
    if (child + 1 < heap.length && heap[child + 1]!.at < heap[child]!.at) child++;
    if (heap[child]!.at >= moved.at) break;
    heap[hole] = heap[child]!;
    hole = child;
  }
  heap[hole] = moved;
}

function createKvInput(f: KvInput['f'], key: string, present: Value, value: () => string): KvInput {
  switch (f) {
    case 'get':
    case 'delete':
      return { f, key };
    case 'put':
    case 'append':
      return { f, key, value: value() };
    case 'cas':
      return { f, key, value: [present, value()] };
  }
}

function computeKvOutput(input: KvInput, value: Value): KvOutput {
  if (input.f === 'get') return { value };
  return input.f === 'cas' ? { ok: input.value[0] === value } : {};
}

/**
 * Changes one read, after the fraction `part` of the history, to return a stale value. Returns undefined if no read
 * qualifies. The stale value was read before the call of a write that returned before the changed read began. The
 * result is therefore invalid, provided that values are unique and there are no appends or deletes.
 */
export function injectStaleRead(history: readonly KvOperation[], part: number): KvOperation[] | undefined {
  const after = history[Math.floor(history.length * part)]!.call;
  const knownOperations = history.filter((operation) => operation.return !== Infinity);
  for (const read of knownOperations) {
    if (read.input.f !== 'get' || read.call < after) continue;
    const { key } = read.input;
    const write = knownOperations.findLast(
      ({ input, return: end }) => input.f === 'put' && input.key === key && end < read.call,
    );
    const old = knownOperations.findLast(
      ({ input, return: end }) => input.f === 'get' && input.key === key && write && end < write.call,
    );
    if (old === undefined || old.output?.value === null) continue;
    return history.map((operation) => (operation === read ? { ...read, output: old.output } : operation));
  }
  return undefined;
}
