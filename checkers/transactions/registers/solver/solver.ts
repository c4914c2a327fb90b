/**
 * Finds a topological order that satisfies a set of choices, by conflict-driven clause learning with acyclicity as the
 * theory (as in MonoSAT and VeriStrong). Each option of a choice is a variable that adds edges when true. The solver decides
 * only choices that its current order violates.
 *
 * A literal is `2 * variable` if positive and `2 * variable + 1` if negative.
 */
import type { Budget } from '../../../budget.ts';
import type { Graph } from '../../graph.ts';
import type { NodeOrder } from '../order.ts';
import { AcyclicGraph } from './acyclic-graph.ts';

/** At least one option must hold. */
export interface Choice {
  /** Identifies the choice across calls to `violated`. */
  readonly id: number;
  /** Each option lists edges as `from, to, from, to, …`. */
  readonly options: readonly (readonly number[])[];
}

export interface ChoiceSource<C extends Choice> {
  /** Returns choices that the order violates; none if the order is a solution. */
  findViolatedChoices(positions: Int32Array): C[];
  /** Called for each node whose position may have changed. */
  onNodeMoved(node: number): void;
}

/** A clause with its justification: a choice, a cycle through these nodes, or resolution of earlier clauses. */
export interface Clause<C> {
  readonly literals: number[];
  readonly choice?: C;
  readonly cycle?: readonly number[];
  readonly premises?: readonly Clause<C>[];
}

export type Solution<C> =
  | { readonly ordering: NodeOrder }
  /** `contradiction` is the empty clause. `options` has the edges of each variable. */
  | { readonly contradiction: Clause<C>; readonly options: readonly (readonly number[])[] };

export function solve<C extends Choice>(
  graph: Graph,
  ordering: NodeOrder,
  source: ChoiceSource<C>,
  budget: Budget,
): Solution<C> {
  return new Solver(graph, ordering, source, budget).run();
}

const UNASSIGNED = 0;
const TRUE = 1;
const FALSE = 2;

class Solver<C extends Choice> {
  readonly #graph: AcyclicGraph;
  readonly #source: ChoiceSource<C>;
  readonly #budget: Budget;
  /** By choice id: the variable of its first option. */
  readonly #firstVariables = new Map<number, number>();
  /** By variable. The reason of an assignment at level 0 is a unit clause. */
  readonly #optionsByVariable: (readonly number[])[] = [];
  readonly #levels: number[] = [];
  readonly #reasons: (Clause<C> | undefined)[] = [];
  /** By literal: its value, and the clauses that watch it. */
  readonly #values: number[] = [];
  readonly #watches: (Clause<C>[] | undefined)[] = [];
  readonly #trail: number[] = [];
  #propagatedCount = 0;
  /** By decision: the length of the trail and the number of added edges before it. */
  readonly #decisions: { readonly trail: number; readonly edges: number }[] = [];
  #pendingChoices: C[] = [];
  #allocatedBytes = 0;

  constructor(graph: Graph, ordering: NodeOrder, source: ChoiceSource<C>, budget: Budget) {
    this.#graph = new AcyclicGraph(graph, ordering, budget, (node) => source.onNodeMoved(node));
    this.#source = source;
    this.#budget = budget;
  }

  run(): Solution<C> {
    for (;;) {
      let conflict = this.#propagate();
      if (conflict === undefined) {
        const choice = this.#nextViolated();
        if (choice === undefined) return { ordering: this.#graph.ordering };
        conflict = this.#decideOption(choice);
        if (conflict === undefined) continue;
      }
      if (this.#decisions.length === 0)
        return { contradiction: this.#resolveWithUnits(conflict, []), options: this.#optionsByVariable };
      this.#learnFromConflict(conflict);
    }
  }

  #nextViolated(): C | undefined {
    const { positions } = this.#graph.ordering;
    for (;;) {
      // A choice stays pending until it is satisfied, because its decision may be undone.
      for (; this.#pendingChoices.length > 0; this.#pendingChoices.pop()) {
        const choice = this.#pendingChoices.at(-1)!;
        this.#budget.spend(10 * choice.options.length);
        if (choice.options.every((edges) => this.#backwardDistance(edges) > 0)) return choice;
      }
      const startOf = ({ options }: C): number => positions[options[0]?.[1] ?? 0]!;
      this.#pendingChoices = this.#source
        .findViolatedChoices(positions)
        .sort((a, b) => startOf(b) - startOf(a));
      this.#budget.spend(100 * this.#pendingChoices.length);
      if (this.#pendingChoices.length === 0) return undefined;
    }
  }

  /** How far the edges lead backward in the current order; 0 if the order satisfies them. */
  #backwardDistance(edges: readonly number[]): number {
    const { positions } = this.#graph.ordering;
    let maxDistance = 0;
    for (let at = 0; at < edges.length; at += 2)
      maxDistance = Math.max(maxDistance, positions[edges[at]!]! - positions[edges[at + 1]!]!);
    return maxDistance;
  }

  /** Takes the open option that changes the order least. Returns a conflict if the choice has no options. */
  #decideOption(choice: C): Clause<C> | undefined {
    let first = this.#firstVariables.get(choice.id);
    if (first === undefined) {
      first = this.#optionsByVariable.length;
      const clause = this.#addChoice(choice);
      if (clause.literals.length < 2) {
        this.#backtrack(0);
        if (clause.literals.length === 0) return clause;
        this.#assignLiteral(clause.literals[0]!, clause);
        return undefined;
      }
    }
    let best = -1;
    let least = Infinity;
    for (let variable = first; variable < first + choice.options.length; variable++) {
      if (this.#values[2 * variable] !== UNASSIGNED) continue;
      const displacement = this.#backwardDistance(this.#optionsByVariable[variable]!);
      if (displacement < least) {
        best = variable;
        least = displacement;
      }
    }
    this.#decisions.push({ trail: this.#trail.length, edges: this.#graph.size });
    this.#assignLiteral(2 * best, undefined);
    return undefined;
  }

  #addChoice(choice: C): Clause<C> {
    this.#firstVariables.set(choice.id, this.#optionsByVariable.length);
    const literals = choice.options.map((edges) => {
      this.#values.push(UNASSIGNED, UNASSIGNED);
      this.#watches.push(undefined, undefined);
      this.#levels.push(0);
      this.#reasons.push(undefined);
      return 2 * (this.#optionsByVariable.push(edges) - 1);
    });
    this.#chargeMemory(500 + 300 * literals.length);
    return this.#watchClause({ literals, choice });
  }

  #chargeMemory(bytes: number): void {
    this.#budget.spend(bytes / 4);
    this.#budget.checkMemory((this.#allocatedBytes += bytes));
  }

  #watchClause(clause: Clause<C>): Clause<C> {
    if (clause.literals.length < 2) return clause;
    (this.#watches[clause.literals[0]!] ??= []).push(clause);
    (this.#watches[clause.literals[1]!] ??= []).push(clause);
    return clause;
  }

  #assignLiteral(literal: number, reason: Clause<C> | undefined): void {
    const level = this.#decisions.length;
    this.#values[literal] = TRUE;
    this.#values[literal ^ 1] = FALSE;
    this.#levels[literal >> 1] = level;
    this.#reasons[literal >> 1] = level === 0 ? this.#resolveWithUnits(reason!, [literal]) : reason;
    this.#trail.push(literal);
  }

  /** Derives the clause `keptLiterals` from a clause whose other literals are false at level 0. */
  #resolveWithUnits(clause: Clause<C>, keptLiterals: number[]): Clause<C> {
    const removed = clause.literals.filter((literal) => !keptLiterals.includes(literal));
    if (removed.length === 0) return clause;
    return {
      literals: keptLiterals,
      premises: [clause, ...removed.map((literal) => this.#reasons[literal >> 1]!)],
    };
  }

  /** Returns a clause that the assignment falsifies, if one arises. */
  #propagate(): Clause<C> | undefined {
    while (this.#propagatedCount < this.#trail.length) {
      const literal = this.#trail[this.#propagatedCount++]!;
      const conflict =
        this.#visitWatches(literal ^ 1) ?? ((literal & 1) === 0 ? this.#addEdges(literal) : undefined);
      if (conflict !== undefined) return conflict;
    }
    return undefined;
  }

  #addEdges(literal: number): Clause<C> | undefined {
    const edges = this.#optionsByVariable[literal >> 1]!;
    for (let at = 0; at < edges.length; at += 2) {
      const cycle = this.#graph.add(edges[at]!, edges[at + 1]!, literal ^ 1);
      if (cycle === undefined) continue;
      this.#chargeMemory(300 + 8 * cycle.nodes.length);
      return { literals: [...new Set(cycle.labels)], cycle: cycle.nodes };
    }
    return undefined;
  }

  #visitWatches(falsified: number): Clause<C> | undefined {
    const clauses = this.#watches[falsified] ?? [];
    const values = this.#values;
    this.#budget.spend(20 + 5 * clauses.length);
    for (let at = clauses.length - 1; at >= 0; at--) {
      const clause = clauses[at]!;
      const { literals } = clause;
      const other = literals[0] === falsified ? literals[1]! : literals[0]!;
      if (values[other] === TRUE) continue;
      let next = 2;
      while (next < literals.length && values[literals[next]!] === FALSE) next++;
      if (next === literals.length) {
        if (values[other] === FALSE) return clause;
        this.#assignLiteral(other, clause);
        continue;
      }
      literals[0] = other;
      literals[1] = literals[next]!;
      literals[next] = falsified;
      (this.#watches[literals[1]] ??= []).push(clause);
      clauses[at] = clauses.at(-1)!;
      clauses.pop();
    }
    return undefined;
  }

  /** Resolves the conflict up to the first unique implication point, and jumps back to where the result propagates. */
  #learnFromConflict(conflict: Clause<C>): void {
    const levels = this.#levels;
    const premises = [conflict];
    const seen = new Set<number>();
    const earlier: number[] = [];
    let open = 0;
    let at = this.#trail.length;
    for (let clause = conflict; ; premises.push(clause)) {
      this.#budget.spend(10 * clause.literals.length);
      for (const literal of clause.literals) {
        const variable = literal >> 1;
        if (seen.has(variable)) continue;
        seen.add(variable);
        if (levels[variable] === this.#decisions.length) open++;
        else if (levels[variable] === 0) premises.push(this.#reasons[variable]!);
        else earlier.push(literal);
      }
      do at--;
      while (!seen.has(this.#trail[at]! >> 1));
      if (--open === 0) break;
      clause = this.#reasons[this.#trail[at]! >> 1]!;
    }
    earlier.sort((a, b) => levels[b >> 1]! - levels[a >> 1]!);
    const asserted = this.#trail[at]! ^ 1;
    this.#backtrack(earlier.length === 0 ? 0 : levels[earlier[0]! >> 1]!);
    this.#chargeMemory(200 + 8 * (earlier.length + premises.length));
    this.#assignLiteral(asserted, this.#watchClause({ literals: [asserted, ...earlier], premises }));
  }

  #backtrack(level: number): void {
    const decision = this.#decisions[level];
    if (decision === undefined) return;
    for (const literal of this.#trail.splice(decision.trail))
      this.#values[literal] = this.#values[literal ^ 1] = UNASSIGNED;
    this.#propagatedCount = decision.trail;
    this.#graph.truncate(decision.edges);
    this.#decisions.length = level;
  }
}
