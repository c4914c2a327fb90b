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

function crashAndRestart(cluster: Cluster, which: readonly string[], share: number): void {
  for (const id of which) {
    cluster.crashNow(id, (pending, nextAppend) => ({
      operations: Math.floor(pending * share),
      torn: Math.floor(nextAppend * share),
    }));
  }
  for (const id of which) cluster.getNode(id).start();
}

const NODES_TO_CRASH: { readonly [who: string]: readonly string[] } = {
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
  (who) => {
    let met = 0;
    for (let point = 1; point <= EVENT_COUNT; point += CRASH_POINT_INTERVAL) {
      const cluster = startedCluster({ nodes: 4, options: OPTIONS });
      const story = runScenario(cluster);
      for (let event = 0; event < point; event++) cluster.queue.step();
      if (!story.isOver) met++;
      crashAndRestart(cluster, NODES_TO_CRASH[who]!, (point % 5) / 4);
      while (!story.isOver) if (!cluster.queue.step()) throw new Error('nothing is left to happen');
      const where = `after event ${point}`;
      expect(
        story.completions.map(({ type, error = '' }) => type + error),
        where,
      ).toEqual(SCENARIO.map(() => 'ok'));
      expect(runOperation(cluster, 'list').value, where).toEqual(['/b', '/c', '/log']);
      expect(runOperation(cluster, 'read', '/b', { offset: 0, length: 9 }).value, where).toBe('first');
      expect(runOperation(cluster, 'read', '/c', { offset: 0, length: 9 }).value, where).toBe('second');
      const appended = SCENARIO.flatMap(([f, , value], at) =>
        f === 'append' ? [[story.completions[at]!.value, (value as { data: string }).data]] : [],
      );
      expect(runOperation(cluster, 'records', '/log').value, where).toEqual(appended);
    }
    // Most crashes must have happened before the scenario ended.
    expect(met).toBeGreaterThan((EVENT_COUNT / CRASH_POINT_INTERVAL) * 0.6);
  },
);
