/** An unmodified etcd cluster in which every node is a member. Clients use the JSON gateway. */
import type { Json, NodeId, ProgramStatus } from '../../contract.ts';
import type { ProgramEnv, ProgramSystem } from '../../program.ts';
import { clientOf } from '../kit/client.ts';
import { sendOnce, statusText } from '../kit/http.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { isAtLeast } from '../kit/version.ts';
import { CLIENT_PORT, EtcdAdapter } from './client.ts';
import { fieldOf, pathOn } from './requests.ts';

const PEER_PORT = 2380;
/** Status timeout in ms, generous for slow machines. */
const STATUS_TIMEOUT = 3000;

export const system: ProgramSystem = {
  name: 'etcd',
  about: 'etcd, a replicated key-value store: linearizable by Raft, unless reads are serializable',
  roles: ['leader', 'follower'],
  leaderRole: 'leader',
  nodes: { default: 3, min: 1, max: 9 },
  operations: 'get put cas delete add read generate acquire release enqueue dequeue transfer'.split(' '),
  objects: STORE_OBJECTS,
  bugs: {},
  options: {
    reads: {
      about: 'serializable: the node that is asked answers from what it has, which may be old',
      kind: 'choice',
      default: 'linearizable',
      values: ['linearizable', 'serializable'],
    },
  },
  ineffectiveOptions: ({ operations }) => ({
    reads: !operations.some((f) => f === 'get' || f === 'read') && 'this workload has no `get` or `read`',
  }),
  program: {
    needs: [{ name: 'etcd', package: 'etcd-server', version: ['--version'] }],
    ports: [CLIENT_PORT, PEER_PORT],
    command: ({ id, nodes, at, address, data, version }) => ({
      argv: [
        'etcd',
        ...['--name', id, '--data-dir', `${data}/etcd`],
        ...['--listen-peer-urls', `http://${address}:${PEER_PORT}`],
        ...['--listen-client-urls', `http://${address}:${CLIENT_PORT}`],
        ...['--initial-advertise-peer-urls', `http://${at(id, PEER_PORT)}`],
        ...['--advertise-client-urls', `http://${at(id, CLIENT_PORT)}`],
        ...['--initial-cluster', nodes.map((node) => `${node}=http://${at(node, PEER_PORT)}`).join(',')],
        ...(isAtLeast(version, '3.4') ? ['--logger', 'zap', '--log-outputs', 'stderr'] : []),
      ],
    }),
    async ready(env, nodes) {
      const all = await Promise.all(nodes.map((node) => statusOf(env, node)));
      return all.every((status) => Number(fieldOf(status, 'leader')) > 0);
    },
    status: async (env, node) => describe(node, await statusOf(env, node)),
  },
  createClient: (env, { options }) =>
    clientOf(env, new EtcdAdapter(env as ProgramEnv, { serializable: options['reads'] === 'serializable' })),
};

async function statusOf(env: ProgramEnv, node: NodeId): Promise<Json> {
  const request = { method: 'POST', path: pathOn(env, node, '/v3/maintenance/status'), body: '{}' };
  const response = await sendOnce(env.reach(node, CLIENT_PORT), request, STATUS_TIMEOUT);
  if (response.status !== 200) throw new Error(`${node}: ${statusText(response)}`);
  const status = JSON.parse(response.body) as Json;
  members.set(memberIdOf(status), node);
  return status;
}

function memberIdOf(status: Json): string {
  return String(fieldOf(fieldOf(status, 'header'), 'member_id'));
}

/**
 * Member ID → node, learned from each member's own status. A member reports its leader only by ID. The ID is a hash of
 * the member's peer URL, and every run has a sandbox process of its own.
 */
const members = new Map<string, NodeId>();

function describe(node: NodeId, status: Json): ProgramStatus {
  const own = memberIdOf(status);
  const leader = String(fieldOf(status, 'leader'));
  const applied = Number(fieldOf(status, 'raftAppliedIndex'));
  return {
    role: leader === own ? 'leader' : 'follower',
    leader: members.get(leader) ?? null,
    term: Number(fieldOf(status, 'raftTerm')),
    logEnd: Number(fieldOf(status, 'raftIndex')),
    ...(applied > 0 && { applied }),
  };
}
