/** Fuzzer for primary/backup, based on `systems/testing/fuzz.ts`: defines the faults and randomized settings. */
import type { NodeId, OptionValues } from '../../contract.ts';
import { Cluster } from '../../testing/cluster.ts';
import { Fuzz, type FuzzResult } from '../../testing/fuzz.ts';
import { system } from '../index.ts';
import { SafetyMonitor } from './safety-monitor.ts';

/** Relative weight of each fault. */
export interface FaultWeights {
  readonly partPair: number;
  readonly isolatePrimary: number;
  readonly split: number;
  readonly cutLinks: number;
  readonly cutClients: number;
  readonly crashPrimary: number;
  readonly crashArbiter: number;
  readonly crashOne: number;
  readonly crashAll: number;
  readonly pause: number;
  readonly heal: number;
}

export interface FuzzOptions {
  readonly seed: string;
  readonly bugs?: readonly string[];
  readonly nodes?: number;
  readonly options?: OptionValues;
  readonly faultWeights?: Partial<FaultWeights>;
  /** Relative weight of each operation. */
  readonly operationWeights?: { readonly [f: string]: number };
  readonly clients?: number;
  /** Delay of the arbiter's disk syncs in ms. By default its disk is as fast as the others. */
  readonly arbiterSync?: number;
}

const ALL_FAULTS: FaultWeights = {
  partPair: 3,
  isolatePrimary: 3,
  split: 2,
  cutLinks: 3,
  cutClients: 2,
  crashPrimary: 3,
  crashArbiter: 2,
  crashOne: 2,
  crashAll: 1,
  pause: 3,
  heal: 7,
};
const OPERATION_WEIGHTS = { get: 4, put: 2, append: 3, cas: 2, delete: 1, draw: 1 };
const ARBITER = 'n1';

export function fuzz(options: FuzzOptions): FuzzResult {
  return new PrimaryBackupFuzz(options).run();
}

class PrimaryBackupFuzz extends Fuzz {
  protected readonly activeRole = 'primary';

  constructor(options: FuzzOptions) {
    super(
      {
        seed: options.seed,
        clients: options.clients ?? 5,
        operationWeights: options.operationWeights ?? OPERATION_WEIGHTS,
        faultWeights: { ...ALL_FAULTS, ...options.faultWeights },
        firstFaultDelayMs: 500,
        maxFaultIntervalMs: 350,
        maxThinkTimeMs: 40,
        maxDowntimeMs: 500,
        recovery: 2000,
      },
      (draws, hooks) =>
        new Cluster({
          system,
          nodes: options.nodes ?? draws.pick([3, 4, 4, 5]),
          seed: Math.floor(draws.next() * 2 ** 32),
          bugs: options.bugs ?? [],
          options: {
            failureTimeout: draws.pick([100, 200, 300]),
            heartbeat: draws.pick([10, 25]),
            lagBound: draws.pick([2, 20, 2000]),
            snapshotEvery: draws.pick([10, 25, 10_000]),
            transferChunk: draws.pick([64, 65_536]),
            maxBatch: draws.pick([1, 4, 1024]),
            maxPending: draws.pick([3, 10_000, 10_000]),
            maxSessions: draws.pick([4, 10_000, 10_000]),
            attemptTimeout: draws.pick([60, 200]),
            ...options.options,
          },
          settings: {
            fsync: { min: 0.3, max: 0.3 + draws.pick([1, 1, 10]) },
            latency: { min: 0.5, max: draws.pick([2.5, 2.5, 15]) },
            loss: draws.pick([0, 0.01, 0.05]),
            duplicate: draws.pick([0, 0.02]),
            reorder: draws.pick([0, 0.02, 0.2]),
          },
          ...hooks,
        }),
      (cluster) => new SafetyMonitor(cluster),
    );
    if (options.arbiterSync !== undefined)
      this.cluster.getNode(ARBITER).disk.setFault = { kind: 'slow', delay: options.arbiterSync };
  }

  protected injectFault(name: string, primary: NodeId): boolean {
    switch (name) {
      case 'partPair':
        this.cluster.partition([primary], [this.nodeWithRole('backup')]);
        return true;
      case 'isolatePrimary':
        this.isolateNodes([primary]);
        return true;
      case 'crashPrimary':
        this.crash(primary);
        return true;
      case 'crashArbiter':
        this.crash(ARBITER);
        return true;
      default:
        return false;
    }
  }

  /** Runs the final operations across failovers, to expose errors that are in only one replica's state. */
  protected finalRounds(): boolean {
    let live = this.finalRound();
    for (let round = 0; round < 2; round++) {
      const primary = this.nodeWithRole('primary');
      this.pause(primary);
      this.advance(1000);
      this.finalRound();
      this.resume(primary);
      this.advance(500);
      live = this.finalRound() && live;
    }
    return live;
  }
}
