/** The bugs that plain plans must find: plans without faults, variants, node names or function names. */
import { ETCD_3_5_30, type Release } from './releases.ts';

export interface PlainRow {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  /** Matches the line that announces the finding. */
  readonly symptom: RegExp;
}

/** Rows that share their campaigns. */
export interface PlainPlan {
  /** A file in `plain/`. A library's plans are in the folder `--libraries`, as `PLAN-RELEASE.yaml`. */
  readonly plan: string;
  /** The package on conda-forge. Undefined for a library. */
  readonly package?: string;
  readonly release: string;
  /** A release that has none of these bugs. */
  readonly control?: Release;
  /** In CPU minutes. */
  readonly budget: number;
  readonly rows: readonly PlainRow[];
}

const etcdRow = (number: number, title: string, symptom: RegExp): PlainRow => ({
  name: `plain-etcd-${number}`,
  title,
  source: `https://github.com/etcd-io/etcd/issues/${number}`,
  symptom,
});

/** The libraries' bugs are numbered as in table 2 of SandTable (EuroSys 2024). */
const libraryRow =
  (repository: string) =>
  (name: string, title: string, symptom: RegExp): PlainRow => ({
    name,
    title,
    source: `https://github.com/${repository}`,
    symptom,
  });
const pysyncobj = libraryRow('bakwc/PySyncObj');
const raftos = libraryRow('zhebrak/raftos');

export const PLAIN_PLANS: readonly PlainPlan[] = [
  {
    plan: 'etcd-watch',
    package: 'etcd',
    release: '3.4.7',
    control: ETCD_3_5_30,
    budget: 20,
    rows: [
      etcdRow(19_179, 'a watch misses a deletion', /missed event.*skipping the deletion/),
      etcdRow(17_780, 'the revision decreases', /position went back/),
      etcdRow(15_271, 'a watch goes back in time', /event out of order: stream \S+ received position/),
      etcdRow(15_220, 'a progress notice overtakes events', /progress past a gap/),
      etcdRow(
        10_219,
        'a member does not restart',
        /could not restart.*snap|state\.commit \d+ is out of range/,
      ),
    ],
  },
  {
    plan: 'pysyncobj',
    release: '0.3.10',
    control: { release: '0.3.14' },
    budget: 10,
    rows: [
      pysyncobj(
        'pysyncobj-1',
        'an exception when a new connection is reset',
        /uncaught .*tcp_connection\.py/,
      ),
      pysyncobj('pysyncobj-2', 'the commit index decreases', /commit-never-decreases was broken/),
      pysyncobj('pysyncobj-3', 'the next index is not above the match index', /next-above-match was broken/),
      pysyncobj('pysyncobj-4', 'the match index decreases', /match-never-decreases was broken/),
      pysyncobj('pysyncobj-5', 'a leader commits an entry of an older term', /commits-own-term was broken/),
    ],
  },
  {
    plan: 'raftos',
    release: '0d6f9e0',
    control: { release: 'c51e144' },
    budget: 10,
    rows: [
      raftos('raftos-1', 'the match index decreases', /match-never-decreases was broken/),
      raftos('raftos-2', 'a follower erases matching entries', /keeps-leaders-entries was broken/),
      raftos(
        'raftos-3',
        'an exception in a message handler',
        /uncaught KeyError.* in on_receive_append_entries_response/,
      ),
      raftos('raftos-4', 'commits stop after a change of leader', /writes stuck/),
    ],
  },
];
