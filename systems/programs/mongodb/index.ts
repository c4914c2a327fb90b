/** MongoDB as a replica set or, with `system.kinds`, as a sharded cluster. */
import type { NodeId, ProgramStatus } from '../../contract.ts';
import type { Command, NodeProgram, ProgramEnv, ProgramNode, ProgramSystem } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { isAtLeast } from '../kit/version.ts';
import { MongoAdapter } from './client.ts';
import { CONFIG_SET, createCollections, formCluster, replicaSets } from './cluster.ts';
import { runCommand, loadLibrary, MONGODB_PORT } from './library.ts';

/** How long to look for the primary of a running replica set, in ms. */
const PRIMARY_TIMEOUT_MS = 10_000;

const readinessAndStatus: NodeProgram = {
  async ready(env, nodes) {
    const all = await Promise.all(nodes.map((node) => fetchStatus(env, node)));
    return all.every(({ role }) => role !== 'starting');
  },
  status: fetchStatus,
};

export const system: ProgramSystem = {
  name: 'mongodb',
  about:
    'MongoDB, a replica set or a sharded cluster: what it guarantees depends on the read and write concerns',
  roles: ['primary', 'secondary', 'router', 'starting'],
  leaderRole: 'primary',
  nodes: { default: 3, min: 1, max: 7 },
  // Each replica set needs a majority of its own.
  tolerates({ kinds: { shard, config = 1 }, options: { shards } }) {
    if (shard === undefined) return undefined;
    const sizes = [Math.floor(shard / Number(shards)), ...(config > 1 ? [config] : [])];
    return Math.floor((Math.min(...sizes) - 1) / 2);
  },
  operations: ['get', 'put', 'cas', 'append', 'delete', 'add', 'read', 'txn', 'select'],
  objects: { add: ['set', 'counter'], read: ['set', 'counter', 'kv', 'text'] },
  bugs: {},
  attach: {
    ports: [MONGODB_PORT],
    options: ['readConcern', 'writeConcern', 'retries', 'socketTimeout'],
    hooks: { status: fetchStatus, prepare: (env) => createCollections(env, PRIMARY_TIMEOUT_MS) },
  },
  options: {
    readConcern: {
      about: 'snapshot is for transactions, and linearizable for single reads; default: the server decides',
      kind: 'choice',
      default: 'default',
      values: ['default', 'local', 'majority', 'snapshot', 'linearizable'],
    },
    writeConcern: {
      about: 'how many members must have a write before it is acknowledged; default: the server decides',
      kind: 'choice',
      default: 'default',
      values: ['default', 'one', 'journaled', 'majority'],
    },
    retries: {
      about:
        'the client library retries writes, reads and whole transactions, as it does in most applications',
      kind: 'flag',
      default: false,
    },
    socketTimeout: {
      about: 'how long the client library waits for an answer before it fails or retries; 0: without a limit',
      kind: 'duration',
      default: 0,
      min: 0,
      max: 60_000,
    },
    shards: {
      about: 'with system.kinds, the number of replica sets that the nodes of the kind shard form',
      kind: 'count',
      default: 2,
      min: 1,
      max: 5,
    },
  },
  ineffectiveOptions: ({ options, operations, opTimeout }) => ({
    readConcern: operations.includes('txn')
      ? options['readConcern'] === 'linearizable' && 'transactions do not support it'
      : options['readConcern'] === 'snapshot' && 'this workload has no transactions',
    socketTimeout:
      Number(options['socketTimeout']) >= opTimeout && 'clients give up earlier, at `workload.opTimeout`',
  }),
  async prepare() {
    loadLibrary();
  },
  program: {
    needs: [{ name: 'mongod', version: ['--version'] }],
    command: (node) => mongodCommand(node),
    ...readinessAndStatus,
    kinds: {
      config: {
        nodes: { default: 1, min: 1, max: 3 },
        command: (node) => mongodCommand(node, '--configsvr'),
        ...readinessAndStatus,
      },
      shard: {
        nodes: { default: 2, min: 1, max: 15 },
        command: (node) => mongodCommand(node, '--shardsvr'),
        ...readinessAndStatus,
      },
      router: { nodes: { default: 1, min: 1, max: 5 }, command: mongosCommand, ...readinessAndStatus },
    },
    clientsTo: ['router'],
    settle: (env, _, options) => formCluster(env, options),
    actions: {
      'step-down': {
        about: 'make a primary step down for two seconds',
        async run(env, node) {
          await runCommand(
            env,
            node,
            { replSetStepDown: 2, secondaryCatchUpPeriodSecs: 1, force: true },
            { timeout: 15_000 },
          );
          return 'stepped down';
        },
      },
      checkpoint: {
        about: 'write all changes to the data files',
        async run(env, node) {
          await runCommand(env, node, { fsync: 1 }, { timeout: 15_000 });
          return 'written';
        },
      },
    },
  },
  delivery: ['route'],
  createClient(env, { options }) {
    const level = options['readConcern'];
    const writeConcern = WRITE_CONCERNS[String(options['writeConcern'])];
    const adapter = new MongoAdapter(env as ProgramEnv, {
      concerns: {
        ...(level !== 'default' && { readConcern: { level } }),
        ...(writeConcern && { writeConcern }),
      },
      retries: options['retries'] === true,
      socketTimeout: Number(options['socketTimeout']),
    });
    return createAdapterClient(env, adapter);
  },
};

const WRITE_CONCERNS: { readonly [name: string]: object } = {
  one: { w: 1 },
  journaled: { w: 1, journal: true },
  majority: { w: 'majority' },
};

function commonArguments({ address }: ProgramNode): readonly string[] {
  return [
    `--bind_ip=${address}`,
    `--port=${MONGODB_PORT}`,
    '--nounixsocket',
    '--setParameter=diagnosticDataCollectionEnabled=false',
  ];
}

function mongodCommand(node: ProgramNode, ...role: readonly string[]): Command {
  const { id, nodes, kinds, options, data } = node;
  const [set] = [...replicaSets(nodes, kinds, options)].find(([, members]) => members.includes(id))!;
  return {
    argv: [
      'mongod',
      ...commonArguments(node),
      ...role,
      `--replSet=${set}`,
      `--dbpath=${data}`,
      '--oplogSize=64',
      '--wiredTigerCacheSizeGB=0.25',
      // By default, each node allocates 300 MB of journal files.
      '--wiredTigerEngineConfigString=log=(prealloc=false,file_max=10MB)',
      // Limit how long the transaction of a disconnected client can lock documents.
      '--setParameter=transactionLifetimeLimitSeconds=10',
      ...fastShutdownArguments(node, 'shutdownTimeoutMillisForSignaledShutdown'),
    ],
  };
}

function mongosCommand(node: ProgramNode): Command {
  const members = node.kinds!['config']!.map((member) => node.at(member, MONGODB_PORT));
  return {
    argv: [
      'mongos',
      ...commonArguments(node),
      `--configdb=${CONFIG_SET}/${members.join(',')}`,
      ...fastShutdownArguments(node, 'mongosShutdownTimeoutMillisForSignaledShutdown'),
    ],
  };
}

/** Since 5.0, a server by default keeps running for 15 s after SIGTERM, which is longer than a shutdown may take. */
function fastShutdownArguments({ version }: ProgramNode, parameter: string): readonly string[] {
  return isAtLeast(version, '5') ? [`--setParameter=${parameter}=1000`] : [];
}

async function fetchStatus(env: ProgramEnv, node: NodeId): Promise<ProgramStatus> {
  const { ismaster, secondary, msg } = await runCommand(env, node, { isMaster: 1 });
  const role =
    msg === 'isdbgrid'
      ? 'router'
      : ismaster === true
        ? 'primary'
        : secondary === true
          ? 'secondary'
          : 'starting';
  return { role, leader: role === 'primary' ? node : null };
}
