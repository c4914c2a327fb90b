/** Compares the meter with a brute-force reading of the definition, on generated histories and faults. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json, Op } from '../../../history/op.ts';
import { caseCount } from '../../../testing/same-draws.ts';
import { MAX_CHANCE, NEIGHBORS } from './keys.ts';
import { OutageMeter } from './meter.ts';

/** Each step of a history takes one ms, so that time can be counted step by step. */
const STEPS = 120;
/** A limit below 100 ms is also the least wait that counts. */
const LIMIT = 8;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

const step = fc.integer({ min: 0, max: STEPS });
const node = fc.constantFrom(...NODES);
const operationOf = (keys: readonly string[], maxLength: number, [ok, bad]: readonly [number, number]) =>
  fc.record({
    at: fc.noBias(step),
    length: fc.integer({ min: 1, max: maxLength }),
    f: fc.constantFrom('put', 'put', 'cas', 'get'),
    key: fc.constantFrom(...keys),
    outcome: fc.constantFrom(
      ...Array<string>(ok).fill('ok'),
      'declined',
      ...Array<string>(bad).fill('fail'),
      ...Array<string>(bad).fill('info'),
    ),
  });
const cases = fc.record({
  kinds: fc.constantFrom([3], [4], [5], [3, 3], [5, 1]),
  tolerates: fc.constantFrom(undefined, undefined, 0, 1, 2),
  leader: node,
  faults: fc.array(
    fc.record({
      at: step,
      length: fc.integer({ min: 1, max: STEPS }),
      name: fc.constantFrom('partition', 'partition', 'partition', 'crash', 'pause', 'disk', 'quiet'),
      target: node,
      syncDelay: fc.constantFrom(3, LIMIT + 1),
      links: fc.array(fc.tuple(fc.oneof({ arbitrary: node, weight: 9 }, fc.constant('clients')), node), {
        minLength: 1,
        maxLength: 4,
      }),
    }),
    { maxLength: 6, size: 'max' },
  ),
  // Either most writes fail, or mostly those of the key `a`.
  operations: fc.oneof(
    fc.array(operationOf(['a', 'b'], 25, [1, 5]), { maxLength: 30, size: 'max' }),
    fc
      .tuple(
        fc.array(operationOf(['a'], 6, [0, 12]), { minLength: 8, maxLength: 20 }),
        fc.array(operationOf(['b', 'c'], 6, [30, 1]), { minLength: 40, maxLength: 60 }),
      )
      .map((lists) => lists.flat()),
  ),
});
type Case = typeof cases extends fc.Arbitrary<infer Value> ? Value : never;

function kindsOf({ kinds: sizes }: Case): string[][] {
  return sizes.map((size, at) => NODES.slice(at * sizes[0]!, at * sizes[0]! + size));
}

/** Returns the history, and the positions in it at which each fault and operation begins and ends. */
function historyOf({ leader, faults, operations }: Case) {
  const events: [at: number, item: object, ops: Partial<Op>[]][] = [];
  for (const [lane, fault] of faults.entries()) {
    const { at, length, name, target, links, syncDelay } = fault;
    const process = `nemesis-${lane}`;
    const value: Json =
      name === 'partition'
        ? { links: links.filter(([from, to]) => from !== to).map((link) => link.join('→')) }
        : { targets: [target], ...(name === 'disk' && { syncDelay }) };
    const phase = (f: string): Partial<Op>[] => [
      { process, type: 'invoke', f },
      { process, type: 'ok', f, value },
    ];
    events.push([at, fault, phase(`${name}.start`)], [at + length, fault, phase(`${name}.stop`)]);
  }
  for (const [process, operation] of operations.entries()) {
    const { at, length, f, key, outcome } = operation;
    const end = outcome === 'declined' ? { type: 'fail', error: 'mismatch' } : { type: outcome };
    events.push(
      [at, operation, [{ process, type: 'invoke', f, key }]],
      [at + length, operation, [{ process, f, ...end } as Op]],
    );
  }

  const history: Partial<Op>[] = NODES.map((name) => {
    const value = { state: 'up', role: name === leader ? 'leader' : 'follower' };
    return { process: 'host', type: 'info', f: 'node.status', node: name, value };
  });
  const spans = new Map<object, { from: number; until: number }>();
  for (const [, item, ops] of events.sort(([a], [b]) => a - b)) {
    spans.set(item, {
      from: spans.get(item)?.from ?? history.length,
      until: history.length + ops.length - 1,
    });
    history.push(...ops);
  }
  return { history: history.map((op, index) => ({ ...op, index, time: index * 1e6 }) as Op), spans };
}

const meterFor = (given: Case, isLive = false): OutageMeter =>
  new OutageMeter({ cluster: { kinds: kindsOf(given), tolerates: given.tolerates }, limit: LIMIT, isLive });

const range = (from: number, until: number): number[] =>
  Array.from({ length: Math.max(0, until - from) }, (_, offset) => from + offset);

function bruteForce(given: Case) {
  const { history, spans } = historyOf(given);
  const kinds = kindsOf(given);
  const { tolerates } = given;
  const faultsAt = (time: number): Case['faults'] =>
    given.faults.filter((fault) => {
      const { from, until } = spans.get(fault)!;
      return from <= time && time < until + (fault.name === 'disk' ? fault.syncDelay : 0);
    });

  const majorities = kinds
    .flat()
    .reduce<string[][]>((sets, name) => sets.flatMap((set) => [set, [...set, name]]), [[]])
    .filter((set) => {
      const sizes = kinds.map((kind) => kind.filter((name) => set.includes(name)).length);
      if (tolerates === undefined) return sizes.every((size, at) => 2 * size > kinds[at]!.length);
      return !sizes.includes(0) && kinds.flat().length - set.length <= tolerates;
    });
  const isHealthy = (majority: string[], time: number): boolean =>
    faultsAt(time).every(({ name, target, links }) =>
      name === 'partition'
        ? !links.some(([from, to]) => from !== to && majority.includes(from) && majority.includes(to))
        : name === 'quiet' || !majority.includes(target),
    );
  const counts = (time: number): boolean =>
    !faultsAt(time).some(
      ({ name, target, links, syncDelay }) =>
        name === 'quiet' ||
        (name === 'disk' && target === given.leader && syncDelay <= LIMIT) ||
        (name === 'partition' && links.some(([from]) => from === 'clients')),
    );

  // Every longest period in which some majority is healthy.
  const times = range(0, history.length);
  const ofMajorities = majorities.flatMap((majority) => {
    const healthy = times.map((time) => isHealthy(majority, time));
    return times
      .filter((time) => healthy[time] && !healthy[time - 1])
      .map((from) => ({ from, until: [...healthy, false].indexOf(false, from) }));
  });
  const periods = ofMajorities.filter(
    (one) =>
      !ofMajorities.some(
        ({ from, until }) => from <= one.from && one.until <= until && until - from > one.until - one.from,
      ),
  );

  const writes = given.operations
    .filter(({ f }) => f !== 'get')
    .map((write) => ({
      ...spans.get(write)!,
      key: write.key,
      isServed: ['ok', 'declined'].includes(write.outcome),
    }))
    .sort((a, b) => a.from - b.from);
  type Write = (typeof writes)[number];

  const isBeyondChance = (failures: readonly Write[]): boolean =>
    failures.reduce(
      (chance, write) => {
        const others = writes.filter(
          (other, at) => other.key !== write.key && Math.abs(at - writes.indexOf(write)) <= NEIGHBORS,
        );
        return (chance * (others.filter(({ isServed }) => !isServed).length + 1)) / (others.length + 1);
      },
      writes.filter(({ isServed }) => !isServed).length - failures.length + 1,
    ) <= MAX_CHANCE;

  /** Marks each ms in which writes wait or fail, and returns the longest series of marks. */
  const longestOutage = (own: readonly Write[], isOfKey: boolean): number => {
    const bounds = [0, ...own.flatMap(({ isServed, until }) => (isServed ? until : [])), history.length].sort(
      (a, b) => a - b,
    );
    let longest = 0;
    for (const period of periods)
      for (const at of range(1, bounds.length)) {
        const from = Math.max(period.from, bounds[at - 1]!);
        const until = Math.min(period.until, bounds[at]!);
        const failures = own.filter((write) => !write.isServed && write.from >= from && write.until <= until);
        const waits = own
          .filter((write) => !failures.includes(write))
          .map((write) => range(Math.max(write.from, from), Math.min(write.until, until)))
          .filter(({ length }) => length >= LIMIT);
        const failing = range(
          Math.min(...failures.map((one) => one.from)),
          Math.max(0, ...failures.map((one) => one.until)),
        );
        const marked = new Set([...failing, ...waits.flat()]);
        const seriesAround = (time: number): number[] => {
          let first = time;
          let end = time;
          while (marked.has(first - 1)) first--;
          while (marked.has(end)) end++;
          return range(first, end);
        };
        if (failures.length > 0)
          for (const wait of waits.toSorted((a, b) => a[0]! - b[0]!)) {
            const pause = range(seriesAround(failing[0]!).at(-1)! + 1, wait[0]!);
            if (pause.length <= wait.length) for (const time of pause) marked.add(time);
          }

        for (const series of [...marked].filter((time) => !marked.has(time - 1)).map(seriesAround)) {
          const failed = series.includes(failing[0]!) ? failures : [];
          if (isOfKey ? isBeyondChance(failed) : failed.length > 1 || series.length >= LIMIT)
            longest = Math.max(longest, series.filter(counts).length);
        }
      }
    return longest;
  };

  return {
    longest: longestOutage(writes, false),
    byKey: ['a', 'b', 'c'].map((key) =>
      longestOutage(
        writes.filter((write) => write.key === key),
        true,
      ),
    ),
    wasAsked: writes.some(
      ({ from }) => counts(from) && majorities.some((majority) => isHealthy(majority, from)),
    ),
  };
}

test(
  'the longest outages of all writes and of each key are those that marking each ms for each majority finds',
  { tags: ['drawn'] },
  async () => {
    const seen = { outages: 0, keyOutages: 0 };
    await fc.assert(
      fc.property(cases, (given) => {
        const meter = meterFor(given);
        for (const op of historyOf(given).history) meter.push(op);
        const { outages, keyOutages, wasAsked } = meter.measure();
        expect({
          longest: Math.max(0, ...outages.map(({ ms }) => ms)),
          byKey: ['a', 'b', 'c'].map((name) => keyOutages.find(({ key }) => key === name)?.ms ?? 0),
          wasAsked,
        }).toEqual(bruteForce(given));
        seen.outages += outages.length;
        seen.keyOutages += keyOutages.length;
      }),
      { numRuns: caseCount(4000), seed: 1 },
    );
    expect(seen.outages).toBeGreaterThan(50);
    expect(seen.keyOutages).toBeGreaterThan(10);
  },
);

test('a meter that forgets the past after every op measures the same current outage, and keeps no fault that ended before a success', async () => {
  await fc.assert(
    fc.property(cases, (given) => {
      const meter = meterFor(given, true);
      const { history } = historyOf(given);
      const whole = meterFor(given);
      for (const op of history) {
        meter.push(op);
        whole.push(op);
        meter.forgetPast();
        if (op.type === 'info') expect(meter.measure().current?.ms).toBe(whole.measure().current?.ms);
      }

      for (const [at, type] of (['invoke', 'ok'] as const).entries()) {
        const index = history.length + LIMIT + 1 + at;
        meter.push({ index, time: index * 1e6, process: 0, type, f: 'put' } as Op);
      }
      meter.forgetPast();
      expect(meter.health.impairments).toEqual([]);
    }),
    { numRuns: 100, seed: 1 },
  );
});
