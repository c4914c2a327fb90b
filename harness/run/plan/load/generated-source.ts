/**
 * Issues operations from a workload's generator at a fixed rate.
 *
 * Operation k is due at the absolute time k / rate, so the rate does not drift. If all clients are busy (during a
 * partition, for example), operations more than `MAX_LAG_MS` late are skipped, so no burst follows the fault.
 *
 * Short, evenly spaced operations never overlap and so hide races. Their start times can be scattered instead.
 */
import type { Completion, Invocation } from '../../../../systems/contract.ts';
import type { Random } from '../../../../nemesis/random.ts';
import type { Generator } from '../../../../workloads/types.ts';
import type { Burst } from '../../../plan/plan.ts';
import { BurstClock } from './bursts.ts';
import type { IdleClient, NextOperation, OperationSource } from './source.ts';

const MAX_LAG_MS = 100;
/** Size of a batch of operations whose start times are scattered over the batch's interval. */
const JITTER_BATCH_SIZE = 4;
/** Number of possible start times in each operation's share of that interval. */
const JITTER_SLOTS_PER_OPERATION = 1000;

export class GeneratedSource implements OperationSource {
  readonly #generator: Generator;
  readonly #next: Generator['next'];
  readonly #rate: number;
  /** Due time of operation 0, in ms. Advances when operations are skipped. */
  #firstDueTime = 0;
  #startedCount = 0;
  readonly #jitterRandom: Random | undefined;
  readonly #bursts: BurstClock | undefined;
  /** Offsets of the batch's remaining operations within its interval, latest first. */
  #batchOffsets: number[] = [];

  /**
   * `rate` is in operations per second across all clients; Infinity means as fast as possible. Without `scatter`,
   * operations are evenly spaced, and a few clients do all the work under low load unless the generator sets
   * `takesTurns`. `next` replaces that of the generator.
   */
  constructor(generator: Generator, rate: number, scatter?: Random, burst?: Burst, next?: Generator['next']) {
    this.#next = next ?? ((process) => generator.next(process));
    this.#bursts = burst && new BurstClock(burst, rate);
    this.#generator = generator;
    this.#rate = rate;
    this.#jitterRandom = scatter;
  }

  nextOperation(time: number, idleClients: readonly IdleClient[]): NextOperation {
    if (this.#rate !== Infinity) {
      const now = this.#bursts?.toSourceTime(time) ?? time;
      const due = this.#firstDueTime + (this.#nextDueTime() * 1000) / this.#rate;
      if (due > now) return { wait: this.#bursts?.waitDurationMs(time, due - now) ?? due - now };
      if (now - due > MAX_LAG_MS) this.#firstDueTime += now - due - MAX_LAG_MS;
    }
    this.#startedCount++;
    this.#batchOffsets.pop();
    const takesTurns = this.#generator.takesTurns ?? this.#jitterRandom !== undefined;
    const clientPosition = takesTurns ? 0 : idleClients.length - 1;
    return { invocation: this.#next(idleClients[clientPosition]!.process), by: clientPosition };
  }

  /** Returns the due time of the next operation, in units of 1 / rate. */
  #nextDueTime(): number {
    const scatter = this.#jitterRandom;
    if (scatter === undefined) return this.#startedCount;
    if (this.#batchOffsets.length === 0)
      this.#batchOffsets = Array.from({ length: JITTER_BATCH_SIZE }, () =>
        scatter.int(JITTER_BATCH_SIZE * JITTER_SLOTS_PER_OPERATION),
      ).sort((a, b) => b - a);
    return (
      this.#startedCount -
      (JITTER_BATCH_SIZE - this.#batchOffsets.length) +
      this.#batchOffsets.at(-1)! / JITTER_SLOTS_PER_OPERATION
    );
  }

  onCompletion(invocation: Invocation, completion: Completion): void {
    this.#generator.completed?.(invocation, completion);
  }

  finalInvocations(): readonly Invocation[] {
    return this.#generator.final();
  }

  hasMore(invocation: Invocation, completion: Completion): boolean {
    return this.#generator.hasMore?.(invocation, completion) === true;
  }

  countMissing(invocation: Invocation, completion: Completion): number | undefined {
    return this.#generator.countMissing?.(invocation, completion);
  }

  isSettled(invocation: Invocation, completion: Completion): boolean {
    return this.#generator.isSettled?.(invocation, completion) ?? true;
  }
}
