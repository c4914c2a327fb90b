/**
 * Prepares the check of a history file: samples its ops, reads the plan next to it, and lets `interpret/interpret.ts` interpret
 * both.
 */
import { existsSync } from 'node:fs';
import type { SystemInvariants } from '../../checkers/invariants/invariants.ts';
import { resolveHistoryPath } from '../../history/find.ts';
import { FileFacts } from '../../history/formats/facts.ts';
import type { TieRule } from '../../history/formats/ties.ts';
import type { Json } from '../../history/op.ts';
import { FORMATS, readOps, type FormatName } from '../../history/reader.ts';
import type { Plan } from '../plan/index.ts';
import { findRunFolder } from '../store/run-folder.ts';
import { historyJudgeOptions } from './history-options.ts';
import type { Progress } from './check-progress.ts';
import type { JudgeOptions } from './judge.ts';
import { describeInterpretation } from './interpret/interpretation-text.ts';
import type { Interpretation, UserOptions } from './interpret/interpretation.ts';
import { keySourceOf } from './interpret/interpret-keys.ts';
import { interpretHistory } from './interpret/interpret.ts';
import { readTranslatedOps } from './interpret/operations/read-translated.ts';
import { firstTieRule } from './tied-calls.ts';
import { HeapMonitor } from './heap-monitor.ts';
import { HistoryProfiler, type HistoryProfile } from './interpret/history-profile.ts';
import { AmbiguousHistoryError } from './interpret/operations/ambiguous-history-error.ts';

/** The user's options. */
export interface CheckRequest extends UserOptions {
  /** The check timeout in ms. */
  readonly timeout: number;
  /** True if the user chose no timeout. */
  readonly isTimeoutDefault?: boolean;
  /** The memory limit in bytes. */
  readonly memory: number;
  /** True if the user chose no memory limit. The default limit applies only to linearizability searches. */
  readonly isMemoryDefault?: boolean;
  readonly algorithm?: NonNullable<JudgeOptions['linearizable']>['algorithm'];
  /** The path of the witness file. */
  readonly witness?: string;
  /** Set if only the counterexample of the earliest violation is shown. */
  readonly showsOneKey?: boolean;
  /** Called before each pass over the history, with the rule on which the indices of its ops depend. */
  readonly beforePass?: ((tieRule: TieRule | undefined) => Promise<void>) | undefined;
}

export interface PreparedHistory {
  /** The path of the history file. */
  readonly history: string;
  readonly meaning: Interpretation;
  readonly model: string;
  readonly initial: Json;
  /** A description of the format, model and keys. */
  readonly about: string;
  /** Whether the interpretation is based on all ops, not a sample. */
  readonly isBasedOnAllOps: boolean;
  /** How events in one clock tick are ordered. A second read must use the same rule, or the ops get other indices. */
  readonly tieRule: TieRule;
  judgeOptions(progress: Progress): JudgeOptions;
}

/** The minimum number of client ops sampled to interpret a history. */
const MIN_SAMPLED_OPS = 1000;

/** Samples the start of the history. With `readsWholeHistory`, reads and validates all of it. */
export async function prepareHistory(
  path: string,
  checkRequest: CheckRequest,
  readsWholeHistory: boolean,
  progress: Progress,
): Promise<PreparedHistory> {
  const history = resolveHistoryPath(path);
  const plan = await readRunFolderPlan(history, checkRequest);
  const found = await interpretFile(history, plan, checkRequest, readsWholeHistory, progress);
  const { format, interpretation } = found;
  const invariants = interpretation.checks.includes('invariants')
    ? await invariantsOf(history, plan)
    : undefined;
  const baseOptions = historyJudgeOptions(
    interpretation,
    plan,
    checkRequest.timeout,
    checkRequest.ownModel,
    invariants,
  );
  const needsModule =
    interpretation.model?.from === 'plan' ||
    (interpretation.model === undefined && interpretation.checks.includes('workload'));
  const module = interpretation.model?.value ?? plan?.workload.name;
  const judgeOptions =
    needsModule && module !== undefined
      ? await withoutModuleChecks(baseOptions, history, module)
      : baseOptions;
  if (readsWholeHistory) await readTranslatedOps(history, () => {}, judgeOptions.readOptions);
  const { memory, witness, algorithm } = checkRequest;
  const room = new HeapMonitor();
  const tieRule = firstTieRule(interpretation);
  return {
    history,
    meaning: interpretation,
    model: interpretation.model?.value ?? 'register',
    initial: interpretation.initial.value,
    about: `${FORMATS[format]}, ${describeInterpretation(interpretation)}`,
    isBasedOnAllOps: found.isBasedOnAllOps,
    tieRule,
    judgeOptions: (progress) => ({
      ...judgeOptions,
      isTimeoutDefault: checkRequest.isTimeoutDefault === true,
      limits: requestedCheckLimits(checkRequest, interpretation),
      linearizable: {
        ...judgeOptions.linearizable,
        memory,
        witness: witness !== undefined,
        // The findings of a run are named after the counterexamples of all its keys.
        showsOneKey: checkRequest.showsOneKey === true && plan === undefined,
        ...(algorithm !== undefined && { algorithm }),
        onProgress: (decided, keys) => progress.reportDecidedKeys(history, decided, keys),
      },
      readOptions: {
        ...judgeOptions.readOptions,
        tieRule,
        onProgress: (bytes) => {
          progress.read(history, bytes);
          room.check(history, bytes);
          return undefined;
        },
      },
    }),
  };
}

/** Returns the limits that the user set, starting now. With a model, `memory` limits the search of each key instead. */
export function requestedCheckLimits(
  { timeout, isTimeoutDefault, memory, isMemoryDefault }: CheckRequest,
  { model }: Pick<Interpretation, 'model'>,
): JudgeOptions['limits'] {
  if (isTimeoutDefault && isMemoryDefault) return undefined;
  return {
    deadline: isTimeoutDefault ? undefined : performance.now() + timeout,
    memory: isMemoryDefault || model !== undefined ? undefined : memory,
  };
}

interface InterpretedFile {
  readonly format: FormatName;
  readonly interpretation: Interpretation;
  readonly isBasedOnAllOps: boolean;
}

/** Interprets the history from a sample, and falls back to the whole file if the sample is ambiguous. */
async function interpretFile(
  history: string,
  plan: Plan | undefined,
  checkRequest: CheckRequest,
  readsWholeHistory: boolean,
  progress: Progress,
): Promise<InterpretedFile> {
  const { format, profile, coversWholeHistory } = await profileHistory(
    history,
    checkRequest,
    readsWholeHistory,
    progress,
  );
  const isEnough = coversWholeHistory || plan !== undefined || hasResults(profile);
  try {
    if (isEnough)
      return {
        format,
        isBasedOnAllOps: coversWholeHistory,
        interpretation: interpretHistory(profile, format, plan, checkRequest),
      };
  } catch (error) {
    if (!(error instanceof AmbiguousHistoryError)) throw error;
    if (coversWholeHistory) throw new AmbiguousHistoryError(`${history}: ${error.message}`);
  }
  return interpretFile(history, plan, checkRequest, true, progress);
}

function hasResults({ functions }: HistoryProfile): boolean {
  return [...functions.values()].some(({ resultShapes }) => resultShapes.size > 0);
}

async function profileHistory(
  history: string,
  { key, map, fields, ownModel }: CheckRequest,
  readsWholeHistory: boolean,
  progress: Progress,
): Promise<{
  readonly format: FormatName;
  readonly profile: HistoryProfile;
  readonly coversWholeHistory: boolean;
}> {
  const surveyor = new HistoryProfiler(key !== 'none');
  let coversWholeHistory = true;
  let facts = new FileFacts();
  const format = await readOps(history, (op) => surveyor.push(op), {
    ...(key !== undefined && key !== 'value' && { key: keySourceOf(key) }),
    aliases: map,
    fields,
    onFacts: (found) => (facts = found),
    keepsValues: ownModel !== undefined,
    onProgress: (bytes) => {
      progress.read(history, bytes);
      if (readsWholeHistory || surveyor.clientOpCount < MIN_SAMPLED_OPS) return undefined;
      coversWholeHistory = false;
      return 'stop';
    },
  });
  const { initial, hasOnlyCompletions } = facts;
  return { format, profile: { ...surveyor.finish(), initial, hasOnlyCompletions }, coversWholeHistory };
}

/** Imported lazily: most histories have no plan, and loading the plan code would slow down small checks. */
const recordedPlan = () => import('./recorded-plan.ts');

/** Skips the checks that need the model of a user's workload module, which is not loaded. */
async function withoutModuleChecks<T extends JudgeOptions>(
  judgeOptions: T,
  history: string,
  workload: string,
): Promise<T> {
  const { isSystemPath, whyNotCheckedAgain } = await recordedPlan();
  const folder = findRunFolder(history);
  if (!isSystemPath(workload) || folder === undefined) return judgeOptions;
  return {
    ...judgeOptions,
    workload: { missing: (check) => whyNotCheckedAgain(check, workload, folder.verdict) },
  };
}

async function invariantsOf(history: string, plan: Plan | undefined): Promise<SystemInvariants> {
  const folder = findRunFolder(history);
  if (plan === undefined || folder === undefined) {
    throw new AmbiguousHistoryError(
      `${history}: checking invariants requires the run’s plan; pass a run folder`,
    );
  }
  const { loadRecordedInvariants } = await recordedPlan();
  return loadRecordedInvariants(plan, folder.verdict);
}

/**
 * Returns the plan in the history's run folder, if any. Throws `AmbiguousHistoryError` if the plan is unreadable,
 * because it may require more checks than the history suggests.
 */
export async function readRunFolderPlan(
  history: string,
  { checker, model, workload }: CheckRequest,
): Promise<Plan | undefined> {
  const folder = findRunFolder(history);
  if (folder === undefined || !existsSync(folder.plan)) return undefined;
  const loaded = await (await recordedPlan()).readPlan(folder.plan);
  if ('plan' in loaded) return loaded.plan;
  if (checker !== undefined && (model ?? workload) !== undefined) return undefined;
  throw new AmbiguousHistoryError(
    `cannot read the plan next to ${history} (${loaded.problem}); fix it, or pass both --checker and --model`,
  );
}
