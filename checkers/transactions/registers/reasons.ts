/** Reconstructs why one write preceded another, from the edges that the graph had before the deduction. */
import type { Budget } from '../../budget.ts';
import { SESSION_EDGE, TIME_EDGE } from '../graph.ts';
import {
  BEGIN_COMMIT_EDGE,
  RULE_ASSUMED,
  type Constraints,
  RULE_DIRECT_SUCCESSOR,
  RULE_NO_CONCURRENT_WRITERS,
} from './constraints.ts';
import { visibilityEdgeKinds } from './visibility.ts';

export type OrderingReason =
  /** `reader` read the later version, and `path` leads to it from the earlier writer. */
  | { readonly kind: 'seen'; readonly reader: number; readonly path: readonly number[] }
  /** `path` leads from the begin of the earlier writer to the commit of the later writer. */
  | { readonly kind: 'overlap'; readonly path: readonly number[] }
  /** The earlier writer replaced `version`, and `path` leads from the writer of `version` to the later writer. */
  | { readonly kind: 'next'; readonly version: number; readonly path: readonly number[] }
  | { readonly kind: 'assumed' };

/** Returns the reason for the edge at `place`, which leads from the writer of `earlier` to the writer of `later`. */
export function findOrderingReason(
  constraints: Constraints,
  place: number,
  earlier: number,
  later: number,
  budget?: Budget,
): OrderingReason {
  const { graph, versions, history } = constraints;
  const limit = graph.edgeInsertionIndexAt(place);
  const path = (start: number, targets: readonly number[]): readonly number[] => {
    const found = findPathToTargets(constraints, start, targets, limit, budget);
    if (found === undefined) throw new Error('a deduced order of writes has no justification');
    return found;
  };
  const rule = constraints.ruleOf(limit);
  if (rule === RULE_ASSUMED) return { kind: 'assumed' };
  if (rule === RULE_NO_CONCURRENT_WRITERS)
    return {
      kind: 'overlap',
      path: path(constraints.writerBeginNode(earlier), [constraints.writerCommitNode(later)]),
    };
  if (rule === RULE_DIRECT_SUCCESSOR) {
    const version = history.chains.previous[earlier]!;
    if (history.writers[version]! < 0) return { kind: 'next', version, path: [] };
    return {
      kind: 'next',
      version,
      path: path(constraints.writerCommitNode(version), [constraints.writerBeginNode(later)]),
    };
  }
  const { readers, updaters } = versions.allVersions[later]!;
  const others = [...readers, ...updaters].filter((reader) => reader !== history.writers[earlier]);
  const seen = path(
    constraints.writerCommitNode(earlier),
    others.map((reader) => constraints.transactionBeginNode(reader)),
  );
  return { kind: 'seen', reader: constraints.transactionOf(graph.edgeTargetAt(seen.at(-1)!)), path: seen };
}

/**
 * Returns a short path to one of `targets`, as indexes into the adjacency arrays, using only edges added before the
 * edge `limit`. Prefers a path without deduced edges, because each of those needs a proof of its own.
 */
export function findPathToTargets(
  constraints: Constraints,
  start: number,
  targets: readonly number[],
  limit: number,
  budget?: Budget,
): readonly number[] | undefined {
  const targetSet = new Set(targets);
  if (targetSet.has(start)) return [];
  const direct = shortestPath(
    constraints,
    start,
    targetSet,
    Math.min(limit, constraints.givenEdgeCount),
    budget,
  );
  return direct ?? shortestPath(constraints, start, targetSet, limit, budget);
}

/** A node, and how a path has reached it. */
interface Visit {
  readonly node: number;
  /** `SESSION_EDGE` or `TIME_EDGE` if the last step can go on along further edges of that kind, and otherwise 0. */
  readonly order: number;
  readonly place: number;
  readonly previous: Visit | undefined;
}

/** Counts steps as an explanation does: a series of edges in one session or in real time is one step. */
function shortestPath(
  constraints: Constraints,
  start: number,
  targetSet: ReadonlySet<number>,
  limit: number,
  budget: Budget | undefined,
): readonly number[] | undefined {
  const { graph, positions } = constraints;
  const rows = graph.edgeOffsets();
  const kinds = visibilityEdgeKinds(constraints);
  let end = 0;
  for (const target of targetSet) end = Math.max(end, positions?.[target] ?? 0);

  const visitedByOrder = new Map([0, SESSION_EDGE, TIME_EDGE].map((order) => [order, new Set<number>()]));
  for (
    let visits: Visit[] = [{ node: start, order: 0, place: -1, previous: undefined }];
    visits.length > 0;
  ) {
    const oneStepFurther: Visit[] = [];
    // The loop also takes the visits that it appends.
    for (const visit of visits) {
      const { node } = visit;
      if (targetSet.has(node)) return pathTo(visit);
      const visited = visitedByOrder.get(visit.order)!;
      if (visited.has(node)) continue;
      visited.add(node);

      budget?.spend(20 + 3 * (rows[node + 1]! - rows[node]!));
      for (let place = rows[node]!; place < rows[node + 1]!; place++) {
        const target = graph.edgeTargetAt(place);
        const kind = graph.edgeKindAt(place);
        if ((positions?.[target] ?? 0) > end || (kind & kinds) === 0) continue;
        if (graph.edgeInsertionIndexAt(place) >= limit) continue;
        const isSameStep =
          kind === visit.order || kind === BEGIN_COMMIT_EDGE || constraints.transactionOf(node) < 0;
        const order = isSameStep ? visit.order : kind & (SESSION_EDGE | TIME_EDGE);
        (isSameStep ? visits : oneStepFurther).push({ node: target, order, place, previous: visit });
      }
    }
    visits = oneStepFurther;
  }
  return undefined;
}

function pathTo(last: Visit): readonly number[] {
  const places: number[] = [];
  for (let visit = last; visit.previous !== undefined; visit = visit.previous) places.push(visit.place);
  return places.reverse();
}
