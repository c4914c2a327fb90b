/** Simulates the history that clients would record on a store with exactly a given isolation level. */
import type { Json, Op } from '../../../history/op.ts';
import type { Level } from '../levels.ts';

export interface TrafficSettings {
  readonly transactions: number;
  readonly objectType: 'lists' | 'registers';
  readonly isolation: keyof typeof STORES_BY_LEVEL;
  /** The number of keys in use at one time. */
  readonly activeKeys?: number;
  readonly seed?: number;
}

interface IsolationBehavior {
  /** Returns the state that a read sees. `began` and `now` count commits. */
  readonly reads: (
    at: { readonly began: number; readonly now: number; readonly isUpdate: boolean },
    draw: RandomInteger,
  ) => number;
  /** Whether all reads of a transaction see the same state. */
  readonly readsOneSnapshot: boolean;
  /** Whether one of two concurrent writers of a key is aborted. */
  readonly abortsWriteConflicts: boolean;
}
type RandomInteger = (bound: number) => number;

/** The stores, keyed by the strongest level that each satisfies. */
const STORES_BY_LEVEL = {
  'strict-serializable': { reads: ({ now }) => now, readsOneSnapshot: true, abortsWriteConflicts: false },
  'strong-snapshot-isolation': {
    reads: ({ began }) => began,
    readsOneSnapshot: true,
    abortsWriteConflicts: true,
  },
  // A read-only transaction may see any past state.
  serializable: {
    reads: ({ now, isUpdate }, draw) => (isUpdate ? now : draw(now + 1)),
    readsOneSnapshot: true,
    abortsWriteConflicts: false,
  },
  // Each step sees the data committed by then.
  'read-committed': {
    reads: ({ began, now }, draw) => began + draw(now - began + 1),
    readsOneSnapshot: false,
    abortsWriteConflicts: false,
  },
} as const satisfies { readonly [level in Level]?: IsolationBehavior };

const CLIENTS = 20;
const WRITES_PER_KEY = 32;
const MAX_STEPS = 4;
/** The percentage of transactions that are aborted at random. */
const ABORT_PERCENT = 10;

interface KeyState {
  readonly name: string;
  readonly values: number[];
  /** The commit time of each value. */
  readonly commits: number[];
  writeCount: number;
}

interface OpenTransaction {
  readonly steps: readonly Json[];
  readonly keys: readonly KeyState[];
  readonly began: number;
}

export function simulate({
  transactions,
  objectType,
  isolation,
  activeKeys: hotKeys = 200,
  seed = 1,
}: TrafficSettings): readonly Op[] {
  const draw = seededRandom(seed);
  const store: IsolationBehavior = STORES_BY_LEVEL[isolation];
  const ops: Op[] = [];
  const open: (OpenTransaction | undefined)[] = Array.from({ length: CLIENTS }, () => undefined);
  let keyCount = 0;
  const fresh = (): KeyState => ({ name: `k${++keyCount}`, values: [], commits: [], writeCount: 0 });
  const all: KeyState[] = [];
  const hot = Array.from({ length: hotKeys }, fresh);
  let clock = 0;
  const record = (process: number, type: Op['type'], value: Json): void => {
    ops.push({ index: ops.length, time: ops.length, process, type, f: 'txn', value });
  };
  const begin = (): OpenTransaction => {
    const keys: KeyState[] = [];
    const steps = Array.from({ length: 1 + draw(MAX_STEPS) }, (): Json => {
      const at = draw(hotKeys);
      const key = hot[at]!;
      keys.push(key);
      if (draw(2) === 0) return ['r', key.name, null];
      const value = ++key.writeCount;
      if (value === WRITES_PER_KEY) {
        all.push(key);
        hot[at] = fresh();
      }
      return [objectType === 'lists' ? 'append' : 'w', key.name, value];
    });
    return { steps, keys, began: clock };
  };
  const commit = ({ steps, keys, began }: OpenTransaction): Json | undefined => {
    const writes = keys.filter((_, at) => (steps[at] as readonly Json[])[0] !== 'r');
    if (store.abortsWriteConflicts && writes.some((key) => (key.commits.at(-1) ?? 0) > began))
      return undefined;
    const readTime = (): number => store.reads({ began, now, isUpdate: writes.length > 0 }, draw);
    const now = clock++;
    const one = readTime();
    return steps.map((step, at): Json => {
      const [f, name, value] = step as readonly [string, string, number];
      const { values, commits } = keys[at]!;
      if (f !== 'r') {
        values.push(value);
        commits.push(clock);
        return step;
      }
      // A transaction locks the keys that it writes. It sees its own writes and earlier commits.
      const upTo = store.readsOneSnapshot ? one : writes.includes(keys[at]!) ? now : readTime();
      const seen = values.filter((_, place) => commits[place]! <= upTo || commits[place] === clock);
      return [f, name, objectType === 'lists' ? seen : (seen.at(-1) ?? null)];
    });
  };
  for (let startedCount = 0; startedCount < transactions || open.some((one) => one !== undefined);) {
    const client = draw(CLIENTS);
    const transaction = open[client];
    if (transaction === undefined) {
      if (startedCount++ >= transactions) continue;
      open[client] = begin();
      record(client, 'invoke', open[client].steps);
      continue;
    }
    open[client] = undefined;
    const answer = draw(100) < ABORT_PERCENT ? undefined : commit(transaction);
    record(client, answer === undefined ? 'fail' : 'ok', answer ?? transaction.steps);
  }
  for (const { name, values } of [...all, ...hot]) {
    record(0, 'invoke', [['r', name, null]]);
    record(0, 'ok', [['r', name, objectType === 'lists' ? values : (values.at(-1) ?? null)]]);
  }
  return ops;
}

/** A seeded generator of integers below a bound (Marsaglia's xorshift). */
function seededRandom(seed: number): RandomInteger {
  let state = Math.imul(seed, 0x2545f491) | 1;
  return (bound) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % bound;
  };
}
