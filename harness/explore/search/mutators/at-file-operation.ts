/** Repeats a parent, and cuts the power during a sequence of file operations that no seed has interrupted yet. */
import type { NemesisEntry } from '../../../../nemesis/faults.ts';
import { parseOperation } from '../../../../nemesis/moments/moment.ts';
import type { Random } from '../../../../nemesis/random.ts';
import { pick } from '../../../faults/draw.ts';
import { formatRoundedDuration } from '../../../faults/drawing.ts';
import { nemesisEntry } from '../../../plan/index.ts';
import { endBeforeCalmPeriod } from '../../dense/calm.ts';
import { rarestOperationCount } from '../../observed.ts';
import type { JudgedSeed } from '../../outcome.ts';
import type { Candidate } from '../../strategy.ts';
import type { ParentSeed } from '../corpus.ts';
import {
  toleratedFaultTypes,
  canAddFaults,
  withFaults,
  type Mutator,
  type Proposal,
  type ProposalRequest,
} from './mutator.ts';

type Parent = Omit<ParentSeed, 'feature'>;

interface SequenceTarget {
  readonly sequence: readonly string[];
  /** Runs that showed the sequence, the latest last. There are several because a lineage may have used up its seeds. */
  parents: readonly Parent[];
  /** The number of runs that showed the sequence. */
  runs: number;
  attemptCount: number;
  isOpen: boolean;
}

/** In real time, a sequence is abandoned after this many runs that tried to interrupt it but never reached it. */
const MAX_TRIES = 2;
const MAX_TARGETS = 20_000;
const MAX_PARENTS = 12;

const hasSingleNode = ({ plan }: Candidate): boolean => plan.system.nodes === 1;
const lastOperationPair = ({ sequence }: SequenceTarget): string => sequence.slice(-2).join('\n');

export class FileOperationMutator implements Mutator {
  readonly name = 'at-file-operation';
  readonly weight = 3.5;
  readonly #targets = new Map<string, SequenceTarget>();
  readonly #counts: Record<string, number> = {};
  /** The number of seeds that were aimed between each pair of operations. */
  readonly #seedsByPair = new Map<string, number>();
  #chosenCount = 0;

  /**
   * Takes the rarest open sequence among those whose last two operations were tried least. Every fourth seed, starting
   * with the first, takes the most common one instead, if possible from a single node, where no peer can hide a lost write.
   */
  propose({ hasRoom, seed, random }: ProposalRequest): Proposal | undefined {
    const parentOf = ({ parents }: SequenceTarget): Parent | undefined =>
      parents.findLast(({ candidate }) => hasRoom(candidate));
    const open = [...this.#targets.values()].filter((one) => one.isOpen && parentOf(one) !== undefined);
    const rarity = new Map(
      open.map((target) => [target, rarestOperationCount(target.sequence, this.#counts)]),
    );
    open.sort((a, b) => rarity.get(a)! - rarity.get(b)! || a.runs - b.runs);
    const isCommon = this.#chosenCount % 4 === 0;
    const seedsAt = (one: SequenceTarget): number => this.#seedsByPair.get(lastOperationPair(one)) ?? 0;
    const target = isCommon
      ? (open.findLast(({ parents }) => hasSingleNode(parents[0]!.candidate)) ?? open.at(-1))
      : open.toSorted((a, b) => seedsAt(a) - seedsAt(b))[0];
    if (target === undefined) return undefined;
    const { candidate: parent, isRepeatable } = parentOf(target)!;
    const candidate = withFaults(parent, [drawPowerLoss(parent, target, isCommon, random)], seed);
    if (candidate === undefined) return undefined;
    return {
      candidate,
      parent,
      onChosen: () => {
        this.#chosenCount++;
        this.#seedsByPair.set(lastOperationPair(target), seedsAt(target) + 1);
        Object.assign(target, { isOpen: false, attemptCount: target.attemptCount + 1 });
      },
      onOutcome: ({ observed }) => {
        // Retry only in real time: a deterministic run would miss the sequence again.
        if (observed?.wasMomentHit === false)
          target.isOpen = !isRepeatable && target.attemptCount < MAX_TRIES;
      },
    };
  }

  learn({ observed }: JudgedSeed, seed: Parent | undefined): void {
    if (observed === undefined || seed === undefined) return;
    const { candidate: parent } = seed;
    if (!toleratedFaultTypes(parent.space).includes('power-loss') || !canAddFaults(parent, 1)) return;
    for (const [text, count] of Object.entries(observed.operations))
      this.#counts[text] = (this.#counts[text] ?? 0) + count;
    // Other nodes can repair what one node loses, so the sequences of single nodes are tracked separately.
    const cluster = hasSingleNode(parent) ? 'single' : 'replicated';
    for (const sequence of observed.sequences) {
      const key = [cluster, ...sequence].join('\n');
      const existing = this.#targets.get(key);
      if (existing !== undefined) {
        existing.runs++;
        // A run that already has such a power loss may end the node before the sequence, so it is the last choice.
        existing.parents = observed.wasMomentHit ? [seed, ...existing.parents] : [...existing.parents, seed];
        existing.parents = existing.parents.slice(-MAX_PARENTS);
      } else if (this.#targets.size < MAX_TARGETS)
        this.#targets.set(key, { sequence, parents: [seed], runs: 1, attemptCount: 0, isOpen: true });
    }
  }
}

/** Returns a power loss before the last operation of the sequence. A common sequence is interrupted several times. */
function drawPowerLoss(
  { plan }: Candidate,
  { sequence }: SequenceTarget,
  isCommon: boolean,
  random: Random,
): NemesisEntry {
  const { operation, ...names } = parseOperation(sequence.at(-1)!)!;
  const following = sequence.slice(0, -1);
  const entry = nemesisEntry({
    fault: 'power-loss',
    on: { before: operation, ...names, ...(following.length > 0 && { following }) },
    loses: pick(['unsynced', 'unsynced', 'torn', 'names'], random),
    for: formatRoundedDuration(plan.time / 20),
    every: formatRoundedDuration(isCommon ? plan.time / 8 : 2 * plan.time),
  });
  return isCommon ? endBeforeCalmPeriod(entry, plan.time) : entry;
}
