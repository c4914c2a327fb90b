/** Extracts node samples from a history. The host records each status query as a `node.status` op. */
import { getOwnProperty } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import type { NodeSample } from '../../systems/contract.ts';
import { conventionalFieldsOf } from './status/fields.ts';

/** Returns undefined for any other op. */
export function parseNodeSample({ process, f, node, value, time, index }: Op): NodeSample | undefined {
  if (process !== 'host' || f !== 'node.status' || node === undefined) return undefined;
  const state = getOwnProperty(value, 'state');
  const incarnation = getOwnProperty(value, 'incarnation');
  return {
    ...(typeof incarnation === 'number' && { incarnation }),
    ...(getOwnProperty(value, 'isPrinted') === true && { isPrinted: true }),
    node,
    time,
    index,
    state: typeof state === 'string' ? state : 'unknown',
    status: statusOf(value),
  };
}

/** Returns undefined if the node did not respond. The op then holds only the state known to the host. */
function statusOf(value: Json | undefined): NodeSample['status'] {
  const role = getOwnProperty(value, 'role');
  if (typeof role !== 'string') return undefined;
  const leader = getOwnProperty(value, 'leader');
  const facts = getOwnProperty(value, 'facts');
  return {
    role,
    leader: typeof leader === 'string' ? leader : null,
    ...conventionalFieldsOf(value),
    ...(facts !== undefined && { facts }),
  };
}
