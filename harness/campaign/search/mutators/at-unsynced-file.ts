/**
 * Cuts the power of all nodes while they have files that the program never syncs. Peers repair what one node loses, so
 * only a loss on all of them shows whether the system depends on such a file.
 *
 * The trace of file operations begins when the nodes are ready, so the files of start-up are tried without evidence.
 */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { parseOperation } from '../../../../nemesis/moments/moment.ts';
import type { Plan } from '../../../plan/index.ts';
import type { JudgedSeed } from '../../outcome.ts';
import type { RunObservations } from '../../report/observed.ts';
import { entry } from '../../space/scenarios/scene.ts';
import type { Candidate } from '../../strategy.ts';
import type { ParentSeed } from '../corpus.ts';
import {
  canAddFaults,
  toleratedFaultTypes,
  withFaults,
  type Mutator,
  type Proposal,
  type ProposalRequest,
} from './mutator.ts';
import { dependencyKindsOf } from '../../../plan/system/service.ts';

/** A file that is lost entirely and one that is lost in part take different paths through recovery. */
const LOSSES = ['unsynced', 'torn'] as const;
const MAX_PARENTS = 12;
const MAX_FILES = 200;

interface Target {
  /** Undefined for all files of start-up and `prepare`. */
  readonly file: string | undefined;
  /** The seeds that wrote the file, the latest last. */
  parents: readonly Candidate[];
  attemptCount: number;
}

export class UnsyncedFileMutator implements Mutator {
  readonly name = 'at-unsynced-file';
  readonly weight = 2;
  readonly #targets = new Map<string | undefined, Target>();

  /** The first attempt at start-up covers all its files in one seed, so it does not wait for its turn. */
  isUrgent(request: ProposalRequest): boolean {
    return this.#targets.get(undefined)?.attemptCount === 0 && this.propose(request) !== undefined;
  }

  propose({ hasRoom, seed }: ProposalRequest): Proposal | undefined {
    const open = [...this.#targets.values()].filter(({ attemptCount }) => attemptCount < LOSSES.length);
    for (const target of open.toSorted((a, b) => a.attemptCount - b.attemptCount)) {
      const parent = target.parents.findLast(hasRoom);
      if (parent === undefined) continue;
      const plan = target.file === undefined ? { ...parent.plan, unsyncedStartup: true } : parent.plan;
      const candidate = withFaults({ ...parent, plan }, [powerLossFor(target, plan)], seed);
      if (candidate !== undefined) return { candidate, parent, onChosen: () => void target.attemptCount++ };
    }
    return undefined;
  }

  learn({ observed }: JudgedSeed, seed: Omit<ParentSeed, 'feature'> | undefined): void {
    if (observed === undefined || seed === undefined) return;
    const { candidate } = seed;
    if (!toleratedFaultTypes(candidate.space).includes('power-loss') || !canAddFaults(candidate)) return;
    // The start-up of a built-in system is not the user's to change, and a copy of the data folders is durable.
    const hasOwnStartup = candidate.plan.system.described !== undefined && candidate.plan.fromCopy !== true;
    const keepsDataElsewhere =
      dependencyKindsOf(candidate.plan.system.described).length > 0 && !observed.writes?.length;
    const triesStartup = hasOwnStartup && !keepsDataElsewhere && candidate.plan.unsyncedStartup !== false;
    for (const file of [...(triesStartup ? [undefined] : []), ...findUnsyncedFiles(observed)]) {
      const target = this.#targets.get(file);
      if (target !== undefined) target.parents = [...target.parents, candidate].slice(-MAX_PARENTS);
      else if (this.#targets.size < MAX_FILES)
        this.#targets.set(file, { file, parents: [candidate], attemptCount: 0 });
    }
  }
}

/** Returns the files that a run wrote and never synced, neither under their name nor under one that they were given. */
function findUnsyncedFiles({ writes = [], operations }: RunObservations): readonly string[] {
  const others = Object.keys(operations).flatMap((text) => parseOperation(text) ?? []);
  const isSynced = (name: string | undefined): boolean =>
    others.some(({ operation, file }) => operation === 'sync' && file === name);
  return writes
    .flatMap((text) => parseOperation(text)?.file ?? [])
    .filter((name) => !isSynced(name) && !others.some(({ file, to }) => file === name && isSynced(to)));
}

/** A file of the workload is lost some time after its first write, when every node is likely to have written it. */
function powerLossFor({ file, attemptCount }: Target, { time }: Plan): NemesisEntry {
  return entry({
    fault: 'power-loss',
    target: 'all',
    loses: LOSSES[attemptCount],
    ...(file !== undefined && { on: { after: 'write', file } }),
    after: time / 20,
    for: time / 50,
    every: 2 * time,
  });
}
