/** The aimed plans of bench/track-record/README.md. Packages and releases are those of conda-forge. */
import { ETCD_3_5_16, type Release } from './releases.ts';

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
  /** A fixed release, which must not show the bug. */
  readonly control: Release;
}

export const ROWS: readonly Row[] = [
  {
    name: 'etcd-14370-aimed',
    title: 'etcd: a write is acknowledged before it is synced',
    source: 'https://github.com/etcd-io/etcd/issues/14370',
    package: 'etcd',
    release: '3.4.3',
    command: 'run published/etcd-14370',
    symptom: /lost element/,
    control: { release: '3.4.23', isInstalled: true },
  },
  {
    name: 'etcd-17780-aimed',
    title: 'etcd: the revision decreases',
    source: 'https://github.com/etcd-io/etcd/issues/17780',
    release: '3.4.23',
    command: 'run published/etcd-17780',
    symptom: /position went back/,
    control: ETCD_3_5_16,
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
    name: 'postgres-g2-aimed',
    title: 'PostgreSQL: G2-item at serializable',
    source: 'https://jepsen.io/analyses/postgresql-12.3',
    package: 'postgresql',
    release: '12.3',
    command: 'run published/postgres-12.3-g2-item',
    symptom: /not serializable: write skew/,
    control: { release: '13.2' },
  },
  {
    name: 'mongodb-48307',
    title: 'MongoDB: a retried commit is applied twice',
    source: 'https://jira.mongodb.org/browse/SERVER-48307',
    package: 'mongodb',
    release: '4.2.6',
    command: 'run published/mongodb-server-48307',
    symptom: /✗.*duplicate element/,
    control: { release: '4.2.8' },
  },
];
