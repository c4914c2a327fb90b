/**
 * Takes the leader away for most of a run, if the first seeds have shown no undisturbed election. Their faults may all
 * have been shorter than the system's timeout, which `Pace` would then never learn.
 */
import { formatRoundedDuration } from '../../../plan/faults/drawing.ts';
import { nemesisEntry } from '../../../plan/index.ts';
import type { JudgedSeed } from '../../outcome.ts';
import { drawVariation, planForVariation } from '../../space/variation.ts';
import { withTracing, type Mutator, type Proposal, type ProposalRequest } from './mutator.ts';

const LEADER_FAULTS = [
  { fault: 'pause', target: 'leader' },
  { fault: 'partition', shape: 'isolate-leader' },
  { fault: 'crash', target: 'leader' },
] as const;
/** Ordinary seeds come first, because they often show an election, or a shallow bug. */
const MIN_SEEDS = 3;
/** The length of each attempt, as a multiple of the plan's. */
const TIME_SCALES = [1, 3];

export class FailoverMutator implements Mutator {
  readonly name = 'failover';
  readonly weight = 0;
  /** The seeds that had a leader and other nodes. */
  #seedCount = 0;
  #isDone = false;
  #isRunning = false;
  #attemptCount = 0;

  isUrgent(): boolean {
    return this.#seedCount >= MIN_SEEDS && !this.#isDone && !this.#isRunning;
  }

  propose({ space: root, seed, source }: ProposalRequest): Proposal | undefined {
    const scale = TIME_SCALES[this.#attemptCount];
    if (!this.isUrgent() || scale === undefined) return undefined;
    const space = root.configure?.(source) ?? root;
    const { faults, base, isTimeFree } = space;
    const fields = LEADER_FAULTS.find(({ fault }) => faults?.families.includes(fault));
    if (!fields || !faults?.program?.dense || (scale > 1 && isTimeFree !== true)) return undefined;
    const drawn = drawVariation(space, source);
    const time = isTimeFree === true ? scale * base.time : drawn.time;
    const share = (part: number): string => formatRoundedDuration(part * time);
    const nemesis = [nemesisEntry({ ...fields, after: share(0.15), for: share(0.6), every: share(2) })];
    const variation = {
      ...drawn,
      time,
      nemesis,
      burst: undefined,
      startup: undefined,
      calmShares: undefined,
    };
    const plan = planForVariation(space, variation, seed);
    if (drawn.nemesis.length === 0 || space.whyInvalid?.(plan) !== undefined) return undefined;
    return {
      candidate: withTracing({ space, variation, plan }),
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

  learn({ observed }: JudgedSeed): void {
    if (observed?.situations?.['new leader'] !== undefined) this.#seedCount++;
    this.#isDone ||= observed?.reactions?.election !== undefined;
  }
}
