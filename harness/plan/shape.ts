/** The first validation pass: runs the schema and converts its issues to readable errors. */
import type { z } from 'zod';
import { faultDefinitions, scheduleEntrySchema, nemesisEntrySchema } from './faults/index.ts';
import {
  didYouMean,
  missingField,
  formatAlternatives,
  ownProperty,
  inBackticks,
  unknownNameDiagnostic,
  wrongValue,
  type Diagnostic,
  type Path,
} from './fields/diagnostic.ts';
import { findClosestWord } from '../../platform/text/nearest.ts';
import { hintForOtherWord, placeOf } from './other-words.ts';
import { planSchema, type SchemaValidPlan } from './schema/schema.ts';

type Issue = z.core.$ZodIssue;

const FAULT_NAMES: readonly string[] = Object.keys(faultDefinitions);

/** The noun for a value of each field, as in "unknown bug". */
const VALUE_NOUNS_BY_FIELD: { readonly [field: string]: string } = {
  bugs: 'bug',
  checks: 'check',
  isolation: 'level',
  transactions: 'level',
  links: 'set of links',
  trouble: 'disk fault',
  expect: 'verdict',
};

export function checkShape(data: unknown): {
  readonly plan: SchemaValidPlan | undefined;
  readonly mistakes: Diagnostic[];
} {
  const parsed = planSchema.safeParse(data);
  if (parsed.success) return { plan: parsed.data, mistakes: [] };
  const issues = [...parsed.error.issues, ...unknownFaultIssues(data)];
  return { plan: undefined, mistakes: issues.flatMap((issue) => diagnosticsOf(issue, data)) };
}

/** Returns the errors in one raw entry. */
export function checkEntryShape(schema: z.ZodType, entry: unknown): Diagnostic[] {
  return schema.safeParse(entry).error?.issues.flatMap((issue) => diagnosticsOf(issue, entry)) ?? [];
}

/** Returns the fields that `schema` accepts for a type of fault, which it lists when it meets an unknown one. */
export function entryFieldsOf(schema: z.ZodType, fault: unknown): readonly string[] {
  const issues = schema.safeParse({ fault, '': null }).error?.issues;
  return issues?.find(({ code }) => code === 'unrecognized_keys')?.message.split(', ') ?? [];
}

/** Returns the fault type of an entry, with typos corrected. */
export function correctedFaultName(entry: unknown): string | undefined {
  const fault = ownProperty(entry, 'fault');
  if (typeof fault !== 'string') return undefined;
  if (hintForOtherWord('fault', fault) !== undefined) return undefined;
  return FAULT_NAMES.includes(fault) ? fault : findClosestWord(fault, FAULT_NAMES);
}

/** The schema skips the fields of an unknown fault, so they are validated here against the closest known fault. */
function unknownFaultIssues(data: unknown): Issue[] {
  const behind = (field: string, schema: z.ZodType): Issue[] => {
    const entries = ownProperty(data, field);
    if (!Array.isArray(entries)) return [];
    return entries.flatMap((entry: unknown, index) => {
      const fault = correctedFaultName(entry);
      if (fault === undefined || fault === ownProperty(entry, 'fault')) return [];
      const parsed = schema.safeParse({ ...(entry as object), fault });
      return parsed.success ? [] : parsed.error.issues.map((issue) => prefixPath([field, index], issue));
    });
  };
  return [...behind('nemesis', nemesisEntrySchema), ...behind('schedule', scheduleEntrySchema)];
}

function diagnosticsOf(issue: Issue, data: unknown): Diagnostic[] {
  const path = issue.path.map((step) => (typeof step === 'symbol' ? String(step) : step));
  const value = path.reduce<unknown>((at, step) => ownProperty(at, step), data);
  switch (issue.code) {
    case 'unrecognized_keys':
      return issue.keys.map((key) => unknownFieldDiagnostic([...path, key], key, issue.message.split(', ')));
    case 'invalid_value':
      return [notOneOfError(path, value, issue.values.map(String))];
    case 'invalid_union': {
      if (issue.discriminator !== undefined) return [notOneOfError(path, value, FAULT_NAMES)];
      const words = issue.errors.flat().flatMap((inner) => acceptedWords(inner));
      if (typeof value === 'string' && 'hint' in didYouMean(value, words))
        return [notOneOfError(path, value, words)];
      const branch = issue.errors.find(hasRightType) ?? issue.errors[0]!;
      // A union with a custom message needs no details from its branches.
      if (issue.message !== 'Invalid input') break;
      return branch.flatMap((inner) => diagnosticsOf(prefixPath(issue.path, inner), data));
    }
    case 'custom': {
      const { hint, words } = { ...issue.params } as { hint?: string; words?: string[] };
      if (words !== undefined) return [notOneOfError(path, value, words)];
      if (value !== undefined && hint !== undefined) return [wrongValue(path, value, issue.message, hint)];
    }
  }
  return [
    value === undefined
      ? missingField(path, issue.message)
      : wrongValue(path, value, issue.message, invalidValueHint(path, value)),
  ];
}

/** Returns whether the value had the right type for this union branch and failed only on its contents. */
function hasRightType(issues: readonly Issue[]): boolean {
  return issues.some(({ code, path }) => path.length > 0 || code === 'unrecognized_keys');
}

/** Returns the words that a union branch accepts in place of the whole value. */
function acceptedWords(issue: Issue): readonly string[] {
  return issue.code === 'invalid_value' && issue.path.length === 0 ? issue.values.map(String) : [];
}

function prefixPath(path: readonly PropertyKey[], issue: Issue): Issue {
  return { ...issue, path: [...path, ...issue.path] };
}

function unknownFieldDiagnostic(path: Path, field: string, knownNames: readonly string[]): Diagnostic {
  const message = `unknown field ${inBackticks(field)}`;
  const hint = hintForOtherWord(placeOf(path.slice(0, -1)), field);
  if (hint !== undefined) return { path, at: 'name', message, hint };
  return {
    path,
    at: 'name',
    message,
    expected: formatAlternatives(knownNames),
    ...didYouMean(field, knownNames),
  };
}

function notOneOfError(path: Path, value: unknown, words: readonly string[]): Diagnostic {
  if (value === undefined) return missingField(path, formatAlternatives(words));
  if (typeof value !== 'string') return wrongValue(path, value, formatAlternatives(words));
  const field = String(path.findLast((step) => typeof step === 'string'));
  const hint = hintForOtherWord(field, value);
  const diagnostic = unknownNameDiagnostic(path, VALUE_NOUNS_BY_FIELD[field] ?? field, value, words);
  return hint === undefined ? diagnostic : { path, at: 'value', message: diagnostic.message, hint };
}

function invalidValueHint(path: Path, value: unknown): string | undefined {
  const field = path.at(-1);
  if (field === 'expect' && value instanceof Object) return hintForOtherWord(field, Object.keys(value)[0]);
  if (typeof value === 'string' && /^\d[\d_, ]*$/.test(value))
    return `write ${value.replace(/\D/g, '')}, without quotes`;
  if (typeof value === 'string' && field === 'client' && /\.[cm]?[jt]s$/.test(value))
    return `write client: { module: ${value}, operations: [get, put] }`;
  if (typeof value === 'number' && field === 'name') return `write "${value}", in quotes`;
  if (typeof value === 'string' && (field === 'bugs' || field === 'checks'))
    return `write ${field}: [${value}]`;
  if (Array.isArray(value) && (field === 'every' || field === 'for'))
    return 'write a random duration as { min: 1s, max: 3s }';
  if (typeof value === 'string' && (field === 'nodes' || field === 'links'))
    return `write ${field}: [${value}]`;
  return undefined;
}
