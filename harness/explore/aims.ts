/**
 * Tracks the sequences of file operations that a program performs in an exploration. A sequence that no power loss has
 * interrupted yet is a candidate (an *aim*): a later run can cut the power during that sequence.
 */
import { parseOperation } from '../../nemesis/moments/moment.ts';
import type { Random } from '../../nemesis/random.ts';
import { pick } from '../faults/draw.ts';
import { duration } from '../faults/drawing.ts';
import { nemesisEntry, type Plan } from '../plan/index.ts';
import { rarityOf, type Observed } from './observed.ts';
import type { Candidate } from './strategy.ts';

export interface Aim {
  readonly sequence: readonly string[];
  /** A run that showed the sequence. */
  parent: Candidate;
  /** Number of runs that showed the sequence. */
  runs: number;
  tries: number;
  isOpen: boolean;
  /** Whether this sequence of file operations was chosen as the most common one. A run then interrupts it several times. */
  isCommon?: boolean;
}

/** A sequence is abandoned after this many runs that tried to interrupt the sequence but never reached it. */
const MAX_TRIES = 2;
const MAX_AIMS = 20_000;

const isSingle = ({ plan }: Candidate): boolean => plan.system.nodes === 1;

export class Aims {
  readonly #aims = new Map<string, Aim>();
  readonly #counts: Record<string, number> = {};
  #taken = 0;

  add(parent: Candidate, { operations, sequences }: Observed): void {
    for (const [text, count] of Object.entries(operations))
      this.#counts[text] = (this.#counts[text] ?? 0) + count;
    // Other nodes can repair what one node loses, so sequences are tracked separately for single-node clusters.
    const cluster = isSingle(parent) ? 'single' : 'replicated';
    for (const sequence of sequences) {
      const key = [cluster, ...sequence].join('\n');
      const known = this.#aims.get(key);
      if (known !== undefined) Object.assign(known, { parent, runs: known.runs + 1 });
      else if (this.#aims.size < MAX_AIMS)
        this.#aims.set(key, { sequence, parent, runs: 1, tries: 0, isOpen: true });
    }
  }

  /**
   * Takes the rarest open sequence. Every fourth call, starting with the first, takes the most common one instead, if
   * possible from a single-node cluster, where no peer can hide a lost write.
   */
  take(): Aim | undefined {
    const open = [...this.#aims.values()].filter(({ isOpen }) => isOpen);
    const rarity = new Map(open.map((aim) => [aim, rarityOf(aim.sequence, this.#counts)]));
    open.sort((a, b) => rarity.get(a)! - rarity.get(b)! || a.runs - b.runs);
    const isCommon = this.#taken % 4 === 0;
    const aim = isCommon ? (open.findLast(({ parent }) => isSingle(parent)) ?? open.at(-1)) : open[0];
    if (aim === undefined) return undefined;
    this.#taken++;
    return Object.assign(aim, { isOpen: false, isCommon, tries: aim.tries + 1 });
  }

  /** Makes a sequence available again after the run that was meant to interrupt the sequence never reached it. */
  missed(aim: Aim): void {
    aim.isOpen = aim.tries < MAX_TRIES;
  }
}

/** Returns the plan of the run that showed the sequence, with a power loss before the sequence's last operation. */
export function aimedPlan({ parent: { plan }, sequence, isCommon }: Aim, seed: number, random: Random): Plan {
  const { operation, ...names } = parseOperation(sequence.at(-1)!)!;
  const following = sequence.slice(0, -1);
  const cut = nemesisEntry({
    fault: 'power-loss',
    on: { before: operation, ...names, ...(following.length > 0 && { following }) },
    loses: pick(['unsynced', 'unsynced', 'torn', 'names'], random),
    for: duration(plan.time / 20),
    every: duration(isCommon === true ? plan.time / 8 : 2 * plan.time),
  });
  const same = plan.seed;
  return {
    ...plan,
    seed,
    seeds: { workload: same, faults: same, network: same, disks: same, nodes: same, ...plan.seeds },
    nemesis: [...plan.nemesis, cut],
    // The power loss may interrupt or prevent a fault that the plan injects only once.
    require: { ...plan.require, faults: 'some' },
  };
}
