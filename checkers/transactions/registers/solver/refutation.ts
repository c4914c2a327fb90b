/** Verifies the solver's claim that no order exists, without using any of the solver's state. */
import type { Budget } from '../../../budget.ts';
import type { Graph } from '../../graph.ts';
import type { Choice, Clause } from './solver.ts';

/** What a refutation depends on. */
export interface UnsatCore<C> {
  readonly choices: readonly C[];
  /** The places of the graph's edges that the cycles use, as paths. */
  readonly paths: readonly (readonly number[])[];
}

/** Throws if a clause does not follow from its justification. */
export function verifyRefutation<C extends Choice>(
  graph: Graph,
  contradiction: Clause<C>,
  options: readonly (readonly number[])[],
  budget: Budget,
): UnsatCore<C> {
  const choices: C[] = [];
  const paths: (readonly number[])[] = [];
  const clauses = new Set([contradiction]);
  let isSound = contradiction.literals.length === 0;
  for (const { literals, choice, cycle, premises = [] } of clauses) {
    budget.spend(100);
    if (choice !== undefined) {
      choices.push(choice);
      const offeredOptions = new Set(
        literals.map((literal) => ((literal & 1) === 0 ? String(options[literal >> 1]) : '')),
      );
      isSound &&= choice.options.every((edges) => offeredOptions.has(String(edges)));
    } else if (cycle !== undefined) {
      const assumed = literals.flatMap((literal) => ((literal & 1) === 1 ? options[literal >> 1]! : []));
      const found = pathsOf(graph, cycle, assumed);
      isSound &&= found !== undefined;
      paths.push(...(found ?? []));
    } else {
      isSound &&= followsByPropagation(literals, premises, budget);
      for (const premise of premises) clauses.add(premise);
    }
  }
  if (!isSound) throw new Error('the refutation of a level failed verification');
  return { choices, paths };
}

/** Splits a cycle at its assumed edges. Returns undefined if an edge is neither assumed nor in the graph. */
function pathsOf(graph: Graph, cycle: readonly number[], assumed: readonly number[]): number[][] | undefined {
  const rows = graph.edgeOffsets();
  const paths: number[][] = [[]];
  for (const [at, from] of cycle.entries()) {
    const to = cycle[(at + 1) % cycle.length]!;
    if (assumed.some((node, index) => index % 2 === 0 && node === from && assumed[index + 1] === to)) {
      paths.push([]);
      continue;
    }
    let place = rows[from]!;
    while (place < rows[from + 1]! && graph.edgeTargetAt(place) !== to) place++;
    if (place === rows[from + 1]) return undefined;
    paths.at(-1)!.push(place);
  }
  return paths;
}

/** Reverse unit propagation: assuming that all `literals` are false must falsify a premise. */
function followsByPropagation<C>(
  literals: readonly number[],
  premises: readonly Clause<C>[],
  budget: Budget,
): boolean {
  const falsified = new Set(literals);
  for (let before = -1; falsified.size > before;) {
    before = falsified.size;
    for (const premise of premises.toReversed()) {
      budget.spend(10 * premise.literals.length);
      const open = premise.literals.filter((literal) => !falsified.has(literal));
      if (open.length === 0) return true;
      if (open.length === 1) falsified.add(open[0]! ^ 1);
    }
  }
  return false;
}
