/** Returns the node IDs of a run: `n1`, `n2`, …. Maelstrom nodes start at `n0` unless the plan names them. */
import type { NodeId } from '../../systems/contract.ts';
import { own } from '../fields/mistake.ts';
import type { Plan } from './plan.ts';

export function nodeNames({ system }: Pick<Plan, 'system'>): readonly NodeId[] {
  const first = firstNode(system.described);
  return system.described?.names ?? Array.from({ length: system.nodes }, (_, index) => `n${index + first}`);
}

/** Returns the number in the first node's ID, given the plan's raw `system` section. */
export function firstNode(system: unknown): number {
  return own(system, 'protocol') === undefined ? 1 : 0;
}

/** Formats the range of node IDs for an error message: `n1 to n5`. */
export function nodeRange(first: number, count: number): string {
  return count === 1 ? `n${first}` : `n${first} to n${first + count - 1}`;
}

export function isNode(name: string, first: number, count: number): boolean {
  const number = Number(name.slice(1));
  return number >= first && number < first + count;
}
