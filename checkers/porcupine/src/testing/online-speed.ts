/**
 * Prints the speed and memory use of the online checker, without assertions. After a build, run `node
 * dist/testing/online-speed.js [EVENTS] [SEED]`.
 */
import { fileURLToPath } from 'node:url';
import { kv, type KvInput, type KvOutput } from '../models/kv.ts';
import { online, type OnlineEvent } from '../online/online.ts';
import { eventsOf } from './events.ts';
import { simulate, type SimulationSettings } from './simulate.ts';

const DEFAULT_WEIGHTS = { get: 5, put: 3, cas: 2, append: 0, delete: 0 };
const READS_AND_WRITES = { get: 1, put: 1, cas: 0, append: 0, delete: 0 };
const CASES: Readonly<Record<string, Omit<SimulationSettings, 'seed' | 'operations'>>> = {
  '10 clients, 1 register': { clients: 10, keys: 1, weights: READS_AND_WRITES, unknownOutcomeShare: 0 },
  '10 clients, 1 register, with cas': {
    clients: 10,
    keys: 1,
    weights: DEFAULT_WEIGHTS,
    unknownOutcomeShare: 0,
  },
  '10 clients, 1 register, 1 % unknown': {
    clients: 10,
    keys: 1,
    weights: READS_AND_WRITES,
    unknownOutcomeShare: 0.01,
  },
  '50 clients, 100 keys': { clients: 50, keys: 100, weights: DEFAULT_WEIGHTS, unknownOutcomeShare: 0 },
  '50 clients, 100 keys, 1 % unknown': {
    clients: 50,
    keys: 100,
    weights: DEFAULT_WEIGHTS,
    unknownOutcomeShare: 0.01,
  },
  '50 clients, 10 keys': { clients: 50, keys: 10, weights: DEFAULT_WEIGHTS, unknownOutcomeShare: 0 },
  '50 clients, 10 keys, 1 % unknown, reads and writes': {
    clients: 50,
    keys: 10,
    weights: READS_AND_WRITES,
    unknownOutcomeShare: 0.01,
  },
  '50 clients, 10 keys, 1 % unknown': {
    clients: 50,
    keys: 10,
    weights: DEFAULT_WEIGHTS,
    unknownOutcomeShare: 0.01,
  },
  '50 clients, 10 keys, appends': {
    clients: 50,
    keys: 10,
    weights: { get: 5, put: 2, cas: 1, append: 2, delete: 0 },
    unknownOutcomeShare: 0,
  },
};

/** Checks the events and returns the measurements as one line. */
function measureOnlineCheck(name: string, events: readonly OnlineEvent<KvInput, KvOutput>[]): string {
  const checker = online(kv());
  let peakConfigurations = 0;
  let states = 0;
  const start = process.cpuUsage();
  events.forEach((event, i) => {
    checker.push(event);
    if (i % 1000 !== 0) return;
    const retained = checker.held();
    peakConfigurations = Math.max(peakConfigurations, retained.configurations);
    states = Math.max(states, retained.states);
  });
  const { user, system } = process.cpuUsage(start);
  const seconds = (user + system) / 1e6;
  const { verdict, keys } = checker.verdict();
  const unknown = keys.filter((key) => key.verdict === 'unknown').length;
  const cells = [
    `${name}:`.padEnd(54),
    `${verdict}${unknown > 0 ? ` (${unknown} of ${keys.length} keys)` : ''}`.padEnd(26),
    `${Math.round(events.length / seconds / 1000)} k events/s of CPU`.padStart(23),
    `at most ${peakConfigurations} configurations, ${states} states`,
  ];
  return cells.join(' ');
}

function main(count: number, seed: number): void {
  for (const [name, options] of Object.entries(CASES)) {
    const events = eventsOf(simulate({ ...options, operations: count / 2, seed }));
    process.stdout.write(`${measureOnlineCheck(name, events)}\n`);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  main(Number(process.argv[2] ?? 1_000_000), Number(process.argv[3] ?? 1));
