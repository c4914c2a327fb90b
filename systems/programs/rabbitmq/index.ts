/**
 * A RabbitMQ cluster with queues replicated to every broker, as quorum queues (Raft) or the older mirrored queues.
 * Every confirmed message should be delivered at least once.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Json, NodeId, OptionValues } from '../../contract.ts';
import type { ProgramEnv, ProgramNode, ProgramSystem, RunOn } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { isAtLeast } from '../kit/version.ts';
import { RabbitAdapter } from './client.ts';
import { AMQP_PORT, connectToBroker, closeConnection, TLS_PORT } from './connection.ts';
import { loadAmqp } from './library.ts';

/** Directory of the real executables. Those in PATH are wrappers that switch user and directory. */
const BINARY_FOLDERS = ['/usr/lib/rabbitmq/bin'];
/** The Erlang cookie, which authenticates brokers and command-line tools. */
const ERLANG_COOKIE = 'FAULTLINE';
/** Timeout for forming the cluster, in ms. Each broker needs about 30 s of CPU time to start. */
const STARTUP_TIMEOUT_MS = 180_000;
/** The brokers' internal name for the queue of the first key. */
const FIRST_QUEUE = '%2F_k1';

export const system: ProgramSystem = {
  name: 'rabbitmq',
  about: 'RabbitMQ: queues replicated to every node; confirmed messages are delivered at least once',
  roles: ['leader', 'follower'],
  leaderRole: 'leader',
  nodes: { default: 3, min: 1, max: 7 },
  operations: ['enqueue', 'dequeue'],
  bugs: {},
  // Only a command on a broker can tell which node leads a queue.
  attach: { ports: [AMQP_PORT, TLS_PORT], options: ['queues'], hooks: { ready: allAcceptLogins } },
  options: {
    queues: {
      about: 'quorum: replicated with Raft; mirrored: classic mirrored queues (before 4.0)',
      kind: 'choice',
      default: 'quorum',
      values: ['quorum', 'mirrored'],
    },
    partitions: {
      about: 'cluster_partition_handling: how nodes react to a partition (before 4.3)',
      kind: 'choice',
      default: 'ignore',
      values: ['ignore', 'pause_minority', 'autoheal'],
    },
  },
  ineffectiveOptions: ({ nodes }) => ({ partitions: nodes === 1 && 'a single node cannot be partitioned' }),
  async prepare() {
    loadAmqp();
  },
  program: {
    needs: [
      { name: 'rabbitmq-server', first: BINARY_FOLDERS, package: 'rabbitmq-server' },
      { name: 'rabbitmqctl', first: BINARY_FOLDERS, package: 'rabbitmq-server' },
      { name: 'erl_call', inRelease: ['lib/erlang/bin'], package: 'erlang-base', isTool: true },
    ],
    within: STARTUP_TIMEOUT_MS,
    user: 'rabbitmq',
    async setup(_, run) {
      // Erlang rejects a cookie file that other users can read.
      await run({ argv: ['sh', '-c', 'umask 077; printf %s "$0" > .erlang.cookie', ERLANG_COOKIE] });
    },
    files: (node) => ({ 'rabbitmq.conf': buildBrokerConfig(node) }),
    command: ({ id, data }) => ({
      argv: ['rabbitmq-server'],
      env: {
        HOME: data,
        RABBITMQ_NODENAME: erlangNodeName(id),
        RABBITMQ_MNESIA_BASE: `${data}/mnesia`,
        RABBITMQ_LOG_BASE: `${data}/log`,
        RABBITMQ_CONFIG_FILE: `${data}/rabbitmq.conf`,
        RABBITMQ_CONF_ENV_FILE: `${data}/none`,
        RABBITMQ_ENABLED_PLUGINS_FILE: `${data}/plugins`,
        // Disable busy waiting, because the nodes share the CPUs.
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '+S 1:1 +sbwt none',
      },
    }),
    async settle(env, runOn, options) {
      if (options['queues'] !== 'mirrored' && options['partitions'] === 'ignore') return;
      const deadline = env.now() + STARTUP_TIMEOUT_MS;
      while (!(await isCluster(env.nodes, runOn)) && env.now() < deadline) await sleep(500);
      const first = env.nodes[0]!;
      const problem = unsupportedOptionReason(
        options,
        JSON.parse(await evalOnBroker(first, runOn, 'rabbit_misc version []')) as string,
      );
      if (problem !== undefined) throw new Error(problem);
      if (options['queues'] !== 'mirrored') return;
      const policy = JSON.stringify({ 'ha-mode': 'all', 'ha-sync-mode': 'automatic' });
      // HOME holds the cookie. Some packages wrap the command in a script that changes the directory.
      const HOME = env.describe?.(first).data ?? '.';
      const words = [
        '-n',
        erlangNodeName(first),
        'set_policy',
        'mirrored',
        '.*',
        policy,
        '--apply-to',
        'queues',
      ];
      await runOn(first, { argv: ['rabbitmqctl', ...words], env: { HOME } });
    },
    ready: async (env, nodes, runOn) => (await isCluster(nodes, runOn)) && allAcceptLogins(env, nodes),
    async status(env, node, runOn) {
      const output = await evalOnBroker(node, runOn, `ra_leaderboard lookup_leader ['${FIRST_QUEUE}']`);
      const leader = env.nodes.find((other) => output.includes(erlangNodeName(other))) ?? null;
      return { role: leader === node ? 'leader' : 'follower', leader };
    },
  },
  delivery: ['route'],
  createClient: (env, { options }) =>
    createAdapterClient(
      env,
      new RabbitAdapter(env as ProgramEnv, buildQueueArguments(options, env.nodes.length)),
    ),
};

/** Returns why the release cannot apply an option. Only a running broker knows its version quickly. */
function unsupportedOptionReason({ queues, partitions }: OptionValues, version: string): string | undefined {
  if (queues === 'mirrored' && isAtLeast(version, '4'))
    return `RabbitMQ ${version} has no mirrored queues; set \`queues: quorum\`, or pass a 3.x release with --bin`;
  if (partitions !== 'ignore' && isAtLeast(version, '4.3'))
    return `RabbitMQ ${version} ignores \`partitions\`; remove the option, or pass a release before 4.3 with --bin`;
  return undefined;
}

async function allAcceptLogins(env: ProgramEnv, nodes: readonly NodeId[]): Promise<boolean> {
  await Promise.all(nodes.map(async (node) => closeConnection(await connectToBroker(env, node))));
  return true;
}

function buildQueueArguments({ queues }: OptionValues, nodes: number): { readonly [argument: string]: Json } {
  if (queues === 'mirrored') return {};
  // Since 4.0, a queue by default drops a message that was returned 20 times, which failed dequeues can cause.
  return { 'x-queue-type': 'quorum', 'x-quorum-initial-group-size': nodes, 'x-delivery-limit': 1_000_000 };
}

function buildBrokerConfig({ nodes, address, options }: ProgramNode): string {
  return [
    `listeners.tcp.default = ${address}:${AMQP_PORT}`,
    'loopback_users = none',
    'cluster_formation.peer_discovery_backend = classic_config',
    ...nodes.map(
      (node, index) => `cluster_formation.classic_config.nodes.${index + 1} = ${erlangNodeName(node)}`,
    ),
    'cluster_formation.discovery_retry_interval = 500',
    `cluster_partition_handling = ${String(options['partitions'])}`,
    'net_ticktime = 5', // by default, a silent node is detected only after a minute
    'log.console = true',
    'log.file = false',
    'log.connection.level = error',
    '',
  ].join('\n');
}

function erlangNodeName(node: NodeId): string {
  return `rabbit@${node}`;
}

/** Returns whether every node sees all the others as running. */
async function isCluster(nodes: readonly NodeId[], runOn: RunOn): Promise<boolean> {
  const all = await Promise.all(
    nodes.map((node) => evalOnBroker(node, runOn, 'rabbit_nodes all_running []').catch(() => '')),
  );
  return all.every((running) => nodes.every((node) => running.includes(erlangNodeName(node))));
}

/** Calls an Erlang function on a broker and returns the printed result. */
function evalOnBroker(node: NodeId, runOn: RunOn, call: string): Promise<string> {
  return runOn(node, { argv: ['erl_call', '-sname', erlangNodeName(node), '-c', ERLANG_COOKIE, '-a', call] });
}
