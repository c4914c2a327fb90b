import type { RunVerdict } from '../../store/verdict.ts';
import { plural } from '../../../platform/text/text.ts';

/** Returns a warning if the history has fewer operations than were checked, because it was truncated or edited. */
export function truncatedHistoryWarning(
  { ops }: Pick<RunVerdict, 'ops'>,
  invoked: number,
): string | undefined {
  if (invoked >= ops) return undefined;
  return `the history is shorter than its verdict records: ${plural(ops - invoked, 'operation')} missing`;
}
