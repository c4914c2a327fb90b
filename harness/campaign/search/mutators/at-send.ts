/** Interrupts each kind of request in each way. Its first seed only counts requests, and so shows their kinds. */
import {
  isReadOrLogin,
  MAX_SEND_KINDS,
  mergeSendKinds,
  type SendKind,
} from '../../../../nemesis/moments/sends.ts';
import { planTopology, type Plan } from '../../../plan/index.ts';
import type { JudgedSeed } from '../../outcome.ts';
import { atRequests, canInterrupt, INTERRUPTIONS, type Interruption } from '../../space/scenarios/moments.ts';
import type { SearchSpace } from '../../space/space.ts';
import { aimedCandidate, type Mutator, type Proposal, type ProposalRequest } from './mutator.ts';
import { callsOtherKinds } from '../../../plan/system/service.ts';
import { allowed, type Scenario, type Scene } from '../../space/scenarios/scene.ts';
import { longOutage, LONG_OUTAGES_MS, timeWithOutage } from '../../space/scenarios/timed.ts';

const longestTime = (full: number, scene: Scene): number =>
  timeWithOutage(full, Math.max(...LONG_OUTAGES_MS), scene);

const LONGEST_OUTAGE: Scenario = {
  name: 'long-outage',
  time: longestTime,
  draw: (scene) =>
    scene.fullTime !== undefined && allowed(scene, 'crash').length > 0 ? longOutage(scene, 'crash') : {},
};

export class SendMutator implements Mutator {
  readonly name = 'at-send';
  readonly weight: number;
  readonly #isService: boolean;
  #kinds: readonly SendKind[] = [];
  #seedCount = 0;
  #ownSeedCount = 0;
  /** The seeds of each interruption, and of each interruption with a kind. */
  readonly #attempts = new Map<string, number>();

  /** A consensus protocol is built to survive the loss of any one message, and a service often is not. */
  constructor({ faults }: SearchSpace) {
    this.#isService = faults?.hasRoles === false;
    this.weight = this.#isService ? 6 : 0.5;
  }

  /** Every other seed of a service is one of these, until each kind has been tried. */
  isUrgent(request: ProposalRequest): boolean {
    return this.#isService && 2 * this.#ownSeedCount < this.#seedCount && this.#next(request)?.round === 0;
  }

  propose(request: ProposalRequest): Proposal | undefined {
    // A short campaign would rarely draw what every service meets: its database is down for minutes.
    const isOutageDue = this.#ownSeedCount === INTERRUPTIONS.length && callsOtherKinds(request.space.base);
    const outage = isOutageDue ? aimedCandidate(request, LONGEST_OUTAGE) : undefined;
    if (outage !== undefined) return { candidate: outage, onChosen: () => void this.#ownSeedCount++ };

    const turn = this.#next(request);
    if (turn === undefined) return undefined;
    const { way, kinds } = turn;
    const names = kinds.length > 0 ? kinds.map(({ name }) => name) : undefined;
    const candidate = aimedCandidate(request, {
      name: way.name,
      time: hasLongPauses(turn, request.space) ? longestTime : (full) => full,
      draw: (scene) =>
        scene.nodes > 1 && canInterrupt(way, scene) ? atRequests(way, scene, names, kinds[0]?.node) : {},
    });

    const onChosen = (): void => {
      this.#ownSeedCount++;
      for (const key of [way.name, ...kinds.map(({ name }) => `${way.name} ${name}`)])
        this.#attempts.set(key, this.#count(key) + 1);
    };
    return candidate && { candidate, onChosen };
  }

  learn({ observed }: JudgedSeed): void {
    this.#seedCount++;
    this.#kinds = mergeSendKinds([...this.#kinds, ...(observed?.sends ?? [])]).slice(0, MAX_SEND_KINDS);
  }

  #count(key: string): number {
    return this.#attempts.get(key) ?? 0;
  }

  /** Returns the interruption whose turn it is, with the kinds that it has tried least, and how often that is. */
  #next({ space: { base, faults: space } }: ProposalRequest): Turn | undefined {
    // The nodes of some systems never write to each other.
    if (space === undefined || (this.#kinds.length === 0 && this.#ownSeedCount > 0)) return undefined;
    const turns = INTERRUPTIONS.filter((way) => canInterrupt(way, { space })).map((way): Turn => {
      const roundOf = ({ name }: SendKind): number => this.#count(`${way.name} ${name}`);
      // Reads are often the most frequent requests, but work is lost or repeated at a write.
      const rankOf = ({ name }: SendKind): number => Number(isReadOrLogin(name));
      const ordered = this.#kinds
        .filter(({ side }) => side === way.side)
        .sort((a, b) => roundOf(a) - roundOf(b) || rankOf(a) - rankOf(b));
      const kinds = way.fields.fault === 'pause' ? fromFirstSender(ordered, base) : ordered;
      return {
        way,
        kinds: kinds.slice(0, way.perSeed),
        round: kinds[0] ? roundOf(kinds[0]) : this.#count(way.name),
      };
    });

    // An interruption that fits fewer kinds into a seed needs more seeds.
    const tried = ({ way }: Turn): number => this.#count(way.name) * way.perSeed;
    return turns.sort((a, b) => a.round - b.round || tried(a) - tried(b))[0];
  }
}

/**
 * A lock or a job's lease commonly lasts 30 s, which no pause in a seed of the usual length outlasts. Every other round has
 * short pauses, which keep connections from timing out. A long seed is affordable only if the search may lower its rate.
 */
function hasLongPauses({ way, round }: Turn, { base, chosenFields }: SearchSpace): boolean {
  const isAffordable = callsOtherKinds(base) && !chosenFields.includes('rate');
  return way.fields.fault === 'pause' && round % 2 === 0 && isAffordable;
}

/** The pauses of a seed hit one node, so they can only wait for requests that its program sends. */
function fromFirstSender(kinds: readonly SendKind[], plan: Plan): readonly SendKind[] {
  const copies = Object.values(planTopology(plan).kinds).find((nodes) =>
    nodes.some((node) => node === kinds[0]?.node),
  );
  return copies === undefined ? kinds : kinds.filter(({ node }) => copies.includes(node));
}

interface Turn {
  readonly way: Interruption;
  readonly kinds: readonly SendKind[];
  readonly round: number;
}
