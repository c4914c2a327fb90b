/** Describes how a history was interpreted, such as `register from null, one object`, and the source of each choice. */
import { isAbsolute, relative } from 'node:path';
import { startsWithValue } from './models.ts';
import { formatValue } from '../../history/notation.ts';
import type { SourcedSetting, KeyInterpretation, Interpretation, SettingSource } from './interpretation.ts';

export function describeInterpretation(meaning: Interpretation): string {
  const { model, checks, initial, nilReads, failedCas, functions, level, transactionsOn } = meaning;
  if (level !== undefined)
    return `transactions on ${transactionsOn}, expected to be ${level.value}${initial.value === null ? '' : `, from ${formatValue(initial.value)}`}`;
  const held =
    model === undefined
      ? checks.join(', ')
      : `${isAbsolute(model.value) ? relative('', model.value) : model.value}${startsEmpty(meaning) ? '' : ` from ${formatValue(initial.value ?? (model.value.endsWith('counter') ? 0 : null))}`}`;
  return [
    held,
    describeKeys(meaning),
    ...(nilReads.value === 'unknown' ? ['nil reads ignored'] : []),
    ...(meaning.isNilZero && meaning.hasNilReads ? ['nil read as 0'] : []),
    ...(failedCas.from === 'option' ? [`failed cas ${failedCas.value}`] : []),
    ...[...functions.value].map(([theirs, ours]) => `${theirs} is ${ours}`),
  ].join(', ');
}

const SOURCE_LABELS: { readonly [source in SettingSource]: string } = {
  history: 'detected',
  option: 'from the command line',
  plan: 'from the plan',
  default: 'default',
};

/** Returns a line that gives the source of each choice. */
export function describeSources(meaning: Interpretation): string {
  const { model, keys, initial, nilReads, functions, level } = meaning;
  const of = (what: string, { from }: SourcedSetting<unknown>, option = ''): string =>
    `${what}: ${SOURCE_LABELS[from]}${from === 'default' ? ` (set with ${option})` : ''}`;
  if (level !== undefined) return of('level', level, '--level');
  return [
    ...(model === undefined ? [] : [of('model', model)]),
    of('keys', keys),
    ...(model === undefined || startsEmpty(meaning) ? [] : [of('initial value', initial, '--init')]),
    ...(nilReads.from === 'option' ? [of('nil reads', nilReads)] : []),
    ...(functions.value.size === 0 ? [] : [of('functions', functions)]),
  ].join(' · ');
}

/** Returns the interpretation as JSON. */
export function interpretationAsJson({
  model,
  keys,
  initial,
  nilReads,
  failedCas,
  functions,
  level,
}: Interpretation): object {
  return {
    ...(level && { level }),
    model: model ?? null,
    keys,
    initial,
    nilReads,
    failedCas,
    functions: { ...functions, value: Object.fromEntries(functions.value) },
  };
}

function describeKeys({
  keys: { value: keys },
  hasKeys,
}: {
  readonly keys: SourcedSetting<KeyInterpretation>;
  readonly hasKeys: boolean;
}): string {
  if (keys.from === 'value') return 'keys from values';
  if (keys.from === 'steps') return 'keys from single-step transactions';
  if (keys.from === 'nowhere' || !hasKeys) return 'one object';
  return `keys from ${JSON.stringify(keys.name)}`;
}

/** Returns whether the title omits the initial value. A semaphore's initial value is shown only if the user set it. */
function startsEmpty({ model, initial }: Interpretation): boolean {
  return initial.from !== 'option' && (model?.value === 'semaphore' || !startsWithValue(model?.value));
}
