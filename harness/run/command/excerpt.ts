/** Chooses the lines of a command's output that show a finding. */
import { dirname } from 'node:path';
import { outputLines } from '../runners/read-reports.ts';
import { lastLines } from './output-file.ts';

const LINES_BEFORE = 3;
/** Runners cut and wrap long messages, so only their start is looked for. */
const MATCHED_LENGTH = 40;
const SUMMARY_PREFIX =
  /^.*?(?: failed|exit code \d+|exited with \d+|killed by \w+|ended with [^:]+): (?:a thread )?/;

/** Returns up to `count` lines from the finding's assertion or crash on, or the last lines if the output has neither. */
export function excerptOf(
  outputFile: string,
  finding: { readonly summary: string; readonly place?: string | undefined } | undefined,
  count: number,
): readonly string[] {
  if (finding === undefined) return lastLines(outputFile, count);
  const run = { folder: dirname(outputFile), outputFile };
  const message = squeeze(finding.summary.replace(SUMMARY_PREFIX, '').split(' · ', 1)[0]!).slice(
    0,
    MATCHED_LENGTH,
  );
  const place = finding.place?.replace(/.*\//, '');
  const test = /^(\S+) failed\b/.exec(finding.summary)?.[1];
  let lastTest = -Infinity;
  let best = { score: 0, number: 0 };
  let lastPlace = -Infinity;
  let lastMessage = -Infinity;
  let total = 0;
  for (const { text, number } of outputLines(run)) {
    if (place !== undefined && /^(?!\d)/.test(text.split(place)[1] ?? '0')) lastPlace = number;
    if (message !== '' && squeeze(text).includes(message)) lastMessage = number;
    if (test !== undefined && text.endsWith(` ${test}`)) lastTest = number;
    const first = Math.min(lastPlace, lastMessage);
    // Other tests may print the same message, and stacks the same place.
    const score =
      number - first <= LINES_BEFORE
        ? 3 + Number(lastTest < first && first - lastTest <= LINES_BEFORE)
        : lastMessage === number
          ? 2
          : lastPlace === number
            ? 1
            : 0;
    if (score > best.score) best = { score, number: score >= 3 ? first : number };
    total = number;
  }
  const start = best.number - LINES_BEFORE;
  if (best.score === 0 || start > total - count) return lastLines(outputFile, count);
  const lines: string[] = [];
  for (const { text, number } of outputLines(run)) if (number >= start && lines.push(text) >= count) break;
  return lines.slice(0, count);
}

const squeeze = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();
