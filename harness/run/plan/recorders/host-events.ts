/** Records the nodes that end by themselves. */
import type { Entry } from '../../../../history/recorder.ts';
import type { HostEvent } from '../../../hosts/host.ts';

/** Converts a host event about a node that ended by itself to a history entry. */
export function hostEventToEntry(event: HostEvent): Entry {
  const { node, state, reason, ending, isRestarting, isUnready, wasServing } = event;
  const value = {
    ...(isRestarting !== undefined && { restarting: isRestarting }),
    ...(isUnready && { unready: true }),
    ...(wasServing && { serving: true }),
    ...(ending && { ending }),
  };
  const entry = { process: 'host', type: 'info', f: `node.${state}`, node, error: reason } as const;
  return Object.keys(value).length === 0 ? entry : { ...entry, value };
}
