/**
 * Decides how to interpret a history: its model, key source, initial value and the meaning of nil. Each choice comes
 * from unambiguous evidence in the history, an option, the run's plan, or a documented default. Otherwise `AmbiguousHistoryError` is
 * thrown with the alternatives.
 */
import { refuseUnusedOptions } from './unused-options.ts';
import { codesAdvice, fittingOptions } from './suggestions.ts';
import { OUTCOME_ALIASES } from '../../history/formats/outcome-names.ts';
import { entriesOf, nameOf } from '../../history/edn-json.ts';
import { ETCD_MODEL, isEtcdFunction } from '../../history/etcd.ts';
import type { Json } from '../../history/op.ts';
import { checkersByName, type CheckerName } from '../../checkers/catalogue.ts';
import { DEFAULT_LEVEL } from '../../checkers/transactions/transactions.ts';
import { KEY_MEMBER, type FormatName, type KeySource } from '../../history/reader.ts';
import { workloads } from '../../workloads/index.ts';
import type { Plan } from '../plan/index.ts';
import {
  asksForArgument,
  needsArgument,
  namesFor,
  matchingFunction,
  type FunctionNames,
} from '../interpret/function-names.ts';
import type { SourcedSetting, KeyInterpretation, Interpretation, UserOptions } from './interpretation.ts';
import { MODELS, modelsFor } from './models.ts';
import type { Shape } from '../interpret/shapes.ts';
import type { HistoryProfile } from './history-profile.ts';
import { AmbiguousHistoryError } from '../interpret/ambiguous-history-error.ts';
import { shellWord } from '../words/shell-words.ts';

/** Returns the interpretation of a history. Throws `AmbiguousHistoryError` if an option is needed to decide. */
export function interpretationOf(
  profile: HistoryProfile,
  format: FormatName,
  plan: Plan | undefined,
  userOptions: UserOptions,
): Interpretation {
  const functionNames = new Map(
    [...(userOptions.map ?? [])].filter(([, ours]) => !OUTCOME_ALIASES.has(ours)),
  );
  const { map: _, ...rest } = userOptions;
  const meaning = interpret(
    profile,
    format,
    plan,
    functionNames.size === 0 ? rest : { ...rest, map: functionNames },
  );
  const withAliases = { ...meaning, aliases: userOptions.map };
  refuseUnusedOptions(withAliases, userOptions, { profile, format, hasPlan: plan !== undefined });
  return withAliases;
}

function interpret(
  profile: HistoryProfile,
  format: FormatName,
  plan: Plan | undefined,
  userOptions: UserOptions,
): Omit<Interpretation, 'aliases'> {
  const checks = checksOf(profile, plan, userOptions);
  const isTransactional = checks.includes('transactions');
  const needsModel = checks.some((check) => checkersByName[check].functions === undefined);
  const model = needsModel
    ? withResults(modelOf(profile, plan, userOptions), profile, userOptions)
    : undefined;
  const known = userOptions.ownModel === undefined ? supportedFunctions(model?.value, checks) : undefined;
  const names =
    plan !== undefined || known === undefined
      ? (plan === undefined && userOptions.map) || new Map<string, string>()
      : namesFor(
          isTransactional ? profile.functions : functionsOf(profile, model?.value),
          known,
          userOptions.map ?? new Map(),
          model?.value ?? checks[0]!,
          checkersByName[checks[0]!].importedFunctions,
        );
  if (plan === undefined && known !== undefined && (model === undefined || profile.transactions === 'none'))
    refuseUnknown(profile, names, known, model?.value, checks);
  const keys: SourcedSetting<KeyInterpretation> = isTransactional
    ? { value: { from: 'nowhere' }, from: 'history' }
    : plan !== undefined && userOptions.key === undefined
      ? fromPlan()
      : keysOf(profile, model?.value, names, userOptions);
  return {
    checks,
    model,
    keys,
    hasKeys: profile.hasKeys || keys.value.from === 'value' || keys.value.from === 'steps',
    initial:
      userOptions.init !== undefined
        ? {
            value:
              isTransactional || model?.value === 'multi-register'
                ? byKey(userOptions.init)
                : userOptions.init,
            from: 'option',
          }
        : // In Porcupine's tests an unwritten key holds the empty string.
          format === 'porcupine-kv' && model?.value === 'kv' && !profile.hasNilAnswers
          ? { value: '', from: 'history' }
          : { value: null, from: 'default' },
    nilReads: optionOrDefault(userOptions.nilReads, 'initial'),
    failedCas: optionOrDefault(userOptions.failedCas, 'mismatch'),
    transactionsOn: profile.hasAppends ? 'lists' : 'registers',
    level: !isTransactional
      ? undefined
      : userOptions.level === undefined && plan?.isolation !== undefined
        ? { value: plan.isolation, from: 'plan' }
        : optionOrDefault(userOptions.level, DEFAULT_LEVEL),
    functions: {
      value: new Map([...names].filter(([theirs, ours]) => theirs !== ours)),
      from: userOptions.map === undefined ? 'history' : 'option',
    },
    readsHaveValues:
      ['register', 'cas-register', 'kv'].includes(model?.value ?? '') &&
      [...profile.functions].some(
        ([f, { asked }]) => !asksForArgument(names.get(f) ?? f) && [...asked].some(isPresent),
      ),
    isFaultlineRun: plan !== undefined || profile.isFaultlineRun,
    mayNilBeUnknown: (format === 'edn' || format === 'jepsen-log') && !profile.hasUnansweredReads,
    hasNilReads: profile.hasNilReads,
    isNilZero:
      plan === undefined &&
      userOptions.nilReads !== 'unknown' &&
      (userOptions.init ?? 0) === 0 &&
      /counter$|^final-sum$/.test(model?.value ?? checks[0]!),
    hasAmounts:
      model?.value.endsWith('counter') === true &&
      [...profile.functions].some(
        ([f, { asked }]) => ['inc', 'dec'].includes(names.get(f) ?? f) && [...asked].some(isPresent),
      ),
    hasLateArguments: [...profile.functions].some(
      ([f, { asked, answered }]) =>
        needsArgument(names.get(f) ?? f) && asked.has('nothing') && [...answered].some(isPresent),
    ),
  };
}

/**
 * Selects the checks. Transactions on lists or registers default to the `transactions` checker. Single-step
 * transactions are treated as register operations unless an isolation level is given.
 */
function checksOf(
  profile: HistoryProfile,
  plan: Plan | undefined,
  userOptions: UserOptions,
): readonly CheckerName[] {
  if (userOptions.checker !== undefined) return [userOptions.checker];
  if (plan !== undefined) return plan.checks;
  const workload = userOptions.model === undefined ? workloads[userOptions.workload ?? ''] : undefined;
  // Use the workload's checks if the history has `drain` (from Jepsen's queue workload), which no model supports. Skip
  // `answers`, which needs the errors that Faultline's own clients record.
  if (workload !== undefined && (workload.model === undefined || profile.functions.has('drain')))
    return workload.checks.filter((check) => check !== 'answers' && check !== 'durability');
  const hasModel = (userOptions.ownModel ?? userOptions.model ?? userOptions.workload) !== undefined;
  const isTransactional =
    profile.transactions === 'many' || (profile.transactions === 'single' && userOptions.level !== undefined);
  return isTransactional && !profile.hasOtherSteps && !hasModel ? ['transactions'] : ['linearizable'];
}

/** Converts an EDN map of initial values to an object. Any other value is returned as it is. */
function byKey(init: Json): Json {
  const entries = entriesOf(init);
  return entries === undefined
    ? init
    : Object.fromEntries(entries.map(([key, value]) => [nameOf(key), value]));
}

function optionOrDefault<T>(userOptions: T | undefined, otherwise: T): SourcedSetting<T> {
  return userOptions === undefined
    ? { value: otherwise, from: 'default' }
    : { value: userOptions, from: 'option' };
}

function fromPlan(): SourcedSetting<KeyInterpretation> {
  return { value: { from: 'member', name: 'key' }, from: 'plan' };
}

/** Returns the functions that the model or checker supports, or undefined if any function is accepted. */
function supportedFunctions(
  model: string | undefined,
  checks: readonly CheckerName[],
): readonly string[] | undefined {
  if (model !== undefined) return Object.hasOwn(MODELS, model) ? Object.keys(MODELS[model]!) : undefined;
  const { functions } = checkersByName[checks[0]!];
  return functions === 'any' ? undefined : functions;
}

const STEP_FUNCTIONS: HistoryProfile['functions'] = new Map(
  ['read', 'write'].map((f) => [f, { asked: new Set(), answered: new Set() }]),
);

/** Treats single-step transactions as plain reads and writes. */
function functionsOf(
  { functions, transactions }: HistoryProfile,
  model: string | undefined,
): HistoryProfile['functions'] {
  return transactions === 'single' && model !== 'multi-register' ? STEP_FUNCTIONS : functions;
}

function refuseUnknown(
  profile: HistoryProfile,
  names: FunctionNames,
  known: readonly string[],
  model: string | undefined,
  [checker]: readonly CheckerName[],
): void {
  const unknown = [...profile.functions.keys()].filter((f) => !names.has(f));
  if (unknown.length === 0) return;
  const fitting = fittingOptions(profile, names);
  const advice = codesAdvice(profile, names) ?? (fitting && `use ${fitting}`);
  // If another model would fit, do not throw: the reader reports the first unsupported op with its line number.
  if (model !== undefined && (advice === undefined || advice.startsWith('use --model'))) return;
  const subject = model === undefined ? `check ${checker}` : `model ${model}`;
  const free = known.find((name) => ![...names.values()].includes(name)) ?? known[0];
  throw new AmbiguousHistoryError(
    `the ${subject} has the functions ${known.join(', ')}, but this history has ${unknown.join(', ')}; ${advice ?? `map them with --map ${free}=${shellWord(unknown[0]!)}`}`,
  );
}

/** Switches to the model that checks results if the updates of a counter return numbers. */
function withResults(
  model: SourcedSetting<string>,
  { returnNumbers }: HistoryProfile,
  { map, ownModel }: UserOptions,
): SourcedSetting<string> {
  if (model.value !== 'counter' || model.from === 'plan' || ownModel !== undefined) return model;
  const hasResults = [...returnNumbers].some(
    (f) => matchingFunction(map?.get(f) ?? f, ['add', 'inc', 'dec']) !== undefined,
  );
  return hasResults ? { value: 'atomic-counter', from: 'history' } : model;
}

function modelOf(
  profile: HistoryProfile,
  plan: Plan | undefined,
  userOptions: UserOptions,
): SourcedSetting<string> {
  if (userOptions.ownModel !== undefined) return { value: userOptions.ownModel.name, from: 'option' };
  const option = userOptions.model ?? userOptions.workload;
  if (profile.functions.size > 0 && [...profile.functions.keys()].every(isEtcdFunction)) {
    if (option === undefined) return { value: ETCD_MODEL, from: 'history' };
    throw new AmbiguousHistoryError(
      'this etcd report has conditions, ranges or leases, which only the model for etcd can check; omit --model and --workload',
    );
  }
  if (option !== undefined) {
    if (profile.transactions === 'many' && option !== 'multi-register' && Object.hasOwn(MODELS, option))
      throw new AmbiguousHistoryError(UNSUPPORTED_STEPS_MESSAGE);
    const ofWorkload = Object.hasOwn(MODELS, option) ? undefined : workloads[option]?.model?.name;
    return {
      value: ofWorkload !== undefined && Object.hasOwn(MODELS, ofWorkload) ? ofWorkload : option,
      from: 'option',
    };
  }
  if (plan !== undefined) return { value: plan.workload.name, from: 'plan' };
  return { value: inferModel(profile, userOptions), from: 'history' };
}

const UNSUPPORTED_STEPS_MESSAGE =
  'these are transactions, but isolation can be checked only if their steps are r and append, or r and w; if they only read and write, --model multi-register checks strict serializability and accepts --init';

/** Infers the model. Throws `AmbiguousHistoryError` if the history is ambiguous. */
function inferModel(profile: HistoryProfile, { map = new Map(), init }: UserOptions): string {
  const { functions, transactions, hasKeys } = profile;
  if (functions.size === 0) throw new AmbiguousHistoryError('there is no client operation in this history');
  if (transactions === 'many') throw new AmbiguousHistoryError(UNSUPPORTED_STEPS_MESSAGE);
  // Only `multi-register` supports per-key initial values.
  if (transactions === 'single') return entriesOf(init) !== undefined ? 'multi-register' : 'register';
  const shapes = (has: 'asked' | 'answered', wanted: Shape): boolean =>
    [...functions.values()].some((use) => use[has].has(wanted));
  const names = [...functions.keys()].map((f) => map.get(f) ?? f);
  const fits = modelsFor(names);
  const listed = `functions: ${[...functions.keys()].join(', ')}`;
  const isRegister = fits.length === 1 && (fits[0] === 'register' || fits[0] === 'kv');
  // Map values are ambiguous: several registers accessed at once, or one register that holds maps.
  if (
    isRegister &&
    !hasKeys &&
    shapes('asked', 'map') &&
    names.some((f) => matchingFunction(f, ['write']) === 'write')
  ) {
    throw new AmbiguousHistoryError(
      `${AMBIGUOUS_MODEL_MESSAGE} (${listed}, with maps as values); choose one with --model register or --model multi-register`,
    );
  }
  if (isRegister && isOtherThanWritten(functions, map)) {
    throw new AmbiguousHistoryError(
      `${AMBIGUOUS_MODEL_MESSAGE} (${listed}): the values read do not resemble the values written; choose a model, such as --model set --map add=${shellWord([...functions.keys()].find(asksForArgument) ?? 'write')} for rows that are read together, or --model register`,
    );
  }
  if (fits.length === 1) return fits[0]!;
  const options =
    fittingOptions(profile, map) ??
    `--model (${Object.keys(MODELS).join(', ')}), and map the function names with --map`;
  throw new AmbiguousHistoryError(
    codesAdvice(profile, map) ?? `${AMBIGUOUS_MODEL_MESSAGE} (${listed}); choose one with ${options}`,
  );
}

/** Whether reads and writes have different shapes, as with rows inserted singly and read together. */
function isOtherThanWritten(functions: HistoryProfile['functions'], map: FunctionNames): boolean {
  const written = new Set<Shape>();
  const read = new Set<Shape>();
  for (const [f, { asked, answered }] of functions) {
    const name = map.get(f) ?? f;
    if (matchingFunction(name, ['cas']) !== undefined) continue;
    const needs = asksForArgument(name);
    for (const shape of needs ? [...asked, ...answered] : answered) (needs ? written : read).add(shape);
  }
  const found = [...read].filter(isPresent);
  const isNew = (shape: Shape): boolean => !written.has(shape);
  return (
    found.some((shape) => shape !== 'plain' && isNew(shape)) ||
    (written.size > 0 && found.length > 0 && found.every(isNew))
  );
}

const AMBIGUOUS_MODEL_MESSAGE = 'cannot tell which model this is for';

function keysOf(
  profile: HistoryProfile,
  model: string | undefined,
  names: FunctionNames,
  userOptions: UserOptions,
): SourcedSetting<KeyInterpretation> {
  if (userOptions.key !== undefined) return { value: keySourceOf(userOptions.key), from: 'option' };
  if (profile.transactions === 'single' && model !== 'multi-register')
    return { value: { from: 'steps' }, from: 'history' };
  if (model === 'multi-register' && !profile.hasKeys) return { value: { from: 'nowhere' }, from: 'history' };
  // Generated ids and echoed payloads may look like `[key value]` pairs, but have no key.
  const isKeyless = [...profile.functions.keys()].every((f) =>
    ['generate', 'echo'].includes(names.get(f) ?? f),
  );
  if (profile.keysInValues === 'perhaps' && isKeyless) return { value: KEY_MEMBER, from: 'history' };
  if (profile.keysInValues === 'yes') return { value: { from: 'value' }, from: 'history' };
  if (profile.keysInValues === 'perhaps') {
    throw new AmbiguousHistoryError(
      'all values are pairs: pass --key value if each is [key value], or --key none if one object holds pairs',
    );
  }
  const bare = profile.hasKeys || model === 'semaphore' ? undefined : functionWithPossibleKey(profile, names);
  if (bare !== undefined) {
    throw new AmbiguousHistoryError(
      `${bare} takes no value, but has one here: pass --key value if that is the key, or --key none to ignore it`,
    );
  }
  return { value: { from: 'member', name: 'key' }, from: 'history' };
}

/** Returns a function that has an unexpected argument, possibly a key, as in `read x` or `acquire door`. */
function functionWithPossibleKey({ functions }: HistoryProfile, names: FunctionNames): string | undefined {
  for (const [f, { asked, answered }] of functions) {
    const name = names.get(f) ?? f;
    const isLock = name === 'acquire';
    // A read's invocation may hold its result, filled in afterwards, so check such reads too.
    const isRead = (name === 'read' || name === 'get') && [...answered].some(isPresent);
    if ((isLock || isRead) && [...asked].some(isPresent)) return f;
  }
  return undefined;
}

export function keySourceOf(key: string): KeySource {
  if (key === 'none') return { from: 'nowhere' };
  return key === 'value' ? { from: 'value' } : { from: 'member', name: key };
}

function isPresent(shape: Shape): boolean {
  return shape !== 'nothing';
}
