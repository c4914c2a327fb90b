/** The gdb commands that lead from the start of the interval of a broken invariant to the faulty line. */
import { formatRunTime } from '../../../platform/text/text.ts';
import { describeChanges } from '../../judge/explain/circumstances/status-interval.ts';
import type { BrokenInterval, RareCode } from '../../store/why.ts';

const MAX_BREAKPOINTS = 3;

/** `code` is what `why` has found in the interval, if it has run. */
export function invariantHints(
  { node, until, changes }: BrokenInterval,
  code: readonly RareCode[] = [],
): readonly string[] {
  const cited = changes.filter(({ isCited }) => isCited);
  const fallen = cited.find(({ from, to }) => Number(to) < Number(from));
  const change = fallen ?? cited.at(-1) ?? changes[0];
  if (change === undefined) return [];
  const places = code.flatMap(({ place, name }) => place ?? (name.includes('+0x') ? [] : name));
  return [
    `By ${formatRunTime(until)}, ${node} will have changed ${describeChanges([change])}. To find where, try:`,
    `  watch -l VARIABLE${fallen ? ` if VARIABLE <= ${fallen.to}` : ''}    (the one that holds ${change.field})`,
    ...places
      .slice(0, MAX_BREAKPOINTS)
      .map((place) => `  break ${place}    (runs in the interval, and rarely before)`),
    '  continue    (again, if it stops at a harmless change)',
    '  backtrace',
  ];
}
