import { describe, expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { checkersByName } from '../catalogue.ts';

/** Element 0 survives. Element 1 is added at `added` and is missing after a fault that takes from 10 s to 10.1 s. */
function historyOf(added: number, fault: string, value: object = { targets: ['n1'] }): readonly Op[] {
  const ops = [
    [0, { process: 0, type: 'invoke', f: 'add', value: 0 }],
    [1, { process: 0, type: 'ok', f: 'add' }],
    [added, { process: 0, type: 'invoke', f: 'add', value: 1 }],
    [added + 1, { process: 0, type: 'ok', f: 'add' }],
    [10_000, { process: 'nemesis-0', type: 'invoke', f: `${fault}.start` }],
    [10_100, { process: 'nemesis-0', type: 'ok', f: `${fault}.start`, value }],
    [20_000, { process: 0, type: 'invoke', f: 'read' }],
    [20_001, { process: 0, type: 'ok', f: 'read', value: [0] }],
  ] as const;
  return ops.toSorted(([a], [b]) => a - b).map(([ms, op], index) => ({ ...op, index, time: ms * 1e6 }) as Op);
}

describe.each(['set', 'set-full'] as const)('durableAfter with the checker %s', (name) => {
  async function resultOf(history: readonly Op[], durableAfter: number | undefined) {
    const checker = checkersByName[name].make({ model: undefined, timeout: 60_000, durableAfter });
    for (const op of history) checker.push(op);
    return checker.finish();
  }

  test.each([
    [8500, 'power-loss', 'valid'],
    [8500, 'crash', 'valid'],
    [10_050, 'power-loss', 'valid'],
    [7500, 'power-loss', 'invalid'],
    [10_200, 'power-loss', 'invalid'],
    [8500, 'shutdown', 'invalid'],
    [8500, 'partition', 'invalid'],
  ])(
    'with durableAfter, an element added at %d ms and lost after a %s at 10 s gets the verdict %s',
    async (added, fault, verdict) => {
      const result = await resultOf(historyOf(added, fault), 2000);
      expect(result.verdict).toBe(verdict);
      expect(result.caveats?.some(({ part }) => part === 'losses') ?? false).toBe(verdict === 'valid');
    },
  );

  test.each([
    [9000, 'valid'],
    [6000, 'invalid'],
  ])(
    'with durableAfter and a node paused from 5.5 s to %d ms, losing an element added at 5 s gets the verdict %s',
    async (until, verdict) => {
      const pause = [5500, 5501, until - 1, until].map((ms, step) => ({
        process: 'nemesis-1',
        type: step % 2 === 0 ? 'invoke' : 'ok',
        f: step < 2 ? 'pause.start' : 'pause.stop',
        time: ms * 1e6,
      }));
      const history = [...historyOf(5000, 'power-loss'), ...pause].sort((a, b) => a.time - b.time);
      expect(
        (
          await resultOf(
            history.map((op, index) => ({ ...op, index }) as Op),
            2000,
          )
        ).verdict,
      ).toBe(verdict);
    },
  );

  /** Adds ops to a history, each with its time in ms. */
  const merged = (
    history: readonly Op[],
    ...extraEntries: readonly (readonly [number, object])[]
  ): readonly Op[] =>
    [...history, ...extraEntries.map(([ms, op]) => ({ ...op, time: ms * 1e6 }))]
      .sort((a, b) => a.time - b.time)
      .map((op, index) => ({ ...op, index }) as Op);
  const fault = (name: string, node: string, from: number, until: number) =>
    [from, from + 1, until - 1, until].map((ms, step) => {
      const type = step % 2 === 0 ? 'invoke' : 'ok';
      const f = `${name}.${step < 2 ? 'start' : 'stop'}`;
      return [ms, { process: 'nemesis-1', type, f, value: { targets: [node] } }] as const;
    });
  const sighting = (ms: number, node: string) =>
    [
      [ms, { process: 1, type: 'invoke', f: 'read' }],
      [ms + 1, { process: 1, type: 'ok', f: 'read', node, value: [0, 1] }],
    ] as const;

  test.each([
    ['the node returned it before the crash', 8500, sighting(9000, 'n1'), 'valid'],
    ['the node returned it after the crash', 8500, sighting(12_000, 'n1'), 'invalid'],
    ['only another node returned it after the crash', 8500, sighting(12_000, 'n2'), 'valid'],
    ['the node was paused', 5000, fault('pause', 'n1', 5500, 9000), 'valid'],
    ['another node was paused', 5000, fault('pause', 'n2', 5500, 9000), 'invalid'],
    ['the node was down', 5000, [...fault('crash', 'n1', 5500, 9000), ...sighting(9500, 'n1')], 'valid'],
    [
      'it survived an earlier crash',
      5000,
      [...fault('crash', 'n1', 5500, 6000), ...sighting(7000, 'n1')],
      'invalid',
    ],
  ])(
    'durableAfter permits a loss at a power failure only if the element need not have been durable: %s',
    async (_, added, extraEntries, verdict) => {
      expect((await resultOf(merged(historyOf(added, 'power-loss'), ...extraEntries), 2000)).verdict).toBe(
        verdict,
      );
    },
  );

  const servedBy = (node: string, history: readonly Op[]): readonly Op[] =>
    history.map((op) => (op.process === 0 && op.type === 'ok' ? { ...op, node } : op));
  const undone = { lost: { volume: { loses: 'unsynced', bytes: 9, files: [{ file: 'log', bytes: 9 }] } } };

  test.each([
    [{ targets: ['monitor'] }, 'unknown'],
    [{ targets: ['volume'], evidence: undone }, 'valid'],
    [{ targets: ['monitor', 'n1'] }, 'valid'],
  ])(
    'with durableAfter, a recently added element that n1 loses after the crash %j gets the verdict %s',
    async (crash, verdict) => {
      expect((await resultOf(servedBy('n1', historyOf(8500, 'power-loss', crash)), 2000)).verdict).toBe(
        verdict,
      );
    },
  );

  test('with durableAfter, losing an element that was added again after the crash is invalid', async () => {
    const repeatedAdd = { process: 1, f: 'add', value: 1 };
    const history = merged(
      historyOf(8500, 'crash'),
      [12_000, { ...repeatedAdd, type: 'invoke' }],
      [12_001, { ...repeatedAdd, type: 'ok' }],
    );
    expect((await resultOf(history, 2000)).verdict).toBe('invalid');
  });

  test('durableAfter permits no loss after a crash that had no effect', async () => {
    expect((await resultOf(historyOf(8500, 'crash', { observed: false }), 2000)).verdict).toBe('invalid');
  });

  test('data losses that durableAfter permits are reported, and none is permitted after a skipped fault or without the option', async () => {
    expect((await resultOf(historyOf(8500, 'crash'), 2000)).summary).toContain(
      '1 lost within `durableAfter`',
    );
    expect((await resultOf(historyOf(8500, 'crash', { skipped: 'no leader' }), 2000)).verdict).toBe(
      'invalid',
    );
    expect((await resultOf(historyOf(8500, 'crash'), undefined)).verdict).toBe('invalid');
  });
});

test('durableAfter does not excuse the loss of an element whose add failed, but which a read returned', async () => {
  const ops = [
    { process: 0, type: 'invoke', f: 'add', value: 1 },
    { process: 0, type: 'fail', f: 'add' },
    { process: 0, type: 'invoke', f: 'read' },
    { process: 0, type: 'ok', f: 'read', value: [1] },
    { process: 0, type: 'invoke', f: 'read' },
    { process: 0, type: 'ok', f: 'read', value: [] },
  ] as const;
  const checker = checkersByName['set-full'].make({ model: undefined, timeout: 60_000, durableAfter: 2000 });
  for (const [index, op] of ops.entries()) checker.push({ ...op, index, time: index });

  expect((await checker.finish()).summary).toBe('1 lost element (1), 1 refused element (1)');
});
