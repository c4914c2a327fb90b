/**
 * SeaweedFS, a relative of GFS: masters agree by Raft and assign file IDs, volume servers hold replicated data, and a
 * filer maps paths to file IDs. Clients talk to the filer.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId, ProgramStatus } from '../../contract.ts';
import type { Command, Kind, ProgramEnv, ProgramNode, ProgramSystem } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { sendOnce, statusText, type HttpRequest } from '../kit/http.ts';
import { recordingClient } from '../kit/recording.ts';
import { FILER_PORT, FilerAdapter } from './client.ts';

const MASTER_PORT = 9333;
const VOLUME_PORT = 8080;
/** Each server's gRPC port is its HTTP port plus this offset. */
const GRPC_OFFSET = 10_000;
/** Timeouts in ms, generous for slow machines. */
const PROBE_TIMEOUT_MS = 3000;
const ACTION_TIMEOUT_MS = 20_000;
const FIRST_WRITE_TIMEOUT_MS = 60_000;
const FIRST_VOLUMES = { method: 'GET', path: '/vol/grow?count=2' };
const FIRST_FILE = { method: 'PUT', path: '/ready', body: 'ready' };

export const system: ProgramSystem = {
  name: 'seaweedfs',
  about: 'SeaweedFS, a distributed file system: Raft masters, replicated volume servers and a filer',
  roles: ['leader', 'follower'],
  leaderRole: 'leader',
  nodes: { default: 7, min: 3, max: 17 },
  storesAddresses: true,
  operations: ['get', 'put', 'delete', 'add', 'read'],
  objects: { add: ['set'], read: ['set'] },
  bugs: {},
  attach: {
    ports: [FILER_PORT],
    options: ['fsync'],
    hooks: { ready: httpReadiness(FILER_PORT, '/healthz') },
    takesToken: true,
  },
  options: {
    replication: {
      about: 'the replica placement; the last digit is the number of additional copies',
      kind: 'choice',
      default: '001',
      values: ['000', '001', '002'],
    },
    fsync: { about: 'whether writes ask the volume servers to sync', kind: 'flag', default: true },
  },
  marks: { vacuum: 'a volume server replaces a volume with its compacted copy' },
  isReusable: true,
  program: {
    needs: [{ name: 'weed', version: ['version'] }],
    ports: [MASTER_PORT, VOLUME_PORT, FILER_PORT].flatMap((port) => [port, port + GRPC_OFFSET]),
    kinds: {
      master: {
        nodes: { default: 3, min: 1, max: 7 },
        command: (node) =>
          weedCommand(node, 'master', {
            mdir: node.data,
            peers: node.kinds!['master']!.length === 1 ? 'none' : formatMasterAddresses(node),
            resumeState: true,
            electionTimeout: '1s',
            telemetry: false,
            defaultReplication: String(node.options['replication']),
            volumeSizeLimitMB: 1024,
          }),
        ready: async (env, nodes) =>
          (await Promise.all(nodes.map((node) => masterStatus(env, node)))).every(
            ({ leader }) => leader !== null,
          ),
        status: masterStatus,
      },
      volume: {
        nodes: { default: 3, min: 1, max: 9 },
        after: ['master'],
        command: (node) =>
          weedCommand(node, 'volume', {
            dir: node.data,
            master: formatMasterAddresses(node),
            max: 50,
            minFreeSpace: '1MiB',
            preStopSeconds: 0,
          }),
        ready: httpReadiness(VOLUME_PORT, '/status'),
      },
      filer: {
        nodes: { default: 1, min: 1, max: 1 },
        after: ['master'],
        command: (node) =>
          weedCommand(node, 'filer', {
            defaultStoreDir: node.data,
            master: formatMasterAddresses(node),
            localSocket: 'filer.sock',
          }),
        ready: httpReadiness(FILER_PORT, '/healthz'),
      },
    },
    clientsTo: ['filer'],
    async settle(env, _runOn, options) {
      const copies = Number(options['replication']) + 1;
      if (env.kinds!['volume']!.length < copies)
        throw new Error(`\`replication: ${String(options['replication'])}\` needs ${copies} volume servers`);
    },
    prepare: writeFirstFile,
    shows: { vacuum: 'Committing volume \\d+ vacuuming' },
    actions: {
      vacuum: {
        about: 'compact every volume that has garbage',
        run: (env, node) => askMaster(env, node, '/vol/vacuum?garbageThreshold=0.0001'),
      },
      grow: {
        about: 'add a volume',
        changesMembers: false,
        run: (env, node) => askMaster(env, node, '/vol/grow?count=1'),
      },
    },
  },
  delivery: ['route'],
  transcript: {
    client(env, options) {
      const record = recordingClient(
        env,
        '{}',
        (http) => new FilerAdapter(env, { fsync: options['fsync'] === true }, http),
      );
      return async (invocation) => {
        const readsFiles = invocation.final === true && invocation.object === 'set';
        return (await record(invocation)).map((call) => ({
          ...call,
          ...(readsFiles && { linkFilter: '.Entries[]?.FullPath' }),
        }));
      };
    },
    preparation: ({ nodes, kinds }) => [
      { node: kinds!['master']![0]!, call: { port: MASTER_PORT, ...FIRST_VOLUMES } },
      { node: nodes[0]!, call: { port: FILER_PORT, ...FIRST_FILE } },
    ],
  },
  createClient: (env, { options }) =>
    createAdapterClient(env, new FilerAdapter(env as ProgramEnv, { fsync: options['fsync'] === true })),
};

function weedCommand(
  node: ProgramNode,
  server: string,
  flags: { readonly [name: string]: string | number | boolean },
): Command {
  const all = { ip: node.addressOf(node.id), 'ip.bind': node.address, ...flags };
  return {
    argv: [
      'weed',
      '-logtostderr',
      server,
      ...Object.entries(all).map(([name, value]) => `-${name}=${value}`),
    ],
  };
}

function formatMasterAddresses({ kinds, addressOf }: ProgramNode): string {
  return kinds!['master']!.map((node) => `${addressOf(node)}:${MASTER_PORT}`).join(',');
}

/** Returns the response body. Rejects unless the request succeeds. */
async function fetchBody(
  env: ProgramEnv,
  node: NodeId,
  port: number,
  request: HttpRequest,
  timeout = PROBE_TIMEOUT_MS,
): Promise<string> {
  const response = await sendOnce(env.reach(node, port), request, timeout);
  if (response.status >= 300) throw new Error(`${request.path} on ${node}: ${statusText(response)}`);
  return response.body;
}

function httpReadiness(port: number, path: string): NonNullable<Kind['ready']> {
  return async (env, nodes) => {
    await Promise.all(nodes.map((node) => fetchBody(env, node, port, { method: 'GET', path })));
    return true;
  };
}

async function masterStatus(env: ProgramEnv, node: NodeId): Promise<ProgramStatus> {
  const body = await fetchBody(env, node, MASTER_PORT, { method: 'GET', path: '/cluster/status' });
  const { IsLeader, Leader } = JSON.parse(body) as { readonly IsLeader?: boolean; readonly Leader?: string };
  const leader = env.nodes.find((other) => Leader?.startsWith(`${env.reach(other, MASTER_PORT).host}:`));
  return { role: IsLeader ? 'leader' : 'follower', leader: leader ?? null };
}

/** Asks `node` if it is a master, and else the first master. A follower forwards the request to the leader. */
async function askMaster(env: ProgramEnv, node: NodeId, path: string): Promise<string> {
  const masters = env.kinds!['master']!;
  await fetchBody(
    env,
    masters.includes(node) ? node : masters[0]!,
    MASTER_PORT,
    { method: 'GET', path },
    ACTION_TIMEOUT_MS,
  );
  return 'done';
}

/** A new leader creates no volumes for about 10 s, while it waits for the volume servers to register. */
async function writeFirstFile(env: ProgramEnv): Promise<void> {
  const deadline = env.now() + FIRST_WRITE_TIMEOUT_MS;
  for (;;) {
    try {
      await askMaster(env, env.nodes[0]!, FIRST_VOLUMES.path);
      await fetchBody(env, env.nodes[0]!, FILER_PORT, FIRST_FILE, ACTION_TIMEOUT_MS);
      return;
    } catch (error) {
      if (env.now() > deadline) throw error;
    }
    await sleep(250);
  }
}
