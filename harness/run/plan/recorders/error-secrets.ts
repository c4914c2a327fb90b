/**
 * Hides secrets in the errors of programs: why a node exited, why an operation failed, and the rows that break a rule.
 * The sandbox cannot do this as it records them, because it does not read the user's `.env` files.
 */
import { createReadStream, createWriteStream, existsSync, renameSync, rmSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { templateOf } from '../../../../checkers/run/crashes/log-template.ts';
import type { Json, Op } from '../../../../history/op.ts';
import { mapTexts } from '../../../hosts/programs/attached/result-secrets.ts';
import type { MessageSecrets } from '../../../plan/secrets/message-secrets.ts';
import type { RunFolder } from '../../../store/run-folder.ts';
import type { RunEvent } from '../events.ts';

const QUOTING_EVENTS: readonly RunEvent['kind'][] = ['host', 'notice', 'misfit', 'log', 'fault'];
const QUOTING_FIELDS = new Set(
  'error reason cause rows text what line summary warnings diagnosis lacks kind'.split(' '),
);

export function hideInEvent(event: RunEvent, secrets: MessageSecrets): RunEvent {
  return QUOTING_EVENTS.includes(event.kind) ? mapQuotes(event, (text) => secrets.hide(text)) : event;
}

/** Call before the findings get their signatures. A crash is named after its error, with the digits replaced. */
export function hideInChecks<Check>(checks: readonly Check[], secrets: MessageSecrets): Check[] {
  const hide = secrets.hiderAlsoOf((secret) => templateOf(secret).replaceAll(/^#|#$/g, ''));
  return checks.map((check) => {
    const json = JSON.stringify(check);
    return hide(json) === json ? check : mapQuotes(check, hide);
  });
}

/** Replaces secrets with labels such as `***[API_KEY]`. Call it after the checks, which look for a node's exact error in its log. */
export async function hideInHistory(
  { history }: Pick<RunFolder, 'history'>,
  secrets: MessageSecrets,
): Promise<void> {
  if (!existsSync(history) || !(await hasSecret(history, secrets))) return;

  async function* labelled(): AsyncGenerator<string> {
    for await (const lines of readWholeLines(history))
      yield lines.replaceAll(/[^\n]+/g, (line) => (secrets.occursIn(line) ? labelLine(line, secrets) : line));
  }
  const copy = `${history}.new`;
  try {
    await pipeline(labelled, createWriteStream(copy));
    renameSync(copy, history);
  } finally {
    rmSync(copy, { force: true });
  }
}

async function hasSecret(file: string, secrets: MessageSecrets): Promise<boolean> {
  for await (const lines of readWholeLines(file)) if (secrets.occursIn(lines)) return true;
  return false;
}

/** Yields a file in pieces, of which none ends within a line. */
async function* readWholeLines(file: string): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of createReadStream(file, 'utf8') as AsyncIterable<string>) {
    const end = chunk.lastIndexOf('\n') + 1;
    if (end > 0) yield rest + chunk.slice(0, end);
    rest = end > 0 ? chunk.slice(end) : rest + chunk;
  }
  yield rest;
}

function labelLine(line: string, secrets: MessageSecrets): string {
  const label = (text: string): string => secrets.label(text);
  let op: Op;
  try {
    op = JSON.parse(line) as Op;
  } catch {
    // A sandbox that was killed may have written half a line.
    return label(line);
  }

  // The checks judge the values of operations and of statuses, so those must stay as they are.
  const isJudged = typeof op.process === 'number' || op.f === 'node.status';
  return JSON.stringify(isJudged ? { ...op, error: op.error && label(op.error) } : mapQuotes(op, label));
}

function mapQuotes<Value>(value: Value, change: (text: string) => string): Value {
  return JSON.parse(JSON.stringify(value), (name, item: Json) =>
    QUOTING_FIELDS.has(name) ? mapTexts(item, change) : item,
  ) as Value;
}
