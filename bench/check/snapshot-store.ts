/** Simulates register transactions on a correct store with snapshot isolation, in which the first committer wins. */
import type { Json, Op } from '../../history/op.ts';

export interface WorkloadSize {
  readonly transactions: number;
  readonly clients: number;
  readonly keys: number;
  readonly steps: number;
}

export type HistoryEntry = Pick<Op, 'process' | 'type' | 'f' | 'value'>;

interface RunningTransaction {
  readonly requestedSteps: readonly (readonly [string, number, Json])[];
  /** The steps with the results of the reads, which see the store as it was at the invocation. */
  readonly completedSteps: Json;
  readonly began: number;
}

export function generateSnapshotIsolationHistory({
  transactions,
  clients,
  keys,
  steps,
}: WorkloadSize): readonly HistoryEntry[] {
  let random = 1;
  const randomBelow = (limit: number): number => (random = (random * 48_271) % 2_147_483_647) % limit;
  const values = new Array<Json>(keys).fill(null);
  const committedAt = new Array<number>(keys).fill(-1);
  const running = new Map<number, RunningTransaction>();
  const entries: HistoryEntry[] = [];
  let startedCount = 0;
  let written = 0;
  while (startedCount < transactions || running.size > 0) {
    const process = randomBelow(clients);
    const open = running.get(process);
    if (open !== undefined) {
      running.delete(process);
      const writes = open.requestedSteps.filter(([f]) => f === 'w');
      const isAborted = writes.some(([, key]) => committedAt[key]! > open.began);
      for (const [, key, value] of isAborted ? [] : writes) {
        values[key] = value;
        committedAt[key] = entries.length;
      }
      entries.push({
        process,
        type: isAborted ? 'fail' : 'ok',
        f: 'txn',
        value: isAborted ? open.requestedSteps : open.completedSteps,
      });
    } else if (startedCount < transactions) {
      startedCount++;
      const requestedSteps = Array.from({ length: steps }, () =>
        randomBelow(2) === 0
          ? (['r', randomBelow(keys), null] as const)
          : (['w', randomBelow(keys), ++written] as const),
      );
      const ownWrites = new Map<number, Json>();
      const answered = requestedSteps.map(([f, key, value]) => {
        if (f === 'w') ownWrites.set(key, value);
        return [f, key, ownWrites.get(key) ?? values[key]!];
      });
      running.set(process, { requestedSteps, completedSteps: answered, began: entries.length });
      entries.push({ process, type: 'invoke', f: 'txn', value: requestedSteps });
    }
  }
  return entries;
}

/** Returns a long fork anomaly to add to a history: two readers that see two writes in opposite orders. */
export function createLongForkAnomaly({ clients }: WorkloadSize): readonly HistoryEntry[] {
  const read = (x: Json, y: Json): Json => [
    ['r', 'x', x],
    ['r', 'y', y],
  ];
  return [[['w', 'x', 1]], [['w', 'y', 1]], read(1, null), read(null, 1)].flatMap((value, at) =>
    (['invoke', 'ok'] as const).map((type) => ({ process: clients + at, type, f: 'txn', value })),
  );
}
