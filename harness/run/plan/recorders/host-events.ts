/** Records what a host reports about its nodes, such as that one has ended by itself. */
import { caveatEntry } from '../../../../checkers/caveats.ts';
import type { Entry } from '../../../../history/recorder.ts';
import { overwrittenFileCaveat } from '../../../hosts/existing-data.ts';
import type { HostEvent } from '../../../hosts/host.ts';
import type { ProcessEnd } from '../../../hosts/process-end.ts';
import { planTopology, type Plan } from '../../../plan/index.ts';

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

/** Records a node that has exited, and that a supervisor will start again. */
export function waitingEntry(
  plan: Plan,
  node: string,
  { reason, ending }: ProcessEnd,
  isByPolicy: boolean,
): Entry {
  const isStandIn = planTopology(plan).standIns.includes(node);
  const value = { ending, ...(isByPolicy && { policy: true }), ...(isStandIn && { standIn: true }) };
  return { process: 'host', type: 'info', f: 'node.waiting', node, error: reason, value };
}

/** Returns the listener for overwritten `files`. It ignores those of a built-in server, which may rewrite its configuration. */
export function recordOverwrites({ system }: Plan, record: (entry: Entry) => void): (file: string) => void {
  const fields = system.described ?? system.extension;
  const parts = [fields, ...Object.values(fields?.kinds ?? {})];
  const unreported = new Set(parts.flatMap((part) => Object.keys(part?.files ?? {})));
  return (file) => void (unreported.delete(file) && record(caveatEntry(overwrittenFileCaveat(file))));
}
