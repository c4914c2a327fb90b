/** Generates histories of the workloads `watch` and `lease` against broken servers. */
import type { ChangeEvent } from '../../../../checkers/streams/items.ts';
import type { Json, Op } from '../../../../history/op.ts';
import { createRandom } from '../../../../nemesis/random.ts';
import type { Completion, Invocation } from '../../../../systems/contract.ts';
import { loads } from '../../../../workloads/index.ts';
import { withFaults } from './faults.ts';

type RandomInt = (bound: number) => number;
/** Performs an operation. Returns undefined if the operation fails. */
type Server = (invocation: Invocation) => Json | undefined;

function brokenStore(int: RandomInt): Server {
  const log: ChangeEvent[][] = [];
  const cursors = new Map<string, number>();
  const damage = [
    (batches) => batches.slice(1),
    (batches) => [...batches, ...log.slice(0, 1)],
    (batches) => batches.map((batch) => batch.slice(0, 1)),
    (batches) => batches.map((batch) => [...batch, batch[0]!]),
    (batches) => batches.map((batch) => batch.map((event) => ({ ...event, position: event.position + 1 }))),
    (batches) => batches.map((batch) => batch.map((event) => ({ ...event, value: `v${int(9)}` }))),
    (batches) => [...batches, { ended: true, oldest: int(9) }],
    () => [{ progress: 2 * log.length }],
  ] satisfies ((batches: ChangeEvent[][]) => Json[])[];
  const harm = damage[int(damage.length + 2)];
  return ({ f, key = '', value = null }) => {
    if (f === 'open') cursors.set(key, (value as { from: number }).from);
    if (f === 'poll') {
      const batches = log.filter(([first]) => first!.position >= cursors.get(key)!);
      cursors.set(key, Math.max(cursors.get(key)!, 2 * log.length + 1));
      return harm !== undefined && int(2) === 0 ? harm(batches) : batches;
    }
    if (!['put', 'delete', 'batch'].includes(f)) return null;
    const position = 2 * (log.length + 1);
    const pairs = f === 'batch' ? (value as [string, Json][]) : [[key, value] as const];
    log.push(pairs.map(([key, value]) => ({ position, key, value })));
    return harm === undefined && int(6) === 0 ? position - 2 : position;
  };
}

/** Grants a lock that is held only now and then. */
function brokenLocks(int: RandomInt): Server {
  let token = 0;
  let owner: Json = null;
  return ({ f, value }) => {
    const { holder } = value as { holder: string };
    if (f === 'acquire' && owner !== null && int(8) > 0) return undefined;
    if (f === 'acquire') return ((owner = holder), int(15) === 0 ? int(token + 1) : ++token);
    if (owner !== holder && int(3) > 0) return undefined;
    if (f !== 'renew' && owner === holder) owner = null;
    return null;
  };
}

export function randomWorkloadHistory(name: 'watch' | 'lease', seed: number): readonly Op[] {
  const random = createRandom(seed);
  const server = (name === 'watch' ? brokenStore : brokenLocks)(random.int);
  const ops = name === 'watch' ? loads[name]!.functions : { acquire: 1, renew: 3, release: 3, revoke: 2 };
  const options = { keys: name === 'watch' ? 2 : 1, ops, ...(seed % 4 === 0 && { openAhead: 100 }) };
  const generator = loads[name]!.generator(options, random);
  const history: Omit<Op, 'index' | 'time'>[] = [];
  const clients = [0, 1, 2].map((process) => ({ process, pending: undefined as Invocation | undefined }));
  while (history.length < 120) {
    const client = clients[random.int(clients.length)]!;
    const { process, pending } = client;
    client.pending = pending === undefined ? generator.next(process) : undefined;
    if (pending === undefined) {
      history.push({ process, type: 'invoke', ...client.pending! });
      continue;
    }
    const value = server(pending);
    const type = value === undefined ? 'fail' : ((['fail', 'info'] as const)[random.int(60)] ?? 'ok');
    const completion: Completion = { type, ...(type === 'ok' && { value: value! }) };
    history.push({ process, ...pending, ...completion });
    generator.completed!(pending, completion);
    if (type === 'info') client.process += clients.length;
  }
  // Shorten the leases, because `withFaults` puts ops only 10 ms apart.
  const short = ({ value }: (typeof history)[number]) =>
    typeof value === 'object' && value !== null && 'ttl' in value && { value: { ...value, ttl: 200 } };
  return withFaults(
    history.map((op, index) => ({ ...op, ...short(op), index, time: index })),
    seed,
  );
}
