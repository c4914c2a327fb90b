/** Turns what a node's `status()` returns into a status of the node contract. */
import type { NodeStatus } from '../contract.ts';
import { describeNonJsonPart } from '../programs/kit/results.ts';
import { UsageError } from './errors.ts';
import { encodeValue } from './values.ts';

const DEFAULTS = { term: 0, logEnd: 0, commit: 0, applied: 0, leader: null };
const asIs = (value: unknown): unknown => value;
const asText = (value: unknown): unknown => (value === null ? null : String(value));
const byPeer = (value: unknown): unknown =>
  value instanceof Map ? Object.fromEntries(value) : value && { ...(value as object) };

/** The fields of the contract, each with its conversion. Any other field is a detail for the cluster view. */
const CONVERSIONS = new Map([
  ...'role leader term logEnd commit applied commitTerm snapshot lastTerm facts logTerms logCommands'
    .split(' ')
    .map((field) => [field, asIs] as const),
  ...['vote', 'commitHash', 'stateHash', 'group'].map((field) => [field, asText] as const),
  ...['matchIndex', 'nextIndex'].map((field) => [field, byPeer] as const),
]);

export function completeStatus(
  given: { readonly [field: string]: unknown },
  hasInvariants: boolean,
): NodeStatus {
  if (hasInvariants) refuseLossyStatus(given);

  const status: Record<string, unknown> = { role: 'peer', ...DEFAULTS };
  const details: Record<string, unknown> = {};
  // The cluster view hides the fields that the node does not report.
  for (const field in DEFAULTS) if (given[field] === undefined) details[field] = null;

  for (const field of Object.keys(given)) {
    const value = given[field];
    if (value === undefined || field === 'details') continue;
    const convert = CONVERSIONS.get(field);
    if (convert !== undefined) status[field] = convert(value);
    else details[field] = typeof value === 'object' ? JSON.stringify(encodeValue(value)) : value;
  }
  status['details'] = Object.assign(details, given['details']);
  return status as unknown as NodeStatus;
}

/** An invariant would hold for lack of anything to see. */
function refuseLossyStatus(given: { readonly [field: string]: unknown }): void {
  if (given instanceof Promise)
    throw new UsageError('status() must not be async; keep its fields in variables');

  const part = describeNonJsonPart(given['facts']);
  if (part?.startsWith('an instance'))
    throw new UsageError(
      `the \`facts\` of a status contain ${part}, which cannot reach an invariant whole; convert it to plain objects and arrays`,
    );
}
