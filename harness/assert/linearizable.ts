/**
 * Checks linearizability or a weaker guarantee in a test, with the same logic and messages as `faultline check`. An inconclusive check does
 * not pass.
 */
import { createHash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { models, validateMembers, type Model } from 'porcupine-ts';
import { makeLibraryCommandsRunnable } from '../../platform/text/own-name.ts';
import { formatPathArgument } from '../../platform/text/paths.ts';
import { caveatsOf, type Caveat } from '../../checkers/caveats.ts';
import { formatCaveats } from '../views/terminal/caveat-lines.ts';
import { createDecoder, hasTag } from './native-values.ts';
import { formatValue } from '../../history/notation.ts';
import { createModelByName } from '../../checkers/linearizable/models.ts';
import { settleDoubt, type Doubt } from '../../checkers/readings.ts';
import type { CheckResult, Verdict } from '../../checkers/types.ts';
import { isUserModel, wrapUserModel } from '../../checkers/user-model/user-model.ts';
import { isClientOp, type Op } from '../../history/op.ts';
import { HistoryFormatError } from '../../history/reader.ts';
import { workloads } from '../../workloads/index.ts';
import type { Secrets } from '../secrets/secrets.ts';
import type { Explanation } from '../judge/explain/index.ts';
import { Explainer } from '../judge/explain/linearizable.ts';
import { historyJudgeOptions } from '../judge/history-options.ts';
import { prepareHistory, type CheckRequest } from '../judge/prepare.ts';
import { withAbsentReadsJudged } from '../judge/absent-reads.ts';
import { RunningCheck } from '../judge/judge.ts';
import { judgePreparedHistory } from '../judge/judged.ts';
import { doubtOfVersions, withDoubts } from '../judge/interpret/doubts.ts';
import { describeInterpretation } from '../judge/interpret/interpretation-text.ts';
import type { FailedCas, Interpretation, NilReads } from '../judge/interpret/interpretation.ts';
import { interpretHistory } from '../judge/interpret/interpret.ts';
import {
  describeSuggestion,
  suggestRecheck,
  RECHECK_TIMEOUT_MS,
  type RecheckSuggestion,
} from '../judge/recheck.ts';
import { HistoryProfiler } from '../judge/interpret/history-profile.ts';
import { Translator } from '../judge/interpret/operations/translator.ts';
import { AmbiguousHistoryError } from '../judge/interpret/operations/ambiguous-history-error.ts';
import { formatCheckResults } from '../views/terminal/verdict.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { shellWord } from '../../platform/text/shell-words.ts';
import {
  HistoryMistake,
  parseGivenOps,
  type GivenOp,
  toHistoryValue,
  assignKeysFromField,
} from './given-history.ts';
import { inNanoseconds } from './given-times.ts';
import {
  ANY_VALUE_RULE,
  checkOptions,
  oneOfRule,
  isPlainObject,
  positiveNumberRule,
  STRING_RULE,
  type OptionRules,
} from './options.ts';
import { FIELD_ROLES, type FieldRole, type FieldRoles } from '../../history/formats/assigned-fields.ts';
import type { Origins } from '../../history/origins.ts';
import { GUARANTEE_CHECKS } from '../../checkers/sessions/guarantees.ts';
import { checkWithExtraFields } from './extra-fields.ts';
import { CheckExplainer } from '../judge/explain/checks/index.ts';
import { caveatsOfMisnamedFields } from './misnamed-fields.ts';
import { makeFolder } from '../../platform/os/make-folder.ts';

/** An array of ops, or the path of a run folder or of a file in any format that `faultline check` reads. */
export type GivenHistory = readonly GivenOp[] | string;
/** The name of a model or of a workload (`faultline list models`), or a custom model object. */
export type GivenModel = string | Model;

/** These options match the options of `faultline check` with the same names. */
export interface LinearizableOptions {
  /** Where an op's key comes from: `none`, `value` (if values are `[key, value]` pairs), or the name of a field. */
  readonly key?: string;
  /** The initial value. Defaults to null. */
  readonly init?: unknown;
  /** Whether a read of null observed the initial value or carries no information. */
  readonly nilReads?: NilReads;
  readonly failedCas?: FailedCas;
  /** For the models `set` and `kv`: the functions that return true only if they changed something. */
  readonly reportsChange?: readonly ('add' | 'remove' | 'delete')[];
  /** What the fields of a file hold: `{ time: 't_ns', ignore: ['note'] }`. */
  readonly fields?: { readonly [role in FieldRole]?: string | readonly string[] };
  /** Maps the model's function names to the history's: `{ add: 'broadcast' }`. */
  readonly map?: { readonly [f: string]: string };
  /** The time in ms after which the verdict is `unknown`. */
  readonly timeout?: number;
  /** The memory limit in bytes for checking one key. If the limit is exceeded, the key's verdict is `unknown`. */
  readonly memory?: number;
  /** The folder in which a failing history is saved. Defaults to `results`; `false` disables saving. */
  readonly keepIn?: string | false;
}

/** A check that is weaker than linearizability, and needs no model. */
export type Guarantee = (typeof GUARANTEE_CHECKS)[number];

/** These options match the options of `faultline check` with the same names. */
export interface GuaranteeOptions extends Pick<
  LinearizableOptions,
  'key' | 'init' | 'map' | 'fields' | 'keepIn'
> {
  /** For `regular-register` and `regular-set`: for how many ms a read may miss an acknowledged write. */
  readonly staleness?: number;
}

type RequestOptions = LinearizableOptions &
  GuaranteeOptions & { readonly checker: Guarantee | 'linearizable' };

export interface Judged {
  readonly verdict: Verdict;
  /** The verdict, its explanation, a counterexample, and a command that repeats the check. */
  readonly message: string;
  /** What the verdict does not cover. */
  readonly caveats?: readonly Caveat[];
}

export const LIMIT_RULES = {
  timeout: positiveNumberRule('milliseconds'),
  memory: positiveNumberRule('bytes'),
};
const OPTION_RULES: OptionRules<LinearizableOptions> = {
  ...LIMIT_RULES,
  key: STRING_RULE,
  init: ANY_VALUE_RULE,
  nilReads: oneOfRule(['initial', 'unknown'] satisfies NilReads[]),
  failedCas: oneOfRule(['mismatch', 'observed', 'dropped'] satisfies FailedCas[]),
  reportsChange: {
    expected: `a list such as ['add', 'remove']`,
    accepts: (value) => Array.isArray(value) && value.every((f) => ['add', 'remove', 'delete'].includes(f)),
  },
  fields: {
    expected: `an object such as { time: 't_ns' }, with the parts ${FIELD_ROLES.join(', ')}`,
    accepts: (value) =>
      isPlainObject(value) &&
      Object.entries(value).every(
        ([role, names]) =>
          FIELD_ROLES.some((one) => one === role) && [names].flat().every(STRING_RULE.accepts),
      ),
  },
  map: {
    expected: `an object such as { add: 'publish' }`,
    accepts: (value) => isPlainObject(value) && Object.values(value).every(STRING_RULE.accepts),
  },
  keepIn: {
    expected: 'a folder or false',
    accepts: (value) => value === false || STRING_RULE.accepts(value),
  },
};

const TIMEOUT_MS = 120_000;
const MEMORY_BYTES = 2 ** 30;

interface CheckOutcome {
  readonly verdict: Verdict;
  readonly checks: readonly CheckResult[];
  readonly explanation: Explanation | undefined;
  readonly operations: number;
  /** A description of how the history was interpreted, such as `register from null, one object`. */
  readonly interpretationText: string;
  readonly otherChoice?: RecheckSuggestion | undefined;
  readonly origins?: Origins | undefined;
}

/**
 * Checks whether a history is linearizable, and resolves with the verdict and its explanation, whatever the verdict is.
 * `model` is optional for a run folder, whose plan names the model, and for a file from which it can be inferred.
 * Rejects with `HistoryMistake` if the history is invalid or ambiguous.
 *
 * @example
 * const { verdict, message } = await judgeHistory(history, 'register');
 */
export async function judgeHistory(
  history: GivenHistory,
  model?: GivenModel,
  options: LinearizableOptions = {},
): Promise<Judged> {
  checkOptions(options, OPTION_RULES, HistoryMistake);
  if (typeof model === 'object' && [model.init, model.step].some((method) => typeof method !== 'function'))
    throw new HistoryMistake('a model needs the functions `init` and `step`; options come after the model');
  if (typeof model === 'object') {
    try {
      validateMembers(model);
    } catch (error) {
      throw new HistoryMistake((error as TypeError).message);
    }
  }
  if (typeof model === 'object' && options.nilReads === 'unknown')
    throw new HistoryMistake(
      '`nilReads` has no effect on a model of your own; let its `step` accept reads of null',
    );
  if (model === undefined && typeof history !== 'string')
    throw new HistoryMistake(`expected a model: ${Object.keys(models).join(', ')}, or one of your own`);
  return judgeGiven(history, model, { ...options, checker: 'linearizable' });
}

/** Like `judgeHistory`, for a weaker guarantee of registers or of sets that only grow. */
export async function judgeGuarantee(
  history: GivenHistory,
  guarantee: Guarantee,
  options: GuaranteeOptions = {},
): Promise<Judged> {
  if (!GUARANTEE_CHECKS.includes(guarantee))
    throw new HistoryMistake(
      `unknown guarantee \`${guarantee}\`; expected one of ${GUARANTEE_CHECKS.join(', ')}`,
    );

  const { key, init, map, fields, keepIn } = OPTION_RULES;
  checkOptions(
    options,
    { key, init, map, fields, keepIn, staleness: positiveNumberRule('milliseconds') },
    HistoryMistake,
  );
  return judgeGiven(history, undefined, { ...options, checker: guarantee });
}

async function judgeGiven(
  history: GivenHistory,
  model: GivenModel | undefined,
  options: RequestOptions,
): Promise<Judged> {
  if (typeof history === 'string') {
    const found = await checkFile(history, model, options);
    return {
      verdict: found.verdict,
      caveats: caveatsOf(found.checks),
      message: formatOutcomeMessage(options.checker, found, formatCheckCommand(history, model, options)),
    };
  }

  if (options.fields !== undefined)
    throw new HistoryMistake('`fields` applies to files; give the ops of an array their usual names');
  const isOwn = typeof model === 'object';
  const { key, ...others } = options;
  if (key !== undefined && !['none', 'value', 'key'].includes(key))
    return judgeGiven(assignKeysFromField(key, history), model, others);
  const { ops, doubt } = inNanoseconds(parseGivenOps(history, isOwn));
  const hasNativeValues = isOwn && ops.some(({ value }) => hasTag(value));
  const checkRequest = toCheckRequest(model, options, hasNativeValues);
  const { ownModel } = checkRequest;
  const usesTimes = options.staleness !== undefined;
  const checked = await checkWithExtraFields(history, ownModel, async () =>
    settled(await checkOps(ops, checkRequest), usesTimes ? doubt : undefined, (timed) =>
      checkOps(timed, checkRequest),
    ),
  );
  const usedFields = new Set(isUserModel(ownModel) ? ownModel.absentFields.ofInputs : []);
  const found = withDoubts(
    checked,
    caveatsOfMisnamedFields(history, { usedFields, hasKeys: key !== undefined, usesTimes }),
  );

  const { verdict } = found;
  // A test that passes is spared the filter's modules and the search for `.env` files.
  const secrets =
    verdict === 'valid' ? undefined : (await import('../secrets/secrets.ts')).secretsOfCommand(process.cwd());
  const savedFile = secrets && (await saveHistory(ops, options.keepIn ?? 'results', secrets));
  const message = formatOutcomeMessage(
    options.checker,
    found,
    savedFile && formatCheckCommand(savedFile, model, options),
  );
  return {
    verdict,
    caveats: caveatsOf(found.checks),
    message: secrets?.hide(message) ?? message,
  };
}

/** Judges the other readings, if there are any. One in which the history is malformed is not plausible. */
async function settled<Settings, Outcome extends CheckOutcome>(
  usual: Outcome,
  doubt: Doubt<Settings> | undefined,
  judge: (settings: Settings) => Promise<Outcome>,
): Promise<Outcome> {
  if (doubt === undefined) return usual;

  const { result, caveats } = await settleDoubt(usual, doubt, (settings) =>
    judge(settings).catch((error: unknown) => {
      if (error instanceof HistoryMistake) return undefined;
      throw error;
    }),
  );
  return withDoubts(result, caveats);
}

async function checkOps(ops: readonly Op[], checkRequest: CheckRequest): Promise<CheckOutcome> {
  const surveyor = new HistoryProfiler();
  for (const op of ops) surveyor.push(op);
  const profile = surveyor.finish();
  const judgeRequest = async (
    checkRequest: CheckRequest,
    explain: boolean,
  ): Promise<CheckOutcome & { readonly interpretation: Interpretation }> => {
    const interpretation = rethrowAsHistoryMistake(() =>
      interpretHistory(profile, 'jsonl', undefined, checkRequest),
    );
    const { readOptions, ...judgeOptions } = rethrowAsHistoryMistake(() =>
      historyJudgeOptions(interpretation, undefined, checkRequest.timeout, checkRequest.ownModel),
    );
    const translatedOps = translateOps(
      checkRequest.key === 'none' ? ops.map(({ key: _, ...op }) => op) : ops,
      readOptions?.translation,
    );
    const linearizable = {
      ...judgeOptions.linearizable,
      memory: checkRequest.memory,
      explain,
      longest: explain,
      showsOneKey: true,
    };
    const judgement = new RunningCheck({ ...judgeOptions, linearizable });
    for (const op of translatedOps) judgement.push(op);
    const {
      verdict,
      checks,
      ops: operations,
    } = await withAbsentReadsJudged(
      await judgement.finish(),
      (onOp) => translatedOps.forEach(onOp),
      judgeOptions,
    );
    const results = checks as readonly CheckResult[];
    const weaker = results.find(
      (check) => check.verdict === 'invalid' && GUARANTEE_CHECKS.some((name) => name === check.checker),
    );
    const explainer =
      weaker === undefined ? Explainer.forChecks(results, { init: 'option' }) : new CheckExplainer(weaker);
    for (const op of explainer === undefined ? [] : translatedOps) explainer?.push(op);
    const explanation = explainer?.finish();
    return {
      verdict,
      checks: results,
      explanation,
      operations,
      interpretationText: describeInterpretation(interpretation),
      interpretation,
    };
  };
  const usual = await judgeRequest(checkRequest, true);
  const found = await settled(usual, doubtOfVersions(usual.interpretation, checkRequest), (settings) =>
    judgeRequest({ ...checkRequest, ...settings }, false),
  );
  const { verdict, checks } = found;
  const other = await suggestRecheck(
    found.interpretation,
    { verdict, checks: checks as RunVerdict['checks'] },
    async (userOptions) => {
      const timeout = Math.min(checkRequest.timeout, RECHECK_TIMEOUT_MS);
      return (await judgeRequest({ ...checkRequest, ...userOptions, timeout }, false)).verdict;
    },
  );
  return { ...found, otherChoice: other };
}

/** Translates ops for the model. Throws `HistoryMistake` for an unsupported op, which is a bug in the test. */
function translateOps(
  ops: readonly Op[],
  wording: ConstructorParameters<typeof Translator>[0] | undefined,
): readonly Op[] {
  if (wording === undefined) return ops;
  const translatedOps: Op[] = [];
  const translator = new Translator(wording, (op) => translatedOps.push(op));
  for (const [at, op] of ops.entries()) {
    const problem = translator.push(op);
    if (problem !== undefined) throw new HistoryMistake(`op ${at}: ${problem}`);
  }
  const problem = translator.end();
  if (problem !== undefined) throw new HistoryMistake(problem);
  return translatedOps;
}

async function checkFile(
  path: string,
  model: GivenModel | undefined,
  options: RequestOptions,
): Promise<CheckOutcome> {
  const silent = { read: () => {}, reportDecidedKeys: () => {}, clear: () => {} };
  const checkRequest = toCheckRequest(model, options);
  try {
    const { preparedHistory, judged, explanation, otherChoice } = await checkWithExtraFields(
      path,
      checkRequest.ownModel,
      async (beforePass) =>
        judgePreparedHistory(
          await prepareHistory(path, checkRequest, false, silent),
          { ...checkRequest, beforePass },
          silent,
        ),
      checkRequest.fields,
    );
    const { verdict, checks, ops: operations } = judged;
    const { about } = preparedHistory;
    return {
      verdict,
      checks: checks as readonly CheckResult[],
      operations,
      explanation,
      interpretationText: about,
      origins: judged.origins,
      otherChoice,
    };
  } catch (error) {
    if (error instanceof AmbiguousHistoryError || error instanceof HistoryFormatError)
      throw new HistoryMistake(error.message);
    throw error;
  }
}

/** Converts the model and options to a check request. Throws `HistoryMistake` if the model name is unknown. */
function toCheckRequest(
  model: GivenModel | undefined,
  options: RequestOptions,
  hasNativeValues = false,
): CheckRequest {
  const {
    timeout = TIMEOUT_MS,
    memory = MEMORY_BYTES,
    keepIn: _,
    map,
    init,
    fields,
    ...userOptions
  } = options;
  if (typeof model === 'string' && createModelByName(model) === undefined && !Object.hasOwn(workloads, model))
    throw new HistoryMistake(`there is no model ${model}: expected one of ${Object.keys(models).join(', ')}`);
  return {
    ...userOptions,
    ...(init !== undefined && { init: toHistoryValue(init, 'init') }),
    ...(fields && { fields: rolesOf(fields) }),
    showsOneKey: true,
    timeout,
    memory,
    ...(map && {
      map: new Map(Object.entries(map).map(([canonicalName, userName]) => [userName, canonicalName])),
    }),
    ...(typeof model === 'string' && { model }),
    ...(typeof model === 'object' && {
      ownModel: wrapUserModel(model, createDecoder(model, hasNativeValues)),
    }),
  };
}

const rolesOf = (fields: NonNullable<LinearizableOptions['fields']>): FieldRoles =>
  new Map(FIELD_ROLES.flatMap((role) => [fields[role] ?? []].flat().map((name) => [name, role] as const)));

function rethrowAsHistoryMistake<T>(decide: () => T): T {
  try {
    return decide();
  } catch (error) {
    if (error instanceof AmbiguousHistoryError) throw new HistoryMistake(error.message);
    throw error;
  }
}

/** Formats the result. If the verdict is not valid, omits the checks that passed. */
function formatOutcomeMessage(
  checker: string,
  checkOutcome: CheckOutcome,
  command: string | undefined,
): string {
  const { verdict, checks, explanation, operations, interpretationText, otherChoice, origins } = checkOutcome;
  const reportedChecks = verdict === 'valid' ? checks : checks.filter((check) => check.verdict !== 'valid');
  const verdictText = { valid: checker, invalid: `not ${checker}`, unknown: `unknown whether ${checker}` }[
    verdict
  ];
  const lines = [
    `${verdictText}: ${operations} operations, ${interpretationText}`,
    ...formatCaveats(caveatsOf(checks)),
    ...formatCheckResults(verdict, reportedChecks, explanation, undefined, origins),
    ...(otherChoice === undefined ? [] : ['', `with ${describeSuggestion(otherChoice)}`]),
    ...(command === undefined ? [] : ['', `to reproduce:  ${command}`]),
  ];
  return stripVTControlCharacters(lines.join('\n'));
}

function formatCheckCommand(
  path: string,
  model: GivenModel | undefined,
  {
    key,
    init,
    nilReads,
    failedCas,
    reportsChange,
    map = {},
    fields = {},
    staleness,
    checker,
  }: RequestOptions,
): string | undefined {
  // Only a model name can appear in the command that repeats the check; a model object cannot.
  if (typeof model === 'object') return undefined;
  const names = Object.entries(map).map(([canonicalName, userName]) => `${canonicalName}=${userName}`);
  const options: readonly (readonly [string, string | undefined])[] = [
    ['model', model],
    ['key', key],
    ['init', init === undefined ? undefined : formatValue(toHistoryValue(init, 'init'))],
    ['nil-reads', nilReads],
    ['failed-cas', failedCas],
    ['reports-change', reportsChange?.join(',') || undefined],
    ['staleness', staleness === undefined ? undefined : `${staleness}ms`],
    ['fields', [...rolesOf(fields)].map(([name, role]) => `${role}=${name}`).join(',') || undefined],
    ['map', names.length === 0 ? undefined : names.join(',')],
  ];
  const userOptions = options.flatMap(([name, value]) =>
    value === undefined ? [] : [` --${name} ${shellWord(value)}`],
  );
  return makeLibraryCommandsRunnable(
    `faultline check ${formatPathArgument(path)}${userOptions.join('')} --checker ${checker}`,
  );
}

const OPS_PER_PIECE = 2000;

/**
 * Saves the history and returns its path. Returns undefined if saving is disabled or fails, so that a write error does
 * not hide the test failure.
 */
async function saveHistory(
  ops: readonly Op[],
  folder: string | false,
  secrets: Secrets,
): Promise<string | undefined> {
  if (folder === false || !ops.some(isClientOp)) return undefined;
  // The lines of a long history would take more memory as strings than the check did.
  const pieces: Buffer[] = [];
  const hash = createHash('sha256');
  for (let at = 0; at < ops.length; at += OPS_PER_PIECE) {
    const lines = ops.slice(at, at + OPS_PER_PIECE).map((op) => JSON.stringify(op));
    pieces.push(Buffer.from(`${lines.join('\n')}\n`));
    hash.update(pieces.at(-1)!);
  }

  const file = join(folder, 'histories', `${hash.digest('hex').slice(0, 12)}.jsonl`);
  try {
    const { storeFile } = await import('../store/writer/files.ts');
    makeFolder(dirname(file));
    storeFile(file, pieces.values(), { format: 'history', secrets });
    return file;
  } catch {
    return undefined;
  }
}
