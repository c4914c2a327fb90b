/** Finds the marks that a program reached, from the output in its run folder. */
import { isProgram } from '../../systems/program.ts';
import { logsBeside } from '../judge/logs.ts';
import type { Plan } from '../plan/index.ts';
import { systemOf } from '../programs/system-of.ts';
import type { RunFolder } from '../store/run-folder.ts';

/** Returns how often each mark was reached. */
export async function marksIn(folder: RunFolder, plan: Plan): Promise<Record<string, number>> {
  const system = await systemOf(plan.system);
  const shows = isProgram(system) ? (system.program.shows ?? {}) : {};
  const patterns = Object.entries(shows).map(([mark, pattern]) => [mark, new RegExp(pattern)] as const);
  const marks: Record<string, number> = {};
  if (patterns.length === 0) return marks;
  for (const line of outputIn(folder))
    for (const [mark, pattern] of patterns) if (pattern.test(line)) marks[mark] = (marks[mark] ?? 0) + 1;
  return marks;
}

/** Yields the lines that the nodes' programs printed. */
export function* outputIn(folder: RunFolder): Generator<string> {
  for (const { file, lines } of logsBeside(folder.history)) if (file === 'output.log') yield* lines;
}
