/**
 * Multi-session scripts. A comment such as `-- T1` at the end of a line names the session of that line's statements, and
 * `-- T1 → (1,2)` adds the expected result of the last one. Statements without a session set up the database.
 */
import { statementLine } from '../words/statements.ts';

export interface ScriptStep {
  readonly text: string;
  readonly session?: string | undefined;
  readonly expected?: string | undefined;
}

/** Matches one SQL token: a comment, a quoted string or name, a word, or any other character. */
const TOKEN =
  /--.*|\/\*[^]*?\*\/|(?<!\w)[eE]'(?:[^'\\]|\\[^]|'')*'|'(?:[^']|'')*'|"(?:[^"]|"")*"|`[^`]*`|\$(\w*)\$[^]*?\$\1\$|\w+|[^]/g;
const TAG = /^--\s*(T\d+)\b(?:\s*(?:→|->)\s*(.*?)\s*$)?/;

export function parseScript(source: string): readonly ScriptStep[] {
  const steps: ScriptStep[] = [];
  let [text, ended] = ['', [] as string[]];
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
  for (const [token] of source
    .replace(/^\uFEFF/, '')
    .replaceAll('\r\n', '\n')
    .matchAll(TOKEN)) {
    const tag = TAG.exec(token);
    if (tag !== null) {
      end();
      flush(tag[1], tag[2]);
    } else if (token === ';') end();
    else if (!token.startsWith('--')) {
      if (token === '\n' && text.trim() === '') flush();
      text += token;
    }
  }
  end();
  flush();
  return steps;
}

export function scriptLines(steps: readonly ScriptStep[]): readonly string[] {
  return steps.map(({ text, session, expected = '' }) =>
    session === undefined ? statementLine(text, '', '') : statementLine(text, session, expected),
  );
}

/** Returns the script as a specification for PostgreSQL's `isolationtester`. */
export function isolationSpec(steps: readonly ScriptStep[]): string {
  const named = steps.flatMap(({ text, session }, at) =>
    session === undefined ? [] : [{ text, session, name: `"s${at}"` }],
  );
  const setup = steps.filter(({ session }) => session === undefined);
  const sessions = [...new Set(named.map(({ session }) => session))].map((session) => [
    '',
    `session "${session}"`,
    ...named.filter((step) => step.session === session).map(({ name, text }) => `step ${name} { ${text}; }`),
    'teardown { rollback; }',
  ]);
  const permutation = `permutation ${named.map(({ name }) => name).join(' ')}`;
  return [...setup.map(({ text }) => `setup { ${text}; }`), ...sessions.flat(), '', permutation, ''].join(
    '\n',
  );
}
