/** Sentences about the data that power losses undid before a violation, from the details of the `nodes` check. */
import { detailsOf } from '../../../checkers/details.ts';
import { describeLostWrites, hasLostData } from '../../../checkers/run/data-losses.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { formatRunTime, plural } from '../../../platform/text/text.ts';

const MAX_LISTED_LOSSES = 3;

/** From the first invocation that a proof cites to the response that revealed the violation, in ns. */
export interface ProofPeriod {
  readonly from: number;
  readonly endTime: number;
  /** Set if only the data of this node can have caused the violation. */
  readonly node?: string;
  /** Set for lost writes. A stop that was requested earlier was over before the first of them began, and is not cited. */
  readonly earliestStop?: number;
}

/** For violations that only the end of a run reveals. */
export const WHOLE_RUN: ProofPeriod = { from: 0, endTime: Infinity };

/** Returns the period of some operations. An operation that never completed counts until its invocation. */
export function periodOf(
  operations: readonly { readonly invoked?: number; readonly completed?: number | null | undefined }[],
): ProofPeriod {
  if (operations.length === 0) return WHOLE_RUN;
  return {
    from: operations.reduce((first, { invoked = 0 }) => Math.min(first, invoked), Infinity),
    endTime: operations.reduce((last, { invoked = 0, completed }) => Math.max(last, completed ?? invoked), 0),
  };
}

export function undidDataDuring(checks: readonly CheckResult[], { from, endTime }: ProofPeriod): boolean {
  const { losses = [] } = detailsOf(checks, 'nodes') ?? {};
  return losses.some((loss) => hasLostData(loss) && loss.time >= from && loss.time <= endTime);
}

/** Describes the first power losses of the period or, if the period has none, the last ones before it. */
export function powerLossSentences(
  checks: readonly CheckResult[],
  { from, endTime, node, earliestStop = -Infinity }: ProofPeriod,
): readonly string[] {
  const details = detailsOf(checks, 'nodes');
  const losses = (details?.losses ?? []).filter(
    (loss) =>
      hasLostData(loss) &&
      loss.time >= earliestStop &&
      loss.time <= endTime &&
      (node === undefined || loss.node === node),
  );
  const during = losses.filter(({ time }) => time >= from);
  const shownLosses =
    during.length > 0 ? during.slice(0, MAX_LISTED_LOSSES) : losses.slice(-MAX_LISTED_LOSSES);
  const sentences = shownLosses.map(
    (loss) =>
      `The power loss of ${loss.node} requested at ${formatRunTime(loss.time / 1e6)} undid what was not synced: ${describeLostWrites(loss)}.`,
  );
  if (losses.length > shownLosses.length) {
    sentences.push(
      `${endTime === Infinity ? 'In this run' : 'Before the violation'}, ${plural(losses.length - shownLosses.length, 'other power failure')} also undid data; the nodes check in verdict.json lists all.`,
    );
  }
  if (losses.some(({ missesSyncfs }) => missesSyncfs)) {
    sentences.push(
      'On this machine the disk does not see sync(2) or syncfs(2). If the program relies on either, this violation is not its fault.',
    );
  }
  if (losses.some(({ loses, names }) => loses === 'folders' && names.length > 0)) {
    sentences.push(
      'With `loses: folders` a name is durable only after a sync of its folder. POSIX allows that, but ext4 and XFS also save it with any later journal commit.',
    );
  }
  return sentences;
}
