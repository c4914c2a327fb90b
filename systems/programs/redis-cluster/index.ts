/**
 * Redis Cluster: keys are sharded across masters, each with a replica for failover. Writes are acknowledged before they
 * are replicated, so a failover may lose some. Redis makes no stronger guarantee.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId, OptionValues } from '../../contract.ts';
import type { Command, ProgramEnv, ProgramSystem } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { deleteLibrary } from '../redis/clean-up.ts';
import { RedisAdapter, REDIS_PORT } from '../redis/client.ts';
import { OPERATIONS } from '../redis/commands.ts';
import { REDIS_CLI, REDIS_SERVER } from '../redis/executables.ts';
import { answersPing, sendCommand, fetchStatus } from '../redis/probes.ts';
import {
  ACTIONS,
  COMMON_OPTIONS,
  ineffectiveOptions,
  MARK_PATTERNS,
  MARKS,
  REPLICATION_ACTIONS,
  commandAction,
  serverCommandLine,
  settingArguments,
  busyLoopReason,
  WAIT_OPTION,
} from '../redis/shared.ts';
import { RESHARDING_ACTIONS } from './resharding.ts';
import { ClusterRoute } from './route.ts';

/** The cluster bus port, at a fixed offset from the client port. */
const BUS_PORT = REDIS_PORT + 10_000;
/** How long to wait for the servers to respond before creating the cluster, in ms. */
const STARTUP_TIMEOUT_MS = 60_000;
const SERVING = 'cluster_state:ok';

export const system: ProgramSystem = {
  name: 'redis-cluster',
  about: 'Redis Cluster: keys divided among masters with replicas; a failover may lose acknowledged writes',
  roles: ['master', 'replica'],
  leaderRole: 'master',
  nodes: { default: 6, min: 6, max: 30 },
  // Each master has one replica.
  tolerates: () => 1,
  storesAddresses: true,
  operations: OPERATIONS,
  objects: STORE_OBJECTS,
  bugs: {},
  attach: {
    ports: [REDIS_PORT],
    options: ['commands', 'sets', 'wait'],
    hooks: { status: fetchStatus, cleanUp: deleteLibrary },
  },
  options: {
    nodeTimeout: {
      about: 'time after which an unreachable master is replaced by its replica',
      kind: 'duration',
      default: 1500,
      min: 100,
      max: 60_000,
    },
    wait: { ...WAIT_OPTION, about: 'a write counts as acknowledged only after WAIT reports it on a replica' },
    ...COMMON_OPTIONS,
  },
  ineffectiveOptions,
  marks: MARKS,
  isReusable: true,
  program: {
    whySpins: busyLoopReason,
    needs: [REDIS_SERVER, REDIS_CLI],
    ports: [REDIS_PORT, BUS_PORT],
    command: ({ id, address, addressOf, data, options }) => ({
      argv: [
        ...serverCommandLine(address, data),
        '--appendonly',
        'yes',
        '--appendfsync',
        'always',
        '--repl-diskless-sync-delay',
        '0',
        '--cluster-enabled',
        'yes',
        '--cluster-node-timeout',
        String(options['nodeTimeout']),
        '--cluster-announce-ip',
        addressOf(id),
        ...settingArguments(options),
      ],
    }),
    async settle(env, runOn) {
      const deadline = env.now() + STARTUP_TIMEOUT_MS;
      while (!(await answersPing(env, env.nodes)) && env.now() < deadline) await sleep(50);
      await runOn(env.nodes[0]!, createCommand(env));
    },
    async ready(env, nodes) {
      const answers = await Promise.all(nodes.map((node) => isServing(env, node)));
      return (
        answers.every((answer) => answer) &&
        (await countSyncedReplicas(env, nodes)) === Math.ceil(nodes.length / 2)
      );
    },
    status: fetchStatus,
    actions: {
      ...ACTIONS,
      ...REPLICATION_ACTIONS,
      ...RESHARDING_ACTIONS,
      failover: {
        ...commandAction('make a replica take over from its master without losing writes', [
          'cluster',
          'failover',
        ]),
        changesMembers: true,
      },
    },
    shows: MARK_PATTERNS,
  },
  transcript: {
    client: (env, options) => createAdapter(env, options).transcribe,
    preparation: (env) => [
      { node: env.nodes[0]!, call: createCommand(env) },
      ...env.nodes.map((node) => ({
        node,
        call: { port: REDIS_PORT, commands: [['cluster', 'info'], ['role']] },
        until: `(?s)${SERVING}.*\\s(master|connected)\\s`,
      })),
    ],
  },
  createClient: (env: ProgramEnv, { options }) => createAdapterClient(env, createAdapter(env, options)),
};

function createAdapter(env: ProgramEnv, options: OptionValues): RedisAdapter {
  const confirmation = () => (options['wait'] ? { words: ['wait', 1], copies: 1 } : undefined);
  return new RedisAdapter(env, new ClusterRoute(env), { options, confirmation });
}

function createCommand(env: ProgramEnv): Command {
  const addresses = env.nodes.map((node) => `${env.reach(node, REDIS_PORT).host}:${REDIS_PORT}`);
  return {
    argv: ['redis-cli', '--cluster', 'create', ...addresses, '--cluster-replicas', '1', '--cluster-yes'],
  };
}

async function isServing(env: ProgramEnv, node: NodeId): Promise<boolean> {
  return String(await sendCommand(env, node, ['cluster', 'info'])).includes(SERVING);
}

/** Counts the replicas that have finished their initial sync. A master killed before that is never replaced. */
async function countSyncedReplicas(env: ProgramEnv, nodes: readonly NodeId[]): Promise<number> {
  const roles = await Promise.all(nodes.map((node) => sendCommand(env, node, ['role'])));
  return roles.filter((role) => Array.isArray(role) && role[0] === 'slave' && role[3] === 'connected').length;
}
