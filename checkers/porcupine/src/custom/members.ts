/** Validates the members of a custom model, and splits a history as its `keyOf` and `partition` say. */
import type { Collection, Model, Operation, Partition } from '../model.ts';
import { keyOf as defaultKeyOf, partitionByKey } from '../models/observe.ts';
import { unprovenMembers } from '../models/proven.ts';
import { describeValue, type Value } from '../models/value.ts';

type Splitters<I, O> = Pick<Model<unknown, I, O>, 'keyOf' | 'partition'>;

/** The members that a nondeterministic model shares with a deterministic one. */
export const SHARED_METHODS = ['keyOf', 'partition', 'describeOperation'] as const;
/** The members that only a deterministic model can use. */
export const HINTS = ['pure', 'subsumes', 'effect', 'lineage', 'text'] as const;
const OPTIONAL_METHODS = [...SHARED_METHODS, 'equal', 'hash', 'describeState', ...HINTS] as const;

/** Names that other checkers and languages use, in lower case, and the members that replace them. */
const REPLACEMENTS = new Map<string, string>([
  ...['init', 'step', ...OPTIONAL_METHODS].map((name) => [name.toLowerCase(), name] as const),
  ['partitionevent', 'partition'],
  ['partitionevents', 'partition'],
  ['stepcontext', 'step'],
  ['equals', 'equal'],
  ['hashcode', 'hash'],
]);

export function subjectOf({ name }: Pick<Model, 'name'>, method: string): string {
  return `${method}() of your model${name ? ` "${name}"` : ''}`;
}

/** The members without which a verdict could be wrong. The others only make the search faster, or describe it. */
const DECISIVE_MEMBERS = ['init', 'step', 'keyOf', 'partition'];

/** Returns the methods that have no effect under their name, each with the name that it needs. */
export function findMisnamedMembers(
  model: object,
): readonly (readonly [name: string, replacement: string])[] {
  const members = model as Readonly<Record<string, unknown>>;
  return memberNames(model).flatMap((name) => {
    const replacement = REPLACEMENTS.get(name.toLowerCase());
    if (
      replacement === undefined ||
      typeof members[name] !== 'function' ||
      typeof members[replacement] === 'function'
    )
      return [];
    // A method that `step` calls is a helper.
    return String(members['step']).includes(`.${name}(`) ? [] : [[name, replacement] as const];
  });
}

/** Throws `TypeError` if a required member is missing, or if one that decides the verdict would be ignored. */
export function validateMembers(model: object): void {
  const members = model as Readonly<Record<string, unknown>>;
  const isFunction = (name: string): boolean => typeof members[name] === 'function';

  for (const [name, replacement] of findMisnamedMembers(model))
    if (DECISIVE_MEMBERS.includes(replacement))
      throw new TypeError(
        `\`${name}\` of your model would have no effect; define \`${replacement}\` instead`,
      );
  if (!isFunction('init') || !isFunction('step'))
    throw new TypeError('a model needs the functions `init` and `step`');
  const other = OPTIONAL_METHODS.find((name) => members[name] && !isFunction(name));
  if (other !== undefined) throw new TypeError(`\`${other}\` of your model must be a function`);
}

/** Includes the methods of a class. */
function memberNames(model: object | null): readonly string[] {
  if (model === null || (Object.getPrototypeOf(model) === null && Object.hasOwn(model, 'isPrototypeOf')))
    return [];
  return [
    ...Object.getOwnPropertyNames(model),
    ...memberNames(Object.getPrototypeOf(model) as object | null),
  ];
}

/** Returns those of the methods that the model has, bound to it. Spreading would lose the methods of a class. */
export function boundMethods<M extends object, Name extends keyof M>(
  model: M,
  names: readonly Name[],
): Pick<M, Name> {
  const present = names.filter((name) => typeof model[name] === 'function');
  const bind = (method: unknown): unknown =>
    // `splittersOf` recognizes these two by identity.
    method === defaultKeyOf || method === partitionByKey ? method : (method as () => unknown).bind(model);
  return Object.fromEntries(present.map((name) => [name, bind(model[name])])) as Pick<M, Name>;
}

/** Returns the model without the shortcuts that it has copied from a built-in model with another `init` or `step`. */
export function withProvenHints<S, I, O>(model: Model<S, I, O>): Model<S, I, O> {
  const unproven = unprovenMembers(model);
  if (unproven.length === 0) return model;

  const copy = { ...boundMethods(model, ['init', 'step', ...OPTIONAL_METHODS]), ...model, name: model.name };
  for (const name of unproven) Reflect.deleteProperty(copy, name);
  return unproven.includes('collection') ? { ...copy, likelyCollection: model.collection! } : copy;
}

/** Returns a plain copy of a model. With `convert`, its methods get each input and output through that function. */
export function mapModel<S, I, O>(given: Model<S, I, O>, convert?: <T>(part: T) => T): Model<S, I, O> {
  const model = withProvenHints(given);
  const { name, collection, likelyCollection } = model;
  const copy = {
    ...boundMethods(model, ['init', 'step', ...OPTIONAL_METHODS]),
    ...(collection && { collection }),
    ...(likelyCollection && { likelyCollection }),
    name,
  };
  const single = singleStateModelOf(model);
  if (convert === undefined) return withSingleStateModel(copy, single);

  const { step, keyOf, partition, pure, effect, describeOperation } = copy;
  const converting =
    <R>(method: (input: I, output: O | undefined) => R) =>
    (input: I, output: O | undefined): R =>
      method(convert(input), convert(output));
  const convertingEvents = (hint: Collection<I, O>): Collection<I, O> => ({
    kind: hint.kind,
    event: converting(hint.event.bind(hint)),
  });
  const converted: Model<S, I, O> = {
    ...copy,
    step: (state, input, output) => step(state, convert(input), convert(output)),
    ...(keyOf && { keyOf: (input) => keyOf(convert(input)) }),
    ...(partition && {
      partition: (all) =>
        partition(all.map((one) => ({ ...one, input: convert(one.input), output: convert(one.output) }))),
    }),
    ...(pure && { pure: converting(pure) }),
    ...(effect && { effect: converting(effect) }),
    ...(describeOperation && { describeOperation: converting(describeOperation) }),
    ...(collection && { collection: convertingEvents(collection) }),
    ...(likelyCollection && { likelyCollection: convertingEvents(likelyCollection) }),
  };
  return withSingleStateModel(converted, single && mapModel(single, convert));
}

/** A property of `step`, so that it survives a copy of the model, but not a replacement of `step`. */
const SINGLE_STATE_MODEL = Symbol.for('porcupine-ts.single-state-model');

/** For a result of `toModel`, returns a model that follows one of the possible states. The audit tests that one. */
export function singleStateModelOf<S, I, O>({ step }: Model<S, I, O>): Model<unknown, I, O> | undefined {
  return (step as { [SINGLE_STATE_MODEL]?: Model<unknown, I, O> })[SINGLE_STATE_MODEL];
}

export function withSingleStateModel<S, I, O>(
  model: Model<S, I, O>,
  single: Model<unknown, I, O> | undefined,
): Model<S, I, O> {
  if (single) Object.assign(model.step, { [SINGLE_STATE_MODEL]: single });
  return model;
}

/**
 * Returns the members that split the model's histories. A model that is copied from a built-in one and replaces one of
 * them still has the other, which must not undo the replacement.
 */
export function splittersOf<I, O>(model: Splitters<I, O>): Splitters<I, O> {
  const { keyOf, partition } = boundMethods(model, ['keyOf', 'partition']);
  if (keyOf === undefined || partition === undefined)
    return { ...(keyOf && { keyOf }), ...(partition && { partition }) };
  if ((partition as unknown) === partitionByKey) return { keyOf };
  return keyOf === defaultKeyOf ? { partition } : { keyOf, partition };
}

/** Converts a result of `keyOf` to a label. Keys with the same content, such as two arrays, get the same label. */
export function labelOfKey(key: unknown): string {
  if (typeof key === 'string') return key;
  return key === undefined || key === null ? '' : describeValue(key as Value);
}

/**
 * Splits each of `parts` by the model's `keyOf`, and each key by its `partition`. Throws `TypeError` if `partition` loses
 * an operation, which would then go unchecked.
 */
export function splitByModel<I, O>(
  model: Splitters<I, O> & Pick<Model, 'name'>,
  parts: readonly Partition<I, O>[],
): readonly Partition<I, O>[] {
  const { keyOf, partition } = splittersOf(model);
  const keys = keyOf ? parts.flatMap((part) => nameAfter(part, groupByKey(part.operations, keyOf))) : parts;
  if (partition === undefined) return keys;
  return keys.flatMap((key) =>
    nameAfter(key, validatedPartitions(model, key.operations, partition(key.operations))),
  );
}

function groupByKey<I, O>(
  operations: readonly Operation<I, O>[],
  keyOf: (input: I) => unknown,
): readonly Partition<I, O>[] {
  const groups = new Map<string, Operation<I, O>[]>();
  for (const operation of operations) {
    const label = labelOfKey(keyOf(operation.input));
    if (!groups.get(label)?.push(operation)) groups.set(label, [operation]);
  }
  return [...groups].map(([label, operations]) => ({ label, operations }));
}

function nameAfter<I, O>(
  { label }: Partition<I, O>,
  parts: readonly Partition<I, O>[],
): readonly Partition<I, O>[] {
  if (label === '') return parts;
  return parts.map((part) => ({ ...part, label: parts.length === 1 ? label : `${label} ${part.label}` }));
}

/** Also accepts plain lists of operations, which Porcupine's `Partition` returns. They are labeled by position. */
function validatedPartitions<I, O>(
  model: Pick<Model, 'name'>,
  operations: readonly Operation<I, O>[],
  returned: unknown,
): readonly Partition<I, O>[] {
  const refuse = (problem: string): never => {
    throw new TypeError(`${subjectOf(model, 'partition')} ${problem}`);
  };
  const expected = 'must return a list of { label, operations }, or a list of lists of operations';

  if (!Array.isArray(returned)) return refuse(expected);
  const parts = returned.map((part: Partial<Partition<I, O>> | undefined, position): Partition<I, O> => {
    const members: unknown = Array.isArray(part) ? part : part?.operations;
    if (!Array.isArray(members)) return refuse(expected);
    return { label: labelOfKey(part!.label ?? position + 1), operations: members as Operation<I, O>[] };
  });

  const ids = new Set(parts.flatMap((part) => part.operations.map(({ id }) => id)));
  const lost = operations.find(({ id }) => !ids.has(id));
  if (lost !== undefined) refuse(`left out operation ${lost.id}; every operation must be in a partition`);
  return parts.filter((part) => part.operations.length > 0);
}
