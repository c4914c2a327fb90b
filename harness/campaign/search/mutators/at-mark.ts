/**
 * Varies a parent and adds a fault at a mark that it reached: a fault at a rare moment finds more than one at a random time.
 * A mark that most seeds of a program reach needs no parent. It gets a fresh plan, which fails more often than a variation
 * of one that has passed.
 */
import { chance, pick, pickWeighted } from '../../../plan/faults/draw.ts';
import { fitsRun, isRestart } from '../../space/scenarios/scene.ts';
import type { JudgedSeed } from '../../outcome.ts';
import { validCandidate, type Candidate } from '../../strategy.ts';
import { drawVariation, MAX_MUTATED_NEMESIS_ENTRIES, mutate } from '../../space/variation.ts';
import type { ParentSeed } from '../corpus.ts';
import { withTracing, type Mutator, type Proposal, type ProposalRequest } from './mutator.ts';
import { atMark } from '../../space/scenarios/moments.ts';
import { sceneOf } from '../../space/scenarios/draw.ts';

interface MarkTarget {
  readonly mark: string;
  readonly parent: Candidate;
}

export class MarkTriggerMutator implements Mutator {
  readonly name = 'at-mark';
  readonly weight = 4;
  /** The parent of each mark of a program, and how many faults were aimed at the mark. */
  readonly #printedMarks = new Map<string, MarkTarget & { attemptCount: number }>();
  readonly #seedCountByMark = new Map<string, number>();
  #seedCount = 0;

  propose(request: ProposalRequest): Proposal | undefined {
    const { seed, source, random } = request;
    const target = request.space.isProgram ? this.#printedMark(request) : rareMark(request);
    const faults = target?.parent.space.faults;
    if (target === undefined || faults === undefined) return undefined;
    const { mark, parent } = target;
    const { space, variation } = parent;
    // What a program prints is mostly a step of a change on its disk, which a restart interrupts.
    const restarts = space.isProgram && chance(70, random) ? faults.families.filter(isRestart) : [];
    const families = restarts.length > 0 ? [pick(restarts, random)] : faults.families;
    const isCommon = space.isProgram && this.#seedCountByMark.get(mark)! > this.#seedCount / 2;
    const candidate = validCandidate(space, seed, (salted) => {
      const draw = salted === seed ? source : salted;
      const child = isCommon ? drawVariation(space, draw) : mutate(space, variation, draw);
      const others = child.nemesis.filter(({ timing }) => timing.kind !== 'mark' || timing.mark !== mark);
      const lane = [atMark(pick(families, random), mark, sceneOf(faults, child, random))].filter((one) =>
        fitsRun(one, child),
      );
      return { ...child, nemesis: [...others.slice(0, MAX_MUTATED_NEMESIS_ENTRIES - 1), ...lane] };
    });
    const printed = this.#printedMarks.get(mark);
    return {
      candidate: withTracing(candidate),
      ...(!isCommon && { parent }),
      onChosen: () => printed && printed.attemptCount++,
    };
  }

  learn({ marks }: JudgedSeed, parent: Omit<ParentSeed, 'feature'> | undefined): void {
    if (parent?.candidate.space.isProgram !== true) return;
    // A mutated seed tends to reach its parent's marks, so counting it would make rare marks look common.
    const isFresh = parent.candidate.originSeed !== undefined;
    this.#seedCount += Number(isFresh);
    // The marks of a program's own assertions cannot trigger faults.
    for (const mark of parent.candidate.space.marks.filter((name) => (marks[name] ?? 0) > 0)) {
      this.#seedCountByMark.set(mark, (this.#seedCountByMark.get(mark) ?? 0) + Number(isFresh));
      const target = this.#printedMarks.get(mark);
      // Each generation adds faults, until the system no longer serves. A child therefore replaces no earlier parent.
      if (target !== undefined && !isFresh) continue;
      this.#printedMarks.set(mark, {
        mark,
        parent: parent.candidate,
        attemptCount: target?.attemptCount ?? 0,
      });
    }
  }

  /** A program has few marks, so its common ones get faults too. */
  #printedMark({ hasRoom, random }: ProposalRequest): MarkTarget | undefined {
    const all = [...this.#printedMarks.values()].filter(({ parent }) => hasRoom(parent));
    return all.length === 0
      ? undefined
      : pickWeighted(all, ({ attemptCount }) => (1 + attemptCount) ** -2, random);
  }
}

function rareMark({ corpus, random }: ProposalRequest): MarkTarget | undefined {
  const parent = corpus.pick(random, ({ feature }) => feature.kind === 'mark');
  return parent && { mark: parent.feature.name, parent: parent.candidate };
}
