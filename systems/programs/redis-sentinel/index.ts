/**
 * Redis with replicas, and Sentinels that promote a replica if the master fails. By default each node runs a server and
 * a Sentinel as two processes; with `system.kinds` they run on separate nodes. Writes are acknowledged before they are
 * replicated, so a failover may lose some. Redis makes no stronger guarantee.
 */
import type { NodeId, OptionValues } from '../../contract.ts';
import type { Command, ProgramEnv, ProgramNode, ProgramSystem } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { deleteLibrary } from '../redis/clean-up.ts';
import { RedisAdapter, REDIS_PORT } from '../redis/client.ts';
import { OPERATIONS } from '../redis/commands.ts';
import { REDIS_SERVER } from '../redis/executables.ts';
import { answersPing, sendCommand, fetchStatus } from '../redis/probes.ts';
import {
  ACTIONS,
  COMMON_OPTIONS,
  ineffectiveOptions,
  MARK_PATTERNS,
  MARKS,
  REPLICATION_ACTIONS,
  commandAction,
  settingArguments,
  busyLoopReason,
  WAIT_OPTION,
} from '../redis/shared.ts';
import { masterInfo, masterAccordingTo, nodesWithProcess, SENTINEL_PORT, SentinelRoute } from './route.ts';

export const system: ProgramSystem = {
  name: 'redis-sentinel',
  about: 'Redis with replicas and Sentinels: available after a failover, which may lose acknowledged writes',
  roles: ['master', 'replica'],
  leaderRole: 'master',
  nodes: { default: 3, min: 3, max: 9 },
  // The sentinels need a majority, but one server is enough.
  tolerates: ({ kinds: { redis, sentinel = 0 } }) => (redis === 2 ? Number(sentinel > 2) : undefined),
  storesAddresses: true,
  operations: OPERATIONS,
  objects: STORE_OBJECTS,
  delivery: ['to'],
  bugs: {},
  attach: {
    ports: [REDIS_PORT],
    options: ['commands', 'sets', 'wait', 'group'],
    hooks: { status: fetchStatus, prepare: checkSentinels, cleanUp: deleteLibrary },
  },
  options: {
    group: {
      about: 'the name under which the Sentinels monitor the master',
      kind: 'text',
      default: 'faultline',
    },
    minReplicas: {
      about: 'a master rejects writes if fewer replicas than this responded in the last second; 0: never',
      kind: 'count',
      default: 0,
      min: 0,
      max: 8,
    },
    wait: WAIT_OPTION,
    ...COMMON_OPTIONS,
  },
  ineffectiveOptions,
  marks: MARKS,
  isReusable: true,
  program: {
    whySpins: busyLoopReason,
    needs: [REDIS_SERVER],
    ports: [REDIS_PORT, SENTINEL_PORT],
    processes: { redis: serverCommand, sentinel: sentinelCommand },
    files: (node) => writeConfiguration(node, { 'redis.conf': redisConf, 'sentinel.conf': sentinelConf }),
    ready: async (env, nodes) => (await answersPing(env, nodes)) && (await haveSentinelsDiscoveredAll(env)),
    readyAfterRestart: isSentinelUp,
    status: fetchStatus,
    kinds: {
      redis: {
        nodes: { default: 3, min: 2, max: 9 },
        command: serverCommand,
        files: (node) => writeConfiguration(node, { 'redis.conf': redisConf }),
        ready: answersPing,
        status: fetchStatus,
      },
      sentinel: {
        nodes: { default: 3, min: 1, max: 9 },
        after: ['redis'],
        command: sentinelCommand,
        files: (node) => writeConfiguration(node, { 'sentinel.conf': sentinelConf }),
        ready: haveSentinelsDiscoveredAll,
        readyAfterRestart: isSentinelUp,
      },
    },
    clientsTo: ['redis'],
    actions: {
      ...ACTIONS,
      ...REPLICATION_ACTIONS,
      failover: {
        about: 'make the Sentinel on the node promote a replica',
        changesMembers: true,
        run: (env, node, runOn) =>
          commandAction('', ['sentinel', 'failover', masterGroupName(env, node)], SENTINEL_PORT).run(
            env,
            node,
            runOn,
          ),
      },
    },
    shows: MARK_PATTERNS,
  },
  transcript: {
    client: (env, options) => createAdapter(env, options).transcribe,
    preparation: (env, options) =>
      nodesWithProcess('sentinel', env).map((node) => ({
        node,
        call: { port: SENTINEL_PORT, commands: [['sentinel', 'master', String(options['group'])]] },
        until: fullDiscovery(env).flat().join('\\s'),
      })),
  },
  createClient: (env: ProgramEnv, { options }) => createAdapterClient(env, createAdapter(env, options)),
};

function createAdapter(env: ProgramEnv, options: OptionValues): RedisAdapter {
  const copies = nodesWithProcess('redis', env).length - 1;
  const confirmation = () => (options['wait'] ? { words: ['wait', copies], copies } : undefined);
  return new RedisAdapter(env, new SentinelRoute(env, String(options['group'])), { options, confirmation });
}

function serverCommand({ options }: ProgramNode): Command {
  return { argv: ['redis-server', 'redis.conf', ...settingArguments(options)] };
}

/** Uses `redis-server`, so that a Sentinel is always of the same release as the servers. */
function sentinelCommand(): Command {
  return { argv: ['redis-server', 'sentinel.conf', '--sentinel'] };
}

/** Sentinels store the current master in these files, so a restart must not overwrite them. */
function writeConfiguration(
  node: ProgramNode,
  files: { readonly [path: string]: (node: ProgramNode) => string },
): { readonly [path: string]: string } {
  return node.restarted
    ? {}
    : Object.fromEntries(Object.entries(files).map(([path, text]) => [path, text(node)]));
}

function masterGroupName(env: ProgramEnv, node: NodeId): string {
  return String(env.describe!(node).options['group']);
}

async function isSentinelUp(env: ProgramEnv, node: NodeId): Promise<boolean> {
  return (await sendCommand(env, node, ['ping'], SENTINEL_PORT)) === 'PONG';
}

/** Returns whether every Sentinel has discovered all replicas and all other Sentinels. */
async function haveSentinelsDiscoveredAll(env: ProgramEnv): Promise<boolean> {
  const sentinels = nodesWithProcess('sentinel', env);
  const all = await Promise.all(sentinels.map((node) => masterInfo(env, node, masterGroupName(env, node))));
  return all.every((info) => fullDiscovery(env).every(([field, count]) => info.get(field) === count));
}

/** The fields are in the order of a Sentinel's reply. */
function fullDiscovery(env: ProgramEnv): readonly (readonly [field: string, count: string])[] {
  return [
    ['num-slaves', String(nodesWithProcess('redis', env).length - 1)],
    ['num-other-sentinels', String(nodesWithProcess('sentinel', env).length - 1)],
  ];
}

function redisConf(node: ProgramNode): string {
  const { id, address, addressOf, options } = node;
  const first = nodesWithProcess('redis', node)[0]!;
  const minReplicas = Number(options['minReplicas']);
  return [
    `bind ${address}`,
    `port ${REDIS_PORT}`,
    'protected-mode no',
    'appendonly yes',
    `replica-announce-ip ${addressOf(id)}`,
    'repl-diskless-sync-delay 0',
    ...(minReplicas > 0 ? [`min-replicas-to-write ${minReplicas}`, 'min-replicas-max-lag 1'] : []),
    ...(id === first ? [] : [`replicaof ${addressOf(first)} ${REDIS_PORT}`]),
    '',
  ].join('\n');
}

function sentinelConf(node: ProgramNode): string {
  const { id, address, addressOf, options } = node;
  const group = String(options['group']);
  const majority = Math.floor(nodesWithProcess('sentinel', node).length / 2) + 1;
  return [
    `bind ${address}`,
    `port ${SENTINEL_PORT}`,
    `sentinel announce-ip ${addressOf(id)}`,
    'protected-mode no',
    `sentinel monitor ${group} ${addressOf(nodesWithProcess('redis', node)[0]!)} ${REDIS_PORT} ${majority}`,
    `sentinel down-after-milliseconds ${group} 1000`,
    `sentinel failover-timeout ${group} 5000`,
    '',
  ].join('\n');
}

/** Without a Sentinel, clients would read from replicas and seem to find stale reads. */
async function checkSentinels(env: ProgramEnv, _: unknown, options: OptionValues): Promise<void> {
  const group = String(options['group']);
  const masters = await Promise.all(
    nodesWithProcess('sentinel', env).map((node) => masterAccordingTo(env, node, group)),
  );
  if (masters.every((master) => master === undefined))
    throw new Error(
      `no Sentinel names one of the servers as the master of "${group}"; check the option \`group\` and \`client.sentinels\`, and list hosts in \`at\` without ports`,
    );
}
