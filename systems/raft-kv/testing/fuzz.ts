/** Fuzzer for Raft, based on `systems/testing/fuzz.ts`: defines the faults and the randomized settings. */
import type { NodeId, OptionValues } from '../../contract.ts';
import { Cluster } from '../../testing/cluster.ts';
import { RandomChoices, Fuzz, type FuzzResult } from '../../testing/fuzz.ts';
import { actions } from '../actions.ts';
import { system } from '../index.ts';
import { Invariants } from './invariants.ts';

/** Relative weight of each fault. */
export interface FaultWeights {
  readonly isolateLeader: number;
  readonly split: number;
  readonly cutLinks: number;
  readonly cutClients: number;
  readonly crashLeader: number;
  readonly crashOne: number;
  readonly crashAll: number;
  /** Crashes the next node that votes, just after it sends the vote, and restarts it immediately. */
  readonly crashVoter: number;
  readonly pause: number;
  readonly heal: number;
  /** Adds or removes a member. Requires the `members` option. */
  readonly changeMembers: number;
}

export interface FuzzOptions {
  readonly seed: string;
  readonly bugs?: readonly string[];
  /** Fixed values that override the random choices. */
  readonly nodes?: number;
  readonly maxSyncMs?: number;
  readonly network?: { readonly duplicate: number; readonly reorder: number };
  readonly options?: OptionValues;
  readonly faultWeights?: Partial<FaultWeights>;
  /** Relative weight of each operation. */
  readonly operationWeights?: { readonly [f: string]: number };
  readonly clients?: number;
  /** Isolates each new leader within this many ms and reconnects its predecessor (the paper's Figure 8). */
  readonly isolateLeaderWithinMs?: number;
  /** Range in ms within which each node's clock offset varies, and so the most it can lose. Off by default. */
  readonly clockError?: number;
  /** Maximum time between faults in ms. The minimum is a tenth of this. */
  readonly maxFaultIntervalMs?: number;
}

export const NO_FAULTS: FaultWeights = {
  isolateLeader: 0,
  split: 0,
  cutLinks: 0,
  cutClients: 0,
  crashLeader: 0,
  crashOne: 0,
  crashAll: 0,
  crashVoter: 0,
  pause: 0,
  heal: 0,
  changeMembers: 0,
};
const ALL_FAULTS: FaultWeights = {
  isolateLeader: 3,
  split: 3,
  cutLinks: 3,
  cutClients: 2,
  crashLeader: 3,
  crashOne: 3,
  crashAll: 1,
  crashVoter: 1,
  pause: 3,
  heal: 6,
  changeMembers: 0,
};
const OPERATION_WEIGHTS = { get: 4, put: 2, append: 3, cas: 2, delete: 1 };

export function fuzz(options: FuzzOptions): FuzzResult {
  return new RaftFuzz(options).run();
}

class RaftFuzz extends Fuzz {
  protected readonly activeRole = 'leader';
  readonly #options: FuzzOptions;
  #voterToCrash = false;

  constructor(options: FuzzOptions) {
    super(
      {
        seed: options.seed,
        clients: options.clients ?? 4,
        operationWeights: options.operationWeights ?? OPERATION_WEIGHTS,
        faultWeights: { ...ALL_FAULTS, ...options.faultWeights },
        firstFaultDelayMs: 400,
        maxFaultIntervalMs: options.maxFaultIntervalMs ?? 300,
        maxThinkTimeMs: 60,
        maxDowntimeMs: 300,
        recovery: 1500,
      },
      (draws, hooks) =>
        new Cluster({
          system,
          nodes: options.nodes ?? draws.pick([3, 3, 5]),
          seed: Math.floor(draws.next() * 2 ** 32),
          bugs: options.bugs ?? [],
          options: {
            electionTimeout: draws.pick([100, 150, 300]),
            heartbeat: 30,
            preVote: draws.next() < 0.7,
            checkQuorum: draws.next() < 0.7,
            snapshotEvery: draws.pick([10, 25, 10_000]),
            snapshotChunk: draws.pick([64, 65_536]),
            maxBatch: draws.pick([1, 4, 1024]),
            maxInFlight: draws.pick([1, 4, 32]),
            maxPending: draws.pick([3, 10_000, 10_000]),
            maxSessions: draws.pick([4, 10_000, 10_000]),
            attemptTimeout: draws.pick([60, 200]),
            ...options.options,
          },
          settings: {
            fsync: { min: 0.3, max: 0.3 + (options.maxSyncMs ?? draws.pick([1, 1, 10])) },
            latency: { min: 0.5, max: draws.pick([2.5, 2.5, 25]) },
            loss: draws.pick([0, 0.01, 0.05]),
            duplicate: draws.pick([0, 0.02]),
            reorder: draws.pick([0, 0.02, 0.3]),
            ...options.network,
          },
          ...hooks,
        }),
      (cluster) => new Invariants(cluster),
    );
    this.#options = options;
    // Add jitter: most latencies are near the minimum, but vote requests only cross if all messages are slow.
    const { network } = this.cluster;
    network.shape(network.links, { delay: 0, jitter: this.random.pick([0, 2, 20]) });
  }

  protected override onStarted(): void {
    const { clockError } = this.#options;
    if (clockError !== undefined)
      for (const id of this.cluster.nodes) this.#jumpClockRandomly(id, clockError);
  }

  /** Makes the node's clock jump at random intervals to a random offset of up to `error` ms. */
  #jumpClockRandomly(id: NodeId, error: number): void {
    const draws = new RandomChoices(`${this.#options.seed}/clock of ${id}`);
    const jump = (): void => {
      this.cluster.getNode(id).skew = { offset: draws.next() * error, rate: 1 };
      this.schedule(10 + draws.next() * 200, jump);
    };
    jump();
  }

  protected injectFault(name: string, leader: NodeId): boolean {
    switch (name) {
      case 'isolateLeader':
        this.isolateNodes([leader]);
        return true;
      case 'crashLeader':
        this.crash(leader);
        return true;
      case 'crashVoter':
        this.#voterToCrash = true;
        return true;
      case 'changeMembers': {
        const action = this.random.pick(['add-member', 'remove-member']);
        const env = this.cluster.clientEnv(0);
        actions[action]!.run(env, this.random.pick(this.cluster.nodes), (ended) =>
          this.logLine(`${action}: ${JSON.stringify(ended)}`),
        );
        return true;
      }
      default:
        return false;
    }
  }

  protected override onMark(node: NodeId, mark: string): void {
    const { isolateLeaderWithinMs } = this.#options;
    if (mark === 'voted' && this.#voterToCrash) {
      this.#voterToCrash = false;
      this.schedule(0, () => this.crash(node, 1));
    } else if (mark === 'leader' && isolateLeaderWithinMs !== undefined && !this.isFaultPhaseOver) {
      this.schedule(this.random.next() * isolateLeaderWithinMs, () => {
        if (this.isFaultPhaseOver) return;
        this.cluster.healAll();
        this.isolateNodes([node]);
      });
    }
  }

  protected override healEverything(): void {
    this.cluster.network.shape(this.cluster.network.links, null);
    super.healEverything();
  }

  /** Runs the final operations under changing leaders, to expose errors that are in only one node's state. */
  protected finalRounds(): boolean {
    let live = true;
    for (let round = 0; round < this.cluster.nodes.length; round++) {
      live &&= this.finalRound();
      const leader = this.nodeWithRole('leader');
      this.pause(leader);
      this.advance(700);
      this.finalRound();
      this.resume(leader);
    }
    live &&= this.finalRound();
    this.advance(500);
    return live;
  }
}
