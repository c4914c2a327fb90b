/** Generates histories of a store whose reads are sometimes out of date, with timeouts, refusals, `cas` and deletions. */
import { CAS_MISMATCH_ERROR, type Json, type Op } from '../../../history/op.ts';

export interface StoreShape {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  readonly areSets: boolean;
  /** Whether values repeat and registers are deleted. */
  readonly repeats: boolean;
  /** The chance that a read overlooks a given write. With 0, the history is linearizable. */
  readonly lag: number;
  /** The chance of a timeout, and of a refusal. */
  readonly errors: number;
}

type Entry = Pick<Op, 'type' | 'f' | 'value' | 'error'> & { readonly key: string };

interface Client {
  process: number;
  request?: Entry;
  response?: Entry;
}

export function* storeHistory(seed: number, shape: StoreShape): Generator<Op> {
  const { areSets, repeats, lag, errors } = shape;
  let state = Math.imul(seed, 0x9e3779b1);
  const random = (): number => (state = (Math.imul(state, 747796405) + 2891336453) >>> 0) / 2 ** 32;
  const below = (count: number): number => Math.floor(random() * count);
  const logs = new Map(Array.from({ length: shape.keys }, (_, at): [string, Json[]] => [`k${at}`, []]));
  const isSeen = (): boolean => random() >= lag;
  const look = (key: string): Json =>
    areSets ? [...new Set(logs.get(key)!.filter(isSeen))] : (logs.get(key)!.findLast(isSeen) ?? null);
  let lastValue = 0;

  function request(): Entry {
    const call = { type: 'invoke', key: `k${below(shape.keys)}` } as const;
    if (random() < 0.55) return { f: areSets ? 'read' : 'get', ...call };
    const value = repeats ? 1 + below(3) : ++lastValue;
    if (areSets) return { f: 'add', ...call, value };
    if (repeats && random() < 0.25) return { f: 'delete', ...call };
    return random() < 0.3
      ? { f: 'cas', ...call, value: [random() < lag / 4 ? value + 1 : look(call.key), value] }
      : { f: 'put', ...call, value };
  }

  function execute({ f, key, value = null }: Entry): Entry {
    const type = random() < errors ? 'info' : random() < errors ? 'fail' : 'ok';
    if (f === 'read' || f === 'get')
      return type === 'ok' ? { type, f, key, value: look(key) } : { type, f, key };

    const [expected, written] = f === 'cas' ? (value as Json[]) : [undefined, value];
    if (f === 'cas' && expected !== look(key) && isSeen())
      return { type: 'fail', f, key, error: CAS_MISMATCH_ERROR };
    if (type === 'ok' || random() < (type === 'info' ? 0.7 : lag / 2)) logs.get(key)!.push(written!);
    return { type, f, key };
  }

  const clients = Array.from({ length: shape.clients }, (_, process): Client => ({ process }));
  for (let index = 0; index < 2 * shape.operations;) {
    const at = below(clients.length);
    const client = clients[at]!;
    const { process, response } = client;
    if (client.request !== undefined && response === undefined) {
      client.response = execute(client.request);
      continue;
    }

    const { type, f, ...rest } = response ?? (client.request = request());
    yield { index, time: index++ * 1e6, process, type, f, ...rest };
    if (response !== undefined)
      clients[at] = { process: type === 'info' ? process + clients.length : process };
  }
}
