/** Validates the fields of the SQL client. */
import { STEP_NAMES, type StepName } from '../../../systems/programs/sql/catalogue.ts';
import { formNames, parseStatementNames } from '../../../systems/programs/sql/settings.ts';
import type { Dialect } from '../../../systems/programs/sql/dialect.ts';
import { didYouMean, ownProperty, inBackticks, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { mappingEntries } from '../placeholders.ts';

const CLIENT_FIELD_PATH = ['system', 'client'];

/** The placeholders that the SQL of each transaction step must contain, or the step's arguments would be ignored. */
const REQUIRED_PLACEHOLDERS: { readonly [step in StepName]: readonly string[] } = {
  r: ['key'],
  append: ['key', 'value'],
  w: ['key', 'value'],
  insert: ['key', 'value'],
  select: ['key'],
  range: ['key', 'low', 'high'],
};

const NON_STEP_PLACEHOLDERS: { readonly [part: string]: readonly string[] } = {
  schema: ['table'],
  session: ['table', 'isolation'],
  begin: ['isolation', 'txn'],
  commit: ['isolation', 'txn'],
};

export function checkSqlClient(client: unknown, dialect: Dialect | undefined): Diagnostic[] {
  const statements = ownProperty(client, 'statements');
  const knownNames = dialect && formNames(dialect.catalogue);
  const unknown =
    typeof statements === 'string' &&
    parseStatementNames(statements).find((name) => knownNames?.includes(name) === false);
  const mistakes = [
    ...checkStatementFields(CLIENT_FIELD_PATH, client),
    ...checkStatementFields([...CLIENT_FIELD_PATH, 'more'], ownProperty(client, 'more')),
  ];
  if ([ownProperty(client, 'append')].flat().some((step) => ownProperty(step, 'do') !== undefined))
    mistakes.push({
      path: [...CLIENT_FIELD_PATH, 'append'],
      at: 'value',
      message: 'expected SQL, but found an HTTP request',
    });
  if (!unknown) return mistakes;
  const message = `unknown form ${inBackticks(unknown)}`;
  const expected = 'basic, all, or names from `faultline list statements`';
  return [
    ...mistakes,
    {
      path: [...CLIENT_FIELD_PATH, 'statements'],
      at: 'value',
      message,
      expected,
      ...didYouMean(unknown, knownNames!),
    },
  ];
}

export function checkSqlAction(path: Path, action: unknown, hasSqlClient: boolean): Diagnostic[] {
  const other = ['http', 'command'].find((probeType) => ownProperty(action, probeType) !== undefined);
  if (other !== undefined)
    return [{ path, at: 'value', message: `${inBackticks(other)} and \`sql\` are mutually exclusive` }];
  if (!hasSqlClient)
    return [{ path: [...path, 'sql'], at: 'name', message: 'an SQL action needs the SQL client' }];
  return checkPlaceholderNames([...path, 'sql'], ownProperty(action, 'sql'), ['table', 'isolation', 'txn']);
}

function checkStatementFields(path: Path, parts: unknown): Diagnostic[] {
  return [
    ...Object.entries(NON_STEP_PLACEHOLDERS).flatMap(([part, known]) =>
      checkPlaceholderNames([...path, part], ownProperty(parts, part), known),
    ),
    ...STEP_NAMES.flatMap((step) => {
      const forms = ownProperty(parts, step);
      if (typeof forms === 'string') return checkStepPlaceholders([...path, step], forms, step);
      return Array.isArray(forms)
        ? forms.flatMap((form, at) => checkStepPlaceholders([...path, step, at], form, step))
        : [];
    }),
  ];
}

function checkStepPlaceholders(path: Path, form: unknown, step: StepName): Diagnostic[] {
  const unknown = checkPlaceholderNames(path, form, [
    ...REQUIRED_PLACEHOLDERS[step],
    'table',
    'isolation',
    'txn',
  ]);
  const missing = REQUIRED_PLACEHOLDERS[step].find((word) => !placeholdersIn(form).includes(word));
  if (unknown.length > 0 || missing === undefined) return unknown;
  const message = `this form of ${inBackticks(step)} does not use ${inBackticks(`{${missing}}`)}`;
  return [{ path, at: 'value', message, hint: 'the statements of one form go into a nested list' }];
}

function checkPlaceholderNames(path: Path, value: unknown, knownNames: readonly string[]): Diagnostic[] {
  const word = placeholdersIn(value).find((one) => !knownNames.includes(one));
  if (word === undefined) return [];
  const expected = `one of ${knownNames.map((name) => `{${name}}`).join(', ')}`;
  return [
    {
      path,
      at: 'value',
      message: `unknown placeholder ${inBackticks(`{${word}}`)}`,
      expected,
      ...didYouMean(word, knownNames),
    },
  ];
}

function placeholdersIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [...value.matchAll(/\{([a-z]+)\}/g)].map(([, word]) => word!);
  return (Array.isArray(value) ? value : mappingEntries(value).map(([, inner]) => inner)).flatMap(
    placeholdersIn,
  );
}
