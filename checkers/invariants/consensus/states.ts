/** Raft's State Machine Safety Property, seen through a hash of the state. */
import type { Broken } from '../../../systems/contract.ts';
import { FirstReports } from '../../../systems/kit/first-reports.ts';
import { type ExactNumber } from '../status/exact-numbers.ts';
import { violationWithFields, type Observation, type GroupRule } from '../status/observation.ts';

export class StatesMatch implements GroupRule {
  readonly about = 'nodes that have applied the same entries have the same state';
  readonly #states = new FirstReports<ExactNumber, Observation>();
  readonly #lastResponses = new Map<string, Observation>();

  get compared(): number {
    return this.#states.comparisonCount;
  }

  observe(observation: Observation): Broken | undefined {
    const { node, status } = observation;
    const { applied = 0, stateHash } = status;
    if (applied <= 0 || stateHash === undefined || !this.#isAtomic(observation)) return undefined;
    const first = this.#states.earlierReport(applied, node, observation)?.value;
    if (first === undefined || first.status.stateHash === stateHash) return undefined;
    const subject = first.node === node ? `${node} had two` : `${first.node} and ${node} have different`;
    return violationWithFields(
      `${subject} states after index ${applied}`,
      ['applied', 'stateHash'],
      first,
      observation,
    );
  }

  /** A server may read the index and the hash at different instants, so a response counts only if the next repeats it. */
  #isAtomic(observation: Observation): boolean {
    const { node, incarnation, isPrinted, status } = observation;
    if (isPrinted === true) return true;
    const last = this.#lastResponses.get(node);
    this.#lastResponses.set(node, observation);
    return (
      last?.incarnation === incarnation &&
      last.status.applied === status.applied &&
      last.status.stateHash === status.stateHash
    );
  }
}
