/** Extracts node samples from a history. The host records each status query as a `node.status` op. */
import { memberOf } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import type { NodeSample } from '../../systems/contract.ts';

/** Returns undefined for any other op. */
export function parseNodeSample({ process, f, node, value, time, index }: Op): NodeSample | undefined {
  if (process !== 'host' || f !== 'node.status' || node === undefined) return undefined;
  const state = memberOf(value, 'state');
  return {
    ...numbersOf(value, ['incarnation']),
    ...(memberOf(value, 'isPrinted') === true && { isPrinted: true }),
    node,
    time,
    index,
    state: typeof state === 'string' ? state : 'unknown',
    status: statusOf(value),
  };
}

/** Returns undefined if the node did not respond. The op then holds only the state known to the host. */
function statusOf(value: Json | undefined): NodeSample['status'] {
  const role = memberOf(value, 'role');
  if (typeof role !== 'string') return undefined;
  const leader = memberOf(value, 'leader');
  const facts = memberOf(value, 'facts');
  const [commitHash, group] = [memberOf(value, 'commitHash'), memberOf(value, 'group')];
  return {
    role,
    leader: typeof leader === 'string' ? leader : null,
    ...numbersOf(value, ['term', 'logEnd', 'commit', 'applied', 'commitTerm']),
    ...(typeof commitHash === 'string' && { commitHash }),
    ...(typeof group === 'string' && { group }),
    ...(facts !== undefined && { facts }),
  };
}

function numbersOf<Name extends string>(
  value: Json | undefined,
  names: readonly Name[],
): { [N in Name]?: number } {
  const numbers: { [N in Name]?: number } = {};
  for (const name of names) {
    const number = memberOf(value, name);
    if (typeof number === 'number') numbers[name] = number;
  }
  return numbers;
}
