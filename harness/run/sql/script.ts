/**
 * Multi-session scripts. A comment such as `-- T1` at the end of a line names the session of that line's statements, and
 * `-- T1 → (1,2)` adds the expected result of the last one. Statements without a session set up the database.
 */
import { statementLine } from '../../../platform/text/statements.ts';
import { readComment, STRAY_TAG } from './tags.ts';

export interface ScriptStep {
  readonly text: string;
  readonly session?: string | undefined;
  readonly expected?: string | undefined;
}

/** A comment that would be dropped although its author meant something by it. */
export class ScriptMistake extends Error {
  override readonly name = 'ScriptMistake';
  readonly problems: readonly ScriptProblem[];

  constructor(problems: readonly ScriptProblem[]) {
    super(problems.map(({ line, message }) => `line ${line}: ${message}`).join('\n'));
    this.problems = problems;
  }
}

interface ScriptProblem {
  readonly line: number;
  readonly message: string;
}

/** Matches one SQL token: a comment, a quoted string or name, a word, or any other character. */
const SQL_TOKEN =
  /--.*|(?=[#/—–-])(?<=;[ \t]*)(?:#|\/\/|[—–-]).*|\/\*[^]*?\*\/|(?<!\w)[eE]'(?:[^'\\]|\\[^]|'')*'|'(?:[^']|'')*'|"(?:[^"]|"")*"|`[^`]*`|\$(\w*)\$[^]*?\$\1\$|\w+|[^]/g;
/** Also matches what follows a statement in another language's syntax for comments. */
const COMMENT_PATTERN = /^(?:--|\/\*|(?:#|\/\/|[—–-]).)/;

/** Throws `ScriptMistake`. */
export function parseScript(source: string): readonly ScriptStep[] {
  const steps: ScriptStep[] = [];
  let text = '';
  let ended = [] as string[];
  const flush = (session?: string, expected?: string): void => {
    steps.push(
      ...ended.map((one, at) => ({
        text: one,
        session,
        expected: at === ended.length - 1 ? expected : undefined,
      })),
    );
    ended = [];
  };
  const end = (): void => {
    if (text.trim() !== '') ended.push(text.trim());
    text = '';
  };
  const problems: ScriptProblem[] = [];
  let line = 1;
  let lastStatementLine = 0;
  for (const [written] of source
    .replace(/^\uFEFF/, '')
    .replaceAll(/\r\n?/g, '\n')
    .matchAll(SQL_TOKEN)) {
    // Text copied from a web page has no-break spaces, which a database takes for letters.
    const token = /^(?:--|\s$)/.test(written) ? written.replaceAll(/[^\S\n\t]/g, ' ') : written;
    const comment = COMMENT_PATTERN.test(token) ? readComment(token, lastStatementLine === line) : undefined;
    if (comment?.kind === 'mistake') problems.push({ line, message: comment.message });
    else if (comment?.kind === 'tag') {
      end();
      if (ended.length === 0 && !comment.hasProse) problems.push({ line, message: STRAY_TAG });
      flush(comment.session, comment.expected);
    } else if (token === ';') end();
    else if (!token.startsWith('--')) {
      if (token === '\n' && text.trim() === '') flush();
      text += token;
    }
    line += token.split('\n').length - 1;
    if (comment === undefined && token.trim() !== '') lastStatementLine = line;
  }
  if (problems.length > 0) throw new ScriptMistake(problems);
  end();
  flush();
  return steps;
}

/** Ignores the text after an error code, and a wait that `expected` does not mention. Both differ between releases. */
export function meetsExpectation(actual: string, expected: string): boolean {
  const WAITS = /^waits(, then )?/;
  const gist = (result: string): string => result.replace(WAITS, '').replace(/^(error \w+):.*/, '$1');
  return gist(actual) === gist(expected) && (WAITS.test(actual) || !WAITS.test(expected));
}

export function scriptLines(steps: readonly ScriptStep[]): readonly string[] {
  return steps.map(({ text, session, expected = '' }) =>
    session === undefined ? statementLine(text, '', '') : statementLine(text, session, expected),
  );
}

/** Returns the script as a specification for PostgreSQL's `isolationtester`. */
export function isolationSpec(steps: readonly ScriptStep[]): string {
  const namedSteps = steps.flatMap(({ text, session }, at) =>
    session === undefined ? [] : [{ text, session, name: `"s${at}"` }],
  );
  const setup = steps.filter(({ session }) => session === undefined);
  const sessions = [...new Set(namedSteps.map(({ session }) => session))].map((session) => [
    '',
    `session "${session}"`,
    ...namedSteps
      .filter((step) => step.session === session)
      .map(({ name, text }) => `step ${name} { ${text}; }`),
    'teardown { rollback; }',
  ]);
  const permutation = `permutation ${namedSteps.map(({ name }) => name).join(' ')}`;
  return [...setup.map(({ text }) => `setup { ${text}; }`), ...sessions.flat(), '', permutation, ''].join(
    '\n',
  );
}
