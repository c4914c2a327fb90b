/**
 * Takes the leader away for most of a run, if the first seeds have shown no undisturbed election. Their faults may all
 * have been shorter than the system's timeout, which `Pace` would then never learn.
 */
import type { JudgedSeed } from '../../outcome.ts';
import { failover } from '../../space/scenarios/timed.ts';
import { aimedCandidate, type Mutator, type Proposal, type ProposalRequest } from './mutator.ts';

const FAILOVER = failover('pause', 'partition', 'crash');
/** Ordinary seeds come first, because they often show an election, or a shallow bug. */
const MIN_SEEDS = 3;
/** The length of each attempt, as a multiple of the plan's. */
const TIME_SCALES = [1, 3];

export class FailoverMutator implements Mutator {
  readonly name = FAILOVER.name;
  readonly weight = 0;
  /** The seeds that had a leader and other nodes. */
  #seedCount = 0;
  #isDone = false;
  #isRunning = false;
  #attemptCount = 0;

  isUrgent(): boolean {
    return this.#seedCount >= MIN_SEEDS && !this.#isDone && !this.#isRunning;
  }

  propose(request: ProposalRequest): Proposal | undefined {
    const { base, isTimeFree } = request.space;
    const scale = TIME_SCALES[this.#attemptCount];
    if (!this.isUrgent() || scale === undefined || (scale > 1 && isTimeFree !== true)) return undefined;
    const candidate = aimedCandidate(request, { ...FAILOVER, time: () => scale * base.time });
    if (candidate === undefined) return undefined;
    return {
      candidate,
      onChosen: () => {
        this.#attemptCount++;
        this.#isRunning = true;
      },
      onOutcome: ({ observed }) => {
        this.#isRunning = false;
        // If the leader changed and that could not be measured, a longer run would not help.
        this.#isDone ||= observed?.situations?.['new leader'] === true;
      },
    };
  }

  learn({ observed, course }: JudgedSeed): void {
    if (observed?.situations?.['new leader'] !== undefined) this.#seedCount++;
    this.#isDone ||= course?.reactions.election !== undefined;
  }
}
