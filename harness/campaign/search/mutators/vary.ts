/**
 * Runs a parent's plan with a new seed, and with a fault at the rare mark that it reached. A program has few marks, so its
 * common ones get faults too, in fresh plans.
 */
import { chance, pick } from '../../../plan/faults/draw.ts';
import type { JudgedSeed } from '../../outcome.ts';
import { sceneOf } from '../../space/scenarios/draw.ts';
import { atMark } from '../../space/scenarios/moments.ts';
import { fitsRun, isRestart } from '../../space/scenarios/scene.ts';
import { freshCandidate, validCandidate } from '../../strategy.ts';
import type { ParentSeed } from '../corpus.ts';
import {
  MAX_NEMESIS_ENTRIES,
  withTracing,
  type Mutator,
  type Proposal,
  type ProposalRequest,
} from './mutator.ts';

/** Rare log lines and file operations mostly come from seeds with so many faults that few operations succeed. */
const isWorthVarying = ({ feature, isEarlier }: ParentSeed): boolean =>
  feature.kind === 'mark' || isEarlier === true;

export class VariationMutator implements Mutator {
  readonly name = 'vary';
  readonly weight = 4;
  readonly #reachedMarks = new Set<string>();

  propose({ space: root, corpus, hasRoom, seed, source, random }: ProposalRequest): Proposal | undefined {
    const common =
      root.isProgram && root.faults ? root.marks.filter((one) => this.#reachedMarks.has(one)) : [];
    const parent =
      common.length > 0 && chance(50, random)
        ? undefined
        : corpus.pick(random, (one) => isWorthVarying(one) && hasRoom(one.candidate));
    if (parent === undefined && common.length === 0) return undefined;
    const mark = parent?.feature.name ?? pick(common, random);
    const { space, variation } = parent?.candidate ?? freshCandidate(root, seed, source);
    const { faults, marks, isProgram } = space;
    const candidate = validCandidate(space, seed, (attempt) => {
      // The marks of a program's own assertions cannot trigger faults. If the fault made the plan invalid, it is left out.
      if (faults === undefined || (isProgram && !marks.includes(mark)) || attempt !== seed) return variation;
      // What a program prints is mostly a step of a change on its disk, which a restart interrupts.
      const restarts = isProgram && chance(70, random) ? faults.families.filter(isRestart) : [];
      const fault = pick(restarts.length > 0 ? restarts : faults.families, random);
      const added = atMark(fault, mark, sceneOf(faults, variation, random));
      const others = variation.nemesis.filter(({ timing }) => timing.kind !== 'mark' || timing.mark !== mark);
      const nemesis = [...others.slice(0, MAX_NEMESIS_ENTRIES - 1), added];
      return fitsRun(added, variation) ? { ...variation, nemesis } : variation;
    });
    return { candidate: withTracing(candidate), ...(parent && { parent: parent.candidate }) };
  }

  learn({ marks }: JudgedSeed): void {
    for (const [mark, count] of Object.entries(marks)) if (count > 0) this.#reachedMarks.add(mark);
  }
}
