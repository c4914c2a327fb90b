/** Repeats a parent, and holds a thread or cuts the power where it enters a function that few seeds have reached. */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import type { Random } from '../../../../nemesis/random.ts';
import { MAX_SEEDS_PER_FUNCTION } from '../../../store/coverage/reached-code.ts';
import { chance, logUniform, pick, pickWeighted } from '../../../plan/faults/draw.ts';
import { formatRoundedDuration } from '../../../plan/faults/drawing.ts';
import { nemesisEntry } from '../../../plan/index.ts';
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

interface FunctionTarget {
  readonly name: string;
  /** The number of seeds that entered the function, up to `MAX_SEEDS_PER_FUNCTION`. */
  seeds: number;
  attemptCount: number;
  /** The latest run that first entered it while faults were possible. */
  parent?: Candidate;
  /** The history time at which `parent` first entered the function, in ms. */
  time?: number;
}

/** Before this many seeds have run, no function can be told to be rare. */
const MIN_SEEDS = 3;
/** Holds do not end the node, so one run can try several. */
const HOLDS_PER_RUN = 3;
/** How long a thread is held, in ms: from longer than a sync to about an election timeout. */
const HOLD_DURATION_MS = { min: 5, max: 600 } as const;

export class FunctionTriggerMutator implements Mutator {
  readonly name = 'at-function';
  readonly weight = 2.5;
  readonly #targets = new Map<string, FunctionTarget>();
  #seedCount = 0;

  propose({ hasRoom, seed, random }: ProposalRequest): Proposal | undefined {
    if (this.#seedCount < MIN_SEEDS) return undefined;
    const limit = Math.min(MAX_SEEDS_PER_FUNCTION - 1, this.#seedCount / 2);
    const rare = [...this.#targets.values()].filter(
      ({ parent, seeds }) => parent !== undefined && seeds <= limit && hasRoom(parent),
    );
    if (rare.length === 0) return undefined;
    const draw = (functionTargets: readonly FunctionTarget[]): FunctionTarget =>
      pickWeighted(functionTargets, ({ seeds, attemptCount }) => (seeds + 3 * attemptCount) ** -2, random);
    const first = draw(rare);
    const parent = first.parent!;
    const families = toleratedFaultTypes(parent.space);
    const ending = (['power-loss', 'crash'] as const).find((fault) => families.includes(fault));
    const mayHold = Boolean(parent.plan.holds);
    const isHold = mayHold && (ending === undefined || chance(50, random));
    if (!isHold && ending === undefined) return undefined;
    const siblings = rare.filter((target) => target.parent === parent);
    const targets = [
      ...new Set([first, ...Array.from({ length: isHold ? HOLDS_PER_RUN - 1 : 0 }, () => draw(siblings))]),
    ];
    const faults = targets.map(({ name }) =>
      drawFunctionEntryFault(name, isHold ? 'hold' : ending!, parent.plan.time, random),
    );
    const candidate = withFaults(parent, faults, seed);
    // No system call separates the functions of one step, so a restart at any of them leaves the same files.
    const triedTargets = isHold ? targets : siblings.filter(({ time }) => time === first.time);
    return (
      candidate && {
        candidate,
        parent,
        onChosen: () => triedTargets.forEach((target) => target.attemptCount++),
      }
    );
  }

  learn({ code }: JudgedSeed, seed: Omit<ParentSeed, 'feature'> | undefined): void {
    if (code === undefined) return;
    this.#seedCount++;
    const parent = seed?.isRepeatable === true && canAddFaults(seed.candidate) ? seed : undefined;
    for (const { name, isOwn, time } of code.flatMap(({ functions }) => functions)) {
      if (name === undefined || !isOwn) continue;
      const target = this.#targets.get(name) ?? { name, seeds: 0, attemptCount: 0 };
      this.#targets.set(name, target);
      // Whether a run still reports a common function depends on the order in which runs finish.
      if (target.seeds === MAX_SEEDS_PER_FUNCTION) continue;
      target.seeds++;
      if (parent === undefined) continue;
      const { candidate, start } = parent;
      if (time >= start && time < start + candidate.plan.time)
        Object.assign(target, { parent: candidate, time });
    }
  }
}

function drawFunctionEntryFault(
  name: string,
  fault: 'hold' | 'power-loss' | 'crash',
  time: number,
  random: Random,
): NemesisEntry {
  const on = { enter: name };
  if (fault === 'hold')
    return nemesisEntry({
      fault,
      on,
      for: formatRoundedDuration(logUniform(HOLD_DURATION_MS.min, HOLD_DURATION_MS.max, random)),
      every: formatRoundedDuration(time / 10),
    });
  return nemesisEntry({
    fault,
    on,
    ...(fault === 'power-loss' && { loses: pick(['unsynced', 'torn', 'names'], random) }),
    for: formatRoundedDuration(pick([0, time / 20], random)),
    every: formatRoundedDuration(time / 3),
  });
}
