/** A rule that is a function of the user's: it judges one status, or the step from the node's previous one. */
import { isObject } from '../../../history/json.ts';
import type { Broken } from '../../../systems/contract.ts';
import {
  citeObservation,
  createViolation,
  describeSource,
  withBigintFacts,
  type Observation,
  type GroupRule,
} from './observation.ts';

type StatusFields = { readonly [name: string]: unknown };

/** Returns a description of the violation, or nothing. `previous` is undefined after the node has started. */
export type StatusFunction = (
  status: StatusFields,
  previous: StatusFields | undefined,
  node: string,
) => unknown;

export class FunctionRule implements GroupRule {
  readonly about: string;
  readonly #check: StatusFunction;
  readonly #lastByNode = new Map<string, Observation>();

  constructor(check: StatusFunction, description: string) {
    this.about = description;
    this.#check = check;
  }

  observe(observation: Observation): Broken | undefined {
    const { node, incarnation } = observation;
    const last = this.#lastByNode.get(describeSource(observation));
    this.#lastByNode.set(describeSource(observation), observation);
    const previous = last?.incarnation === incarnation ? last : undefined;
    const violation = this.#check(fieldsOf(observation), previous && fieldsOf(previous), node);
    if (violation === undefined || violation === null) return undefined;
    // `false` could mean either outcome.
    if (typeof violation !== 'string') {
      const resultText = violation instanceof Promise ? 'a promise' : JSON.stringify(violation);
      throw new TypeError(
        `the function returned ${resultText}; expected a description of the violation, or undefined`,
      );
    }
    const steps = previous === undefined ? [observation] : [previous, observation];
    return createViolation(
      `on ${node}, ${violation}`,
      ...steps.map((one) => citeObservation(one, reportedFieldsOf(one))),
    );
  }
}

function fieldsOf(observation: Observation): StatusFields {
  const { leader } = observation.status;
  return { ...reportedFieldsOf(withBigintFacts(observation)), ...(leader !== null && { leader }) };
}

/** Leaves out the `leader` that the harness has derived, which evidence must not attribute to the node. */
function reportedFieldsOf({ status: { facts, leader: _, ...translated } }: Observation): StatusFields {
  return { ...(facts !== undefined && isObject(facts) && facts), ...translated };
}
