/** The generator for a workload with a single function that takes no argument. */
import type { Invocation } from '../systems/contract.ts';
import type { Generator, WorkloadOptions } from './types.ts';

export class SingleFunctionGenerator implements Generator {
  readonly #invocation: Invocation;

  constructor(f: string, ops: WorkloadOptions['ops']) {
    for (const [other, weight] of Object.entries(ops)) {
      if (other !== f && weight > 0) throw new RangeError(`this workload has no function ${other}`);
    }
    if (!((ops[f] ?? 0) > 0)) throw new RangeError('no function has a weight above 0');
    this.#invocation = { f };
  }

  next(): Invocation {
    return this.#invocation;
  }

  final(): readonly Invocation[] {
    return [this.#invocation];
  }
}
