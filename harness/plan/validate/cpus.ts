/** Validates `cpus`, which only the tracer can apply. */
import { ownProperty, inBackticks, type Diagnostic } from '../../fields/diagnostic.ts';
import { executionOf } from '../../hosts/execution.ts';
import { hosts, HOSTS } from '../../hosts/registry.ts';
import { threadHoldingHost } from '../holds-field.ts';

/** `given` is the unvalidated host of the raw plan `data`. */
export function checkCpus(data: unknown, given: unknown): Diagnostic[] {
  const host = HOSTS.find((name) => name === given);
  if (ownProperty(data, 'cpus') === undefined || host === undefined) return [];
  if (
    executionOf({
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
