/**
 * A plan is one of two kinds of experiment: a load under faults, or the trials of a list of requests. Views, searches and the shrinker
 * ask the kind, instead of reading the fields that only one of them has.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Op } from '../../history/op.ts';
import { formatMilliseconds, formatWithCommas, plural } from '../../platform/text/text.ts';
import { systemDisplayPath } from '../hosts/system-path.ts';
import type { Plan } from './plan.ts';
import { describeTrialOp } from './requests/op-text.ts';

export interface ExperimentKind {
  /** Selects the passes of shrinking, and the parts of a screen. */
  readonly name: 'load' | 'list';
  /** What its clients perform. */
  readonly noun: 'operation' | 'request';
  /** Whether it runs for the plan's `time`, and has a verdict if it is cut short. Otherwise it runs until its scenarios are done. */
  readonly isTimed: boolean;
  /** Whether a key or a search may add a fault or a hold at any moment. In a list, that might strike a reference. */
  readonly takesAnyFault: boolean;
  /** Such as `10 s` or `4 requests`. */
  describeLength(plan: Plan): string;
  describeWork(plan: Plan): string;
  /** Returns the number of operations that the plan lists, if it does. */
  countListed(plan: Plan): number | undefined;
  /** Returns the lines of the list, for a kind whose operations have no times. */
  listingOf?(plan: Plan): readonly string[];
  /** Returns undefined for an op that reads well as its function, key and value. A completion needs its `invocation`. */
  describeOp(op: Op, invocation?: Op): string | undefined;
}

const rateOf = ({ workload: { rate } }: Plan): string =>
  rate === Infinity ? 'as fast as possible' : `${formatWithCommas(rate)} ops/s`;

const LOAD: ExperimentKind = {
  name: 'load',
  noun: 'operation',
  isTimed: true,
  takesAnyFault: true,
  describeLength: ({ time }) => formatMilliseconds(time),
  describeWork(plan) {
    const { name, clients, keys } = plan.workload;
    return `${systemDisplayPath(name)}: ${plural(clients, 'client')}, ${rateOf(plan)}, ${plural(keys, 'key')}, for ${formatMilliseconds(plan.time)}`;
  },
  countListed: ({ workload }) => workload.operations?.length,
  describeOp: () => undefined,
};

const countRequests = ({ workload }: Plan): number =>
  workload.requests!.reduce((count, { race }) => count + (race?.length ?? 1), 0);

const LIST: ExperimentKind = {
  name: 'list',
  noun: 'request',
  isTimed: false,
  takesAnyFault: false,
  describeLength: (plan) => plural(countRequests(plan), 'request'),
  describeWork: (plan) => `a list of requests, ${rateOf(plan)}`,
  // Shrinking names a request and its duplicate as a pair, which does not make the list longer.
  countListed: ({ workload }) =>
    workload.requests!.reduce(
      (count, { race }) => count + (race && !isDeepStrictEqual(race[0], race[1]) ? 2 : 1),
      0,
    ),
  listingOf: ({ workload: { requests, copies } }) => [
    ...requests!.flatMap(
      ({ do: line, race }) => race?.map((racer, at) => `${'AB'[at]} ${racer.do}`) ?? [`  ${line}`],
    ),
    ...(copies === undefined ? [] : [`with bursts of ${copies} copies`]),
  ],
  describeOp: describeTrialOp,
};

export const experimentOf = ({ workload }: Pick<Plan, 'workload'>): ExperimentKind =>
  workload.requests === undefined ? LOAD : LIST;

/** For a view that has only a verdict. */
export const experimentOfChecks = (checks: readonly { readonly checker: string }[]): ExperimentKind =>
  checks.some(({ checker }) => checker === 'races') ? LIST : LOAD;

/** For a view that has only a history. Each kind knows its own ops by their form. */
export const ownTextOf: ExperimentKind['describeOp'] = (op, invocation) =>
  LOAD.describeOp(op, invocation) ?? LIST.describeOp(op, invocation);
