/**
 * Go prints the messages of `t.Log` and `t.Error` alike, also with `-json`. The sources tell them apart: by the call in
 * the message's line or, for a helper or a deferred call, by the call whose text the message has.
 */
import { kindOfMessage } from '../../command/message-pattern.ts';
import { readSource, type ProjectFiles } from '../project-files.ts';
import type { TestFailure } from '../test-failure.ts';
import type { Sources } from '../sources.ts';
import { escapeRegExp } from '../../../../platform/text/escape.ts';

type Message = Pick<TestFailure, 'test' | 'message' | 'places'>;

const FAILING_CALL = /(?<!\bfmt)\.(?:Error|Fatal)f?\((?!\))|\b(?:assert|require)\.\w+\(/;
const LOGGING_CALL = /\b(?:log|debug|trace|info|print|skip)(?:f|ln)?\(/i;
const SILENT_FAILURE = /^\s*\w+\.Fail(?:Now)?\(\)/;
/** The start of a record of a logger that writes to the test's log. */
const LOG_RECORD = /^(?:time=|\d{4}[-/]\d\d[-/]\d\d[T ]|\[?(?:TRACE|DEBUG|INFO|WARN)\b)/;
const CALL_WITH_TEXT = /(?<!\bfmt)\.(Log|Error|Fatal)(f?)\(\s*(?:"((?:[^"\\]|\\.)*)"|`([^`]*)`)/g;

const callsByProject = new WeakMap<ProjectFiles, readonly { isLog: boolean; pattern: RegExp }[]>();

/** Returns `log`, `failure`, or undefined if the sources do not tell. */
export function classifyMessage(message: Message, sources: Sources): string | undefined {
  const [place] = message.places;
  const question = `message ${place?.file ?? ''}:${place?.line ?? ''} ${kindOfMessage(message.message)}`;
  return (
    sources.ask(question, (project) => byLine(message, project) ?? byText(message.message, project)) ??
    (LOG_RECORD.test(message.message) ? 'log' : undefined)
  );
}

function byLine({ test, places: [place] }: Message, project: ProjectFiles): string | undefined {
  const path = place && project.find(place.file, test.split('/', 1)[0]);
  if (path === undefined) return undefined;
  const [line = '', next = ''] = project.lines(path).slice(place!.line! - 1);
  const code = line.replaceAll(/"(?:[^"\\]|\\.)*"/g, '""').replace(/\/\/.*/, '');
  const fails = FAILING_CALL.test(code);
  const logs = LOGGING_CALL.test(code.replaceAll(/\bfmt\.\w+/g, ''));
  if (fails === logs) return undefined;
  return fails || SILENT_FAILURE.test(next) || /\.Fail(?:Now)?\(\)/.test(code) ? 'failure' : 'log';
}

function byText(message: string, project: ProjectFiles): string | undefined {
  const calls = callsByProject
    .getOrInsertComputed(project, () => callsWithText(project))
    .filter(({ pattern }) => pattern.test(message));
  return calls.length === 0 ? undefined : calls.every(({ isLog }) => isLog) ? 'log' : 'failure';
}

function callsWithText(project: ProjectFiles): readonly { isLog: boolean; pattern: RegExp }[] {
  return project.withExtension('.go').flatMap((path) => {
    const source = readSource(path) ?? '';
    return [...(source.includes('"testing"') ? source.matchAll(CALL_WITH_TEXT) : [])].flatMap(
      ([, method, isFormat, quoted, raw]) => {
        const text = (quoted ?? raw!)
          .trim()
          .split(/\\n|\n/, 1)[0]!
          .replaceAll(/\\t|\s+/g, ' ')
          .replaceAll(/\\(.)/g, '$1');
        const parts = isFormat === '' ? [text] : text.split(/%[-+#.\d[\]*]*[a-zA-Z%]/);
        // A text such as "%s: %v" fits any message.
        if (!/\p{L}{3}/u.test(parts.join(' '))) return [];
        const escaped = parts.slice(0, 4).map((part) => escapeRegExp(part.trim()));
        return [{ isLog: method === 'Log', pattern: new RegExp(`^${escaped.join('.*')}`) }];
      },
    );
  });
}
