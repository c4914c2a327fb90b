/** The dashboard's table of a list's scenarios. */
import { scenarioLines, type ScenarioRow } from '../race-lines.ts';
import { line, type Line } from '../spans.ts';

/** Returns at most `height` lines. If not all scenarios fit, keeps the running one, those with a finding, and then the next ones. */
export function scenarioPanel(rows: readonly ScenarioRow[], width: number, height: number): readonly Line[] {
  if (rows.length < height) return scenarioLines(rows, width);

  const running = Math.max(
    0,
    rows.findIndex(({ isRunning }) => isRunning),
  );
  const rankOf = (at: number): number =>
    at === running ? -2 : rows[at]!.verdict === 'invalid' ? -1 : (at - running + rows.length) % rows.length;
  const kept = [...rows.keys()].sort((a, b) => rankOf(a) - rankOf(b)).slice(0, Math.max(0, height - 2));
  return [
    ...scenarioLines(
      rows.filter((_, at) => kept.includes(at)),
      width,
    ),
    line(`   … ${rows.length - kept.length} more in panel 3`, 'dim'),
  ];
}
