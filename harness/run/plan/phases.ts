/** Measures the three phases of a run: starting the system, the load with its faults, and the ending with its checks. */

export const PHASES = ['starting', 'faults', 'ending'] as const;
export type Phase = (typeof PHASES)[number];
export type ByPhase = { readonly [phase in Phase]: number };

export interface PhaseCosts {
  /** Real time, which differs from one run to the next. */
  readonly ms: ByPhase;
  /** The tracer's steps, which repeat. Absent on other hosts. */
  readonly steps?: ByPhase;
  /** The steps that prepared the copy from which the run has started. */
  readonly preparationSteps?: number | undefined;
}

export class PhaseClock {
  preparationSteps: number | undefined;
  readonly #start = performance.now();
  readonly #entered = new Map<Phase, { readonly ms: number; readonly steps: number | undefined }>();

  /** `steps` is the number of the tracer's steps so far. */
  readonly enter = (phase: Phase, steps?: number): void =>
    void this.#entered.set(phase, { ms: performance.now() - this.#start, steps });

  finish(steps?: number): PhaseCosts {
    const split = (measure: 'ms' | 'steps', total: number): ByPhase => {
      const ending = this.#entered.get('ending')?.[measure] ?? total;
      const starting = this.#entered.get('faults')?.[measure] ?? ending;
      return { starting, faults: ending - starting, ending: total - ending };
    };
    return {
      ms: split('ms', performance.now() - this.#start),
      ...(steps !== undefined && { steps: split('steps', steps), preparationSteps: this.preparationSteps }),
    };
  }
}
