/** Reduces failures and log lines to the part that is the same in every seed, so that they can be grouped. */
import type { RunVerdict } from '../store/verdict.ts';

type Check = Pick<RunVerdict['checks'][number], 'checker' | 'summary'>;

/** Checks whose summary quotes the program's output. The quoted text distinguishes one bug from another. */
const QUOTING = ['nodes', 'log-pattern', 'assertions'];
const MAX_KIND = 240;

/** Normalizes a failure summary by removing what varies between seeds: values, ids, counts and times. */
export function kindOf(summary: string): string {
  return summary
    .replaceAll(/"(?:[^"\\]|\\.)*"/g, '…')
    .replaceAll(/, and \d+ more.*$/gs, '')
    .replaceAll(/\d+(?:[.,]\d+)*/g, '#')
    .slice(0, 160);
}

/**
 * Returns the kind of a failed check of a run on processes. `pattern` is the name that the run's explanation gives to
 * this check's violation, such as `lost write`.
 */
export function kindOfCheck({ checker, summary }: Check, pattern: string | undefined): string {
  if (!QUOTING.includes(checker)) return pattern ?? kindOf(summary);
  const quoted = summary.replace(/(; see \S+)?(, and \d+ more.*)?$/s, '');
  return templateOf(quoted.replace(/\{".*/s, messageOf)).slice(0, MAX_KIND);
}

/** Returns a line of a program's output without its times, numbers, ids and directories. */
export function templateOf(line: string): string {
  return messageOf(line)
    .replaceAll(/\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g, '0')
    .replaceAll(/(?<![\w.])(?:\/[^\s/"':]+)+\//g, '')
    .replaceAll(/\b(?:0x[\da-f]+|[\da-f]{8}-[\da-f-]{27}|(?=[a-f]*\d)[\da-f]{6,})\b/gi, '0')
    .replaceAll(/\d+(?:[-.,:/ T]+\d+)*/g, '#')
    .trim();
}

/** Returns the message of a JSON log line, which may be cut off. Returns any other line unchanged. */
function messageOf(line: string): string {
  return (
    (line.startsWith('{') ? /"(?:msg|message)":\s*"((?:[^"\\]|\\.)*)/.exec(line)?.[1] : undefined) ?? line
  );
}

export function signatureOf({ checker, kind }: { readonly checker: string; readonly kind: string }): string {
  return `${checker}: ${kind}`;
}
