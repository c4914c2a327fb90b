/**
 * Reduces an invalid history to a part that shows the violation (`shared/bounds.ts`, `minimal.ts`, or else
 * `weaken.ts`), and describes the place at which every order of that part fails. The work is limited in proportion to
 * that of the verdict. Where a long history has no small part that is invalid by itself, its tail is reduced instead (`tail.ts`).
 */
import { OutOfBudget, type Budget } from '../budget.ts';
import { minimalCounterexample } from './minimal.ts';
import { describeOperation, describeState } from '../describe.ts';
import { compile, isUnknown, keptOperations, type CompiledProblem } from '../jit/compile.ts';
import type { Model, Operation, Operations } from '../model.ts';
import { boundsOf } from '../models/bounds.ts';
import { BoundsSearch } from '../shared/bounds.ts';
import { CounterexampleShrinker } from './weaken.ts';
import { NO_STATE } from '../jit/classes.ts';
import { historyPrefix, LONG_HISTORY, type FirstViolation, type InvalidPrefix } from './prefix.ts';
import { relevantPrefix } from './relevant.ts';
import { tailAfter, type Tail } from './tail.ts';
import type {
  Counterexample,
  EarlierOperations,
  FinalConfiguration,
  InFlightOperation,
  KeptOperation,
} from '../result.ts';
import { Search } from '../jit/search.ts';
import { linearize } from '../jit/witness.ts';

/** Work budget of each method of reduction: a fixed amount, an amount per operation, and a multiple of the verdict's work. */
const BASE_TICKS = 200_000;
const TICKS_PER_OPERATION = 50;
const VERDICT_WORK_FACTOR = 2;
/** Up to this many operations, `minimal.ts` can afford to try them all, and finds a smaller proof than the bounds. */
const SHORT_HISTORY = 32;
/** The lengths of the tails that are tried. They are short, because reducing a tail takes at least quadratic time. */
const REDUCED_TAIL_LENGTHS = [48, 16];
/** If the proof in a tail needs more operations than this, a shorter tail is tried. */
const MAX_REDUCED_TAIL = 12;
/** Up to this many operations, a history that cannot be reduced is shown whole instead of by its tail. */
const MIN_LENGTH_FOR_TAIL = 60;
/** Each configuration lists a whole linearization, so a long counterexample gets only a few. */
const LONG_COUNTEREXAMPLE = 5000;
const FEW_CONFIGURATIONS = 8;
/** Work budget of the confirming search, which has no hints and may have to try every order of the operations. */
const TICKS_TO_CONFIRM = 500_000;
/** The orders of any more appends of unknown outcome exceed that budget. */
const MAX_APPENDS_TO_CONFIRM = 9;

type FinalPlace = Pick<Counterexample, 'configurations' | 'more' | 'inFlight'>;

const UNKNOWN_PLACE: FinalPlace = { configurations: [], more: true };

/** Thrown if a search finds a linearization of a supposed counterexample. */
class NoCounterexample extends Error {}

/** `verdictWork` is the work that it took to find the history invalid. Does not throw if the budget runs out. */
export function buildCounterexample<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  found: FirstViolation<I, O>,
  budget: Budget,
  verdictWork = 0,
): Counterexample {
  const workFor = ({ operations }: InvalidPrefix<I, O>): number =>
    TICKS_PER_OPERATION * operations.length + VERDICT_WORK_FACTOR * verdictWork;
  const { tail } = found;
  // Without these hints, each trial would search the whole prefix.
  const isTooLong = tail && tail.head.length > LONG_COUNTEREXAMPLE && !model.collection && !boundsOf(model);
  const direct = isTooLong && counterexampleInTail(model, history, found, budget);
  if (direct) return direct;

  const relevant = history.length > LONG_HISTORY ? relevantPrefix(model, history, found) : undefined;
  const quick = relevant && describeMinimal(model, relevant, budget, workFor(relevant));
  if (quick?.minimal) return quick;

  const prefix = historyPrefix(model, history, found.blockedOperation, tail !== undefined);
  const violation = { ...found, operations: prefix };
  const extraWork = workFor(violation);
  const blocked = violation.blockedOperation.id;
  const bounded =
    boundsOf(model) &&
    operationsOfBrokenBound(model, violation, budget.subBudgetByWork(BASE_TICKS + extraWork));
  if (bounded !== undefined) {
    const fromAnchor = { ...model, init: () => bounded.stateBefore };
    const { operations } = bounded;
    return describeCounterexample(
      fromAnchor,
      operations,
      new Set(operations),
      blocked,
      false,
      budget,
      extraWork,
    );
  }

  const smallest = quick ?? describeMinimal(model, violation, budget, extraWork);
  if (smallest !== undefined) return smallest;
  const needsTail = found.longestLinearization.length > MIN_LENGTH_FOR_TAIL && !canDropUpdates(model, prefix);
  const inTail = needsTail && counterexampleInTail(model, history, found, budget);
  if (inTail) return inTail;

  return describeWeakened(model, violation, budget, extraWork);
}

/**
 * Builds a proof that starts from the state which a valid order reaches shortly before the violation.
 *
 * A proof that has only the failing operation tells a reader little, so in that case the tail is shown without reduction.
 * Returns undefined if the history is short enough to be shown whole instead, or if the model rejects the valid order.
 */
function counterexampleInTail<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  found: FirstViolation<I, O>,
  budget: Budget,
): Counterexample | undefined {
  const { blockedOperation, longestLinearization } = found;
  const outer = found.tail ?? { head: [], model, operations: history };
  const prefix = historyPrefix(outer.model, outer.operations, blockedOperation);
  // The linearization may have a read that is still in flight, which the prefix lacks.
  const ids = new Set(prefix.map(({ id }) => id));
  const order = longestLinearization.slice(outer.head.length).filter((id) => ids.has(id));
  const tails = REDUCED_TAIL_LENGTHS.flatMap((length) => tailAfter(outer.model, prefix, order, length) ?? []);
  const earlierOf = ({ head, model }: Tail<unknown, I, O>): EarlierOperations => ({
    operations: outer.head.length + head.length,
    state: describeState(model, model.init()),
  });

  for (const tail of tails) {
    const reduced = describeMinimal(tail.model, { ...found, operations: tail.operations }, budget, 0);
    const neededCount = reduced?.operations.filter(({ needed }) => needed).length ?? Infinity;
    if (neededCount === 1) break;
    if (neededCount <= MAX_REDUCED_TAIL) return { ...reduced!, earlier: earlierOf(tail) };
  }

  const [tail] = tails;
  if (tail === undefined || longestLinearization.length <= LONG_HISTORY) return undefined;
  return {
    ...describeWeakened(tail.model, { ...found, operations: tail.operations }, budget, 0),
    earlier: earlierOf(tail),
  };
}

function describeWeakened<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample {
  const shrinker = new CounterexampleShrinker(
    model,
    violation,
    budget.subBudgetByWork(BASE_TICKS + extraWork),
  );
  const minimal = shrinker.run();
  const { operations } = shrinker;
  const known = new Set(operations.filter((operation) => !isUnknown(operation)));
  return describeCounterexample(
    model,
    operations,
    known,
    violation.blockedOperation.id,
    minimal,
    budget,
    extraWork,
  );
}

/** Whether `weaken.ts` can tell which updates no other operation observes. */
function canDropUpdates<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[]): boolean {
  return operations.every(({ input, output }) => {
    const kind = model.effect?.(input, output)?.kind;
    return kind !== undefined && (kind !== 'update' || model.lineage !== undefined);
  });
}

function describeMinimal<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample | undefined {
  const found = minimalCounterexample(model, violation, budget.subBudgetByWork(BASE_TICKS + extraWork));
  if (found === undefined) return undefined;
  const { neededOperations, otherOperations, isMinimal } = found;
  try {
    return describeCounterexample(
      model,
      [...neededOperations, ...otherOperations],
      new Set(neededOperations),
      violation.blockedOperation.id,
      isMinimal,
      budget,
      extraWork,
    );
  } catch (error) {
    // A model hint is wrong. The verdict is unaffected, and another method of reduction needs no hints.
    if (error instanceof NoCounterexample) return undefined;
    throw error;
  }
}

/** Returns the operations that make the blocked operation's result impossible, and the state before the first of them. */
function operationsOfBrokenBound<S, I, O>(
  model: Model<S, I, O>,
  { operations, blockedOperation }: InvalidPrefix<I, O>,
  budget: Budget,
): { readonly operations: readonly Operation<I, O>[]; readonly stateBefore: S } | undefined {
  if (operations.length <= SHORT_HISTORY) return undefined;
  // `minimal.ts` has a quick method for a set that only grows.
  if (operations.every(({ input, output }) => model.collection?.event(input, output))) return undefined;

  try {
    const search = new BoundsSearch(model, operations, budget);
    const broken = search.findBrokenBound(blockedOperation);
    if (broken === undefined) return undefined;

    const { operation: anchor, state } = broken.anchor;
    const effect = model.effect!(anchor.input, anchor.output);
    return {
      operations: [anchor, ...search.neededUpdates(broken), blockedOperation],
      stateBefore: effect?.kind === 'cas' ? effect.from : state,
    };
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
}

function describeCounterexample<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  needed: ReadonlySet<Operation<I, O>>,
  blocked: number,
  minimal: boolean,
  budget: Budget,
  extraWork: number,
): Counterexample {
  const search = (ticks: number, hints: boolean): FinalPlace | undefined =>
    recheckCounterexample(model, operations, blocked, budget.subBudgetByWork(ticks), hints);
  const withoutHints = hasTooManyOrders(model, operations)
    ? undefined
    : search(TICKS_TO_CONFIRM + (model.effect ? 0 : extraWork), false);
  const place = withoutHints ?? (model.effect && search(BASE_TICKS + extraWork, true)) ?? UNKNOWN_PLACE;
  const ordered = [...operations].sort((a, b) => a.call - b.call);
  return {
    operations: ordered.map((operation) => toKeptOperation(model, operation, needed.has(operation))),
    ...place,
    minimal,
    confirmed: withoutHints !== undefined,
  };
}

/** Each order of appends gives another state, so a search without hints would only use up its budget. */
function hasTooManyOrders<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[]): boolean {
  const texts = operations.filter(isUnknown).flatMap(({ input, output }) => {
    const effect = model.effect?.(input, output);
    return effect?.kind === 'update' ? (effect.appends ?? []) : [];
  });
  return new Set(texts).size > MAX_APPENDS_TO_CONFIRM;
}

/** Searches the counterexample again. Returns undefined if the budget runs out. */
function recheckCounterexample<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  blocked: number,
  budget: Budget,
  hints: boolean,
): FinalPlace | undefined {
  try {
    const compiledProblem = compile(model, operations, budget, hints);
    const position = keptOperations(compiledProblem).findIndex(({ id }) => id === blocked);
    const search = new Search(compiledProblem, budget, {
      sampledEvent: compiledProblem.returnedAt[position],
    });
    if (search.run())
      throw new NoCounterexample(
        `a search ${hints ? 'with' : 'without'} hints finds the counterexample valid`,
      );
    return describeFinalPlace(model, compiledProblem, search, blocked);
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
}

function toKeptOperation<S, I, O>(
  model: Model<S, I, O>,
  operation: Operation<I, O>,
  needed: boolean,
): KeptOperation {
  const { id, input, output } = operation;
  const description = describeOperation(model, input, output);
  return { id, outcome: isUnknown(operation) ? 'unknown' : 'known', needed, description };
}

function describeFinalPlace<S, I, O>(
  model: Model<S, I, O>,
  compiledProblem: CompiledProblem<S, I, O>,
  search: Search,
  last: number,
): FinalPlace {
  const { paths, hasMore } = search.samples;
  const called: number[] = [];
  for (let e = 0; e < search.furthestEvent; e++)
    if ((compiledProblem.events[e]! & 1) === 0) called.push(compiledProblem.events[e]! >> 1);
  const blocked = compiledProblem.events[search.furthestEvent]! >> 1;
  const operations = keptOperations(compiledProblem);
  const idOf = (operation: number): number => operations[operation]!.id;
  // With the other operations removed, the search may fail at an earlier operation than the original search did.
  if (idOf(blocked) !== last) return UNKNOWN_PLACE;
  const distinct = new Map<string, FinalConfiguration>();
  const steps = new Map<number, InFlightOperation['step']>();
  const shownPaths = operations.length > LONG_COUNTEREXAMPLE ? paths.slice(0, FEW_CONFIGURATIONS) : paths;
  for (const path of shownPaths) {
    const { order, state } = linearize(compiledProblem, path);
    const done = new Set(order);
    const open = called.filter((operation) => !done.has(operation));
    for (const operation of open) {
      const id = idOf(operation);
      const next = compiledProblem.classes.nextState(state, compiledProblem.classOf[operation]!);
      if (next === NO_STATE) steps.set(id, steps.get(id) ?? 'illegal');
      else if (steps.get(id) !== 'changes') steps.set(id, next === state ? 'keeps' : 'changes');
    }
    const pending = open.filter((operation) => operation !== blocked).map(idOf);
    const described = describeState(model, compiledProblem.states.get(state));
    const key = `${described} ${pending.join()}`;
    if (!distinct.has(key))
      distinct.set(key, { state: described, linearized: Array.from(order, idOf), pending });
  }
  return {
    configurations: [...distinct.values()],
    more: hasMore || shownPaths.length < paths.length,
    inFlight: Array.from(steps, ([id, step]) => ({ id, step })),
  };
}
