/** Builds the check options from the interpretation of a history. */
import { errorKind } from '../../checkers/run/error-kind.ts';
import type { Model, ModelOptions, Value } from 'porcupine-ts';
import { traitsOfCheck } from '../../checkers/catalogue.ts';
import { createModelByName } from '../../checkers/linearizable/models.ts';
import type { Update } from '../../checkers/linearizable/set-results.ts';
import { ETCD_MODEL } from '../../history/etcd.ts';
import { functionKind } from '../../history/formats/function-kind.ts';
import { CAS_MISMATCH_ERROR, type Op } from '../../history/op.ts';
import { DEFAULT_KEY_SOURCE } from '../../history/reader.ts';
import { workloads } from '../../workloads/index.ts';
import type { SystemInvariants } from '../../checkers/invariants/invariants.ts';
import type { Plan } from '../plan/index.ts';
import {
  incDecToAdd,
  conversionFor,
  nilAsZero,
  withoutNilReads,
  type OpConversion,
} from './interpret/edn-words.ts';
import type { JudgeOptions } from './judge.ts';
import { sharedOptionsOf } from './plan-options.ts';
import type { Interpretation } from './interpret/interpretation.ts';
import { MODELS, unsupportedOpDetector } from './interpret/models.ts';
import type { TranslationSettings } from './interpret/operations/translator.ts';
import { AmbiguousHistoryError } from './interpret/operations/ambiguous-history-error.ts';

const KEPT_RESULTS = new Map<string | undefined, 'flag' | 'value'>([
  ['set', 'flag'],
  ['register', 'value'],
  ['kv', 'value'],
  ['versioned-register', 'value'],
]);

/** `customModel` is a user-supplied model. `invariants` are those of the plan's system, if checked. Throws `AmbiguousHistoryError`. */
export function historyJudgeOptions(
  interpretation: Interpretation,
  plan: Plan | undefined,
  timeout: number,
  customModel?: Model,
  invariants?: SystemInvariants,
): JudgeOptions & { readonly linearizable: { readonly modelOptions: ModelOptions } } {
  const { checks, keys, initial, nilReads, reportsChange, hasDeletes, areKeysStores } = interpretation;
  const modelOptions: ModelOptions = {
    ...(initial.value !== null && { initial: initial.value as Value }),
    ...(nilReads.value === 'unknown' && { nullReads: 'unknown' }),
    ...(reportsChange && { reportsChange: reportsChange.filter((f) => f !== 'delete') }),
  };
  const model = customModel ?? (interpretation.model && findModel(interpretation.model.value, modelOptions));
  if (interpretation.model !== undefined && interpretation.model.from !== 'plan' && model === undefined) {
    const workloadCheck = workloads[interpretation.model.value]?.checks[0];
    throw new AmbiguousHistoryError(
      `the workload ${interpretation.model.value} has no model for the check ${checks[0]}; use --checker ${workloadCheck}`,
    );
  }
  return {
    workload: { ...(model && { model }) },
    invariants,
    checks,
    hasIndependentKeys:
      interpretation.model?.value === 'multi-register'
        ? areKeysStores
        : keys.value.from === 'value' || (keys.value.from === 'member' && interpretation.level !== undefined),
    ...(plan ? sharedOptionsOf(plan) : { require: undefined }),
    ...(interpretation.staleness !== undefined && { staleness: interpretation.staleness }),
    timeout,
    ...(interpretation.level && { level: interpretation.level.value }),
    linearizable: {
      modelOptions,
      mayReportFailure: setUpdatesThatMayFail(interpretation),
      ...(hasDeletes && { deleteResults: reportsChange?.includes('delete') ? 'existed' : 'unknown' }),
    },
    readOptions: {
      aliases: interpretation.aliases,
      fields: interpretation.fields,
      keepsValues: customModel !== undefined,
      keptResults: customModel === undefined ? KEPT_RESULTS.get(model?.name) : undefined,
      key: keys.value.from === 'member' || keys.value.from === 'nowhere' ? keys.value : DEFAULT_KEY_SOURCE,
      // A history that Faultline recorded already uses the function names that its checks expect.
      translation:
        plan !== undefined && interpretation.model === undefined
          ? undefined
          : translationSettingsOf(interpretation, customModel !== undefined),
    },
  };
}

/** As for any model, false is a failure from a function that is named like a write, such as `insert` or `remove`, but not from `add`. */
function setUpdatesThatMayFail({ functions }: Interpretation): readonly Update[] {
  return (['add', 'remove'] as const).filter((f) => {
    const [name = f] = [...functions.value].find(([, meaning]) => meaning === f) ?? [];
    return functionKind(name) !== 'update';
  });
}

function translationSettingsOf(
  {
    checks,
    model,
    keys,
    failedCas,
    functions,
    hasLateArguments,
    readsHaveValues,
    hasAmounts,
    echoingUpdates,
    isNilZero,
    nilReads,
    isFaultlineRun,
  }: Interpretation,
  isOwn: boolean,
): TranslationSettings {
  const name = model?.value ?? checks[0]!;
  const isAddition = model === undefined ? name === 'counter' : hasAmounts;
  const words = isAddition
    ? incDecToAdd
    : (conversionFor(name) ?? (readsHaveValues ? dropReadArgument : undefined));
  // Models ignore reads of nil themselves.
  const nil = isNilZero
    ? nilAsZero
    : model === undefined && nilReads.value === 'unknown'
      ? withoutNilReads
      : undefined;
  return {
    functions: functions.value.size > 0 ? functions.value : undefined,
    keys:
      keys.value.from === 'value' ? 'in values' : keys.value.from === 'steps' ? 'in steps' : 'as they are',
    hasLateArguments,
    needsKeys:
      keys.value.from === 'member' &&
      !isOwn &&
      !isFaultlineRun &&
      name !== ETCD_MODEL &&
      !traitsOfCheck(name).hasKeylessOps,
    isPlain: isOwn,
    isFalseAResult: model?.value === 'set',
    convertOp: [failedCasConversion(failedCas), nil, echoConversion(echoingUpdates), words].reduce(
      chainConversions,
    ),
    problemOf:
      !isOwn && model !== undefined && Object.hasOwn(MODELS, name) ? unsupportedOpDetector(name) : undefined,
  };
}

function chainConversions(
  first: OpConversion | undefined,
  second: OpConversion | undefined,
): OpConversion | undefined {
  return first && second ? (op) => second(first(op)) : (first ?? second);
}

/** Removes the value from a register read's invocation, where it is the result filled in afterwards. */
function dropReadArgument(op: Op): Op {
  if (op.type !== 'invoke' || op.value === undefined || (op.f !== 'read' && op.f !== 'get')) return op;
  const { value: _, ...rest } = op;
  return rest;
}

/** Returns the conversion that removes a repeated argument from the completions of `functions`. */
function echoConversion(functions: readonly string[]): OpConversion | undefined {
  if (functions.length === 0) return undefined;
  const argumentsByProcess = new Map<Op['process'], Op['value']>();
  return (op) => {
    if (!functions.includes(op.f)) return op;
    const { value, ...rest } = op;
    if (op.type !== 'invoke') return value === argumentsByProcess.get(op.process) ? rest : op;
    argumentsByProcess.set(op.process, value);
    return op;
  };
}

/** Returns the conversion that applies `--failed-cas`, if one is needed. */
function failedCasConversion({
  value: failedCas,
  from,
}: Interpretation['failedCas']): ((op: Op) => Op) | undefined {
  const isFailedCas = ({ type, f }: Op): boolean => type === 'fail' && f === 'cas';
  // Only the user can say that an error reports a comparison. A timeout or an unavailable node never does.
  const hasCompared = (op: Op): boolean =>
    op.error === undefined || (from === 'option' && errorKind(op) === 'definite');
  switch (failedCas) {
    case 'mismatch':
      return undefined;
    case 'observed':
      return (op) => (isFailedCas(op) && hasCompared(op) ? { ...op, error: CAS_MISMATCH_ERROR } : op);
    case 'dropped':
      return (op) => (isFailedCas(op) && op.error === CAS_MISMATCH_ERROR ? { ...op, error: 'dropped' } : op);
  }
}

/** Returns the model called `name`, or else the model of the workload called `name`. */
function findModel(name: string, options: ModelOptions): Model | undefined {
  try {
    return createModelByName(name, options) ?? workloads[name]?.model;
  } catch (error) {
    if (error instanceof TypeError) throw new AmbiguousHistoryError(`--init: ${error.message}`);
    throw error;
  }
}
