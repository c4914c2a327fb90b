/**
 * Generates hard histories of one object. Every client always has an operation open, and each takes effect at a random
 * moment. Of the updates that time out, half take effect, and half of those do so late.
 */
import type { Json, Op } from '../../history/op.ts';

export interface HardSettings {
  readonly family: FamilyName;
  readonly clients: number;
  /** The percentage of updates whose outcome is unknown. */
  readonly timeouts: number;
  /** After nine tenths of the operations: a wrong result, or reads of 0, 1 and 0 during two writes. */
  readonly violation?: 'stale' | 'flip';
  readonly seed: number;
}

interface Call {
  readonly f: string;
  readonly value?: Json;
}

interface Source {
  draw(limit: number): number;
  fresh(): number;
}

/** Runs a call while no other is open, and returns its true result. `lie` is recorded instead, if it is given. */
type RunAlone = (call: Call, lie?: Json) => Json | undefined;

interface Family {
  next(source: Source): Call;
  /** Returns undefined if the object refuses the call. */
  apply(call: Call): Json | undefined;
  mayTimeOut?(call: Call): boolean;
  violate(alone: RunAlone): void;
}

const OPERATIONS = 2000;
const READ: Call = { f: 'read' };
const few = (source: Source): number => source.draw(5);
const fresh = (source: Source): number => source.fresh();

const staleReadAfter =
  (update: Call): Family['violate'] =>
  (alone) => {
    const before = alone(READ);
    alone(update);
    alone(READ, before);
  };

function register(nextValue: (source: Source) => number, functions: number): Family {
  let state: Json = null;
  return {
    next: (source) =>
      [READ, { f: 'write', value: nextValue(source) }, { f: 'cas', value: [few(source), nextValue(source)] }][
        source.draw(functions)
      ]!,
    apply({ f, value }) {
      if (f === 'read') return state;
      const [expected, next] = f === 'cas' ? (value as readonly Json[]) : [state, value];
      if (expected !== state) return undefined;
      state = next!;
      return value;
    },
    // So a wrong read of 0 or 1 has no excuse.
    mayTimeOut: ({ value }) => Number([value].flat().at(-1)) > 1,
    violate(alone) {
      alone({ f: 'write', value: 0 });
      staleReadAfter({ f: 'write', value: 1 })(alone);
    },
  };
}

function container(
  put: string,
  take: string,
  pick: (items: number[]) => number,
  nextValue: (source: Source) => number,
): Family {
  const items: number[] = [];
  return {
    next: (source) => (source.draw(2) ? { f: put, value: nextValue(source) } : { f: take }),
    apply({ f, value }) {
      if (f === take) return items.splice(pick(items), 1)[0] ?? null;
      items.push(value as number);
      return value;
    },
    violate(alone) {
      alone({ f: put, value: 0 });
      while (alone({ f: take }) !== 0);
      alone({ f: take }, 0);
    },
  };
}

function set(next: Family['next']): Family {
  const items = new Set<Json>();
  return {
    next,
    apply({ f, value = null }) {
      if (f === 'read') return [...items];
      items[f === 'add' ? 'add' : 'delete'](value);
      return value;
    },
    violate: staleReadAfter({ f: 'add', value: 0 }),
  };
}

function append(): Family {
  let text: string | null = null;
  return {
    next: (source) =>
      source.draw(2) ? { f: 'get' } : { f: source.draw(50) ? 'append' : 'put', value: `(${source.fresh()})` },
    apply({ f, value }) {
      if (f === 'get') return text;
      text = (f === 'put' ? '' : (text ?? '')) + (value as string);
      return value;
    },
    violate(alone) {
      alone({ f: 'put', value: '(0)' });
      alone({ f: 'append', value: '(1)' });
      alone({ f: 'get' }, '(0)');
    },
  };
}

function counter(): Family {
  let sum = 0;
  return {
    next: (source) => (source.draw(2) ? READ : { f: 'add', value: 1 + few(source) }),
    apply({ f, value }) {
      if (f === 'read') return sum;
      sum += value as number;
      return value;
    },
    violate: staleReadAfter({ f: 'add', value: 1 }),
  };
}

/** Each operation returns the state after it. */
function versioned(): Family {
  let state: { version: number; value: Json } = { version: 0, value: null };
  return {
    next: (source) =>
      [READ, READ, { f: 'write', value: few(source) }, { f: 'swap', value: [few(source), few(source)] }][
        source.draw(4)
      ]!,
    apply({ f, value }) {
      if (f === 'read') return state;
      const [expected, next] = f === 'swap' ? (value as readonly Json[]) : [state.value, value];
      return expected === state.value ? (state = { version: state.version + 1, value: next! }) : undefined;
    },
    violate: staleReadAfter({ f: 'write', value: 0 }),
  };
}

const least = (items: number[]): number => items.indexOf(Math.min(...items));
const scattered = (source: Source): number => 2 + ((source.fresh() * 7919) % 1_000_003);

/** `versioned` needs a custom model. */
export const FAMILIES = {
  register: { model: 'register', create: () => register(fresh, 2) },
  cas: { model: 'register', create: () => register(few, 3) },
  append: { model: 'kv', create: append },
  queue: { model: 'fifo-queue', create: () => container('enqueue', 'dequeue', () => 0, fresh) },
  'queue-repeats': {
    model: 'fifo-queue',
    create: () =>
      container(
        'enqueue',
        'dequeue',
        () => 0,
        (source) => 1 + few(source),
      ),
  },
  stack: { model: 'stack', create: () => container('push', 'pop', () => -1, fresh) },
  priority: { model: 'priority-queue', create: () => container('enqueue', 'dequeue', least, scattered) },
  set: {
    model: 'set',
    create: () => set((source) => (source.draw(10) ? { f: 'add', value: source.fresh() } : READ)),
  },
  'set-removes': {
    model: 'set',
    create: () =>
      set(
        (source) =>
          [{ f: 'add', value: 1 + few(source) }, { f: 'remove', value: 1 + few(source) }, READ][
            source.draw(3)
          ]!,
      ),
  },
  counter: { model: 'counter', create: counter },
  versioned: { model: 'versioned', create: versioned },
} as const;

type FamilyName = keyof typeof FAMILIES;

interface Client {
  process: number;
  call?: Call | undefined;
  outcome?: { readonly isUnknown: boolean; readonly result: Json | undefined } | undefined;
}

export function hardHistory({
  family: name,
  clients: count,
  timeouts,
  violation,
  seed,
}: HardSettings): readonly Op[] {
  const family = FAMILIES[name].create();
  const source = createSource(seed);
  const clients = Array.from({ length: count }, (_, process): Client => ({ process }));
  const history: Op[] = [];
  const late: Call[] = [];
  let started = 0;

  const record = ({ process }: Client, type: Op['type'], call: Call): void =>
    void history.push({ index: history.length, time: history.length * 1e6, process, type, ...call });
  const complete = (client: Client, call: Call, result: Json | undefined): void =>
    result === undefined ? record(client, 'fail', call) : record(client, 'ok', { f: call.f, value: result });
  const alone: RunAlone = (call, lie) => {
    const result = family.apply(call);
    record(clients[0]!, 'invoke', call);
    complete(clients[0]!, call, lie ?? result);
    return result;
  };

  function takeEffect(call: Call): Client['outcome'] {
    const isUpdate = call.f !== 'read' && call.f !== 'get';
    const isUnknown = isUpdate && (family.mayTimeOut?.(call) ?? true) && source.draw(100) < timeouts;
    const fate = isUnknown ? source.draw(4) : 0;
    if (fate === 1) late.push(call);
    return { isUnknown, result: fate === 0 ? family.apply(call) : undefined };
  }

  function runUntil(total: number): void {
    while (started < total || clients.some(({ call }) => call)) {
      if (late.length > 0 && source.draw(10 * count) === 0) family.apply(late.shift()!);
      const client = clients[source.draw(count)]!;
      const { call, outcome } = client;
      client.outcome = call && !outcome ? takeEffect(call) : undefined;
      if (client.outcome) continue;

      if (outcome?.isUnknown) {
        record(client, 'info', call!);
        client.process += count;
      } else if (outcome) complete(client, call!, outcome.result);
      client.call = started < total ? family.next(source) : undefined;
      if (client.call === undefined) continue;
      started++;
      record(client, 'invoke', client.call);
    }
  }

  if (violation) runUntil(0.9 * OPERATIONS);
  if (violation === 'stale') family.violate(alone);
  if (violation === 'flip') {
    const writes = [0, 1].map((value) => ({ f: 'write', value }));
    alone(writes[1]!);
    writes.forEach((call, i) => record(clients[i + 1]!, 'invoke', call));
    for (const seen of [0, 1, 0]) alone(READ, seen);
    writes.forEach((call, i) => complete(clients[i + 1]!, call, family.apply(call)));
  }
  runUntil(OPERATIONS);
  return history;
}

function createSource(seed: number): Source {
  let state = seed;
  let last = 1;
  return {
    fresh: () => ++last,
    draw(limit) {
      state = (state + 0x9e3779b9) | 0;
      const once = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
      const twice = Math.imul(once ^ (once >>> 15), 0x735a2d97);
      return ((twice ^ (twice >>> 15)) >>> 0) % limit;
    },
  };
}
