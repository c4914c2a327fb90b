/**
 * The statuses of an external program, as its invariants see them. Nodes are observed at different instants, and a
 * response may be recorded after a line that the node printed later. So two observations have a known order only if
 * they belong to one series.
 */
import type { Json } from '../../../history/op.ts';
import type { Broken, Invariant, NodeSample } from '../../../systems/contract.ts';

export interface Observation extends NodeSample {
  readonly status: NonNullable<NodeSample['status']>;
  readonly incarnation: number;
}

/** An invariant over the observations of one replica group. */
export interface GroupRule extends Pick<Invariant, 'about' | 'compared'> {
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

/** Returns false if the node did not respond, or if the host does not know which start of the node responded. */
export function isObservation(sample: NodeSample): sample is Observation {
  return sample.status !== undefined && sample.incarnation !== undefined;
}

/** Names the node's responses, or its printed lines. */
export function describeSource({ node, isPrinted }: Observation): string {
  return `${node} ${isPrinted === true}`;
}

export function citeObservation(
  { node, time, index, incarnation, isPrinted = false }: Observation,
  fields: { readonly [name: string]: Json | undefined },
): CitedObservation {
  const present = Object.entries(fields).filter(([, value]) => value !== undefined);
  return {
    node,
    time,
    index,
    incarnation,
    isPrinted,
    fields: Object.fromEntries(present) as CitedObservation['fields'],
  };
}

export function createViolation(description: string, ...observations: readonly CitedObservation[]): Broken {
  return {
    what: description,
    nodes: [...new Set(observations.map(({ node }) => node))],
    evidence: { observations },
  };
}

/** Some programs report numbers as strings. */
export function parseNumber(json: Json | undefined): number | undefined {
  const number = typeof json === 'string' && json.trim() !== '' ? Number(json) : json;
  return typeof number === 'number' && Number.isFinite(number) ? number : undefined;
}
