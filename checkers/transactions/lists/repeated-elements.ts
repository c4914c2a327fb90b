/**
 * Checks lists to which a value was appended more than once. The check for lists needs unique elements, so it runs on
 * rewritten copies of the history:
 *
 *  - If only one append of a value can have taken effect, as with a retry after an abort, reads of the value are
 *    attributed to that append.
 *  - Other repeated values are removed from all appends and reads. A violation that remains is also in the original.
 *  - An isolation level holds if it holds for some way to match the appends with the value's occurrences in the list. If
 *    there are few ways, all are tried. Otherwise the appends are matched only in the order in which they completed.
 */
import type { Json } from '../../../history/op.ts';
import { type Budget, catchOutOfBudget } from '../../budget.ts';
import { combinations } from '../combinations.ts';
import { type JudgedTransactions, judgeLists, type Proof } from '../judge.ts';
import { implies, type Level, LEVELS } from '../levels.ts';
import { FAILED, OK, Recording, UNKNOWN } from '../recording.ts';

const MAX_ASSIGNMENTS = 720;

interface RepeatedElement {
  /** The element by which reads refer to the value. */
  readonly element: number;
  /** The appends that may have taken effect, in the order of completion, and those that failed. */
  readonly possibleAppends: readonly number[];
  readonly failedAppends: readonly number[];
  /** The largest number of times that one read returned the value. */
  readonly occurrences: number;
}

/** By repeated value: the append that each occurrence in a list stands for. Null removes the value. */
type AppendAssignment = ReadonlyMap<number, readonly number[] | null>;

export interface JudgedLists {
  readonly judgement: JudgedTransactions;
  /** The recording that the proofs refer to. */
  readonly recording: Recording;
  readonly omitsElements: boolean;
}

/** `assignments` limits the work on assignments after the first. */
export function judgeRepeatedElements(original: Recording, budget: Budget, assignments: Budget): JudgedLists {
  const repeated = findRepeatedElements(original);
  const ambiguous = repeated.filter(
    ({ possibleAppends, occurrences }) =>
      possibleAppends.length > 1 && occurrences > 0 && occurrences <= possibleAppends.length,
  );
  const likelyAssignment = repeated.map(
    ({ element, possibleAppends, failedAppends }) =>
      [element, [...possibleAppends, ...failedAppends]] as const,
  );
  const judge = (
    changes: AppendAssignment,
    within: Budget,
  ): { recording: Recording; judgement: JudgedTransactions } => {
    const recording = copyWithUniqueElements(original, new Map([...likelyAssignment, ...changes]), within);
    return { recording, judgement: judgeLists(recording) };
  };
  const assignmentWithout = (values: readonly RepeatedElement[]): AppendAssignment =>
    new Map(values.map(({ element }) => [element, null]));

  const { recording, judgement } = judge(assignmentWithout(ambiguous), budget);
  const violatedLevels = new Map(judgement.violatedLevels);
  const open = new Set(
    ambiguous.length === 0 ? judgement.undecidedLevels : LEVELS.filter((level) => !violatedLevels.has(level)),
  );
  if (
    violatedLevels.has('read-uncommitted') &&
    repeated.some(({ failedAppends }) => failedAppends.length > 0)
  ) {
    // At read uncommitted, an occurrence of a value may also come from a failed append.
    const explicable = repeated.filter(
      (value) => value.occurrences <= value.possibleAppends.length + value.failedAppends.length,
    );
    if (!judge(assignmentWithout(explicable), budget).judgement.violatedLevels.has('read-uncommitted')) {
      violatedLevels.delete('read-uncommitted');
      open.add('read-uncommitted');
    }
  }
  if (ambiguous.length > 0) {
    const count = ambiguous.reduce((product, value) => product * arrangementCount(value), 1);
    const isExhaustive = count <= MAX_ASSIGNMENTS;
    const lists = ambiguous.map(({ possibleAppends, occurrences }) =>
      isExhaustive ? arrangements(possibleAppends, occurrences) : [possibleAppends],
    );
    const alwaysBroken = new Set<Level>([...open].filter((level) => level !== 'read-uncommitted'));
    const isComplete = catchOutOfBudget(() => {
      let within = budget;
      for (const picks of combinations(lists)) {
        if (open.size === 0) break;
        const found = judge(
          new Map(ambiguous.map(({ element }, at) => [element, picks[at]!])),
          within,
        ).judgement;
        for (const level of LEVELS.filter((one) => !found.violatedLevels.has(one))) {
          alwaysBroken.delete(level);
          if (!found.undecidedLevels.has(level)) open.delete(level);
        }
        within = assignments;
      }
      return isExhaustive;
    });
    const proof = createExhaustedSearchProof(original, ambiguous);
    for (const level of isComplete === true ? alwaysBroken : []) {
      for (const other of LEVELS)
        if (implies(other, level) && open.delete(other)) violatedLevels.set(other, proof);
    }
  }
  return {
    judgement: { ...judgement, violatedLevels, undecidedLevels: open },
    recording,
    omitsElements: ambiguous.length > 0,
  };
}

function findRepeatedElements({
  repeatedWrites,
  keys,
  irregularLists,
  writers,
  outcomes,
  ends,
}: Recording): readonly RepeatedElement[] {
  const occurrences = new Map<number, number>();
  for (const list of [...keys.map(({ longestElements }) => longestElements), ...irregularLists]) {
    const counts = new Map<number, number>();
    for (const element of list)
      if (repeatedWrites.has(element)) counts.set(element, (counts.get(element) ?? 0) + 1);
    for (const [element, count] of counts)
      occurrences.set(element, Math.max(count, occurrences.get(element) ?? 0));
  }
  const outcomeOf = (write: number): number => outcomes.at(writers.at(write));
  return [...repeatedWrites].map(([element, writes]) => ({
    element,
    possibleAppends: [
      ...writes
        .filter((write) => outcomeOf(write) === OK)
        .sort((a, b) => ends.at(writers.at(a)) - ends.at(writers.at(b))),
      ...writes.filter((write) => outcomeOf(write) === UNKNOWN),
    ],
    failedAppends: writes.filter((write) => outcomeOf(write) === FAILED),
    occurrences: occurrences.get(element) ?? 0,
  }));
}

function arrangementCount({ possibleAppends, occurrences }: RepeatedElement): number {
  let count = 1;
  for (let taken = 0; taken < occurrences; taken++) count *= possibleAppends.length - taken;
  return count;
}

/** All sequences of `length` different items. */
function arrangements(items: readonly number[], length: number): readonly (readonly number[])[] {
  if (length === 0) return [[]];
  return items.flatMap((item, at) =>
    arrangements(items.toSpliced(at, 1), length - 1).map((rest) => [item, ...rest]),
  );
}

function createExhaustedSearchProof(
  { elementKeys, writers }: Recording,
  ambiguous: readonly RepeatedElement[],
): Proof {
  const transactions = new Set(
    ambiguous.flatMap(({ possibleAppends }) => possibleAppends.map((write) => writers.at(write))),
  );
  const keys = new Set(ambiguous.map(({ element }) => elementKeys.at(element)));
  return { kind: 'exhausted', keys: [...keys], transactions: [...transactions], isAboutRepeats: true };
}

/** Returns a copy with unique elements. Transactions and keys keep their numbers. */
function copyWithUniqueElements(
  original: Recording,
  assignment: AppendAssignment,
  budget: Budget,
): Recording {
  const {
    length,
    keys,
    processes,
    begins,
    ends,
    outcomes,
    firstSteps,
    stepKeys,
    stepValues,
    reads,
    irregularLists,
  } = original;
  budget.spend(10_000 + 100 * stepKeys.length);
  const listOf = (key: number, read: number): readonly number[] => {
    const list = read < 0 ? irregularLists[-1 - read]! : keys[key]!.longestElements.slice(0, read);
    budget.spend(4 * list.length);
    const counts = new Map<number, number>();
    const assigned: number[] = [];
    for (const element of list) {
      const writes = assignment.get(element);
      if (writes === undefined) assigned.push(element);
      if (writes === undefined || writes === null) continue;
      const count = counts.get(element) ?? 0;
      counts.set(element, count + 1);
      assigned.push(writes[count] ?? writes[0]!);
    }
    return assigned;
  };
  // The copy uses the original's element numbers as its values, which makes them unique.
  const stepsOf = (one: number, isCompletion: boolean): Json => {
    const steps: Json[] = [];
    for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
      const key = stepKeys.at(step);
      const value = stepValues.at(step);
      if (value < 0)
        steps.push(['r', keys[key]!.name, isCompletion ? listOf(key, reads.at(-1 - value)) : null]);
      else if (assignment.get(original.canonicalElement(value)) !== null)
        steps.push(['append', keys[key]!.name, value]);
    }
    return steps;
  };
  const copy = new Recording();
  for (const { name } of keys) copy.internKey(name);
  for (let one = 0; one < length; one++) {
    copy.begin(processes.at(one), begins.at(one), stepsOf(one, false));
    if (outcomes.at(one) !== OK)
      copy.recordUncommitted(one, ends.at(one), outcomes.at(one) === FAILED ? FAILED : UNKNOWN);
  }
  for (const one of original.committedTransactions.toArray())
    copy.recordCommit(one, ends.at(one), stepsOf(one, true));
  for (const [at, element] of copy.values.entries()) copy.values[at] = original.values[element as number]!;
  return copy;
}
