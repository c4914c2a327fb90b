/** The interval between the operations that prove a wrong result, at which `why` starts. */
import { formatValue } from '../../../history/notation.ts';
import type { Json } from '../../../history/op.ts';
import { elideMiddle } from '../../../platform/text/text.ts';
import type { ProofInterval, WhySpan } from '../../store/why.ts';
import {
  failureTimeOf,
  proofOperations,
  type CheckedHistory,
  type CitedOperation,
  type SoughtFinding,
} from '../recording/proof.ts';
import { startedFaults } from '../trace/recorded.ts';

/** An operation that had completed this many ns before the last two began only sets the scene, as by writing the first value. */
const CONTEXT_NS = 20e6;
const MAX_OPERATIONS = 8;
const MAX_VALUE_LENGTH = 60;

const excerpt = (value: Json): string => elideMiddle(formatValue(value), MAX_VALUE_LENGTH);

/** Returns undefined if the check cites no operation. */
export function findProofInterval(
  run: CheckedHistory,
  finding: SoughtFinding,
): Omit<ProofInterval, keyof WhySpan> | undefined {
  const proof = proofOperations(run, finding).slice(-MAX_OPERATIONS);
  const anchor = anchorOf(proof);
  if (anchor === undefined) return undefined;
  const endOf = ({ invocation, completion = invocation }: CitedOperation): number => completion.time;
  const from = proof.find((one) => endOf(one) >= anchor.invocation.time - CONTEXT_NS)!.invocation.time;
  // A lost write has no second operation: it vanished at some time before the final reads.
  const isOneSided =
    proof.every(({ invocation }) => invocation.f === anchor.invocation.f) &&
    finding.checker !== 'transactions';
  const until = isOneSided ? failureTimeOf(run, finding) : Math.max(...proof.map(endOf));
  return {
    from: from / 1e6,
    until: until / 1e6,
    operations: proof.map(describeOperation),
    faults: startedFaults(run.history)
      .map(({ fault }) => fault)
      .filter((fault) => fault.from < from && (fault.endTime ?? Infinity) > from)
      .map(({ name, description = '' }) => `${name} ${description}`.trim()),
  };
}

/**
 * Returns the operation before the one that shows the wrong result. If two keys have each lost a write, the proof ends with
 * a final read of each. Nothing happened between those reads, so they count as one.
 */
function anchorOf(proof: readonly CitedOperation[]): CitedOperation | undefined {
  const last = proof.at(-1)?.invocation;
  const isBesideLast = ({ invocation }: CitedOperation): boolean =>
    invocation === last || (invocation.f === last!.f && invocation.key !== last!.key);
  return proof.findLast((one) => !isBesideLast(one)) ?? proof.slice(-2)[0];
}

function describeOperation({ invocation, completion }: CitedOperation): ProofInterval['operations'][number] {
  const { index, f, key, value = null, time } = invocation;
  const request = [f, key, value !== null && excerpt(value)].filter(Boolean).join(' ');
  const returned = excerpt(completion?.value ?? null);
  const hasResult = value === null || (completion?.value !== undefined && returned !== excerpt(value));
  const result = completion?.type === 'ok' ? (hasResult ? returned : 'ok') : (completion?.error ?? '?');
  return {
    text: `op ${index}: ${request} → ${result}`,
    node: completion?.node,
    from: time / 1e6,
    until: completion && completion.time / 1e6,
  };
}
