/**
 * The statuses of an external program, as its invariants see them. Nodes are observed at different instants, and a
 * response may be recorded after a line that the node printed later. So two observations have a known order only if
 * they belong to one series.
 */
import type { Json } from '../../../history/op.ts';
import type { Broken, Invariant, NodeSample, ProgramStatus } from '../../../systems/contract.ts';
import { mapWideIntegers, toExactJson, type ExactNumber } from './exact-numbers.ts';
import type { NumberField, PeerField } from './fields.ts';

type ExactStatus = Omit<ProgramStatus, NumberField | PeerField | 'exact'> & {
  readonly [Field in NumberField]?: ExactNumber;
} & { readonly [Field in PeerField]?: { readonly [peer: string]: ExactNumber } };

export interface Observation extends Omit<NodeSample, 'status'> {
  readonly status: ExactStatus;
  readonly incarnation: number;
}

/** An invariant over the observations of one replica group. */
export interface GroupRule extends Pick<Invariant, 'about'> {
  readonly compared?: Invariant['compared'] | undefined;
  observe(observation: Observation): Broken | undefined;
  /** Returns what the statuses lacked, if the rule has had nothing to check. */
  missingEvidence?(): string | undefined;
}

/** An observation as the evidence of a violation cites it. */
export type CitedObservation = {
  readonly node: string;
  readonly time: number;
  readonly index: number;
  readonly incarnation: number;
  readonly isPrinted: boolean;
  /** The fields that matter to the violation. */
  readonly fields: { readonly [name: string]: Json };
};

/** Returns undefined if the node did not respond, or if the host does not know which start of the node responded. */
export function observationOf(sample: NodeSample): Observation | undefined {
  const { status, incarnation } = sample;
  if (status === undefined || incarnation === undefined) return undefined;
  const { exact, ...rounded } = status;
  const wide = exact && (mapWideIntegers(exact, BigInt) as Partial<ExactStatus>);
  return { ...sample, incarnation, status: { ...rounded, ...wide } };
}

/** Returns the observation as a user's module gets it, with the wide integers of its facts as bigints too. */
export function withBigintFacts(observation: Observation): Observation {
  const { status } = observation;
  if (status.facts === undefined || !JSON.stringify(status.facts).includes('"#int"')) return observation;
  return { ...observation, status: { ...status, facts: mapWideIntegers(status.facts, BigInt) as Json } };
}

/** Names the node's responses, or its printed lines. */
export function describeSource({ node, isPrinted }: Observation): string {
  return `${node} ${isPrinted === true}`;
}

export function citeObservation(
  { node, time, index, incarnation, isPrinted = false }: Observation,
  fields: { readonly [name: string]: unknown },
): CitedObservation {
  return {
    node,
    time,
    index,
    incarnation,
    isPrinted,
    fields: toExactJson(fields) as CitedObservation['fields'],
  };
}

/** Reports a violation that cites the role, the term and the given fields of each observation. */
export function violationWithFields(
  description: string,
  names: readonly (keyof ExactStatus)[],
  ...observations: readonly Observation[]
): Broken {
  const cited = [...new Set(observations)].map((one) =>
    citeObservation(
      one,
      Object.fromEntries((['role', 'term', ...names] as const).map((name) => [name, one.status[name]])),
    ),
  );
  return createViolation(description, ...cited);
}

export function createViolation(description: string, ...observations: readonly CitedObservation[]): Broken {
  return {
    what: description,
    nodes: [...new Set(observations.map(({ node }) => node))],
    evidence: { observations },
  };
}
