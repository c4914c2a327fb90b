/** Builds small histories from some transactions of a register history that has no misreads and no ambiguous reads. */
import type { Json } from '../../../history/op.ts';
import { OK, Recording, UNKNOWN } from '../recording.ts';
import { RegisterHistory } from './history.ts';

/** An op index after those of any history. */
const LAST_OP = 2 ** 31 - 2;

export interface Part {
  readonly history: RegisterHistory;
  /** By transaction of the part: its number in the whole history. */
  readonly transactions: readonly number[];
}

/**
 * Returns `members` and the transactions that they read from. Reads of any other transaction's writes are left out. That
 * only removes constraints, so the whole history violates each level that the part violates.
 */
export function subHistory(whole: RegisterHistory, members: readonly number[]): Part {
  const { allVersions, read, writtenVersions } = whole.versions;
  const { keys, values, initialValue } = whole.recording;
  const sources = members.flatMap((one) => read[one]!.map((version) => whole.writers[version]!));
  // The writer of the initial versions is -1, and reads of those are always kept.
  const writers = new Set([-1, ...members, ...sources]);
  const transactions = [...writers].filter((one) => one >= 0).sort((a, b) => a - b);
  const stepOf = (f: string, version: number): Json => {
    const { key, element } = allVersions[version]!;
    return [f, keys[key]!.name, element < 0 ? null : values[element]!];
  };
  const recording = record(new Recording(initialValue), whole, transactions, (one) => [
    ...read[one]!.filter((version) => writers.has(whole.writers[version]!)).map((version) =>
      stepOf('r', version),
    ),
    ...writtenVersions[one]!.map((version) => stepOf('w', version)),
  ]);
  recording.resolveNullReads();
  return { history: new RegisterHistory(recording), transactions };
}

/**
 * Returns `members` as a history of their own, which must end with `finalVersions`. The versions that they read from other
 * transactions, at most one for each key, become the initial versions.
 */
export function standaloneHistory(
  whole: RegisterHistory,
  members: readonly number[],
  finalVersions: readonly number[],
): RegisterHistory {
  const { allVersions, read, writtenVersions } = whole.versions;
  const writers = new Set(members);
  const stepOf = (f: string, version: number): Json => [
    f,
    allVersions[version]!.key,
    writers.has(whole.writers[version]!) ? version : null,
  ];
  // One more transaction reads the final versions. To make it see their rivals at every level, each writer of those keys also
  // writes to a key of its own, which that transaction reads.
  const finalKeys = new Set(finalVersions.map((version) => allVersions[version]!.key));
  const finalSteps = finalVersions.map((version) => stepOf('r', version));
  const transactions = members.toSorted((a, b) => a - b);
  const recording = record(new Recording(), whole, transactions, (one) => {
    const steps = [
      ...read[one]!.map((version) => stepOf('r', version)),
      ...writtenVersions[one]!.map((version) => stepOf('w', version)),
    ];
    if (!writtenVersions[one]!.some((version) => finalKeys.has(allVersions[version]!.key))) return steps;
    finalSteps.push(['r', -1 - one, 1]);
    return [...steps, ['w', -1 - one, 1]];
  });
  recording.recordCommit(recording.begin(-1, LAST_OP, finalSteps), LAST_OP, finalSteps);
  return new RegisterHistory(recording);
}

function record(
  recording: Recording,
  whole: RegisterHistory,
  transactions: readonly number[],
  stepsOf: (transaction: number) => Json,
): Recording {
  const { processes, begins, ends, outcomes } = whole.recording;
  const begun = transactions.map((one) => {
    const steps = stepsOf(one);
    return { one, steps, number: recording.begin(processes.at(one), begins.at(one), steps) };
  });
  for (const { one, steps, number } of begun.sort((a, b) => ends.at(a.one) - ends.at(b.one))) {
    if (outcomes.at(one) === OK) recording.recordCommit(number, ends.at(one), steps);
    else recording.recordUncommitted(number, ends.at(one), UNKNOWN);
  }
  return recording;
}
