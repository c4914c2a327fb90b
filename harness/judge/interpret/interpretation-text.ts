/** Describes how a history was interpreted, such as `register from null, one object`, and the source of each choice. */
import { isAbsolute, relative } from 'node:path';
import { acceptsInitialValue } from './models.ts';
import { formatValue } from '../../../history/notation.ts';
import type { SourcedSetting, KeyInterpretation, Interpretation, SettingSource } from './interpretation.ts';

export function describeInterpretation(interpretation: Interpretation): string {
  const { model, checks, initial, nilReads, failedCas, functions, level, transactionsOn } = interpretation;
  if (level !== undefined)
    return `transactions on ${transactionsOn}, expected to be ${level.value}${initial.value === null ? '' : `, from ${formatValue(initial.value)}`}`;
  const checkedText =
    model === undefined
      ? checks.join(', ')
      : `${isAbsolute(model.value) ? relative('', model.value) : model.value}${startsEmpty(interpretation) ? '' : ` from ${formatValue(initial.value ?? (model.value.endsWith('counter') ? 0 : null))}`}`;
  return [
    checkedText,
    describeKeys(interpretation),
    ...(nilReads.value === 'unknown' ? ['nil reads ignored'] : []),
    ...(interpretation.isNilZero && interpretation.hasNilReads ? ['nil read as 0'] : []),
    ...(failedCas.from === 'option' ? [`failed cas ${failedCas.value}`] : []),
    ...[...functions.value].map(([userName, canonicalName]) => `${userName} is ${canonicalName}`),
  ].join(', ');
}

const SOURCE_LABELS: { readonly [source in SettingSource]: string } = {
  history: 'detected',
  header: 'from the header',
  option: 'from the command line',
  plan: 'from the plan',
  default: 'default',
};

/** Returns a line that gives the source of each choice. */
export function describeSources(interpretation: Interpretation): string {
  const { model, keys, initial, nilReads, functions, level } = interpretation;
  const describeSource = (label: string, { from }: SourcedSetting<unknown>, option = ''): string =>
    `${label}: ${SOURCE_LABELS[from]}${from === 'default' ? ` (set with ${option})` : ''}`;
  if (level !== undefined) return describeSource('level', level, '--level');
  return [
    ...(model === undefined ? [] : [describeSource('model', model)]),
    describeSource('keys', keys),
    ...(model === undefined || startsEmpty(interpretation)
      ? []
      : [describeSource('initial value', initial, '--init')]),
    ...(nilReads.from === 'option' ? [describeSource('nil reads', nilReads)] : []),
    ...(functions.value.size === 0 ? [] : [describeSource('functions', functions)]),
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
  return (
    initial.from !== 'option' &&
    initial.from !== 'header' &&
    (model?.value === 'semaphore' || !acceptsInitialValue(model?.value))
  );
}
