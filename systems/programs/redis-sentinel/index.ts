/**
 * Redis with replicas and a Sentinel on each node, which promotes a replica if the master fails. Writes are
 * acknowledged before they are replicated, so a failover may lose some. Redis makes no stronger guarantee.
 */
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv, ProgramNode, ProgramSystem } from '../../program.ts';
import { clientOf } from '../kit/client.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { RedisAdapter, REDIS_PORT, type Route } from '../redis/client.ts';
import { OPERATIONS } from '../redis/commands.ts';
import { REDIS_SERVER } from '../redis/executables.ts';
import { answersPing, ask, statusOf } from '../redis/probes.ts';
import type { RespValue } from '../wire/resp.ts';

const SENTINEL_PORT = 26379;
/** The name under which the Sentinels monitor the master and its replicas. */
const GROUP = 'faultline';

export const system: ProgramSystem = {
  name: 'redis-sentinel',
  about: 'Redis with replicas and Sentinels: available after a failover, which may lose acknowledged writes',
  roles: ['master', 'replica'],
  leaderRole: 'master',
  nodes: { default: 3, min: 3, max: 9 },
  operations: OPERATIONS,
  objects: STORE_OBJECTS,
  bugs: {},
  options: {
    minReplicas: {
      about:
        'a master that has not heard from so many replicas for a second refuses writes; 0: it never does',
      kind: 'count',
      default: 0,
      min: 0,
      max: 8,
    },
  },
  program: {
    needs: [REDIS_SERVER],
    ports: [REDIS_PORT, SENTINEL_PORT],
    // The server and the Sentinel both belong to the node, so a pause or kill affects both. The Sentinel is
    // `redis-server --sentinel`, so both are always the same release. `system.args` go to the server.
    command: ({ pathOf }) => ({
      argv: ['sh', '-c', '"$0" sentinel.conf --sentinel & exec "$0" redis.conf "$@"', pathOf('redis-server')],
    }),
    // Sentinels store the current master in these files, so a restart must not overwrite them.
    files(node): { readonly [path: string]: string } {
      if (node.restarted) return {};
      return { 'redis.conf': redisConf(node), 'sentinel.conf': sentinelConf(node) };
    },
    async ready(env, nodes) {
      if (!(await answersPing(env, nodes))) return false;
      const others = String(nodes.length - 1);
      const all = await Promise.all(nodes.map((node) => knownTo(env, node)));
      return all.every(
        (known) => known.get('num-other-sentinels') === others && known.get('num-slaves') === others,
      );
    },
    status: statusOf,
  },
  createClient: (env) =>
    clientOf(env, new RedisAdapter(env as ProgramEnv, new SentinelRoute(env as ProgramEnv))),
};

function redisConf({ id, nodes, address, addressOf, options }: ProgramNode): string {
  const first = nodes[0]!;
  const least = Number(options['minReplicas']);
  return [
    `bind ${address}`,
    `port ${REDIS_PORT}`,
    'protected-mode no',
    'appendonly yes',
    `replica-announce-ip ${addressOf(id)}`,
    'repl-diskless-sync-delay 0',
    ...(least > 0 ? [`min-replicas-to-write ${least}`, 'min-replicas-max-lag 1'] : []),
    ...(id === first ? [] : [`replicaof ${addressOf(first)} ${REDIS_PORT}`]),
    '',
  ].join('\n');
}

function sentinelConf({ id, nodes, address, addressOf }: ProgramNode): string {
  const majority = Math.floor(nodes.length / 2) + 1;
  return [
    `bind ${address}`,
    `port ${SENTINEL_PORT}`,
    `sentinel announce-ip ${addressOf(id)}`,
    'protected-mode no',
    `sentinel monitor ${GROUP} ${addressOf(nodes[0]!)} ${REDIS_PORT} ${majority}`,
    `sentinel down-after-milliseconds ${GROUP} 1000`,
    `sentinel failover-timeout ${GROUP} 5000`,
    '',
  ].join('\n');
}

/** Returns a Sentinel's information about the master, converted from a flat list of names and values. */
async function knownTo(env: ProgramEnv, node: NodeId): Promise<ReadonlyMap<RespValue, RespValue>> {
  const answer = await ask(env, node, ['sentinel', 'master', GROUP], SENTINEL_PORT);
  const list: readonly RespValue[] = Array.isArray(answer) ? answer : [];
  return new Map(list.flatMap((name, index) => (index % 2 === 0 ? [[name, list[index + 1]!] as const] : [])));
}

/** Asks a Sentinel for the master and, like real clients, uses that node until it disconnects or refuses. */
class SentinelRoute implements Route {
  readonly #env: ProgramEnv;
  /** The search continues after an operation times out, and the next operation gets the result. */
  #master: Promise<NodeId> | undefined;

  constructor(env: ProgramEnv) {
    this.#env = env;
  }

  nodeFor(): Promise<NodeId> {
    return (this.#master ??= this.#find());
  }

  forget(): void {
    this.#master = undefined;
  }

  /** Returns the master named by the first Sentinel that responds. */
  async #find(): Promise<NodeId> {
    const { nodes } = this.#env;
    const first = Math.floor(this.#env.random('sentinel') * nodes.length);
    for (const [index] of nodes.entries()) {
      const node = nodes[(first + index) % nodes.length]!;
      const answer = await ask(
        this.#env,
        node,
        ['sentinel', 'get-master-addr-by-name', GROUP],
        SENTINEL_PORT,
      );
      const address = Array.isArray(answer) ? (answer as readonly RespValue[])[0] : undefined;
      const master = nodes.find((other) => this.#env.reach(other, REDIS_PORT).host === address);
      if (master !== undefined) return master;
    }
    return nodes[first]!;
  }
}
