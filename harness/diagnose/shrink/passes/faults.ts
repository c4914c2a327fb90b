/** Passes that remove faults, shorten them, and reduce the nodes and links that they affect. */
import type { Link } from '../../../../nemesis/host.ts';
import { nodeNames, groupBidirectionalLinks, type Plan } from '../../../plan/index.ts';
import { atOccurrence, rotateNodes, replaceFaultEffect, replaceSchedule, type Fault } from '../change.ts';
import type { FailingRun, Pass } from '../failing.ts';
import { minimizeItems, firstFailingCandidate } from './fewer.ts';

/** Duration in ms below which shortening a fault does not help the reader. */
const MIN_DURATION_MS = 10;

const scheduledFaults = ({ schedule }: Plan): readonly Fault[] => schedule ?? [];

export const fewerFaults: Pass = {
  name: 'fewer faults',
  shrink: (from, attempt) => minimizeItems(from, scheduledFaults(from.plan), attempt, replaceSchedule),
};

/** Number of faults to try alone. */
const MAX_FAULTS_TRIED_ALONE = 6;

/** Tries the longest faults alone, which for a failure with one cause takes fewer runs than halving the list. */
export const singleFault: Pass = {
  name: 'a single fault',
  async shrink(from, attempt) {
    const { plan } = from;
    if (scheduledFaults(plan).length < 2) return from;
    const longest = scheduledFaults(plan).toSorted((a, b) => b.until - b.at - (a.until - a.at));
    const candidates = longest
      .slice(0, MAX_FAULTS_TRIED_ALONE)
      .map((fault) => replaceSchedule(plan, [fault]));
    return (await firstFailingCandidate(from, candidates, attempt)) ?? from;
  },
};

/** Above this number of faults, `moveFaultPass` would need too many runs. */
const MAX_FAULTS_TO_MOVE = 3;

/**
 * Tries each fault alone on other nodes. An earlier fault is often needed only because it moved a role, such as the
 * leader's, to the node that a later fault hits.
 */
export const moveFaultPass: Pass = {
  name: 'a single fault on another node',
  async shrink(from, attempt) {
    const { plan } = from;
    if (scheduledFaults(plan).length < 2 || scheduledFaults(plan).length > MAX_FAULTS_TO_MOVE) return from;
    const nodes = nodeNames(plan);
    const candidates = scheduledFaults(plan)
      .toReversed()
      .flatMap((fault) => nodes.map((_, shift) => replaceSchedule(plan, [rotateNodes(fault, nodes, shift)])));
    return (await firstFailingCandidate(from, candidates, attempt)) ?? from;
  },
};

export const shorterFaults: Pass = {
  name: 'shorter faults',
  shrink: (from, attempt) =>
    shrinkEachFault(from, async (best, index) => {
      for (;;) {
        const fault = scheduledFaults(best.plan)[index]!;
        const length = fault.until - fault.at;
        if (length <= MIN_DURATION_MS) return best;
        const lengths = [MIN_DURATION_MS, length / 4, length / 2, length * 0.75].filter(
          (ms) => ms < length - 1,
        );
        const candidates = lengths.map((ms) =>
          replaceFaultAt(best.plan, index, { ...fault, until: fault.at + Math.ceil(ms) }),
        );
        const shorter = await firstFailingCandidate(best, candidates, attempt);
        if (shorter === undefined) return best;
        best = shorter;
      }
    }),
};

/** A fault that waits for the ninth reply needs nine operations, of which eight may have no other purpose. */
export const earlierMoments: Pass = {
  name: 'earlier moments',
  shrink: (from, attempt) =>
    shrinkEachFault(from, async (best, index) => {
      for (;;) {
        const fault = scheduledFaults(best.plan)[index]!;
        const nth = fault.on?.nth ?? 1;
        const candidates = [...new Set([1, Math.ceil(nth / 2)])]
          .filter((earlier) => earlier < nth)
          .map((earlier) => replaceFaultAt(best.plan, index, atOccurrence(fault, earlier)));
        const failing = await firstFailingCandidate(best, candidates, attempt);
        if (failing === undefined) return best;
        best = failing;
      }
    }),
};

/** Minimizes each fault's targets: nodes, or links (first in bidirectional pairs, then individually). */
export const simplerFaults: Pass = {
  name: 'simpler faults',
  shrink: (from, attempt) =>
    shrinkEachFault(from, async (best, index) => {
      const { effect } = scheduledFaults(best.plan)[index]!;
      if (!('links' in effect)) {
        if (!('nodes' in effect)) return best;
        return minimizeItems(
          best,
          effect.nodes,
          attempt,
          (plan, nodes) => replaceEffectAt(plan, index, { ...effect, nodes }),
          AT_LEAST_ONE_TARGET,
        );
      }
      const put = (plan: Plan, links: readonly Link[]): Plan =>
        replaceEffectAt(plan, index, { ...effect, links });
      const pairs = await minimizeItems(
        best,
        groupBidirectionalLinks(effect.links),
        attempt,
        (plan, keptItems) => put(plan, keptItems.flat()),
        AT_LEAST_ONE_TARGET,
      );
      const left = scheduledFaults(pairs.plan)[index]!.effect;
      return 'links' in left ? minimizeItems(pairs, left.links, attempt, put, AT_LEAST_ONE_TARGET) : pairs;
    }),
};

/** A fault needs at least one target. */
const AT_LEAST_ONE_TARGET = { atLeast: 1 };

/** Applies `shrink` to each fault from last to first, passing on the best result so far. */
async function shrinkEachFault(
  from: FailingRun,
  shrink: (best: FailingRun, index: number) => Promise<FailingRun>,
): Promise<FailingRun> {
  let best = from;
  for (let index = scheduledFaults(from.plan).length - 1; index >= 0; index--)
    best = await shrink(best, index);
  return best;
}

function replaceFaultAt(plan: Plan, index: number, fault: Fault): Plan {
  return replaceSchedule(
    plan,
    scheduledFaults(plan).map((other, at) => (at === index ? fault : other)),
  );
}

function replaceEffectAt(plan: Plan, index: number, effect: Fault['effect']): Plan {
  return replaceFaultAt(plan, index, replaceFaultEffect(scheduledFaults(plan)[index]!, effect));
}
