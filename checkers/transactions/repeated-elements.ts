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
import type { Json } from '../../history/op.ts';
import { type Budget, withinBudget } from '../budget.ts';
import { combinations } from './combinations.ts';
import { type JudgedTransactions, judgeLists, type Proof } from './judge.ts';
import { implies, type Level, LEVELS } from './levels.ts';
import { FAILED, OK, Recording, UNKNOWN } from './recording.ts';

const MAX_ASSIGNMENTS = 720;

interface RepeatedElement {
  /** The element by which reads refer to the value. */
  readonly element: number;
  /** The appends that may have taken effect, in the order of completion, and those that failed. */
  readonly possible: readonly number[];
  readonly failed: readonly number[];
  /** The largest number of times that one read returned the value. */
  readonly occurrences: number;
}

/** By repeated value: the append that each occurrence in a list stands for. Null removes the value. */
type AppendAssignment = ReadonlyMap<number, readonly number[] | null>;

export interface JudgedLists {
  readonly judged: JudgedTransactions;
  /** The recording that the proofs refer to. */
  readonly recording: Recording;
  readonly omitsElements: boolean;
}

/** `assignments` limits the work on assignments after the first. */
export function judgeRepeatedElements(original: Recording, budget: Budget, assignments: Budget): JudgedLists {
  const repeated = findRepeatedElements(original);
  const ambiguous = repeated.filter(
    ({ possible, occurrences }) => possible.length > 1 && occurrences > 0 && occurrences <= possible.length,
  );
  const likely = repeated.map(
    ({ element, possible, failed }) => [element, [...possible, ...failed]] as const,
  );
  const judge = (
    changes: AppendAssignment,
    within: Budget,
  ): { recording: Recording; judged: JudgedTransactions } => {
    const recording = withUniqueElements(original, new Map([...likely, ...changes]), within);
    return { recording, judged: judgeLists(recording) };
  };
  const without = (values: readonly RepeatedElement[]): AppendAssignment =>
    new Map(values.map(({ element }) => [element, null]));

  const { recording, judged } = judge(without(ambiguous), budget);
  const broken = new Map(judged.broken);
  const open = new Set(
    ambiguous.length === 0 ? judged.undecided : LEVELS.filter((level) => !broken.has(level)),
  );
  if (broken.has('read-uncommitted') && repeated.some(({ failed }) => failed.length > 0)) {
    // At read uncommitted, an occurrence of a value may also come from a failed append.
    const explicable = repeated.filter(
      (value) => value.occurrences <= value.possible.length + value.failed.length,
    );
    if (!judge(without(explicable), budget).judged.broken.has('read-uncommitted')) {
      broken.delete('read-uncommitted');
      open.add('read-uncommitted');
    }
  }
  if (ambiguous.length > 0) {
    const count = ambiguous.reduce((product, value) => product * arrangementCount(value), 1);
    const isExhaustive = count <= MAX_ASSIGNMENTS;
    const lists = ambiguous.map(({ possible, occurrences }) =>
      isExhaustive ? arrangements(possible, occurrences) : [possible],
    );
    const alwaysBroken = new Set<Level>([...open].filter((level) => level !== 'read-uncommitted'));
    const isComplete = withinBudget(() => {
      let within = budget;
      for (const picks of combinations(lists)) {
        if (open.size === 0) break;
        const found = judge(
          new Map(ambiguous.map(({ element }, at) => [element, picks[at]!])),
          within,
        ).judged;
        for (const level of LEVELS.filter((one) => !found.broken.has(one))) {
          alwaysBroken.delete(level);
          if (!found.undecided.has(level)) open.delete(level);
        }
        within = assignments;
      }
      return isExhaustive;
    });
    const proof = exhaustedProof(original, ambiguous);
    for (const level of isComplete === true ? alwaysBroken : []) {
      for (const other of LEVELS) if (implies(other, level) && open.delete(other)) broken.set(other, proof);
    }
  }
  return { judged: { ...judged, broken, undecided: open }, recording, omitsElements: ambiguous.length > 0 };
}

function findRepeatedElements({
  repeats,
  keys,
  irregularLists: odd,
  writers,
  outcomes,
  ends,
}: Recording): readonly RepeatedElement[] {
  const occurrences = new Map<number, number>();
  for (const list of [...keys.map(({ longestElements }) => longestElements), ...odd]) {
    const counts = new Map<number, number>();
    for (const element of list) if (repeats.has(element)) counts.set(element, (counts.get(element) ?? 0) + 1);
    for (const [element, count] of counts)
      occurrences.set(element, Math.max(count, occurrences.get(element) ?? 0));
  }
  const outcomeOf = (write: number): number => outcomes.at(writers.at(write));
  return [...repeats].map(([element, writes]) => ({
    element,
    possible: [
      ...writes
        .filter((write) => outcomeOf(write) === OK)
        .sort((a, b) => ends.at(writers.at(a)) - ends.at(writers.at(b))),
      ...writes.filter((write) => outcomeOf(write) === UNKNOWN),
    ],
    failed: writes.filter((write) => outcomeOf(write) === FAILED),
    occurrences: occurrences.get(element) ?? 0,
  }));
}

function arrangementCount({ possible, occurrences }: RepeatedElement): number {
  let count = 1;
  for (let taken = 0; taken < occurrences; taken++) count *= possible.length - taken;
  return count;
}

/** All sequences of `length` different items. */
function arrangements(items: readonly number[], length: number): readonly (readonly number[])[] {
  if (length === 0) return [[]];
  return items.flatMap((item, at) =>
    arrangements(items.toSpliced(at, 1), length - 1).map((rest) => [item, ...rest]),
  );
}

function exhaustedProof({ elementKeys, writers }: Recording, ambiguous: readonly RepeatedElement[]): Proof {
  const transactions = new Set(
    ambiguous.flatMap(({ possible }) => possible.map((write) => writers.at(write))),
  );
  const keys = new Set(ambiguous.map(({ element }) => elementKeys.at(element)));
  return { kind: 'exhausted', keys: [...keys], transactions: [...transactions], isAboutRepeats: true };
}

/** Returns a copy with unique elements. Transactions and keys keep their numbers. */
function withUniqueElements(original: Recording, assignment: AppendAssignment, budget: Budget): Recording {
  const {
    length,
    keys,
    processes,
    begins,
    ends,
    outcomes,
    firstSteps: firsts,
    stepKeys,
    stepValues,
    reads,
    irregularLists: odd,
  } = original;
  budget.spend(10_000 + 100 * stepKeys.length);
  const listOf = (key: number, read: number): readonly number[] => {
    const list = read < 0 ? odd[-1 - read]! : keys[key]!.longestElements.slice(0, read);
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
    for (let step = firsts.at(one); stepKeys.at(step) >= 0; step++) {
      const [key, value] = [stepKeys.at(step), stepValues.at(step)];
      if (value < 0)
        steps.push(['r', keys[key]!.name, isCompletion ? listOf(key, reads.at(-1 - value)) : null]);
      else if (assignment.get(original.canonicalElement(value)) !== null)
        steps.push(['append', keys[key]!.name, value]);
    }
    return steps;
  };
  const copy = new Recording();
  for (const { name } of keys) copy.key(name);
  for (let one = 0; one < length; one++) {
    copy.begin(processes.at(one), begins.at(one), stepsOf(one, false));
    if (outcomes.at(one) !== OK)
      copy.recordUncommitted(one, ends.at(one), outcomes.at(one) === FAILED ? FAILED : UNKNOWN);
  }
  for (const one of original.finished.toArray()) copy.succeed(one, ends.at(one), stepsOf(one, true));
  for (const [at, element] of copy.values.entries()) copy.values[at] = original.values[element as number]!;
  return copy;
}
