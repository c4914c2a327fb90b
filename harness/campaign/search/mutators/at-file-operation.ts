/**
 * Repeats a parent, and cuts the power during sequences of file operations that no seed has interrupted yet. A node that
 * restarts usually repeats the work that was interrupted, so one run can interrupt several of its steps in turn.
 */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { parseOperation } from '../../../../nemesis/moments/moment.ts';
import type { Random } from '../../../../nemesis/random.ts';
import { pick } from '../../../plan/faults/draw.ts';
import { endBeforeCalmPeriod } from '../../space/calm.ts';
import { rarestOperationCount, type RunObservations } from '../../report/observed.ts';
import type { JudgedSeed } from '../../outcome.ts';
import { entry } from '../../space/scenarios/scene.ts';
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
const MAX_TARGETS_PER_RUN = 5;
/** One in this many seeds interrupts a common sequence, as the dense faults of other seeds also do. */
const COMMON_TARGET_INTERVAL = 8;
/** A sequence that is much more common than a run's first target would be reached earlier, and divert the run from it. */
const MAX_FREQUENCY_RATIO = 2;

const hasSingleNode = ({ plan }: Candidate): boolean => plan.system.nodes === 1;
const lastOperationPair = ({ sequence }: SequenceTarget): string => sequence.slice(-2).join('\n');

export class FileOperationMutator implements Mutator {
  readonly name = 'at-file-operation';
  readonly weight = 3.5;
  readonly #targets = new Map<string, SequenceTarget>();
  readonly #counts: Record<string, number> = {};
  /** The number of sequences that were interrupted between each pair of operations. */
  readonly #hitsByPair = new Map<string, number>();
  #chosenCount = 0;

  /**
   * Takes the least probable open sequence among those whose last two operations were interrupted least. Some seeds, and
   * the first, take the most common one instead, if possible from a single node, where no peer can hide a lost write.
   */
  propose({ hasRoom, seed, random }: ProposalRequest): Proposal | undefined {
    const parentOf = ({ parents }: SequenceTarget): Parent | undefined =>
      parents.findLast(({ candidate }) => hasRoom(candidate));
    const open = [...this.#targets.values()].filter((one) => one.isOpen && parentOf(one) !== undefined);
    const frequency = new Map(open.map((target) => [target, this.#meanLogFrequency(target)]));
    open.sort((a, b) => frequency.get(a)! - frequency.get(b)! || a.runs - b.runs);
    const isCommon = this.#chosenCount % COMMON_TARGET_INTERVAL === 0;
    const target = isCommon
      ? (open.findLast(({ parents }) => hasSingleNode(parents[0]!.candidate)) ?? open.at(-1))
      : open.toSorted((a, b) => this.#hitsAtLastPair(a) - this.#hitsAtLastPair(b))[0];
    if (target === undefined) return undefined;
    const parent = parentOf(target)!;
    const targets = isCommon ? [target] : [target, ...this.#companionsOf(target, parent, open)];
    const faults = targets.map((one) => drawPowerLoss(parent.candidate, one, isCommon, random));
    const candidate = withFaults(parent.candidate, faults, seed);
    if (candidate === undefined) return undefined;
    return {
      candidate,
      parent: parent.candidate,
      onChosen: () => {
        this.#chosenCount++;
        for (const one of targets) one.isOpen = false;
      },
      onOutcome: ({ observed }) => observed && this.#recordHits(targets, parent, observed),
    };
  }

  learn({ observed }: JudgedSeed, last: Parent | undefined, parentFor?: (feature: string) => Parent): void {
    if (observed === undefined || last === undefined) return;
    const { candidate: parent } = last;
    if (!toleratedFaultTypes(parent.space).includes('power-loss') || !canAddFaults(parent)) return;
    for (const [text, count] of Object.entries(observed.operations))
      this.#counts[text] = (this.#counts[text] ?? 0) + count;
    // Other nodes can repair what one node loses, so the sequences of single nodes are tracked separately.
    const cluster = hasSingleNode(parent) ? 'single' : 'replicated';
    const probes = findProbeOperations(observed);
    for (const sequence of observed.sequences) {
      if (sequence.slice(-2).some((text) => probes.has(text))) continue;
      const key = [cluster, ...sequence].join('\n');
      const seed = parentFor?.(sequence.join('\n')) ?? last;
      const existing = this.#targets.get(key);
      if (existing !== undefined) {
        existing.runs++;
        // A run that already has such a power loss may end the node before the sequence, so it is the last choice.
        existing.parents = observed.fileTriggeredEntries?.length
          ? [seed, ...existing.parents]
          : [...existing.parents, seed];
        existing.parents = existing.parents.slice(-MAX_PARENTS);
      } else if (this.#targets.size < MAX_TARGETS)
        this.#targets.set(key, { sequence, parents: [seed], runs: 1, attemptCount: 0, isOpen: true });
    }
  }

  /** Is lowest amid a rare procedure of several steps, where the files are most likely to disagree with each other. */
  #meanLogFrequency({ sequence }: SequenceTarget): number {
    return sequence.reduce((sum, text) => sum + Math.log(this.#counts[text] ?? 1), 0) / sequence.length;
  }

  #hitsAtLastPair(target: SequenceTarget): number {
    return this.#hitsByPair.get(lastOperationPair(target)) ?? 0;
  }

  /** Returns further sequences of `parent` to interrupt in the same run as `target`. */
  #companionsOf(target: SequenceTarget, parent: Parent, open: readonly SequenceTarget[]): SequenceTarget[] {
    const limit = MAX_FREQUENCY_RATIO * rarestOperationCount(target.sequence, this.#counts);
    return open
      .filter((one) => one !== target && one.parents.includes(parent))
      .filter(({ sequence }) => rarestOperationCount(sequence, this.#counts) <= limit)
      .slice(0, MAX_TARGETS_PER_RUN - 1);
  }

  /** The faults of `targets` follow those of the parent in the plan. */
  #recordHits(
    targets: readonly SequenceTarget[],
    { candidate, isRepeatable }: Parent,
    { fileTriggeredEntries = [] }: RunObservations,
  ): void {
    const hits = targets.filter((_, index) =>
      fileTriggeredEntries.includes(candidate.plan.nemesis.length + index),
    );
    for (const target of targets) {
      if (hits.includes(target))
        this.#hitsByPair.set(lastOperationPair(target), this.#hitsAtLastPair(target) + 1);
      // Unless another of the power losses changed it, a deterministic run would miss the sequence again.
      else target.isOpen = hits.length > 0 || (!isRepeatable && ++target.attemptCount < MAX_TRIES);
    }
  }
}

/**
 * Returns the operations on files that are removed right after their creation and never synced or renamed. Programs test
 * their folders with such files, which hold no state.
 */
function findProbeOperations({ sequences, operations }: RunObservations): ReadonlySet<string> {
  const parsed = Object.keys(operations).flatMap((text) => parseOperation(text) ?? []);
  const dataFiles = new Set(
    parsed.flatMap(({ operation, file, to }) =>
      operation === 'sync' || operation === 'rename' ? [file, to] : [],
    ),
  );
  return new Set(
    sequences.flatMap((sequence) => {
      const { operation, file } = parseOperation(sequence.at(-1)!) ?? {};
      const isProbe = operation === 'remove' && sequence.at(-2) === `create ${file}` && !dataFiles.has(file);
      return isProbe ? sequence.slice(-2) : [];
    }),
  );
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
  const fault = entry({
    fault: 'power-loss',
    on: { before: operation, ...names, ...(following.length > 0 && { following }) },
    loses: pick(['unsynced', 'unsynced', 'torn', 'names'], random),
    for: plan.time / 50,
    every: isCommon ? plan.time / 8 : 2 * plan.time,
  });
  return isCommon ? endBeforeCalmPeriod(fault, plan.time) : fault;
}
