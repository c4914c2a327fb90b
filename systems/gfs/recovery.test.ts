/**
 * Crashes the master, a primary or all nodes after each event of a scenario, losing some or all unsynced data.
 * Afterwards, all acknowledged data must be present exactly once.
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import type { Completion, Json } from '../contract.ts';
import type { Cluster } from '../testing/cluster.ts';
import { runOperation, startedCluster } from './testing/drive.ts';

const OPTIONS = {
  lease: 300,
  deadAfter: 200,
  heartbeat: 50,
  checkpointEvery: 5,
  compactAfter: 256,
  chunkSize: 128,
};
const SCENARIO: readonly (readonly [f: string, key: string, value: Json])[] = [
  ['write', '/a', { offset: 0, data: 'first', create: true }],
  ['append', '/log', { data: '1'.repeat(30), create: true }],
  ['snapshot', '/a', '/b'],
  ['write', '/a', { offset: 0, data: 'second' }],
  ['append', '/log', { data: '2'.repeat(30) }],
  ['append', '/log', { data: '3'.repeat(30) }],
  ['rename', '/a', '/c'],
];

/** Runs the scenario's operations in sequence on one client, and returns their completions. */
function runScenario(cluster: Cluster): {
  readonly completions: readonly Completion[];
  readonly isOver: boolean;
} {
  const completions: Completion[] = [];
  const client = cluster.client();
  const state = { completions, isOver: false };
  const next = (at: number): void => {
    const step = SCENARIO[at];
    if (step === undefined) {
      state.isOver = true;
      return;
    }
    const [f, key, value] = step;
    client.invoke({ f, key, value }, 20_000, (completion) => {
      completions.push(completion);
      next(at + 1);
    });
  };
  next(0);
  return state;
}

function crashAndRestart(cluster: Cluster, nodeIds: readonly string[], share: number): void {
  for (const id of nodeIds) {
    cluster.crashNow(id, (pending, nextAppend) => ({
      operations: Math.floor(pending * share),
      tornBytes: Math.floor(nextAppend * share),
    }));
  }
  for (const id of nodeIds) cluster.getNode(id).start();
}

const NODES_TO_CRASH: { readonly [victims: string]: readonly string[] } = {
  'the master': ['n1'],
  'one chunkserver': ['n3'],
  'all chunkservers': ['n2', 'n3', 'n4'],
  'all nodes': ['n1', 'n2', 'n3', 'n4'],
};

/** The approximate number of events in the scenario. */
const EVENT_COUNT = 420;
const CRASH_POINT_INTERVAL = Number(process.env['STEP'] ?? 12);

test.each(Object.keys(NODES_TO_CRASH))(
  'acknowledged operations survive a crash of %s after any event',
  { timeout: 600_000 },
  (victims) => {
    let interruptedCount = 0;
    for (let point = 1; point <= EVENT_COUNT; point += CRASH_POINT_INTERVAL) {
      const cluster = startedCluster({ nodes: 4, options: OPTIONS });
      const scenario = runScenario(cluster);
      for (let event = 0; event < point; event++) cluster.queue.step();
      if (!scenario.isOver) interruptedCount++;
      crashAndRestart(cluster, NODES_TO_CRASH[victims]!, (point % 5) / 4);
      while (!scenario.isOver) if (!cluster.queue.step()) throw new Error('nothing is left to happen');
      const failureContext = `after event ${point}`;
      expect(
        scenario.completions.map(({ type, error = '' }) => type + error),
        failureContext,
      ).toEqual(SCENARIO.map(() => 'ok'));
      expect(runOperation(cluster, 'list').value, failureContext).toEqual(['/b', '/c', '/log']);
      expect(runOperation(cluster, 'read', '/b', { offset: 0, length: 9 }).value, failureContext).toBe(
        'first',
      );
      expect(runOperation(cluster, 'read', '/c', { offset: 0, length: 9 }).value, failureContext).toBe(
        'second',
      );
      const appended = SCENARIO.flatMap(([f, , value], at) =>
        f === 'append' ? [[scenario.completions[at]!.value, (value as { data: string }).data]] : [],
      );
      expect(runOperation(cluster, 'records', '/log').value, failureContext).toEqual(appended);
    }
    // Most crashes must have happened before the scenario ended.
    expect(interruptedCount).toBeGreaterThan((EVENT_COUNT / CRASH_POINT_INTERVAL) * 0.6);
  },
);
