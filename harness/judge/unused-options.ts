/** Rejects options that none of the selected checks would use, so that no option is silently dropped. */
import { models } from 'porcupine-ts';
import { checksWith, traitsOfCheck, type CheckerName } from '../../checkers/catalogue.ts';
import { OUTCOME_ALIASES } from '../../history/formats/outcome-names.ts';
import type { FormatName } from '../../history/reader.ts';
import { workloads } from '../../workloads/index.ts';
import type { Interpretation, UserOptions } from './interpret/interpretation.ts';
import { acceptsInitialValue } from './interpret/models.ts';
import type { HistoryProfile } from './interpret/history-profile.ts';
import { AmbiguousHistoryError } from './interpret/operations/ambiguous-history-error.ts';

/** Options of `faultline check` that only the check `linearizable` uses. */
export interface SearchOptions {
  readonly algorithm?: string | undefined;
  readonly witness?: string | undefined;
  readonly counterexample?: string | undefined;
}

const FORMATS_WITH_OPERATIONS: readonly FormatName[] = ['jsonl', 'json', 'csv'];

/** Whether a check judges registers without a model. */
export const checksRegisters = (check: CheckerName): boolean => traitsOfCheck(check).initial === 'register';

/** Throws `AmbiguousHistoryError` if the user gave an option that no selected check uses. */
export function refuseUnusedOptions(
  interpretation: Interpretation,
  userOptions: UserOptions & SearchOptions,
  {
    profile,
    format,
    hasPlan,
  }: { readonly profile: HistoryProfile; readonly format: FormatName; readonly hasPlan: boolean },
): void {
  const { checks } = interpretation;
  const name = interpretation.model?.value;
  const model = name === undefined || Object.hasOwn(models, name) ? name : workloads[name]?.model?.name;
  const subject = name === undefined ? `the check ${checks.join(', ')}` : `the model ${name}`;
  const refuse = (option: string, reason: string): never => {
    throw new AmbiguousHistoryError(`${option} has no effect here: ${reason}`);
  };
  const isTransactional = checks.includes('transactions');
  if (name === undefined && userOptions.model !== undefined)
    refuse('--model', `${subject} uses no model; only linearizable and sequential do`);
  if (name === undefined && userOptions.workload !== undefined) {
    const workloadChecks = workloads[userOptions.workload]?.checks ?? [];
    if (!checks.some((check) => workloadChecks.includes(check)))
      refuse('--workload', `${subject} is not one of its checks`);
  }
  if (userOptions.level !== undefined && !isTransactional)
    refuse(
      '--level',
      `it applies to the check transactions, not to ${subject}${userOptions.level.endsWith('causal') ? '; for registers and sets, use --checker causal' : ''}`,
    );
  const staleChecks = checksWith(({ fields }) => fields?.includes('staleness'));
  if (userOptions.staleness !== undefined && !checks.some((check) => staleChecks.includes(check)))
    refuse(
      '--staleness',
      `it applies to the checks ${staleChecks.join(' and ')}, not to ${checks.join(', ')}`,
    );
  if (userOptions.nilReads === 'unknown' && name === undefined && !checks.includes('counter'))
    refuse('--nil-reads', `it applies to the checks linearizable, sequential and counter, not to ${subject}`);
  if (
    userOptions.failedCas !== undefined &&
    userOptions.ownModel === undefined &&
    !(model && models[model]?.functions['cas'] !== undefined)
  )
    refuse('--failed-cas', `${subject} has no compare-and-set`);
  for (const f of userOptions.reportsChange ?? []) {
    const owner = f === 'delete' ? 'kv' : 'set';
    if (model !== owner || userOptions.ownModel !== undefined)
      refuse('--reports-change', `it applies to the built-in model ${owner}, not to ${subject}`);
  }
  if (userOptions.init !== undefined && userOptions.init !== null && !isTransactional) {
    const takesInteger = checks.some((check) => traitsOfCheck(check).initial === 'integer');
    if (takesInteger && !Number.isSafeInteger(userOptions.init))
      throw new AmbiguousHistoryError(`--init: ${subject} starts with an integer`);
    if (!takesInteger && !acceptsInitialValue(name) && !checks.some(checksRegisters))
      refuse('--init', `${subject} has no initial value to set`);
  }
  for (const option of ['algorithm', 'witness', 'counterexample'] as const) {
    if (userOptions[option] !== undefined && !checks.includes('linearizable'))
      refuse(`--${option}`, `it applies to the check linearizable, not to ${checks.join(', ')}`);
  }
  if (userOptions.key !== undefined && userOptions.key !== 'none') {
    if (isTransactional && !(userOptions.key === 'value' ? profile.keysInValues === 'yes' : profile.hasKeys))
      refuse('--key', 'each step of a transaction names its key');
    if (userOptions.key !== 'value' && userOptions.key !== 'key' && !profile.hasKeys)
      refuse('--key', `no op has a field named ${userOptions.key}`);
  }
  if (userOptions.map !== undefined) {
    if (hasPlan) refuse('--map', "a run's history already has the function names of its plan");
    const outcome = [...userOptions.map.values()].find((canonicalName) => OUTCOME_ALIASES.has(canonicalName));
    if (outcome !== undefined && !FORMATS_WITH_OPERATIONS.includes(format))
      refuse(`--map ${outcome}=…`, 'it applies to records with a start and an end');
  }
}
