/**
 * Maelstrom's `g-counter` and `pn-counter` workloads: a counter replicated on every node. Each client adds integers and
 * reads on its own node. Final reads must include every acknowledged addition.
 */
import { PossibleSums } from '../../checkers/objects/possible-sums.ts';
import type { Completion, Invocation } from '../../systems/contract.ts';
import type { Generator, Random, Workload, WorkloadOptions } from '../types.ts';
import { Weights } from '../weights.ts';
import { translateFunctions } from './wording.ts';

const FUNCTION_WEIGHTS = { add: 1, read: 1 };

export const gCounter = counter('g-counter', 'Maelstrom: a grow-only counter', { from: 0, to: 4 });

export const pnCounter = counter('pn-counter', 'Maelstrom: a counter with increments and decrements', {
  from: -5,
  to: 4,
});

interface Span {
  readonly from: number;
  readonly to: number;
}

function counter(name: string, description: string, deltas: Span): Workload {
  return {
    name,
    about: `${description}; every node must converge on the total`,
    functions: FUNCTION_WEIGHTS,
    defaultKeys: 1,
    checks: ['final-sum', 'answers'],
    ...translateFunctions({ add: 'add-delta', read: 'read-sum' }),
    generator: (options, random) => new SumGenerator(deltas, options, random),
  };
}

class SumGenerator implements Generator {
  readonly takesTurns = true;
  readonly #deltas: Span;
  readonly #weights: Weights;
  readonly #random: Random;
  readonly #possibleSums = new PossibleSums();

  constructor(deltas: Span, { ops }: WorkloadOptions, random: Random) {
    this.#deltas = deltas;
    this.#weights = new Weights(ops, Object.keys(FUNCTION_WEIGHTS));
    this.#random = random;
  }

  next(): Invocation {
    const f = this.#weights.draw(this.#random);
    const { from, to } = this.#deltas;
    return f === 'read' ? { f } : { f, value: from + this.#random.int(to - from + 1) };
  }

  completed({ f, value }: Invocation, { type }: Completion): void {
    if (f === 'add' && typeof value === 'number') this.#possibleSums.add(value, type);
  }

  final(): readonly Invocation[] {
    return [{ f: 'read' }];
  }

  isSettled(_: Invocation, { value }: Completion): boolean {
    return typeof value !== 'number' || this.#possibleSums.includes(value);
  }
}
