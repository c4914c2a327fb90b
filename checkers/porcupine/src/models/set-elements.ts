/**
 * Projects a set on one or two elements, so that a proof has no operation on any other. One element is a register that holds true or
 * false. It takes two if a read has seen an update of one, but not an earlier update of the other.
 */
import { ILLEGAL, type Effect, type Model, type Operation } from '../model.ts';
import { describeStep, type Answer } from './observe.ts';
import type { Reasoning } from './reasoning.ts';
import { describeValue, isList, type Value } from './value.ts';

export type SetInput = { readonly key?: string } & (
  | { readonly f: 'add' | 'remove' | 'contains'; readonly value: Value }
  | { readonly f: 'read' }
);

/** How the model of the whole set reads a result. Elements are serialized. */
interface SetResults {
  /** Returns whether an update changed the set, or undefined if its result does not say. */
  changeOf(input: SetInput, output: Answer | undefined): boolean | undefined;
  membershipResult(output: Answer): boolean;
  /** Returns the elements that a read returned, or undefined if its result is not a list or has duplicates. */
  elementsOf(output: Answer): ReadonlySet<string> | undefined;
}

type SetOperation = Operation<SetInput, Answer>;
type ElementModel = Model<boolean, SetInput, Answer>;

/** How many pairs of elements are tried for a proof. Each costs a search of the updates of both, and the first pair nearly always gives the proof. */
const MAX_PAIRS = 4;

/**
 * A read fits at the end of a linearization, except for the elements about which it disagrees with the final state. So those are the
 * suspects. A set that only grows has none, because its `collection` hints give a proof faster.
 */
export function suspectedElements(
  results: SetResults,
): NonNullable<Reasoning<unknown, SetInput, Answer>['suspectedParts']> {
  const single = (text: string) => ({ part: `element ${text}`, model: singleElement(text, results) });
  const pair = ([a, b]: readonly [string, string]) => ({
    part: `elements ${a} and ${b}`,
    model: bothOf(singleElement(a, results), singleElement(b, results)),
  });

  return (observer, updates, order) => {
    if (updates.every(({ input, output }) => input.f === 'add' && !results.changeOf(input, output)))
      return [];
    if (observer.input.f !== 'read') return [single(textOf(observer))];
    const seen = observer.output && results.elementsOf(observer.output);
    if (seen === undefined) return [];

    const byId = new Map(updates.map((update) => [update.id, update]));
    const lastUpdates = new Map<string, SetOperation>();
    for (const id of order) {
      const update = byId.get(id);
      if (update) lastUpdates.set(textOf(update), update);
    }
    const state = new Set(lastUpdates.keys().filter((text) => lastUpdates.get(text)!.input.f === 'add'));
    const suspects = [...seen].filter((text) => !state.has(text)).concat([...state.difference(seen)]);

    const seenUpdates = updates
      .filter((one) => one.call > observer.call && seen.has(textOf(one)) === (one.input.f === 'add'))
      .sort((a, b) => b.call - a.call);
    const pairs = seenUpdates.flatMap((later) =>
      suspects
        .filter((text) => text !== textOf(later) && (lastUpdates.get(text)?.return ?? Infinity) < later.call)
        .map((text) => [text, textOf(later)] as const),
    );
    return [...suspects.map(single), ...pairs.slice(0, MAX_PAIRS).map(pair)];
  };
}

function textOf({ input }: Pick<SetOperation, 'input'>): string {
  return input.f === 'read' ? '' : describeValue(input.value);
}

/** An update that reports a change is a cas, one that reports none is a read, and any other is a write. */
function singleElement(text: string, results: SetResults): ElementModel {
  const effect = (input: SetInput, output: Answer | undefined): Effect<boolean> => {
    if (input.f === 'read') {
      const seen = output && (output.value ?? []);
      if (seen === undefined || !isList(seen)) return { kind: 'noop' };
      return { kind: 'read', state: seen.some((one) => describeValue(one) === text) };
    }
    if (textOf({ input }) !== text) return { kind: 'noop' };
    if (input.f === 'contains')
      return output ? { kind: 'read', state: results.membershipResult(output) } : { kind: 'noop' };

    const state = input.f === 'add';
    const isChange = results.changeOf(input, output);
    if (isChange) return { kind: 'cas', from: !state, to: state };
    return { kind: isChange === false ? 'read' : 'write', state };
  };
  return {
    name: 'set',
    init: () => false,
    step(state, input, output) {
      const found = effect(input, output);
      if (found.kind === 'cas') return state === found.from ? found.to : ILLEGAL;
      if (found.kind === 'read') return state === found.state ? state : ILLEGAL;
      return found.kind === 'write' ? found.state : state;
    },
    equal: (a, b) => a === b,
    hash: Number,
    effect,
    pure: (input, output) => ['noop', 'read'].includes(effect(input, output).kind),
    describeOperation: (input, output) => describeStep(input, output, 'no'),
    describeState: (state) => `${state ? 'with' : 'without'} ${text}`,
  };
}

function bothOf(a: ElementModel, b: ElementModel): Model<readonly [boolean, boolean], SetInput, Answer> {
  return {
    name: 'set',
    init: () => [false, false],
    step(state, input, output) {
      const first = a.step(state[0], input, output);
      const second = b.step(state[1], input, output);
      return first === ILLEGAL || second === ILLEGAL ? ILLEGAL : [first, second];
    },
    equal: (one, other) => one[0] === other[0] && one[1] === other[1],
    hash: ([first, second]) => 2 * Number(first) + Number(second),
    pure: (input, output) => a.pure!(input, output) && b.pure!(input, output),
    describeOperation: a.describeOperation!,
    describeState: ([first, second]) => `${a.describeState!(first)} and ${b.describeState!(second)}`,
  };
}
