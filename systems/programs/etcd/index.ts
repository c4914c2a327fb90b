/** An unmodified etcd cluster in which every node is a member. Clients use the JSON gateway. */
import type { OptionValues } from '../../contract.ts';
import type { ProgramEnv, ProgramSystem } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { isAtLeast } from '../kit/version.ts';
import { actions } from './actions.ts';
import { EtcdAdapter, etcdOptionsOf } from './client.ts';
import { FORM_NAMES, formNames, NON_FAILING_FORMS } from './forms.ts';
import { CLIENT_PORT, enableAuth } from './gateway.ts';
import { allHaveLeader, fetchStatus } from './status.ts';
import { transcript } from './transcript.ts';

const PEER_PORT = 2380;

const countOption = (description: string) =>
  ({ about: `${description}; 0 is etcd's default`, kind: 'count', default: 0, min: 0, max: 1e9 }) as const;
const durationOption = (description: string) =>
  ({ ...countOption(description), kind: 'duration', max: 50_000 }) as const;

export const system: ProgramSystem = {
  name: 'etcd',
  about: 'etcd, a replicated key-value store: linearizable by Raft, unless reads are serializable',
  roles: ['leader', 'follower'],
  leaderRole: 'leader',
  nodes: { default: 3, min: 1, max: 9 },
  operations: [
    ...'get put cas delete add read generate acquire release enqueue dequeue transfer txn'.split(' '),
    ...'renew revoke batch trim open poll close local'.split(' '),
  ],
  objects: STORE_OBJECTS,
  bugs: {},
  // These operations are unsafe on a running cluster, because the workload `watch` compacts the whole cluster's
  // history.
  attach: {
    ports: [CLIENT_PORT],
    options: ['reads', 'requests', 'locks'],
    unsafe: ['batch', 'trim', 'open', 'poll', 'close'],
  },
  options: {
    reads: {
      about: 'serializable: the member serves reads from its local state, which may be stale',
      kind: 'choice',
      default: 'linearizable',
      values: ['linearizable', 'serializable'],
    },
    requests: {
      about: `how clients send requests: all, or some of ${FORM_NAMES.join(', ')}, separated by commas`,
      kind: 'text',
      default: 'plain',
      alternatives: ['plain', NON_FAILING_FORMS.join(',')],
    },
    locks: {
      about:
        'how the workload `lease` acquires a lock: with a transaction, or by waiting in the lock service',
      kind: 'choice',
      default: 'transaction',
      values: ['transaction', 'service'],
    },
    preVote: {
      about: 'a member starts an election only if it could win (3.4 and later; always on since 3.5)',
      kind: 'flag',
      default: false,
    },
    auth: {
      about: 'enable authentication; clients log in as an ordinary user',
      kind: 'flag',
      default: false,
    },
    snapshotCount: countOption('entries between snapshots of the Raft log'),
    compactionBatch: countOption('versions that a compaction removes at a time'),
    commitInterval: durationOption('longest time between commits of the database file'),
    commitBatch: countOption('maximum number of changes between commits of the database file'),
    electionTimeout: durationOption('election timeout; the heartbeat interval is a tenth of it'),
    progressInterval: durationOption('time between progress notices on an idle watch (3.4.13 and later)'),
  },
  marks: {
    compacted: 'a compaction has removed old versions',
    defragmenting: 'a defragmentation has begun',
    'saved snapshot': 'the member has taken a snapshot of its Raft log',
    'applying snapshot': "the member has begun to install the leader's snapshot",
    'became leader': 'the member has won an election',
  },
  ineffectiveOptions: ({ operations, options }) => ({
    requests:
      formNames(String(options['requests'])).some((name) => !FORM_NAMES.includes(name)) &&
      `the forms are ${FORM_NAMES.join(', ')}`,
    locks: !operations.includes('renew') && 'it applies only to the workload `lease`',
    reads:
      !operations.some((f) => ['get', 'read', 'txn'].includes(f)) && 'this workload has no `get` or `read`',
  }),
  isReusable: true,
  program: {
    needs: [{ name: 'etcd', package: 'etcd-server', version: ['--version'] }],
    ports: [CLIENT_PORT, PEER_PORT],
    // etcdctl refuses a variable beside its option.
    toolVariables: (nodes, commandLine): Record<string, string> =>
      commandLine.includes('--endpoints')
        ? {}
        : { ETCDCTL_ENDPOINTS: nodes.map(({ id, at }) => at(id, CLIENT_PORT)).join(',') },
    command: ({ id, nodes, at, address, data, version, options }) => ({
      argv: [
        'etcd',
        '--name',
        id,
        '--data-dir',
        `${data}/etcd`,
        '--listen-peer-urls',
        `http://${address}:${PEER_PORT}`,
        '--listen-client-urls',
        `http://${address}:${CLIENT_PORT}`,
        '--initial-advertise-peer-urls',
        `http://${at(id, PEER_PORT)}`,
        '--advertise-client-urls',
        `http://${at(id, CLIENT_PORT)}`,
        '--initial-cluster',
        nodes.map((node) => `${node}=http://${at(node, PEER_PORT)}`).join(','),
        ...(isAtLeast(version, '3.4') ? ['--logger', 'zap', '--log-outputs', 'stderr'] : []),
        ...buildServerFlags(options, version),
      ],
    }),
    shows: {
      compacted: 'finished scheduled compaction',
      defragmenting: '"defragmenting"|starting to defragment',
      'saved snapshot': 'saved snapshot',
      'applying snapshot': 'applying snapshot',
      'became leader': 'became leader at term',
    },
    actions,
    prepare: async (env, _, options) => (options['auth'] === true ? enableAuth(env) : undefined),
    ready: allHaveLeader,
    status: fetchStatus,
  },
  delivery: ['route'],
  transcript,
  createClient: (env, { options }) =>
    createAdapterClient(env, new EtcdAdapter(env as ProgramEnv, etcdOptionsOf(options))),
};

/** Returns the flags for the options that are set and that the release has. */
function buildServerFlags(options: OptionValues, version: string | undefined): readonly string[] {
  const flag = (option: string, minVersion: string, text: (value: number) => string): readonly string[] => {
    const value = Math.round(Number(options[option] ?? 0));
    return value > 0 && isAtLeast(version, minVersion) ? text(value).split(' ') : [];
  };
  const experimental = isAtLeast(version, '3.6') ? '--' : '--experimental-';
  return [
    ...flag('auth', '3.4', () => '--bcrypt-cost=4'),
    ...flag('preVote', '3.4', () => '--pre-vote'),
    ...flag('commitBatch', '3.4', (changes) => `--backend-batch-limit=${changes}`),
    ...flag('snapshotCount', '3', (entries) => `--snapshot-count=${entries}`),
    ...flag('compactionBatch', '3.4', (versions) => `${experimental}compaction-batch-limit=${versions}`),
    ...flag('commitInterval', '3.4', (ms) => `--backend-batch-interval=${ms}ms`),
    ...flag(
      'electionTimeout',
      '3',
      (ms) => `--election-timeout=${ms} --heartbeat-interval=${Math.ceil(ms / 10)}`,
    ),
    ...flag('progressInterval', '3.4.13', (ms) => `${experimental}watch-progress-notify-interval=${ms}ms`),
  ];
}
