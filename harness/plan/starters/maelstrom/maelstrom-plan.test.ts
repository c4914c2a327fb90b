/** Tests the conversion of Maelstrom's options to a plan. */
import { expect, test } from 'vitest';
import { loadCatalogue, resolvePlan } from '../../index.ts';
import { CHALLENGES } from './challenges.ts';
import { loads } from '../../../../workloads/index.ts';
import { buildMaelstromPlan, type MaelstromOptions } from './maelstrom-plan.ts';

const defaultOptions: MaelstromOptions = {
  workload: 'txn-rw-register',
  bin: './node',
  timeLimit: 20,
  rate: 10,
  concurrency: '2n',
  latency: 0,
  latencyDist: 'constant',
  nemesisInterval: 10,
  settle: 15,
};

test('the default Maelstrom plan has five nodes and two clients for each node', () => {
  expect(buildMaelstromPlan(defaultOptions, ['--fast'])).toMatchObject({
    system: { names: ['n1', 'n2', 'n3', 'n4', 'n5'], command: [expect.stringMatching(/\/node$/), '--fast'] },
    workload: { clients: 10, rate: '10/s' },
  });
});

test.each([
  ['lin-kv', '2n', 2],
  ['lin-kv', '8n', 4],
  ['kafka', '1', 2],
  ['txn-list-append', '8n', 3],
])(
  'the workload %s with %s clients uses few keys, so that operations contend',
  (workload, concurrency, keys) => {
    expect(buildMaelstromPlan({ ...defaultOptions, workload, concurrency }, [])).toMatchObject({
      workload: { keys },
    });
    expect(buildMaelstromPlan({ ...defaultOptions, workload, concurrency, keyCount: 9 }, [])).toMatchObject({
      workload: { keys: 9 },
    });
  },
);

test.each([
  ['read-committed', 'read-committed'],
  ['strong-session-serializable', 'session-serializable'],
  ['read-committed, snapshot-isolation', 'snapshot-isolation'],
  // Neither level implies the other, so both are passed on and plan validation rejects them.
  ['serializable session-causal', 'serializable session-causal'],
  ['repeatable-read', 'repeatable-read'],
])(
  'Maelstrom\'s consistency models become the plan\'s isolation level, omitting those that another implies: "%s"',
  (consistencyModels, isolation) => {
    expect(buildMaelstromPlan({ ...defaultOptions, consistencyModels }, [])).toMatchObject({ isolation });
  },
);

test('the plan for every Gossip Glomers challenge is valid', async () => {
  const catalogue = await loadCatalogue();
  for (const [number, challenge] of Object.entries(CHALLENGES)) {
    const text = JSON.stringify(buildMaelstromPlan({ ...defaultOptions, ...challenge }, []));
    expect(resolvePlan(text, 'plan.yaml', {}, catalogue), number).toHaveProperty('plan');
  }
  expect(buildMaelstromPlan({ ...defaultOptions, ...CHALLENGES['3d'] }, [])).toMatchObject({
    system: { nodes: 25 },
    network: { latency: '100ms' },
    require: { messagesPerOp: 30, stable: { p50: '400ms', max: '600ms' } },
  });
});

test('--max-txn-length and --max-writes-per-key limit the generated transactions', async () => {
  const plan = buildMaelstromPlan({ ...defaultOptions, maxTxnLength: 2, maxWritesPerKey: 3 }, []);
  const resolved = resolvePlan(JSON.stringify(plan), 'plan.yaml', {}, await loadCatalogue());
  if (!('plan' in resolved)) throw new Error(JSON.stringify(resolved.problems));
  const { name, ...options } = resolved.plan.workload;
  const generator = loads[name]!.generator(options, { int: (bound) => bound - 1 });
  const steps = Array.from({ length: 4 }, () => generator.next(0).value);
  const first = 2;
  const second = 3;
  const third = 4;
  expect(steps).toEqual([
    [
      ['w', first, 1],
      ['w', first, 2],
    ],
    [
      ['w', first, 3],
      ['w', second, 1],
    ],
    [
      ['w', second, 2],
      ['w', second, 3],
    ],
    [
      ['w', third, 1],
      ['w', third, 2],
    ],
  ]);
});

test.each([
  [undefined, '5000ms'],
  [12, '12000ms'],
])(
  "Maelstrom's nemesis interval (%s) becomes the fault duration, which defaults to 5 s in a run of 20 s",
  (nemesisInterval, length) => {
    const { nemesisInterval: _, ...options } = { ...defaultOptions, nemesis: 'partition' };
    const plan = buildMaelstromPlan({ ...options, ...(nemesisInterval && { nemesisInterval }) }, []);
    expect(plan).toMatchObject({ nemesis: [{ after: length, for: length }] });
  },
);

test("--availability becomes the plan's required fraction of successful requests", () => {
  expect(buildMaelstromPlan({ ...defaultOptions, availability: 1 }, [])).toMatchObject({
    require: { availability: 1 },
  });
});
