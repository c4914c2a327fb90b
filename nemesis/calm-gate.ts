/** Keeps faults out of the calm periods of a run. The lanes ask it before they start a fault, and report each start and end. */

export class CalmGate {
  #healController = new AbortController();
  #period: AbortController | undefined;
  #activeCount = 0;

  /** Aborts when the current period ends. Undefined between periods. */
  get periodSignal(): AbortSignal | undefined {
    return this.#period?.signal;
  }

  /** Aborts when the next period begins. */
  get healSignal(): AbortSignal {
    return this.#healController.signal;
  }

  get hasActiveFaults(): boolean {
    return this.#activeCount > 0;
  }

  /** Begins a period, and asks the lanes to heal their faults. Returns its `periodSignal`. */
  beginPeriod(): AbortSignal {
    this.#period = new AbortController();
    this.#healController.abort('calm');
    return this.#period.signal;
  }

  endPeriod(): void {
    const period = this.#period;
    if (period === undefined) return;
    this.#period = undefined;
    this.#healController = new AbortController();
    period.abort('over');
  }

  /** A fault that cannot wait, such as one of a schedule, ends the period. */
  onFaultStart(): void {
    this.#activeCount++;
    this.endPeriod();
  }

  onFaultEnd(): void {
    this.#activeCount--;
  }
}
