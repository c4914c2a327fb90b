/** The options and goals of each Gossip Glomers challenge (https://fly.io/dist-sys). */
import type { MaelstromOptions } from './maelstrom-plan.ts';

type Challenge = Partial<Omit<MaelstromOptions, 'bin'>>;

const BROADCAST_DEFAULTS: Challenge = { workload: 'broadcast', timeLimit: 20, rate: 10 };
const EFFICIENT_BROADCAST: Challenge = { ...BROADCAST_DEFAULTS, nodeCount: 25, rate: 100, latency: 100 };
const KAFKA_LOG: Challenge = { workload: 'kafka', concurrency: '2n', timeLimit: 20, rate: 1000 };
const TRANSACTION_DEFAULTS: Challenge = {
  workload: 'txn-rw-register',
  concurrency: '2n',
  timeLimit: 20,
  rate: 1000,
  consistencyModels: 'read-uncommitted',
  availability: 1,
};

export const CHALLENGES: { readonly [number: string]: Challenge } = {
  '1': { workload: 'echo', nodeCount: 1, timeLimit: 10 },
  '2': {
    workload: 'unique-ids',
    nodeCount: 3,
    timeLimit: 30,
    rate: 1000,
    availability: 1,
    nemesis: 'partition',
  },
  '3a': { ...BROADCAST_DEFAULTS, nodeCount: 1 },
  '3b': { ...BROADCAST_DEFAULTS, nodeCount: 5 },
  '3c': { ...BROADCAST_DEFAULTS, nodeCount: 5, nemesis: 'partition' },
  '3d': { ...EFFICIENT_BROADCAST, goals: { messagesPerOp: 30, stable: { p50: '400ms', max: '600ms' } } },
  '3e': { ...EFFICIENT_BROADCAST, goals: { messagesPerOp: 20, stable: { p50: '1s', max: '2s' } } },
  '4': { workload: 'g-counter', nodeCount: 3, rate: 100, timeLimit: 20, nemesis: 'partition' },
  '5a': { ...KAFKA_LOG, nodeCount: 1 },
  '5b': { ...KAFKA_LOG, nodeCount: 2 },
  '5c': { ...KAFKA_LOG, nodeCount: 2 },
  '6a': { ...TRANSACTION_DEFAULTS, nodeCount: 1 },
  '6b': { ...TRANSACTION_DEFAULTS, nodeCount: 2, nemesis: 'partition' },
  '6c': { ...TRANSACTION_DEFAULTS, nodeCount: 2, nemesis: 'partition', consistencyModels: 'read-committed' },
};
