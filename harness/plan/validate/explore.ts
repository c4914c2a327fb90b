/**
 * Validates the `explore` section and mark names against the system, the workload and the host. Works on the raw
 * plan and skips values that schema validation has already rejected.
 */
import type { Catalogue, SystemEntry, WorkloadEntry } from '../fields/catalogue.ts';
import {
  lookup,
  formatAlternatives,
  ownProperty,
  unknownNameDiagnostic,
  wrongValue,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { checkHostSupport } from './nemesis.ts';
import { planHostOrDefault } from '../host-of.ts';
import { parseDuration, parseRate } from '../fields/units.ts';

/** Validates one value of a system option. */
type OptionValidator = (path: Path, value: unknown, spec: SystemEntry['options'][string]) => Diagnostic[];

export function checkExplore(
  data: unknown,
  system: SystemEntry | undefined,
  workload: WorkloadEntry | undefined,
  catalogue: Catalogue,
  checkOption: OptionValidator,
): Diagnostic[] {
  const explore = ownProperty(data, 'explore');
  return [
    ...checkRanges(explore),
    ...(system ? checkNodes(ownProperty(explore, 'nodes'), system) : []),
    ...(system ? checkOptions(ownProperty(explore, 'options'), system, checkOption) : []),
    ...(workload ? checkOps(ownProperty(explore, 'ops'), workload) : []),
    ...checkFaults(ownProperty(explore, 'faults'), exploredHost(data, system, catalogue), catalogue),
    ...(system ? checkExpectedBugs(ownProperty(explore, 'finds'), system) : []),
    ...(system ? checkActions(ownProperty(explore, 'actions'), system) : []),
    ...(system ? checkMarks(['explore', 'triggers'], ownProperty(explore, 'triggers'), system) : []),
    ...(system
      ? checkMarks(['require', 'marks'], ownProperty(ownProperty(data, 'require'), 'marks'), system)
      : []),
  ];
}

/** One raw value from a list or range, with its path in the plan. */
interface ValueAtPath {
  readonly path: Path;
  readonly value: unknown;
}

function valuesOfChoice(path: Path, choice: unknown): readonly ValueAtPath[] {
  if (choice === undefined || choice === null) return [];
  if (Array.isArray(choice))
    return choice.map((value: unknown, index) => ({ path: [...path, index], value }));
  if (typeof choice !== 'object') return [{ path, value: choice }];
  return ['min', 'max'].flatMap((end) => {
    const value = ownProperty(choice, end);
    return value === undefined ? [] : [{ path: [...path, end], value }];
  });
}

/** The `explore` fields whose entries are each a list or range. */
const MAPPING_FIELDS = ['options', 'ops', 'sim'];

/** Checks that every range is finite and has min <= max. */
function checkRanges(explore: unknown): Diagnostic[] {
  return mappingEntries(explore).flatMap(([field, choice]) =>
    MAPPING_FIELDS.includes(field)
      ? mappingEntries(choice).flatMap(([name, inner]) => checkRange(['explore', field, name], inner))
      : checkRange(['explore', field], choice),
  );
}

function checkRange(path: Path, choice: unknown): Diagnostic[] {
  const min = numericValueOf(ownProperty(choice, 'min'));
  const max = numericValueOf(ownProperty(choice, 'max'));
  if (min === Infinity || max === Infinity) {
    const hint = 'use a list instead: [500/s, max]';
    return [
      { path, at: 'value', message: 'a range must be finite, so it cannot include the rate `max`', hint },
    ];
  }
  if (min === undefined || max === undefined || min <= max) return [];
  return [{ path, at: 'value', message: 'min is greater than max', hint: 'swap them' }];
}

function numericValueOf(value: unknown): number | undefined {
  if (typeof value === 'number') return value;
  for (const parsed of [parseDuration(value), parseRate(value)]) if ('value' in parsed) return parsed.value;
  return undefined;
}

function checkNodes(choice: unknown, { nodes: { min, max } }: SystemEntry): Diagnostic[] {
  return valuesOfChoice(['explore', 'nodes'], choice).flatMap(({ path, value }) =>
    typeof value === 'number' && Number.isInteger(value) && value >= 1 && (value < min || value > max)
      ? [wrongValue(path, value, `${min} to ${max} nodes for this system`)]
      : [],
  );
}

function checkOptions(
  choices: unknown,
  { options }: SystemEntry,
  checkOption: OptionValidator,
): Diagnostic[] {
  return mappingEntries(choices).flatMap(([option, choice]) => {
    const path = ['explore', 'options', option];
    const spec = lookup(options, option);
    if (spec === undefined)
      return [
        { ...unknownNameDiagnostic(path, 'option', option, Object.keys(options)), at: 'name' as const },
      ];
    if (spec.kind === 'flag' && ownProperty(choice, 'min') !== undefined)
      return [wrongValue(path, choice, 'true, false, or [true, false]')];
    if (spec.kind === 'choice' && ownProperty(choice, 'min') !== undefined)
      return [wrongValue(path, choice, `${formatAlternatives(spec.values)}, or a list of them`)];
    if (spec.kind === 'text' && ownProperty(choice, 'min') !== undefined)
      return [wrongValue(path, choice, 'a string or a list of strings')];
    return valuesOfChoice(path, choice).flatMap((choiceValue) =>
      checkOption(choiceValue.path, choiceValue.value, spec),
    );
  });
}

function checkOps(choices: unknown, { functions }: WorkloadEntry): Diagnostic[] {
  const knownFunctions = Object.keys(functions);
  const choiceEntries = mappingEntries(choices);
  const unknown = choiceEntries.flatMap(([f]) =>
    knownFunctions.includes(f)
      ? []
      : [
          {
            ...unknownNameDiagnostic(['explore', 'ops', f], 'function', f, knownFunctions),
            at: 'name' as const,
          },
        ],
  );
  const isNeverDrawn = ([f, choice]: [string, unknown]): boolean =>
    knownFunctions.includes(f) && valuesOfChoice([], choice).every(({ value }) => value === 0);
  if (unknown.length > 0 || choiceEntries.length === 0 || !choiceEntries.every(isNeverDrawn)) return unknown;
  const message = 'no operation ever has a weight above 0';
  return [
    {
      path: ['explore', 'ops'],
      at: 'value',
      message,
      expected: `a weight for ${formatAlternatives(knownFunctions)}`,
    },
  ];
}

/** A system that can be simulated is explored on `sim`, regardless of the plan's `host`. */
function exploredHost(data: unknown, system: SystemEntry | undefined, { hosts }: Catalogue): string {
  return system?.isProgram === true ? String(planHostOrDefault(data, system, hosts)) : 'sim';
}

function checkFaults(rawFaults: unknown, host: string, catalogue: Catalogue): Diagnostic[] {
  if (!Array.isArray(rawFaults)) return [];
  const checkType = (name: string): Diagnostic[] =>
    name === 'forget'
      ? checkHostSupport([], 'partition', { mode: name }, { host, catalogue })
      : checkHostSupport([], name, {}, { host, catalogue });
  return rawFaults.flatMap((fault: unknown, index) =>
    (typeof fault === 'string' ? checkType(fault) : []).map((mistake) => ({
      ...mistake,
      path: ['explore', 'faults', index],
    })),
  );
}

function checkExpectedBugs(finds: unknown, { bugs }: SystemEntry): Diagnostic[] {
  if (!Array.isArray(finds)) return [];
  return finds.flatMap((bug: unknown, index) =>
    typeof bug !== 'string' || bug === '' || lookup(bugs, bug) !== undefined
      ? []
      : [unknownNameDiagnostic(['explore', 'finds', index], 'bug', bug, Object.keys(bugs))],
  );
}

function checkActions(rawActions: unknown, { actions = [] }: SystemEntry): Diagnostic[] {
  if (!Array.isArray(rawActions)) return [];
  return rawActions.flatMap((action: unknown, index) =>
    typeof action !== 'string' || action === '' || actions.includes(action)
      ? []
      : [unknownNameDiagnostic(['explore', 'actions', index], 'action', action, actions)],
  );
}

/** Checks mark names against those that the system declares. If the system declares none, any name is accepted. */
function checkMarks(path: Path, marks: unknown, system: SystemEntry): Diagnostic[] {
  const knownMarks = Object.keys(system.marks ?? {});
  if (!Array.isArray(marks) || knownMarks.length === 0) return [];
  return marks.flatMap((mark: unknown, index) =>
    typeof mark !== 'string' || mark === '' || knownMarks.includes(mark)
      ? []
      : [unknownNameDiagnostic([...path, index], 'mark', mark, knownMarks)],
  );
}

function mappingEntries(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
}
