/** Confirms a counterexample with another search, and describes the place at which every order of its operations fails. */
import { OutOfBudget, type Budget } from '../budget.ts';
import { describeOperation, describeState } from '../describe.ts';
import { NO_STATE } from '../jit/classes.ts';
import { compile, isUnknown, keptOperations, type CompiledProblem } from '../jit/compile.ts';
import { Search } from '../jit/search.ts';
import { linearize } from '../jit/witness.ts';
import type { Model, Operation } from '../model.ts';
import type { Counterexample, FinalConfiguration, InFlightOperation, KeptOperation } from '../result.ts';

/** The work that any search for a counterexample may do, however short the history is. */
export const BASE_TICKS = 200_000;
/** Each configuration lists a whole linearization, so a long counterexample gets only a few. */
export const LONG_COUNTEREXAMPLE = 5000;
const FEW_CONFIGURATIONS = 8;
/** Work budget of the confirming search, which has no hints and may have to try every order of the operations. */
const TICKS_TO_CONFIRM = 500_000;
/** The orders of any more appends of unknown outcome exceed that budget. */
const MAX_APPENDS_TO_CONFIRM = 9;

type FinalPlace = Pick<Counterexample, 'configurations' | 'more' | 'inFlight'>;

const UNKNOWN_PLACE: FinalPlace = { configurations: [], more: true };

/** Thrown if a search finds a linearization of a supposed counterexample. */
export class NoCounterexample extends Error {}

export function describeCounterexample<S, I, O>(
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
