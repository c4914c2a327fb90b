/** The options that a plan can set: Raft's, and those for transactions. */
import type { OptionSpec, OptionValues, RunTiming } from '../contract.ts';
import { options as raftOptions, timingProblem as raftTimingProblem } from '../raft-kv/settings.ts';

const ISOLATION_LEVELS = ['serializable', 'snapshot-isolation', 'read-committed'] as const;
export type Isolation = (typeof ISOLATION_LEVELS)[number];

/** Omits the `members` option, because this system has fixed membership. */
const { members: _, ...ofRaft } = raftOptions;

export const options = {
  isolation: {
    about: 'Isolation level.',
    kind: 'choice',
    default: 'serializable',
    values: ISOLATION_LEVELS,
  },
  statementTime: {
    about: 'Delay between two steps of a transaction, which simulates an interactive client.',
    kind: 'duration',
    default: 2,
    min: 0,
    max: 10_000,
  },
  tries: {
    about: 'Number of attempts of a conflicting transaction before the client gets an error.',
    kind: 'count',
    default: 3,
    min: 1,
    max: 100,
  },
  ...ofRaft,
} as const satisfies { readonly [name: string]: OptionSpec };

export interface TxnSettings {
  readonly isolation: Isolation;
  readonly statementTime: number;
  readonly tries: number;
}

export function txnSettingsFrom({ isolation, statementTime, tries }: OptionValues): TxnSettings {
  return {
    isolation: ISOLATION_LEVELS.find((one) => one === isolation) ?? options.isolation.default,
    statementTime: typeof statementTime === 'number' ? statementTime : options.statementTime.default,
    tries: typeof tries === 'number' ? tries : options.tries.default,
  };
}

/** The longest transaction of the built-in workloads by default: a read of all accounts. */
const LONGEST_STEPS = 10;

export function timingProblem(run: RunTiming): string | undefined {
  const { statementTime, attemptTimeout } = run.options;
  const isCutShort = LONGEST_STEPS * Number(statementTime) >= Math.min(Number(attemptTimeout), run.opTimeout);
  return isCutShort
    ? 'a transaction can outlast its client; lower `statementTime`, or raise `attemptTimeout` and `workload.opTimeout`'
    : raftTimingProblem(run);
}
