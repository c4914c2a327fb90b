/**
 * A node that exits during a restart may be unable to read its data, or may only have given up on peers that another
 * fault kept away. A second restart after all faults are healed tells the two apart.
 */
import type { Recorder } from '../../../history/recorder.ts';
import type { RecordedFault } from '../../../nemesis/index.ts';
import type { Host } from '../../hosts/host.ts';

/** Restarts such a node if all other nodes are up. Faults of one lane never overlap, so they leave no doubt. */
export async function restartAgain(
  host: Host,
  faults: readonly RecordedFault[],
  history: Recorder,
): Promise<void> {
  const [node, ...others] = host.nodes.filter((id) => host.state(id) !== 'up');
  if (node === undefined || others.length > 0 || host.hasExitedInRestart?.(node) !== true) return;
  if (new Set(faults.map(({ lane }) => lane)).size < 2) return;
  history.record({ process: 'runner', type: 'info', f: 'second-restart', node });
  // If the node exits again, the host records that in the history, so the error can be ignored.
  await host.restart(node).catch(() => undefined);
}
