import { getOwnProperty } from '../../../history/json.ts';
import { defineNodeFault } from './node-fault.ts';

export const move = defineNodeFault('move', {
  verb: 'move',
  mayBeInstant: true,
  exploration: { takesEffectAtOnce: true, mustBeNamed: true },
  evidence({ addresses }) {
    const changes = Object.entries(addresses ?? {}).map(
      ([node, change]) => `${node} is now at ${String(getOwnProperty(change, 'to'))}`,
    );
    return changes.length === 0 ? '' : ` (${changes.join(', ')})`;
  },
});
