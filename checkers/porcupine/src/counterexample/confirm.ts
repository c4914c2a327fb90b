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
export const WORK_OF_REDUCER = 200_000;
/** Each configuration lists a whole linearization, so a long counterexample gets only a few. */
export const LONG_COUNTEREXAMPLE = 5000;
const FEW_CONFIGURATIONS = 8;
/** Work budget of the confirming search, which has no hints and may have to try every order of the operations. */
const TICKS_TO_CONFIRM = 500_000;
/** The orders of any more appends of unknown outcome exceed that budget. */
const MAX_APPENDS_TO_CONFIRM = 9;

type FinalPlace = Pick<Counterexample, 'configurations' | 'more' | 'inFlight'>;

const UNKNOWN_PLACE: FinalPlace = { configurations: [], more: true };

/** What a reducer offers as a proof. `model` may be simpler than that of the check, or start in a later state. */
export interface Draft<I, O> extends Pick<Counterexample, 'minimal' | 'part' | 'earlier'> {
  readonly model: Model<unknown, I, O>;
  readonly operations: readonly Operation<I, O>[];
  /** The others are context. */
  readonly needed: ReadonlySet<Operation<I, O>>;
  /** The work that confirming it may take beyond a fixed amount. */
  readonly extraWork: number;
}

/** Returns a draft that needs all its operations of known outcome. */
export function draftOf<I, O>(
  model: Model<unknown, I, O>,
  operations: readonly Operation<I, O>[],
  extraWork: number,
): Draft<I, O> {
  return {
    model,
    operations,
    needed: new Set(operations.filter((one) => !isUnknown(one))),
    minimal: false,
    extraWork,
  };
}

/** Returns undefined if the draft has a linearization after all. */
export function confirm<I, O>(
  { model, operations, needed, extraWork, ...scope }: Draft<I, O>,
  blocked: number,
  budget: Budget,
): Omit<Counterexample, 'refutation' | 'reducer'> | undefined {
  const search = (ticks: number, hints: boolean): FinalPlace | 'valid' | undefined =>
    recheckCounterexample(model, operations, blocked, budget.subBudgetByWork(ticks), hints);
  const withoutHints = hasTooManyOrders(model, operations)
    ? undefined
    : search(TICKS_TO_CONFIRM + (model.effect ? 0 : extraWork), false);
  const place = withoutHints ?? (model.effect && search(WORK_OF_REDUCER + extraWork, true)) ?? UNKNOWN_PLACE;
  if (place === 'valid') return undefined;
  const kept = operations
    .toSorted((a, b) => a.call - b.call)
    .map((one): KeptOperation => ({
      id: one.id,
      outcome: isUnknown(one) ? 'unknown' : 'known',
      needed: needed.has(one),
      description: describeOperation(model, one.input, one.output),
    }));
  return { operations: kept, ...place, ...scope, confirmed: withoutHints !== undefined };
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
): FinalPlace | 'valid' | undefined {
  try {
    const compiledProblem = compile(model, operations, budget, hints);
    const position = keptOperations(compiledProblem).findIndex(({ id }) => id === blocked);
    const search = new Search(compiledProblem, budget, {
      sampledEvent: compiledProblem.returnedAt[position],
    });
    return search.run() ? 'valid' : describeFinalPlace(model, compiledProblem, search, blocked);
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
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
