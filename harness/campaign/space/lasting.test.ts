import { expect, test } from 'vitest';
import { formatProblems, type Plan } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { freshCandidate } from '../strategy.ts';
import { catalogue } from '../workers/fixtures/plans.ts';
import { buildSpace } from './space.ts';

function drawPlans(text: string, fields = ''): Plan[] {
  const base = `system: { name: raft-kv, nodes: 5${fields} }\n` + 'workload: kv\nhost: sim\ntime: 10s\n';
  const resolved = resolvePlan(base + text, 'p.yaml', {}, catalogue);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  const space = buildSpace(resolved.plan, catalogue);
  return Array.from({ length: 100 }, (_, seed) => freshCandidate(space, seed).plan);
}

const lastingFaultsOf = (plan: Plan): Plan['nemesis'] =>
  laterFaultsOf(plan).filter((fault) => lengthOf(fault) > plan.time / 2);
const laterFaultsOf = ({ nemesis }: Plan): Plan['nemesis'] =>
  nemesis.filter(({ timing }) => timing.until === undefined);
const lengthOf = ({ timing }: Plan['nemesis'][number]): number =>
  timing.kind === 'clock' ? timing.for.max : 0;
const withLastingFaults = (text: string, fields?: string): Plan[] =>
  drawPlans(text, fields).filter(({ enoughAfter }) => enoughAfter !== undefined);

test('no seed waits for an operation for more than a fifth of the limit, also without lasting faults', () => {
  const longest = (text: string): number =>
    Math.max(
      ...drawPlans(text).flatMap(({ workload, enoughAfter }) => (enoughAfter ? [] : workload.opTimeout)),
    );
  expect(longest('require: { outage: 1s }')).toBe(200);
  expect(longest('')).toBeGreaterThan(200);
});

test('lasting faults follow the others, hit a minority, outlast the limit and spare the clients', () => {
  const plans = withLastingFaults('require: { outage: 5s }');
  expect(plans.length).toBeGreaterThan(70);
  for (const plan of plans) {
    const lasting = lastingFaultsOf(plan);
    const healed = Math.max(...plan.nemesis.map(({ timing }) => timing.until ?? 0));
    expect(2 * lasting.length).toBeLessThan(plan.system.nodes);
    expect(plan.time - plan.enoughAfter!).toBeGreaterThan(5000);
    for (const fault of lasting) {
      expect(fault).toMatchObject({ target: expect.toBeOneOf(['one', 'leader']) });
      expect(fault).not.toMatchObject({ shape: 'clients' });
      expect(fault.timing.kind === 'clock' && fault.timing.after).toBeGreaterThan(healed);
      expect(fault.timing.kind === 'clock' && plan.enoughAfter! - fault.timing.after!).toBeGreaterThan(5000);
    }
  }

  const drawn = plans.flatMap(lastingFaultsOf);
  for (const wanted of [
    { fault: 'crash' },
    { fault: 'pause' },
    { shape: 'partial' },
    { fault: 'disk', delay: 7500, target: 'leader' },
    { direction: 'in' },
    { fault: 'partition', target: 'leader' },
  ])
    expect(drawn).toContainEqual(expect.objectContaining(wanted));
});

test("a plan's own faults limit the types of the lasting ones", () => {
  const plans = withLastingFaults('require: { outage: 5s }\nnemesis: [{ fault: pause, every: 2s, for: 1s }]');
  expect([...new Set(plans.flatMap(lastingFaultsOf).map(({ fault }) => fault))]).toEqual(['pause']);
});

test('a plan without a limit gets no lasting faults', () => {
  expect(withLastingFaults('')).toEqual([]);
});

test('about half of the seeds have a short fault while the nodes are away', () => {
  const plans = withLastingFaults('require: { outage: 5s }');
  const share =
    plans.filter((plan) => laterFaultsOf(plan).length > lastingFaultsOf(plan).length).length / plans.length;
  expect(share).toSatisfy((value: number) => value > 0.3 && value < 0.7);
});

test.each([0, 1, 3])(
  'with `tolerates: %i`, at most that many nodes stay away, in a cluster that is large enough',
  (tolerates) => {
    const plans = drawPlans('require: { outage: 5s }', `, tolerates: ${tolerates}`);
    const counts = plans.map((plan) => (plan.enoughAfter === undefined ? 0 : lastingFaultsOf(plan).length));
    expect(Math.max(...counts)).toBe(tolerates);
    expect(Math.min(...plans.map(({ system }) => system.nodes))).toBe(tolerates === 3 ? 5 : 3);
  },
);

test.each([
  ['require: { outage: 5s }', ''],
  ['explore: { faults: all }', ''],
  ['explore: { faults: [crash, move, dns] }', 'dns move'],
  ['explore: { faults: [forget] }', 'forget'],
])('with `%s`, a system without sockets gets these faults of a cloud network: %s', (text, expected) => {
  const names = drawPlans(text).flatMap(({ nemesis }) =>
    nemesis.map((one) => (one.fault === 'partition' ? one.mode : one.fault)),
  );
  expect(['dns', 'forget', 'move'].filter((name) => names.some((one) => one === name)).join(' ')).toBe(
    expected,
  );
});

test('with `dns` and a fault that breaks connections, lookups fail while a node returns', () => {
  const plans = drawPlans('explore: { faults: [crash, dns] }');
  expect(plans.flatMap(({ scenarios = [] }) => scenarios)).toContain('return-without-names');
});
