/** Validates the fields of the SQL client. */
import { STEPS, type StepName } from '../../../systems/programs/sql/catalogue.ts';
import { formNames, namesIn } from '../../../systems/programs/sql/settings.ts';
import type { Dialect } from '../../../systems/programs/sql/dialect.ts';
import { didYouMean, own, quoted, type Diagnostic, type Path } from '../../fields/diagnostic.ts';
import { entriesOf } from '../placeholders.ts';

const PATH = ['system', 'client'];

/** The placeholders that the SQL of each transaction step must contain, or the step's arguments would be ignored. */
const NEEDED: { readonly [step in StepName]: readonly string[] } = {
  r: ['key'],
  append: ['key', 'value'],
  w: ['key', 'value'],
  insert: ['key', 'value'],
  select: ['key'],
  range: ['key', 'low', 'high'],
};

const OUTSIDE_STEPS: { readonly [part: string]: readonly string[] } = {
  schema: ['table'],
  session: ['table', 'isolation'],
  begin: ['isolation', 'txn'],
  commit: ['isolation', 'txn'],
};

export function checkSqlClient(client: unknown, dialect: Dialect | undefined): Diagnostic[] {
  const statements = own(client, 'statements');
  const known = dialect && formNames(dialect.catalogue);
  const unknown =
    typeof statements === 'string' && namesIn(statements).find((name) => known?.includes(name) === false);
  const mistakes = [...checkParts(PATH, client), ...checkParts([...PATH, 'more'], own(client, 'more'))];
  if (own(own(client, 'append'), 'do') !== undefined)
    mistakes.push({
      path: [...PATH, 'append'],
      at: 'value',
      message: 'expected SQL, but found an HTTP request',
    });
  if (!unknown) return mistakes;
  const message = `unknown form ${quoted(unknown)}`;
  const expected = 'basic, all, or names from `faultline list statements`';
  return [
    ...mistakes,
    { path: [...PATH, 'statements'], at: 'value', message, expected, ...didYouMean(unknown, known!) },
  ];
}

export function checkSqlAction(path: Path, action: unknown, hasSqlClient: boolean): Diagnostic[] {
  const other = ['http', 'command'].find((way) => own(action, way) !== undefined);
  if (other !== undefined)
    return [{ path, at: 'value', message: `${quoted(other)} and \`sql\` are mutually exclusive` }];
  if (!hasSqlClient)
    return [{ path: [...path, 'sql'], at: 'name', message: 'an SQL action needs the SQL client' }];
  return checkWords([...path, 'sql'], own(action, 'sql'), ['table', 'isolation', 'txn']);
}

function checkParts(path: Path, parts: unknown): Diagnostic[] {
  return [
    ...Object.entries(OUTSIDE_STEPS).flatMap(([part, known]) =>
      checkWords([...path, part], own(parts, part), known),
    ),
    ...STEPS.flatMap((step) => {
      const forms = own(parts, step);
      if (typeof forms === 'string') return checkForm([...path, step], forms, step);
      return Array.isArray(forms)
        ? forms.flatMap((form, at) => checkForm([...path, step, at], form, step))
        : [];
    }),
  ];
}

function checkForm(path: Path, form: unknown, step: StepName): Diagnostic[] {
  const unknown = checkWords(path, form, [...NEEDED[step], 'table', 'isolation', 'txn']);
  const missing = NEEDED[step].find((word) => !wordsIn(form).includes(word));
  if (unknown.length > 0 || missing === undefined) return unknown;
  const message = `this form of ${quoted(step)} does not use ${quoted(`{${missing}}`)}`;
  return [{ path, at: 'value', message, hint: 'the statements of one form go into a nested list' }];
}

function checkWords(path: Path, value: unknown, known: readonly string[]): Diagnostic[] {
  const word = wordsIn(value).find((one) => !known.includes(one));
  if (word === undefined) return [];
  const expected = `one of ${known.map((name) => `{${name}}`).join(', ')}`;
  return [
    {
      path,
      at: 'value',
      message: `unknown placeholder ${quoted(`{${word}}`)}`,
      expected,
      ...didYouMean(word, known),
    },
  ];
}

function wordsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [...value.matchAll(/\{([a-z]+)\}/g)].map(([, word]) => word!);
  return (Array.isArray(value) ? value : entriesOf(value).map(([, inner]) => inner)).flatMap(wordsIn);
}
