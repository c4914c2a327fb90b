/** Recovers each client's own order from whole operations, and gives the operations their processes. */
import type { ProcessId } from '../op.ts';
import type { Timestamp } from './moment.ts';

export interface TimedCall {
  readonly client: ProcessId;
  readonly start: Timestamp;
  /** Undefined if the call never returned. */
  readonly end: Timestamp | undefined;
  readonly isUnknown: boolean;
}

export interface OrderedCall<Call> {
  readonly call: Call;
  /** Whether the call is known to follow the client's earlier calls in the list, and to precede its later ones. */
  readonly isInOrder: boolean;
}

const compare = (a: Timestamp, b: Timestamp): number => (a < b ? -1 : a > b ? 1 : 0);
const byInterval = (a: TimedCall, b: TimedCall): number =>
  compare(a.start, b.start) || compare(a.end ?? Infinity, b.end ?? Infinity);

/** Takes the calls in the order of the file, and returns each client's calls together, in the order in which it made them. */
export function inClientOrder<Call extends TimedCall>(calls: readonly Call[]): readonly OrderedCall<Call>[] {
  const byClient = new Map<ProcessId, Call[]>();
  for (const call of calls) {
    byClient.getOrInsert(call.client, []).push(call);
  }

  const runs = (own: readonly Call[], direction: 1 | -1): boolean =>
    own.every((call, at) => at === 0 || direction * compare(own[at - 1]!.start, call.start) <= 0);
  const lists = [...byClient.values()];
  const isForward = lists.every((own) => runs(own, 1));
  const isBackward = !isForward && lists.every((own) => runs(own, -1));
  return lists.flatMap((own) => {
    const sorted = (isBackward ? own.toReversed() : own).toSorted(byInterval);
    // Only the lines can order two calls that both begin and end in one tick, and shuffled lines do not.
    const isTwin = (at: number, other: number): boolean =>
      !isForward && !isBackward && other in sorted && byInterval(sorted[at]!, sorted[other]!) === 0;
    const isPool = hasOverlap(sorted);
    return sorted.map((call, at) => ({
      call,
      isInOrder: !isPool && !isTwin(at, at - 1) && !isTwin(at, at + 1),
    }));
  });
}

/** Calls that overlap show that several threads share the name. */
function hasOverlap(sorted: readonly TimedCall[]): boolean {
  const returned = sorted.filter(({ isUnknown }) => !isUnknown);
  return returned.some(({ start }, at) => at > 0 && start < returned[at - 1]!.end!);
}

/**
 * A client keeps one process number until an outcome is unknown. A call that overlaps with another of the same client gets a further
 * number, because a process runs one operation at a time. No number passes from one client to another.
 */
export class ProcessNumbers {
  /** The numbers that each client may still use. */
  readonly #numbersByClient = new Map<ProcessId, number[]>();
  readonly #firstNumbers = new Map<ProcessId, number>();
  readonly #busyNumbers = new Set<number>();
  #highestNumber: number;

  constructor(clients: readonly ProcessId[]) {
    this.#highestNumber = clients.reduce<number>(
      (max, client) => (typeof client === 'number' && client > max ? client : max),
      -1,
    );
  }

  /** Returns the process of a new call, and that of the client's first call. */
  begin(client: ProcessId): { readonly process: number; readonly first: number } {
    const numbers = this.#numbersByClient.getOrInsertComputed(client, () =>
      typeof client === 'number' ? [client] : [],
    );
    let process = numbers.find((number) => !this.#busyNumbers.has(number));
    if (process === undefined) numbers.push((process = ++this.#highestNumber));
    this.#busyNumbers.add(process);
    if (!this.#firstNumbers.has(client)) this.#firstNumbers.set(client, process);
    return { process, first: this.#firstNumbers.get(client)! };
  }

  /** The number of a call with an unknown outcome is not used again, because the call may still take effect. */
  end(client: ProcessId, process: number, isUnknown: boolean): void {
    this.#busyNumbers.delete(process);
    const numbers = this.#numbersByClient.get(client)!;
    if (isUnknown) numbers.splice(numbers.indexOf(process), 1);
  }
}
