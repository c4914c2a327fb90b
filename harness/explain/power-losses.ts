/** Sentences about the data that power losses undid, from the details of the `nodes` check. */
import { describeUndone, hasUndone } from '../../checkers/run/data-losses.ts';
import type { NodesDetails } from '../../checkers/run/nodes.ts';
import type { CheckResult } from '../../checkers/types.ts';
import { moment, plural } from '../words/text.ts';

/** A run usually stops soon after a violation, so the last power losses are the likeliest causes. */
const SHOWN = 3;

export function powerLossSentences(checks: readonly CheckResult[]): readonly string[] {
  const details = checks.find(({ checker }) => checker === 'nodes')?.details as
    | NodesDetails
    | null
    | undefined;
  const losses = (details?.losses ?? []).filter(hasUndone);
  const sentences = losses
    .slice(-SHOWN)
    .map(
      (loss) =>
        `The power loss of ${loss.node} requested at ${moment(loss.time / 1e6)} undid what was not synced: ${describeUndone(loss)}.`,
    );
  if (losses.length > SHOWN) {
    sentences.push(
      `Data was also undone by ${plural(losses.length - SHOWN, 'earlier power failure')}; the nodes check in verdict.json lists all.`,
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
