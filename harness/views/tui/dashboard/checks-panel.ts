/** The dashboard panel that shows the progress of the online checkers. */
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import { span, type Line } from '../spans.ts';
import type { DashboardState } from './state.ts';

/** Returns the one-line summary shown above the panels. */
export function checksLine(picture: DashboardState): Line {
  return [span(' checks ', 'title'), ...onlineCheckSummary(picture)];
}

function onlineCheckSummary({ plan, onlineProgress, onlineCheckError, violation }: DashboardState): Line {
  if (onlineCheckError !== undefined) return [span('! live checking stopped; checked after the run', 'bad')];
  if (!hasOnlineCheck(plan?.checks)) return [span('checked after the run', 'dim')];
  if (onlineProgress === undefined) return [span('watching, nothing checked yet', 'dim')];
  const at = `op ${formatWithCommas(onlineProgress.op + 1)} of ${formatWithCommas(onlineProgress.recorded)}`;
  const keys = formatKeyProgress(onlineProgress);
  return [
    span(keys && `${keys}; `),
    ...(violation === undefined
      ? [span('no violation', 'good'), span(` up to ${at}`)]
      : [span('✗ violation', 'bad'), span(` at ${at}`)]),
  ];
}

function formatKeyProgress({
  keys,
  explained,
  undecided,
}: NonNullable<DashboardState['onlineProgress']>): string {
  if (keys === 0) return '';
  const gaveUp = undecided > 0 ? `, ${undecided} undecided` : '';
  return `${explained} of ${plural(keys, 'key')} proven${gaveUp}`;
}

/** Returns the full panel, with one line per check. */
export function checkLines(picture: DashboardState): readonly Line[] {
  const { plan, onlineProgress } = picture;
  const isProgram = (plan?.system.described ?? plan?.system.extension) !== undefined;
  const lines = (plan?.checks ?? []).map((check): Line => {
    const isWatchedNow =
      !(isProgram && check === 'invariants') &&
      traitsOfCheck(check).isWatched &&
      onlineProgress !== undefined &&
      picture.onlineCheckError === undefined;
    const text = isWatchedNow
      ? check === 'linearizable'
        ? `every completion is checked against all possible orders; ${formatKeyProgress(onlineProgress) || 'no key yet'}`
        : 'checked against the status of every node, four times a second'
      : 'checked after the run';
    return [span(` ${check}  `, 'bold'), span(text)];
  });
  const at: Line =
    onlineProgress === undefined
      ? []
      : [
          span(
            ` reached op ${formatWithCommas(onlineProgress.op + 1)} of ${formatWithCommas(onlineProgress.recorded)} recorded`,
          ),
        ];
  const lost: Line =
    picture.onlineCheckError === undefined ? [] : [span(` ! ${picture.onlineCheckError}`, 'bad')];
  return [
    ...lines,
    ...[at, lost].filter((one) => one.length > 0),
    [span(' ')],
    [span(' After the run, a separate checker checks the whole history again.', 'dim')],
  ];
}

function hasOnlineCheck(checks: readonly string[] = []): boolean {
  return checks.some((check) => traitsOfCheck(check).isWatched);
}
