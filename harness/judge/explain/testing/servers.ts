/** Generates small histories of servers that now and then give a wrong result. */
import type { Json, Op } from '../../../../history/op.ts';
import { createRandom } from '../../../../nemesis/random.ts';

type RandomInt = (bound: number) => number;
/** Returns an operation, and a function that performs it on the server and returns the result. */
type Server = () => { f: string; key?: string; value?: Json; perform(): Json | undefined };

function counterServer(int: RandomInt): Server {
  let sum = 0;
  return () => {
    if (int(3) === 0) return { f: 'read', perform: () => sum };
    const value = int(9) - 3;
    return { f: 'add', value, perform: () => ((sum += int(5) === 0 ? 0 : value), value) };
  };
}

const SERVERS = {
  bank(int) {
    const balances = { a: 0, b: 0 };
    return () => {
      if (int(2) === 0) return { f: 'read', perform: () => ({ ...balances }) };
      const value = { from: 'a', to: 'b', amount: 1 + int(3) };
      const perform = (): Json => {
        balances.a -= value.amount;
        if (int(4) > 0) balances.b += value.amount;
        return value;
      };
      return { f: 'transfer', value, perform };
    };
  },
  counter: counterServer,
  'final-sum': counterServer,
  ticks(int) {
    let time = 0;
    return () => ({ f: 'tick', perform: () => (time += int(6) - 1) });
  },
  'unique-ids': (int) => () => ({ f: 'generate', perform: () => int(30) }),
  echo: (int) => () => ({ f: 'echo', value: 7, perform: () => [8, '7'][int(9)] ?? 7 }),
  draws(int) {
    const tokens: number[] = [];
    return () =>
      int(2) === 0
        ? { f: 'read', perform: () => tokens.at(int(3) === 0 ? -2 : -1) ?? null }
        : { f: 'draw', perform: () => tokens[tokens.push(tokens.length + 1) - 1] };
  },
  sequential(int) {
    const written = { x: [] as number[], y: [] as number[] };
    return () => {
      const [key, value] = [int(2) === 0 ? 'x' : 'y', int(20)] as const;
      if (int(2) === 0) return { f: 'write', key, value, perform: () => (written[key].push(value), value) };
      return { f: 'read', key, perform: () => (int(30) === 0 ? 99 : (written[key].at(-1 - int(3)) ?? null)) };
    };
  },
  set(int) {
    let elements: number[] = [];
    return () => {
      const value = int(8);
      if (int(3) > 0)
        return { f: 'add', value, perform: () => ((elements = [...new Set([...elements, value])]), value) };
      const perform = (): Json => {
        elements = elements.filter(() => int(4) > 0);
        return int(5) === 0 ? [...elements, value] : elements;
      };
      return { f: 'read', perform };
    };
  },
  'total-queue'(int) {
    const queue: number[] = [];
    return () => {
      const value = int(5);
      if (int(2) === 0)
        return { f: 'enqueue', value, perform: () => (int(3) > 0 && queue.push(value), value) };
      if (int(3) === 0) return { f: 'drain', perform: () => queue.splice(0) };
      return { f: 'dequeue', perform: () => (int(3) === 0 ? value : (queue.shift() ?? null)) };
    };
  },
  'acked-queue'(int) {
    let count = 0;
    return () => {
      if (int(2) === 0) return { f: 'receive', perform: () => 1 + int(count + 1) };
      const [f, value] = int(2) === 0 || count === 0 ? ['enqueue', ++count] : ['ack', 1 + int(count)];
      return { f, value, perform: () => value };
    };
  },
  register(int) {
    const written: number[] = [];
    let count = 0;
    return () => {
      if (int(2) === 0) return { f: 'read', perform: () => written.at(-1 - int(3)) ?? null };
      const value = ++count;
      return { f: 'write', value, perform: () => (written.push(value), value) };
    };
  },
  lists(int) {
    const list: number[] = [];
    let count = 0;
    return () => {
      if (int(3) === 0)
        return { f: 'txn', value: [['r', 'x', null]], perform: () => [['r', 'x', [...list]]] };
      const element = ++count;
      const value = [['append', 'x', element]];
      return { f: 'txn', value, perform: () => (int(4) > 0 && list.push(element), value) };
    };
  },
} satisfies { [name: string]: (int: RandomInt) => Server };

export type ServerName = keyof typeof SERVERS;

/** With `hasFinalRead`, the server must have a `read`, or a `txn` that reads. */
export function randomHistory(
  name: ServerName,
  seed: number,
  hasFinalRead = name === 'final-sum',
): readonly Op[] {
  const { int } = createRandom(seed);
  const server: Server = SERVERS[name](int);
  const ops: Omit<Op, 'index' | 'time'>[] = [];
  const processes = [0, 1, 2];
  const open = new Map<number, ReturnType<Server>>();
  const step = (process: number, type: Op['type'], { f, key, value, perform }: ReturnType<Server>): void => {
    const result = type === 'ok' || (type === 'info' && int(2) === 0) ? perform() : undefined;
    const shown = type === 'ok' ? result : value;
    ops.push({ process, type, f, ...(key && { key }), ...(shown !== undefined && { value: shown }) });
  };
  for (let started = 0; started < 10 || open.size > 0;) {
    const slot = int(processes.length);
    const process = processes[slot]!;
    const pending = open.get(process);
    if (open.delete(process)) {
      const type = (['fail', 'info'] as const)[int(10)] ?? 'ok';
      step(process, type, pending!);
      if (type === 'info') processes[slot] = process + processes.length;
    } else if (started++ < 10) step(process, 'invoke', open.set(process, server()).get(process)!);
  }
  if (hasFinalRead) {
    let read = server();
    while (read.f !== 'read' && !JSON.stringify(read.value ?? null).includes('"r"')) read = server();
    ops.push({ process: 'runner', type: 'info', f: 'final-reads' });
    for (const type of ['invoke', 'ok'] as const) step(99, type, read);
  }
  return ops.map((op, index) => ({ ...op, index, time: index }));
}
