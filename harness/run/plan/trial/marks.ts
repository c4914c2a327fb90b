/**
 * Finds the marks (named states, recognized by output patterns) that a program reached, from the output in its run
 * folder.
 */
import { detailsOf } from '../../../../checkers/details.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { isProgram } from '../../../../systems/program.ts';
import { readRunLogs } from '../../../judge/logs.ts';
import type { Plan } from '../../../plan/index.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';
import { logEpochOf } from '../../../store/log-epoch.ts';
import { logFilesIn, logLines, type LogLine } from '../../../store/read-node-logs.ts';
import type { RunOutcome } from '../run.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import type { RunVerdict } from '../../../store/verdict.ts';

/** Returns how often each mark was reached: those of the plan, and those of the program's own assertions. */
export async function readMarkCounts(
  folder: RunFolder,
  plan: Plan,
  checks: RunVerdict['checks'],
): Promise<Record<string, number>> {
  const patterns = await patternsOf(plan);
  const asserted = detailsOf(checks, 'assertions');
  const unmet = Object.fromEntries((asserted?.unmet ?? []).map((mark) => [mark, 0]));
  const marks: Record<string, number> = { ...unmet, ...asserted?.marks };
  if (patterns.length === 0) return marks;
  for (const line of readOutputLines(folder))
    for (const [mark, pattern] of patterns) if (pattern.test(line)) marks[mark] = (marks[mark] ?? 0) + 1;
  return marks;
}

/** Returns when each mark of the plan was first printed, in ms of the history. */
export async function readMarkTimes(run: RunOutcome, plan: Plan): Promise<Record<string, number>> {
  const patterns = await patternsOf(plan);
  const times: Record<string, number> = {};
  for (const { text, time } of patterns.length === 0 ? [] : readTimedLines(run))
    for (const [mark, pattern] of patterns)
      if (time < (times[mark] ?? Infinity) && pattern.test(text)) times[mark] = time;
  return times;
}

async function patternsOf(plan: Plan): Promise<readonly (readonly [string, RegExp])[]> {
  const system = await loadPlanSystem(plan.system);
  const shows = isProgram(system) ? (system.program.shows ?? {}) : {};
  return Object.entries(shows).map(([mark, pattern]) => [mark, new RegExp(pattern)] as const);
}

/** Yields the lines of one node after those of another. */
export function* readTimedLines({ folder, verdict }: RunOutcome): Generator<LogLine> {
  const epoch = logEpochOf(folder, verdict) ?? 0;
  for (const { file } of logFilesIn(new RunFolder(folder).nodes)) yield* logLines(file, epoch);
}

/** Yields the lines that the nodes' programs printed. */
export function* readOutputLines(folder: RunFolder): Generator<string> {
  for (const { file, lines } of readRunLogs(folder.history))
    if (file === 'node.log') for (const line of lines) yield printedText(line);
}

/** The log of a program wraps each line in JSON with its time. The log of a Maelstrom node is plain text. */
function printedText(line: string): string {
  if (!line.startsWith('{"time":')) return line;
  try {
    return String(getOwnProperty(JSON.parse(line) as Json, 'event') ?? line);
  } catch {
    return line;
  }
}
