/** Gives a user's simulated system, among its first seeds, the scenarios that ordinary bugs need and that chance would draw late. */
import {
  blackoutAtReplies,
  longOutage,
  LONG_OUTAGES_MS,
  timeWithOutage,
} from '../../space/scenarios/timed.ts';
import { betweenFileSteps, canFlap, flapping } from '../../space/scenarios/busy.ts';
import { allowed, kills, type Scenario } from '../../space/scenarios/scene.ts';
import { aimedCandidate, type Mutator, type Proposal, type ProposalRequest } from './mutator.ts';

const AT_REPLIES: Scenario = {
  name: 'blackout-at-replies',
  draw: (scene) => (kills(scene).length > 0 ? blackoutAtReplies(scene) : {}),
};

const OUTAGE: Scenario = {
  name: 'long-outage',
  time: (full, scene) => timeWithOutage(full, LONG_OUTAGES_MS[1], scene),
  draw: (scene) =>
    scene.fullTime !== undefined && scene.nodes > 1 && allowed(scene, 'crash').length > 0
      ? longOutage(scene, 'crash')
      : {},
};

const FLAPPING: Scenario = { name: 'flapping', draw: (scene) => (canFlap(scene) ? flapping(scene) : {}) };

const FILE_STEPS: Scenario = { name: 'inside-file-calls', draw: betweenFileSteps };

/**
 * The scenario of each early seed, by its place in the campaign. Ordinary seeds come first, because they often show a shallow bug, and
 * because their cost decides how long an outage may be.
 */
const AIMS = new Map([
  [3, AT_REPLIES],
  [5, AT_REPLIES],
  [7, OUTAGE],
  [9, FILE_STEPS],
  [11, OUTAGE],
  [13, FLAPPING],
  [15, FILE_STEPS],
  [17, FLAPPING],
]);

export class EarlyAimMutator implements Mutator {
  readonly name = 'early-aim';
  readonly weight = 0;

  isUrgent({ seed, space }: ProposalRequest): boolean {
    return AIMS.has(seed - space.base.seed);
  }

  propose(request: ProposalRequest): Proposal | undefined {
    const aim = AIMS.get(request.seed - request.space.base.seed);
    const candidate = aim && aimedCandidate(request, aim);
    return candidate && { candidate };
  }
}
