/**
 * Measures the harness alone (generator, clients, recorder and statistics) with an in-memory system that responds
 * immediately. `run.ts` runs this file as a process pinned to one core. Prints one JSON line.
 *
 * Usage: `node noop.js OPS FOLDER`
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { StatsChecker } from '../checkers/run/stats.ts';
import { HistoryWriter } from '../history/writer.ts';
import { readHistory } from '../history/reader.ts';
import { GeneratedSource } from '../harness/run/plan/load/generated-source.ts';
import { Load } from '../harness/run/plan/load/load.ts';
import { RealTime } from '../harness/run/plan/real-time.ts';
import { PerSecondStats } from '../harness/run/plan/load/per-second-stats.ts';
import { createRandom } from '../nemesis/random.ts';
import type { ClientEnv, System } from '../systems/contract.ts';
import { loads } from '../workloads/index.ts';

const ops = Number(process.argv[2]);
const folder = process.argv[3]!;

/** An in-process key-value map, the fastest possible system. */
const inMemoryStore = new Map<string, string>();
const noopSystem: System = {
  name: 'noop',
  about: 'answers at once, from memory',
  roles: [],
  leaderRole: '',
  nodes: { default: 1, min: 1, max: 1 },
  operations: ['get', 'put', 'cas'],
  bugs: {},
  options: {},
  createNode: () => {
    throw new Error('the no-op system has no nodes');
  },
  createClient: () => ({
    invoke: ({ f, key, value }, _timeout, done) => {
      if (f === 'put') inMemoryStore.set(key!, value as string);
      const [expected, next] = f === 'cas' ? (value as [string, string]) : [undefined, undefined];
      const hit = f !== 'cas' || inMemoryStore.get(key!) === expected;
      if (f === 'cas' && hit) inMemoryStore.set(key!, next!);
      done(
        hit
          ? { type: 'ok', ...(f === 'get' && { value: inMemoryStore.get(key!) ?? null }) }
          : { type: 'fail', error: 'mismatch' },
      );
    },
    close: () => {},
  }),
};

const startTime = performance.now();
const history = new HistoryWriter(
  join(folder, 'history.jsonl'),
  () => Math.round((performance.now() - startTime) * 1e6),
  (error) => {
    throw error;
  },
);
const workload = loads['kv']!;
const perSecondStats = new PerSecondStats();
let completedCount = 0;
let signalDone = (): void => {};
const allCompleted = new Promise<void>((resolve) => (signalDone = resolve));
const loadGenerator = new Load({
  system: noopSystem,
  config: { bugs: [], options: {} },
  workload,
  source: new GeneratedSource(
    workload.generator({ keys: 10, ops: { get: 5, put: 3, cas: 2 } }, createRandom(42)),
    Infinity,
  ),
  clients: 10,
  opTimeout: 1000,
  timeline: new RealTime(),
  history,
  clientEnv: () => ({}) as ClientEnv, // the no-op client does not use its env
  onCompletion: (completion, latency) => {
    perSecondStats.add(completion, latency);
    if (++completedCount === ops) signalDone();
  },
});
loadGenerator.start();
await allCompleted;
await loadGenerator.drain();
history.close();
const elapsedSeconds = (performance.now() - startTime) / 1000;
const peakRssBytes = process.resourceUsage().maxRSS * 1024;
loadGenerator.close();

// Count the ops in the file rather than trusting the in-memory count.
const stats = new StatsChecker();
let lineCount = 0;
for (const op of readHistory(join(folder, 'history.jsonl'))) {
  stats.push(op);
  lineCount++;
}
process.stdout.write(
  `${JSON.stringify({ ops: lineCount / 2, seconds: elapsedSeconds, opsPerSecond: completedCount / elapsedSeconds, peakRssMB: peakRssBytes / 1e6, bytes: statSync(join(folder, 'history.jsonl')).size })}\n`,
);
