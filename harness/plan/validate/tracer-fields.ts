/** Validates the fields that only the tracer can apply. */
import { ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';
import { resolveExecutionMode } from '../../hosts/execution.ts';
import { hosts, HOST_NAMES } from '../../hosts/registry.ts';
import { threadHoldingHost } from '../schema/holds-field.ts';

const SUBJECTS = { cpus: 'the number of processors', date: 'the date', traceSends: 'a trace of sends' };

/** `given` is the unvalidated host of the raw plan `data`. */
export function checkTracerFields(data: unknown, given: unknown): Diagnostic[] {
  const host = HOST_NAMES.find((name) => name === given);
  const fields = Object.entries(SUBJECTS).filter(([field]) => ownProperty(data, field) !== undefined);
  if (fields.length === 0 || host === undefined) return [];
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
  return fields.map(([field, subject]) => ({
    path: [field],
    at: 'value',
    message: `host ${inBackticks(host)} cannot set ${subject}`,
    hint: `this works ${remedy}`,
  }));
}
