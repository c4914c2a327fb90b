/** A store for each model and each check that judges a history on its own, with the options that select it. */
import type { Json } from '../../history/op.ts';
import type { Below, Call, Store } from './history.ts';

export interface Twin {
  /** A model implies the check `linearizable`, unless `checker` is set. */
  readonly model?: string;
  readonly checker?: string;
  create(below: Below): Store;
}

type Step = readonly [f: string, key: number, value: Json];

/** Registers. A wrong read returns an old value, which its own client has written and replaced. */
const registers =
  (keys: number, [read, write] = ['read', 'write']) =>
  (below: Below): Store => {
    const values = new Map<string | undefined, Json>();
    const written = new Map<string, Json[]>();
    const seen = new Set<string>();
    return {
      draw: (n) => ({
        ...(below(2) ? { f: read } : { f: write, value: `v${n}` }),
        ...(keys > 1 && { key: `k${below(keys)}` }),
      }),
      apply({ f, key, value = null }, errs, process) {
        const session = `${key} ${process}`;
        const own = written.getOrInsert(session, []);
        if (f === write) return void (values.set(key, value), own.push(value));
        if (own.length > 1 && seen.has(`${session} ${own.length}`) && errs()) return own.at(-2);
        if (values.get(key) === own.at(-1)) seen.add(`${session} ${own.length}`);
        return values.get(key) ?? null;
      },
    };
  };

/** A register to which clients write 0 to 4. The injected violation is a stale read of 5, which only the first write stores. */
function fewValues(below: Below): Store {
  let state: Json = null;
  return {
    draw: (n) => (n > 1 && below(2) ? { f: 'read' } : { f: 'write', value: n === 1 ? 5 : below(5) }),
    apply: ({ f, value = null }, errs) => (f === 'write' ? (state = value) : errs() ? 5 : state),
  };
}

function versioned(below: Below): Store {
  let state: readonly [number, Json] = [0, null];
  const past: Json[] = [];
  return {
    draw: (n) => (below(2) ? { f: 'read', value: [null, null] } : { f: 'write', value: [null, n] }),
    apply({ f, value }, errs) {
      if (f === 'read') return errs() ? past.at(-50) : state;
      past.push(state);
      return (state = [state[0] + 1, (value as Json[])[1]!]);
    },
  };
}

/**
 * A store with one key, to which clients append strings. An occasional `put` replaces the value to keep it short.
 * The injected violation is a read that omits one of the first strings.
 */
function appends(below: Below): Store {
  let pieces: string[] = [];
  return {
    draw: (n) => ({
      key: 'k',
      ...(below(2) ? { f: 'get' } : { f: below(30) ? 'append' : 'put', value: `${n},` }),
    }),
    apply({ f, value }, errs) {
      if (f !== 'get') return void (pieces = [...(f === 'put' ? [] : pieces), value as string]);
      return (pieces.length > 20 && errs() ? pieces.toSpliced(2, 1) : pieces).join('') || null;
    },
  };
}

/** Sequences that are read whole, each under a key that is soon left. A wrong read returns only the first element. */
const sequences =
  (format: (pieces: readonly string[]) => Json) =>
  (below: Below): Store => {
    const lists = new Map<string | undefined, string[]>();
    return {
      draw: (n) => ({ key: `k${n >> 7}`, ...(below(2) ? { f: 'read' } : { f: 'append', value: `${n},` }) }),
      apply({ f, key, value }, errs) {
        const list = lists.getOrInsert(key, []);
        if (f === 'append') return list.push(value as string) && null;
        return format(list.length > 20 && errs() ? list.slice(0, 1) : list);
      },
    };
  };

/** A wrong removal returns an element for the second time. */
const collection =
  (add: string, remove: string, take: (elements: number[], below: Below) => number | undefined) =>
  (below: Below): Store => {
    const elements: number[] = [];
    const taken: number[] = [];
    return {
      draw: (n) => (below(2) ? { f: remove } : { f: add, value: (n * 7919) % 10_000_019 }),
      apply({ f, value }, errs) {
        if (f === add) return void elements.push(value as number);
        const element = take(elements, below);
        if (element === undefined) return null;
        taken.push(element);
        return taken.length > 50 && errs() ? taken.at(-50) : element;
      },
    };
  };

/** A set that grows, is read 20 times and at the end. A wrong addition is lost. */
function growingSet(below: Below): Store {
  const elements: Json[] = [];
  return {
    draw: (n) => (below(n) < 2 ? { f: 'read' } : { f: 'add', value: n }),
    apply: ({ f, value = null }, errs) =>
      f === 'read' ? [...elements] : void (errs() || elements.push(value)),
    last: { f: 'read' },
  };
}

/** A set of up to 12 elements, with removals. A wrong read errs on an element that only the first calls change. */
function changingSet(below: Below): Store {
  const elements = new Set<Json>();
  return {
    draw: (n) =>
      below(3)
        ? { f: n > 50 && below(2) ? 'remove' : 'add', value: below(n > 200 ? 11 : 12) }
        : { f: 'read' },
    apply: ({ f, value = null }, errs) =>
      f === 'read'
        ? errs()
          ? [...elements.symmetricDifference(new Set([11]))]
          : [...elements]
        : void (f === 'add' ? elements.add(value) : elements.delete(value)),
  };
}

/** A wrong addition is lost. */
function counter(below: Below): Store {
  let sum = 0;
  return {
    draw: () => (below(2) ? { f: 'read' } : { f: 'add', value: 1 + below(5) }),
    apply: ({ f, value }, errs) => (f === 'read' ? sum : void (sum += errs() ? -100 : (value as number))),
    last: { f: 'read' },
  };
}

/** Counts calls. A wrong call returns an earlier count. */
const counting = (f: string) => (): Store => {
  let count = 0;
  return { draw: () => ({ f }), apply: (_, errs) => ++count - (errs() ? 50 : 0) };
};

/** Each client takes a free lock, and then releases it. A wrong store forgets that a lock is held. */
const lock =
  (acquire: (n: number) => Partial<Call>, result: (f: string, token: number) => Json | undefined) =>
  (): Store => {
    let token = 0;
    const held = new Map<number, Call>();
    const isTaken = new Set<string | undefined>();
    return {
      draw(n, process) {
        const own = held.get(process);
        if (own !== undefined) return { ...own, f: 'release' };
        let key = 0;
        while (isTaken.has(`k${key}`)) key++;
        isTaken.add(`k${key}`);
        return { f: 'acquire', key: `k${key}`, ...acquire(n) };
      },
      apply(call, errs, process) {
        if (call.f === 'acquire' && !errs()) held.set(process, call);
        else {
          held.delete(process);
          isTaken.delete(call.key);
        }
        return result(call.f, ++token);
      },
    };
  };

/** Transactions of three steps on a moving window of keys. A wrong read returns an old value. */
const transactions =
  (read: string, write: string, isWindowFixed = false) =>
  (below: Below): Store => {
    const written = new Map<number, Json[]>();
    return {
      draw: (n) => ({
        f: 'txn',
        value: [0, 1, 2].map((step) => {
          const key = (isWindowFixed ? 0 : 4 * (n >> 6)) + below(4);
          return below(2) ? [read, key, null] : [write, key, 3 * n + step];
        }),
      }),
      apply: ({ value }, errs) =>
        (value as unknown as Step[]).map(([f, key, argument], at) => {
          const all = written.getOrInsert(key, []);
          if (f === write) return all.push(argument) && [f, key, argument];
          const seen = at === 0 && all.length > 20 && errs() ? all.length - 19 : all.length;
          return [f, key, write === 'append' ? all.slice(0, seen) : (all[seen - 1] ?? null)];
        }),
    };
  };

/** A wrong enqueue is lost. */
const lossyQueue =
  (isAcknowledged: boolean) =>
  (below: Below): Store => {
    const queue: Json[] = [];
    const received = new Map<number, Json>();
    return {
      draw(n, process, left) {
        if (received.has(process)) return { f: 'ack', value: received.get(process)! };
        return below(5) < 3 || left < 100
          ? { f: isAcknowledged ? 'receive' : 'dequeue' }
          : { f: 'enqueue', value: n };
      },
      apply({ f, value = null }, errs, process) {
        if (f === 'enqueue') return void (errs() || queue.push(value));
        if (f === 'drain') return queue.splice(0);
        if (f === 'ack') return void received.delete(process);
        const message = queue.shift() ?? null;
        if (isAcknowledged && message !== null) received.set(process, message);
        return message;
      },
      last: { f: isAcknowledged ? 'receive' : 'drain' },
      reliable: ['dequeue', 'receive', 'ack'],
    };
  };

/** Consumers that read from the start, or from where the log ends when they call the function `open`. A wrong poll skips a message. */
const consumed =
  (
    write: (n: number) => Call,
    format: (entries: readonly (readonly [number, Json])[]) => Json,
    open?: string,
  ) =>
  (below: Below): Store => {
    const log: (readonly [number, Json])[] = [];
    const positions = new Map<number, number>();
    return {
      draw(n, process) {
        const key = open === undefined ? {} : { key: `s${process}` };
        if (open && !positions.has(process)) return { f: open, ...key, value: { from: log.length + 1 } };
        return below(2) ? { f: 'poll', ...key } : write(n);
      },
      apply({ f, value = null }, errs, process) {
        if (f === open) return void positions.set(process, (value as { from: number }).from - 1);
        if (f !== 'poll') return log.push([log.length + 1, value]);
        const entries = log.slice(positions.get(process) ?? 0);
        positions.set(process, log.length);
        return format(entries.length > 2 && errs() ? entries.toSpliced(1, 1) : entries);
      },
    };
  };

function bank(below: Below): Store {
  const balances = [25, 25, 25, 25];
  return {
    draw: () =>
      below(2) ? { f: 'read' } : { f: 'transfer', value: { from: below(4), to: below(4), amount: 1 } },
    apply({ f, value }, errs) {
      if (f === 'read') return { ...balances } as Json;
      const { from, to } = value as { from: number; to: number };
      if (balances[from] === 0) return undefined;
      balances[from]!--;
      if (!errs()) balances[to]!++;
      return undefined;
    },
  };
}

function draws(below: Below): Store {
  let token = 0;
  return {
    draw: (n) => ({ f: n === 1 || below(2) ? 'draw' : 'read' }),
    apply: ({ f }, errs) =>
      f === 'draw' ? `t${++token}` : token === 0 ? null : `t${token - (errs() ? 50 : 0)}`,
  };
}

const echo = (): Store => ({
  draw: (n) => ({ f: 'echo', value: `text ${n}` }),
  apply: ({ value }, errs) => (errs() ? 'another text' : value),
});

/** Files to which records are appended, each soon left. A wrong read has a record that nobody appended. */
function recordFiles(): Store {
  const files = new Map<string | undefined, Json[]>();
  return {
    draw: (n) => ({ key: `f${n >> 6}`, ...(n % 4 ? { f: 'append', value: `r${n}` } : { f: 'records' }) }),
    apply({ f, key, value = null }, errs) {
      const file = files.getOrInsert(key, []);
      if (f === 'append') return file.push([file.length, value]) - 1;
      return errs() ? [...file, [file.length, 'torn']] : [...file];
    },
  };
}

/** Regions of a file. A wrong read returns a value that nobody wrote. */
function regions(below: Below): Store {
  const store = registers(100)(below);
  return {
    ...store,
    apply: (call, errs, process) =>
      call.f === 'read' && errs() ? 'torn' : store.apply(call, () => false, process),
  };
}

/** Each client runs a job, runs it sequentially, and reads its output. A wrong output has another checksum. */
function jobs(): Store {
  const counts = new Map<number, number>();
  return {
    draw(_, process, left) {
      const next = counts.getOrInsert(process, 0);
      // Near the end, a client only reads its last output again, so that no job stays unread.
      const count = left < 200 && next % 3 === 0 ? next - 1 : next;
      counts.set(process, count + 1);
      const job = { key: `j${process}-${Math.floor(count / 3)}`, value: { reducers: 1 } };
      return [
        { f: 'sequential', ...job },
        { f: 'run', ...job },
        { f: 'output', key: job.key },
      ][count % 3]!;
    },
    apply: ({ f }, errs) => ({
      parts: [{ partition: 0, length: 9, crc: f === 'output' && errs() ? 2 : 1 }],
      counters: { lines: 1, pairs: 1, keys: 1, out: 1 },
    }),
    reliable: ['run', 'output'],
  };
}

/** Appends to a few lists that are read at the end. A wrong append is lost. */
function durableLists(below: Below): Store {
  const lists: Json[][] = [[], [], [], []];
  return {
    draw: (n) => ({ f: 'txn', value: [['append', below(lists.length), n]] }),
    apply: ({ value }, errs) =>
      (value as unknown as Step[]).map(([f, key, element]) => {
        if (f === 'append' && !errs()) lists[key]!.push(element);
        return [f, key, f === 'append' ? element : lists[key]!];
      }),
    last: { f: 'txn', value: lists.map((_, key) => ['r', key, null]) },
  };
}

const plainLock = lock(
  () => ({}),
  () => undefined,
);

const MODELS: Readonly<Record<string, Twin['create']>> = {
  register: registers(1),
  'register, five values': fewValues,
  'versioned-register': versioned,
  'multi-register': transactions('read', 'write', true),
  'kv, 100 keys': registers(100, ['get', 'put']),
  'kv, appends': appends,
  'string-append': sequences((pieces) => pieces.join('')),
  log: sequences((pieces) => [...pieces]),
  'fifo-queue': collection('enqueue', 'dequeue', (all) => all.shift()),
  'unordered-queue': collection(
    'enqueue',
    'dequeue',
    (all, below) => all.splice(below(all.length + 1), 1)[0] ?? all.pop(),
  ),
  'priority-queue': collection(
    'enqueue',
    'dequeue',
    (all) => all.splice(all.indexOf(Math.min(...all)), 1)[0],
  ),
  stack: collection('push', 'pop', (all) => all.pop()),
  set: growingSet,
  'set, removals': changingSet,
  counter,
  'atomic-counter': counting('inc'),
  'unique-ids': counting('generate'),
  mutex: plainLock,
  'owned-mutex': plainLock,
  'reentrant-mutex': plainLock,
  'fenced-mutex': lock(
    () => ({}),
    (f, token) => (f === 'acquire' ? token : undefined),
  ),
  semaphore: plainLock,
};

const CHECKS: Readonly<Record<string, Twin['create']>> = {
  sequential: registers(1),
  'sequential, 100 keys': registers(100),
  set: growingSet,
  'set-full': growingSet,
  everywhere: growingSet,
  'regular-set': growingSet,
  'regular-register': registers(100),
  causal: registers(100),
  'read-your-writes': registers(100),
  'monotonic-reads': registers(100),
  echo,
  'total-queue': lossyQueue(false),
  'acked-queue': lossyQueue(true),
  'acked-queue-strict': lossyQueue(true),
  counter,
  'final-sum': counter,
  logs: consumed(
    (n) => ({ f: 'send', key: 'k', value: n }),
    (entries) => ({ k: entries }),
  ),
  'unique-ids': counting('generate'),
  bank,
  'transactions, lists': transactions('r', 'append'),
  'transactions, registers': transactions('r', 'w'),
  durability: durableLists,
  'gfs-regions': regions,
  'record-append': recordFiles,
  'mapreduce-output': jobs,
  draws,
  ticks: counting('tick'),
  watch: consumed(
    (n) => ({ f: 'put', key: 'k', value: `v${n}` }),
    (entries) => entries.map(([position, value]) => ({ position, key: 'k', value })),
    'open',
  ),
  lease: lock(
    (n) => ({ value: { holder: `h${n}`, ttl: 2000 } }),
    (f, token) => f !== 'acquire' || token,
  ),
};

const firstWord = (name: string): string => name.split(',')[0]!;

export const TWINS: ReadonlyMap<string, Twin> = new Map([
  ...Object.entries(MODELS).map(([name, create]): [string, Twin] => [
    `model ${name}`,
    { model: firstWord(name), create },
  ]),
  ...Object.entries(CHECKS).map(([name, create]): [string, Twin] => [
    name,
    { checker: firstWord(name), create },
  ]),
]);
