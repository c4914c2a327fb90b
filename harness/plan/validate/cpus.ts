/** Validates `cpus`, which only the tracer can apply. */
import { ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';
import { resolveExecutionMode } from '../../hosts/execution.ts';
import { hosts, HOST_NAMES } from '../../hosts/registry.ts';
import { threadHoldingHost } from '../schema/holds-field.ts';

/** `given` is the unvalidated host of the raw plan `data`. */
export function checkCpus(data: unknown, given: unknown): Diagnostic[] {
  const host = HOST_NAMES.find((name) => name === given);
  if (ownProperty(data, 'cpus') === undefined || host === undefined) return [];
  if (
    resolveExecutionMode({
      host,
      network: { lockstep: ownProperty(ownProperty(data, 'network'), 'lockstep') === true },
    }).isTraced
  )
    return [];
  const remedy =
    hosts[host].runs === 'maelstrom'
      ? 'with `network.lockstep: true`'
      : `for programs on: ${threadHoldingHost}`;
  const message = `host ${inBackticks(host)} cannot set the number of processors`;
  return [{ path: ['cpus'], at: 'value', message, hint: `this works ${remedy}` }];
}
