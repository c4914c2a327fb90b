/** Takes each node away for a whole run of a procedure, in each way, in every other seed from the first on. */
import { nodeNames } from '../../../plan/index.ts';
import {
  ACROSS_PROCEDURE,
  acrossProcedure,
  faultsAcrossProcedure,
  timeAcrossProcedure,
} from '../../space/scenarios/procedures.ts';
import { takeAway } from '../../space/scenarios/scene.ts';
import { aimedCandidate, type Mutator, type Proposal, type ProposalRequest } from './mutator.ts';

export class AcrossProcedureMutator implements Mutator {
  readonly name = ACROSS_PROCEDURE;
  readonly weight = 0;
  #ownSeedCount = 0;

  isUrgent({ seed, space }: ProposalRequest): boolean {
    return 2 * this.#ownSeedCount <= seed - space.base.seed;
  }

  propose(request: ProposalRequest): Proposal | undefined {
    const { faults, base } = request.space;
    const nodes = nodeNames(base);
    const types = faults === undefined ? [] : faultsAcrossProcedure({ space: faults, nodes: nodes.length });
    const turn = types.flatMap((fault) => nodes.map((node) => ({ fault, node })))[this.#ownSeedCount];
    if (turn === undefined) return undefined;

    const candidate = aimedCandidate(request, {
      name: this.name,
      time: timeAcrossProcedure,
      // A silent cut is the one that a check of the preconditions misses. A variant may have fewer types.
      draw: (scene) =>
        faultsAcrossProcedure(scene).includes(turn.fault)
          ? acrossProcedure(
              scene,
              takeAway(turn.fault, turn.node, {
                ...scene,
                space: { ...scene.space, modes: scene.space.modes.slice(0, 1) },
              }),
            )
          : {},
    });
    return candidate && { candidate, onChosen: () => void this.#ownSeedCount++ };
  }
}
