/**
 * Decides how to interpret a history: its model, key source, initial value and the meaning of nil. Each choice comes
 * from unambiguous evidence in the history, an option, the run's plan, or a documented default. Otherwise `AmbiguousHistoryError` is
 * thrown with the alternatives.
 */
import { checksRegisters, refuseUnusedOptions } from '../unused-options.ts';
import { adviceForNumericFunctions, suggestOptions } from './suggestions.ts';
import { OUTCOME_ALIASES } from '../../../history/formats/outcome-names.ts';
import { ednMapEntries, formatAsName } from '../../../history/edn-json.ts';
import type { Json } from '../../../history/op.ts';
import { traitsOfCheck, checkersByName, type CheckerName } from '../../../checkers/catalogue.ts';
import { DEFAULT_LEVEL } from '../../../checkers/transactions/transactions.ts';
import type { FormatName } from '../../../history/reader.ts';
import { workloads } from '../../../workloads/index.ts';
import type { Plan } from '../../plan/index.ts';
import {
  nameOrSynonymNeedsArgument,
  needsArgument,
  resolveFunctionNames,
  type FunctionNames,
} from './operations/function-names.ts';
import type { SourcedSetting, KeyInterpretation, Interpretation, UserOptions } from './interpretation.ts';
import { firstTieRule } from '../tied-calls.ts';
import { acceptsInitialValue, MODELS } from './models.ts';
import { isPresent, shapeOf } from './operations/shapes.ts';
import type { HistoryProfile } from './history-profile.ts';
import { AmbiguousHistoryError } from './operations/ambiguous-history-error.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { preferResultCheckingModel, selectModel } from './interpret-model.ts';
import { interpretKeys, interpretKeysForOwnModel, interpretKeysForTransactions } from './interpret-keys.ts';

/** Returns the interpretation of a history. Throws `AmbiguousHistoryError` if an option is needed to decide. */
export function interpretHistory(
  profile: HistoryProfile,
  format: FormatName,
  plan: Plan | undefined,
  userOptions: UserOptions,
): Interpretation {
  const functionNames = new Map(
    [...(userOptions.map ?? [])].filter(([, canonicalName]) => !OUTCOME_ALIASES.has(canonicalName)),
  );
  const { map: _, ...rest } = userOptions;
  const meaning = interpretWithoutAliases(
    profile,
    format,
    plan,
    functionNames.size === 0 ? rest : { ...rest, map: functionNames },
  );
  const withAliases = withHeader({ ...meaning, aliases: userOptions.map }, profile, userOptions);
  if (profile.hasOnlyCompletions && firstTieRule(meaning) !== 'clients')
    throw new AmbiguousHistoryError(
      `no operation has an invocation, so the history has no real time; record the invocations, or pass ${meaning.level ? '--level serializable' : '--checker sequential'}`,
    );
  refuseUnusedOptions(withAliases, userOptions, { profile, format, hasPlan: plan !== undefined });
  return withAliases;
}

/** Uses the initial value that the file states. A user's model has its own, and a collection starts empty. */
function withHeader(
  meaning: Interpretation,
  profile: HistoryProfile,
  { init, ownModel }: UserOptions,
): Interpretation {
  const { initial = null } = profile;
  const isEmpty =
    typeof initial === 'object' && Object.values(initial ?? {}).every((value) => value === null);
  if (init !== undefined || ownModel !== undefined || isEmpty) return meaning;

  const { model, checks, level, hasKeys } = meaning;
  if (level !== undefined || model?.value === 'multi-register')
    return { ...meaning, initial: { value: initialValuesByKey(initial), from: 'header' } };

  const writesMaps = profile.functions.values().some(({ argumentShapes }) => argumentShapes.has('map'));
  const isByKey = hasKeys && shapeOf(initial) === 'map' && !writesMaps;
  const takesOne = acceptsInitialValue(model?.value) || checks.some((check) => traitsOfCheck(check).initial);
  if (isByKey || !takesOne)
    throw new AmbiguousHistoryError(
      `the header's field initial cannot be used, because ${model?.value ?? checks[0]} ${isByKey ? 'has one initial value for all keys' : 'starts empty'}; record that state as the first operations, and pass --init null`,
    );
  return {
    ...meaning,
    initial: { value: initial, from: 'header' },
    isNilZero: meaning.isNilZero && initial === 0,
  };
}

function interpretWithoutAliases(
  profile: HistoryProfile,
  format: FormatName,
  plan: Plan | undefined,
  userOptions: UserOptions,
): Omit<Interpretation, 'aliases'> {
  const checks = selectChecks(profile, plan, userOptions);
  const isTransactional = checks.includes('transactions');
  const needsModel = checks.some((check) => checkersByName[check].functions === undefined);
  const model = needsModel
    ? preferResultCheckingModel(selectModel(profile, plan, userOptions), profile, userOptions)
    : undefined;
  const isOwn = userOptions.ownModel !== undefined;
  const knownFunctions = isOwn ? undefined : supportedFunctions(model?.value, checks);
  const names =
    plan !== undefined || knownFunctions === undefined
      ? (plan === undefined && userOptions.map) || new Map<string, string>()
      : resolveFunctionNames(
          isTransactional ? profile.functions : effectiveFunctions(profile, model?.value),
          knownFunctions,
          userOptions.map ?? new Map(),
          model?.value ?? checks[0]!,
          checkersByName[checks[0]!].importedFunctions,
        );
  if (
    plan === undefined &&
    knownFunctions !== undefined &&
    (model === undefined || profile.transactions === 'none')
  )
    rejectUnknownFunctions(profile, names, knownFunctions, model?.value, checks);
  const keys: SourcedSetting<KeyInterpretation> = isTransactional
    ? plan === undefined
      ? interpretKeysForTransactions(profile, format, userOptions)
      : { value: { from: 'nowhere' }, from: 'history' }
    : plan !== undefined && userOptions.key === undefined
      ? keySettingFromPlan()
      : isOwn
        ? interpretKeysForOwnModel(profile, format, userOptions)
        : interpretKeys(profile, model?.value, names, userOptions);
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
                ? initialValuesByKey(userOptions.init)
                : userOptions.init,
            from: 'option',
          }
        : // In Porcupine's tests an unwritten key holds the empty string.
          format === 'porcupine-kv' &&
            (model?.value === 'kv' || checks.some(checksRegisters)) &&
            !profile.hasNilAnswers
          ? { value: '', from: 'history' }
          : { value: null, from: 'default' },
    nilReads: optionOrDefault(userOptions.nilReads, 'initial'),
    failedCas: optionOrDefault(userOptions.failedCas, 'mismatch'),
    staleness: userOptions.staleness,
    reportsChange: userOptions.reportsChange,
    fields: userOptions.fields,
    hasDeletes:
      plan === undefined && !isOwn && model?.value === 'kv' && [...names.values()].includes('delete'),
    areKeysStores:
      model?.value === 'multi-register' &&
      (keys.value.from === 'value' || (keys.value.from === 'member' && profile.hasKeys)) &&
      (profile.transactions !== 'none' ||
        profile.functions
          .values()
          .some(
            ({ resultShapes, pairedResultShapes }) =>
              resultShapes.has('map') || pairedResultShapes?.has('map'),
          )),
    transactionsOn: profile.hasAppends ? 'lists' : 'registers',
    level: !isTransactional
      ? undefined
      : userOptions.level === undefined && plan?.isolation !== undefined
        ? { value: plan.isolation, from: 'plan' }
        : optionOrDefault(userOptions.level, profile.hasOnlyCompletions ? 'serializable' : DEFAULT_LEVEL),
    functions: {
      value: new Map([...names].filter(([userName, canonicalName]) => userName !== canonicalName)),
      from: userOptions.map === undefined ? 'history' : 'option',
    },
    readsHaveValues:
      ['register', 'cas-register', 'kv'].includes(model?.value ?? '') &&
      [...profile.functions].some(
        ([f, { argumentShapes }]) =>
          !nameOrSynonymNeedsArgument(names.get(f) ?? f) && [...argumentShapes].some(isPresent),
      ),
    isFaultlineRun: plan !== undefined || profile.isFaultlineRun,
    mayNilBeUnknown: (format === 'edn' || format === 'jepsen-log') && !profile.hasUnansweredReads,
    hasNilReads: profile.hasNilReads,
    isNilZero:
      plan === undefined &&
      userOptions.nilReads !== 'unknown' &&
      (userOptions.init ?? 0) === 0 &&
      /counter$|^final-sum$/.test(model?.value ?? checks[0]!),
    echoingUpdates:
      model?.value === 'atomic-counter' && model.from === 'history'
        ? [...profile.functions.keys()]
            .filter((f) => !profile.functionsReturningNumbers.has(f))
            .map((f) => names.get(f) ?? f)
            .filter((f) => f !== 'read')
        : model?.value === 'counter'
          ? ['dec']
          : [],
    hasAmounts:
      model?.value.endsWith('counter') === true &&
      [...profile.functions].some(
        ([f, { argumentShapes }]) =>
          ['inc', 'dec'].includes(names.get(f) ?? f) && [...argumentShapes].some(isPresent),
      ),
    hasLateArguments: [...profile.functions].some(
      ([f, { argumentShapes, resultShapes }]) =>
        needsArgument(names.get(f) ?? f) &&
        argumentShapes.has('nothing') &&
        [...resultShapes].some(isPresent),
    ),
  };
}

/**
 * Selects the checks. Transactions on lists or registers default to the `transactions` checker. Single-step
 * transactions are treated as register operations unless an isolation level is given.
 */
function selectChecks(
  profile: HistoryProfile,
  plan: Plan | undefined,
  userOptions: UserOptions,
): readonly CheckerName[] {
  if (userOptions.checker !== undefined) return [userOptions.checker];
  if (plan !== undefined) return plan.checks;
  const workload = userOptions.model === undefined ? workloads[userOptions.workload ?? ''] : undefined;
  // Use the workload's checks if the history has `drain` (from Jepsen's queue workload), which no model supports.
  if (workload !== undefined && (workload.model === undefined || profile.functions.has('drain')))
    return workload.checks.filter((check) => !traitsOfCheck(check).needsRun);
  const hasModel = (userOptions.ownModel ?? userOptions.model ?? userOptions.workload) !== undefined;
  if (profile.hasTrials && !hasModel) return ['races'];
  const isTransactional =
    profile.transactions === 'many' || (profile.transactions === 'single' && userOptions.level !== undefined);
  return isTransactional && !profile.hasOtherSteps && !hasModel ? ['transactions'] : ['linearizable'];
}

/** Converts an EDN map of initial values to an object. Any other value is returned as it is. */
function initialValuesByKey(init: Json): Json {
  const entries = ednMapEntries(init);
  return entries === undefined
    ? init
    : Object.fromEntries(entries.map(([key, value]) => [formatAsName(key), value]));
}

function optionOrDefault<T>(userOptions: T | undefined, defaultValue: T): SourcedSetting<T> {
  return userOptions === undefined
    ? { value: defaultValue, from: 'default' }
    : { value: userOptions, from: 'option' };
}

function keySettingFromPlan(): SourcedSetting<KeyInterpretation> {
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
  ['read', 'write'].map((f) => [f, { argumentShapes: new Set(), resultShapes: new Set() }]),
);

/** Treats single-step transactions as plain reads and writes. */
function effectiveFunctions(
  { functions, transactions }: HistoryProfile,
  model: string | undefined,
): HistoryProfile['functions'] {
  return transactions === 'single' && model !== 'multi-register' ? STEP_FUNCTIONS : functions;
}

function rejectUnknownFunctions(
  profile: HistoryProfile,
  names: FunctionNames,
  knownFunctions: readonly string[],
  model: string | undefined,
  [checker]: readonly CheckerName[],
): void {
  const unknown = [...profile.functions.keys()].filter((f) => !names.has(f));
  if (unknown.length === 0) return;
  const fitting = suggestOptions(profile, names);
  const advice = adviceForNumericFunctions(profile, names) ?? (fitting && `use ${fitting}`);
  // If another model would fit, do not throw: the reader reports the first unsupported op with its line number.
  if (model !== undefined && (advice === undefined || advice.startsWith('use --model'))) return;
  const subject = model === undefined ? `check ${checker}` : `model ${model}`;
  const free = knownFunctions.find((name) => ![...names.values()].includes(name)) ?? knownFunctions[0];
  throw new AmbiguousHistoryError(
    `the ${subject} has the functions ${knownFunctions.join(', ')}, but this history has ${unknown.join(', ')}; ${advice ?? `map them with --map ${free}=${shellWord(unknown[0]!)}`}`,
  );
}
