/** The published bugs of bench/track-record/README.md. Packages and releases are those of conda-forge. */
import { ETCD_3_5_16, ETCD_3_5_30, type Release } from './releases.ts';

export interface Row {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  /** Undefined for the release that is installed from Debian. */
  readonly package?: string;
  readonly release: string;
  /** The arguments of `faultline`, without `--bin`. */
  readonly command: string;
  /** Matches the output if the bug was found. */
  readonly symptom: RegExp;
  /** The control run, which must not show the bug: a fixed release or, if there is none, a safe configuration. */
  readonly control?: Release & { readonly arguments?: readonly string[] };
}

export function usesExploreCommand({ command }: Row): boolean {
  return command.startsWith('explore');
}

const POSTGRES_WRITE_SKEW_BUG = {
  title: 'PostgreSQL: G2-item at serializable',
  source: 'https://jepsen.io/analyses/postgresql-12.3',
  package: 'postgresql',
  release: '12.3',
  symptom: /not serializable: write skew/,
  control: { release: '13.2' },
};

const POSTGRES_EXPLORE_FIELDS = { package: 'postgresql', command: 'explore postgres --for 5m --no-shrink' };
const postgresRelease = (version: string): string => `https://www.postgresql.org/docs/release/${version}/`;
const CORRUPT_INDEX_PATTERN = /✗.*lacks matching index tuple/;

const REDIS_EXPLORE_FIELDS = { package: 'redis-server', command: 'explore redis --for 5m --no-shrink' };
const redisPullRequest = (number: number) => ({
  name: `redis-${number}`,
  source: `https://github.com/redis/redis/pull/${number}`,
});

const MYSQL_REPEATABLE_READ = {
  title: 'MySQL: anomalies at repeatable read',
  source: 'https://jepsen.io/analyses/mysql-8.0.34',
  package: 'mysql-server',
  release: '8.0.33',
  symptom: /not (repeatable-read|snapshot-isolation): /,
};

const MONGODB_RELEASE = { package: 'mongodb', release: '4.2.6' };
const MONGODB_LOST_WRITES = {
  ...MONGODB_RELEASE,
  title: 'MongoDB: lost writes at the default concerns (documented behaviour, not a bug)',
  source: 'https://jepsen.io/analyses/mongodb-4.2.6',
  symptom: /✗.*\blost\b/,
};

const ETCD_EXPLORE_FIELDS = {
  package: 'etcd',
  release: '3.4.16',
  command: 'explore etcd --for 5m --no-shrink',
};
const etcdIssue = (number: number) => ({
  name: `etcd-${number}`,
  source: `https://github.com/etcd-io/etcd/issues/${number}`,
});
const ETCD_14370 = {
  ...etcdIssue(14_370),
  title: 'etcd: a write is acknowledged before it is synced',
  control: { release: '3.4.23', isInstalled: true },
};
const ETCD_17780 = {
  ...etcdIssue(17_780),
  title: 'etcd: the revision decreases',
  symptom: /position went back/,
  control: ETCD_3_5_16,
};

export const ROWS: readonly Row[] = [
  {
    ...POSTGRES_WRITE_SKEW_BUG,
    ...POSTGRES_EXPLORE_FIELDS,
    name: 'postgres-g2',
    control: { release: '13.23' },
  },
  { ...POSTGRES_WRITE_SKEW_BUG, name: 'postgres-g2-aimed', command: 'run published/postgres-12.3-g2-item' },
  {
    ...POSTGRES_EXPLORE_FIELDS,
    name: 'postgres-prepared-index',
    title: 'PostgreSQL: a concurrent index build misses prepared transactions',
    source: postgresRelease('12.6'),
    release: '12.3',
    symptom: CORRUPT_INDEX_PATTERN,
    control: { release: '13.23' },
  },
  {
    ...POSTGRES_EXPLORE_FIELDS,
    name: 'postgres-tid-scan',
    title: 'PostgreSQL: an update by ctid overwrites a concurrent update',
    source: postgresRelease('13.23'),
    release: '12.3',
    symptom: /✗.*not monotonic-atomic-view: (lost append|incompatible order|write cycle)/,
    control: { release: '13.23' },
  },
  {
    ...POSTGRES_EXPLORE_FIELDS,
    name: 'postgres-pruned-index',
    title: 'PostgreSQL: a concurrent index build misses updated rows',
    source: postgresRelease('14.4'),
    release: '14.3',
    symptom: CORRUPT_INDEX_PATTERN,
    control: { release: '14.5' },
  },
  {
    ...POSTGRES_EXPLORE_FIELDS,
    name: 'postgres-merge',
    title: 'PostgreSQL: MERGE ignores a concurrent update at repeatable read',
    source: postgresRelease('18.4'),
    release: '18.3',
    symptom: /✗.*not (parallel-)?snapshot-isolation/,
    control: { release: '18.6' },
  },
  {
    ...MYSQL_REPEATABLE_READ,
    name: 'mysql-repeatable-read',
    command: 'explore mysql --for 5m --no-shrink',
    // The manual describes these anomalies, so the swarm reports them as known.
    symptom: /known, transactions: not repeatable-read: /,
    control: { release: '8.0.33', arguments: ['--variant', 'isolation=serializable'] },
  },
  {
    ...MYSQL_REPEATABLE_READ,
    name: 'mysql-repeatable-read-aimed',
    command: 'run real/violations/mysql-repeatable-read --set expect=valid',
    control: { release: '8.0.33', arguments: ['--set', 'system.options.isolation=serializable'] },
  },
  {
    ...MONGODB_LOST_WRITES,
    name: 'mongodb-lost-writes',
    command: 'explore mongodb --for 5m --no-shrink',
    // The manual describes this rollback, so the swarm reports it as known.
    symptom: /(known|✗).*\blost\b/,
    control: { release: '8.3.7' },
  },
  {
    ...MONGODB_LOST_WRITES,
    name: 'mongodb-lost-writes-aimed',
    command: 'run published/mongodb-4.2.6-lost-writes',
    control: { release: '4.2.6', arguments: ['--set', 'system.options.writeConcern=majority'] },
  },
  {
    ...MONGODB_RELEASE,
    name: 'mongodb-48307',
    title: 'MongoDB: a retried commit is applied twice',
    source: 'https://jira.mongodb.org/browse/SERVER-48307',
    command: 'run published/mongodb-server-48307',
    symptom: /✗.*duplicate element/,
    control: { release: '4.2.8' },
  },
  { ...ETCD_14370, ...ETCD_EXPLORE_FIELDS, symptom: /✗.*\blost\b/ },
  {
    ...ETCD_14370,
    name: 'etcd-14370-aimed',
    package: 'etcd',
    release: '3.4.3',
    command: 'run published/etcd-14370',
    symptom: /lost element/,
  },
  { ...ETCD_17780, ...ETCD_EXPLORE_FIELDS },
  { ...ETCD_17780, name: 'etcd-17780-aimed', release: '3.4.23', command: 'run published/etcd-17780' },
  {
    ...ETCD_EXPLORE_FIELDS,
    ...etcdIssue(15_271),
    title: 'etcd: a watch goes back in time',
    symptom: /watch: event out of order/,
    control: ETCD_3_5_16,
  },
  {
    ...ETCD_EXPLORE_FIELDS,
    ...etcdIssue(19_179),
    title: 'etcd: a watch misses a deletion',
    symptom: /missed event.*skipping the deletion/,
    control: ETCD_3_5_30,
  },
  {
    ...ETCD_EXPLORE_FIELDS,
    ...etcdIssue(15_220),
    title: 'etcd: a progress notice overtakes events',
    symptom: /watch: progress past a gap/,
    control: ETCD_3_5_16,
  },
  {
    ...ETCD_EXPLORE_FIELDS,
    ...etcdIssue(20_221),
    title: 'etcd: a watch from a future revision receives older events',
    symptom: /watch: event before the start/,
    control: ETCD_3_5_30,
  },
  {
    ...ETCD_EXPLORE_FIELDS,
    ...etcdIssue(15_247),
    title: 'etcd: a stalled leader revokes live leases',
    symptom: /lease: two holders/,
    control: ETCD_3_5_16,
  },
  {
    ...etcdIssue(11_456),
    title: 'etcd: a lock is granted without a lease',
    release: '3.4.23',
    command: 'explore etcd --variant workload=lock-service --for 5m --no-shrink',
    // A waiter whose lease was revoked may get the lock together with the next waiter, and then has the same token.
    symptom: /lock without a lease|duplicate token/,
  },
  {
    name: 'etcd-11651',
    title: 'etcd: writes are dropped after a restart',
    source: 'https://github.com/etcd-io/etcd/issues/11651',
    package: 'etcd',
    release: '3.4.3',
    command: 'run published/etcd-11651',
    symptom: /not linearizable/,
    control: { release: '3.4.16' },
  },
  {
    name: 'etcd-10219',
    title: 'etcd: a member does not restart',
    source: 'https://github.com/etcd-io/etcd/issues/10219',
    package: 'etcd',
    release: '3.4.3',
    command: 'run published/etcd-10219',
    symptom: /could not restart on its own data/,
    control: { release: '3.4.16' },
  },
  {
    name: 'redis-9678',
    title: 'Redis: writes are acknowledged before they are logged',
    source: 'https://github.com/redis/redis/issues/9678',
    package: 'redis-server',
    release: '6.2.5',
    command: 'run published/redis-9678',
    symptom: /lost element/,
    control: { release: '7.0.15', isInstalled: true },
  },
  {
    name: 'redis-11004',
    title: 'Redis: a rewrite closes the log without a sync',
    source: 'https://github.com/redis/redis/issues/11004',
    package: 'redis-server',
    release: '7.0.0',
    command: 'run published/redis-11004',
    symptom: /lost element/,
    control: { release: '7.0.15', isInstalled: true },
  },
  {
    ...REDIS_EXPLORE_FIELDS,
    ...redisPullRequest(11_973),
    title: 'Redis: an idle server does not sync its log after a rewrite',
    release: '7.0.10',
    symptom: /✗.*set-full.*lost element/,
    control: { release: '7.0.15', isInstalled: true },
  },
];
