/**
 * Describes the circumstances of a violation on the nodes that responded: faults that were active during the
 * counterexample, and nodes that still considered themselves leader after being replaced. Coincidence does not prove
 * causation, and the sentences do not claim a cause.
 */
import type { CounterexampleDetails } from '../../../checkers/linearizable/linearizable.ts';
import { faultSentences } from '../../../checkers/run/fault-sentences.ts';
import type { ViolationContext } from './violation-context.ts';
import { formatNsAsSeconds } from './phrases.ts';

/** Maximum age of a node status that is still considered current, in ns. */
const MAX_STATUS_AGE_NS = 1e9;

export interface FaultContext {
  readonly sentences: readonly string[];
  /** Whether a node that responded claimed to be leader while another node claimed to lead a later term. */
  readonly isSplitBrain: boolean;
}

export function faultContextOf(
  { operations, blocked }: CounterexampleDetails,
  violationContext: ViolationContext,
  leaderRole: string | undefined,
): FaultContext {
  const last = operations.find(({ invoke }) => invoke === blocked)!;
  const until = last.completed ?? last.invoked;
  const nodes = [...new Set(operations.flatMap(({ node }) => node ?? []))];
  const faults = faultSentences(violationContext.faults, {
    from: operations.reduce((first, { invoke }) => Math.min(first, invoke), Infinity),
    completionIndex: last.complete ?? last.invoke,
    answeredBy: last.node ?? undefined,
    nodes,
  });
  const split =
    leaderRole === undefined ? undefined : describeSplitBrain(until, nodes, violationContext, leaderRole);
  return {
    sentences: [...faults, ...(split === undefined ? [] : [split])],
    isSplitBrain: split !== undefined,
  };
}

/** Describes two simultaneous leaders with different terms, if the stale leader is among `nodes`. */
function describeSplitBrain(
  time: number,
  nodes: readonly string[],
  violationContext: ViolationContext,
  role: string,
): string | undefined {
  const leading = [...violationContext.reportedRolesAt(time, MAX_STATUS_AGE_NS)].filter(
    ([, belief]) => belief.role === role,
  );
  const [newest, ...older] = leading.sort(([, a], [, b]) => b.term - a.term);
  const stale = older.find(([node, { term }]) => nodes.includes(node) && term < newest![1].term);
  if (newest === undefined || stale === undefined) return undefined;
  return `${stale[0]} still reported itself as ${role} of term ${stale[1].term} at ${formatNsAsSeconds(stale[1].time)}, when ${newest[0]} was ${role} of term ${newest[1].term}.`;
}
