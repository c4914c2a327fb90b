import * as fc from 'fast-check';
import { kv, register, type Model } from 'porcupine-ts';
import { expect, test, vi } from 'vitest';
import { simulate, type TrafficSettings } from '../../../bench/check/simulate.ts';
import { injectStaleRead } from '../../../bench/check/stale-read.ts';
import type { Op } from '../../../history/op.ts';
import { caseCount } from '../../../testing/same-draws.ts';
import { runCheckerOnHistory } from '../../testing/judge.ts';
import { parseOps } from '../../testing/ops.ts';
import { LinearizabilityChecker, type LinearizableDetails } from '../linearizable.ts';
import { LongHistoryChecker } from './long-linearizable.ts';
import { checkOnline, checkWindows, type RecheckOptions } from './recheck.ts';
import type { KeyProgress } from './segments.ts';

const KV_MODEL = kv() as Model;

interface Outcome extends LinearizableDetails {
  readonly verdict: string;
  readonly summary: string;
  /** How often the history was read again. */
  readonly rereadCount: number;
}

async function checkInSegments(
  history: readonly Op[],
  size: number,
  model = KV_MODEL,
  ms = Infinity,
): Promise<Outcome> {
  let rereadCount = 0;
  const rereadHistory = (push: (op: Op) => void): Promise<void> => {
    rereadCount++;
    history.forEach(push);
    return Promise.resolve();
  };
  const checker = new LongHistoryChecker(model, {}, { rereadHistory, size, timeLimit: () => ms });
  const { verdict, summary, details } = await runCheckerOnHistory(checker, history);
  return { ...(details as unknown as LinearizableDetails), verdict, summary, rereadCount };
}

const SOAK_SETTINGS: TrafficSettings = {
  seed: 1,
  operations: 4000,
  clients: 10,
  keys: 2,
  values: 'unique',
  unknownOutcomeFraction: 0.01,
  weights: { get: 5, put: 2, append: 1, cas: 2 },
};

/** Operations of process 9 that overwrite `x` and read it back. */
function putGetPairs(count: number): string {
  const pair = (n: number): string =>
    `1 9 invoke put x "v${n}"\n1 9 ok put x\n1 9 invoke get x\n1 9 ok get x "v${n}"`;
  return Array.from({ length: count }, (_, n) => pair(n)).join('\n');
}

test('checking a long history in segments takes one pass if it is valid and its values are unique', async () => {
  expect(await checkInSegments([...simulate(SOAK_SETTINGS)], 500)).toMatchObject({
    verdict: 'valid',
    rereadCount: 0,
  });
});

test('a stale read near the end of a long history gets the same counterexample whether checked in segments or in memory', async () => {
  const history = [...injectStaleRead(simulate(SOAK_SETTINGS), 7600)];
  const unsegmentedResult = await runCheckerOnHistory(new LinearizabilityChecker(KV_MODEL), history);
  const { summary, keys, rereadCount } = await checkInSegments(history, 500);
  expect(unsegmentedResult.verdict).toBe('invalid');
  // One pass for the counterexample, and one for its reason.
  expect([summary, rereadCount]).toEqual([unsegmentedResult.summary, 2]);
  const counterexample = (unsegmentedResult.details as unknown as LinearizableDetails).keys[0]!
    .counterexample!;
  expect(keys[0]!.counterexample).toEqual({ ...counterexample, reducer: expect.any(String) });
});

test('checking a long history in segments shows a stale read with the write of its value, even from the first segment', async () => {
  const { verdict, keys } = await checkInSegments(
    parseOps(`${putGetPairs(200)}\n2 0 invoke get x\n2 0 ok get x "v0"`),
    20,
  );
  expect(verdict).toBe('invalid');
  expect(keys[0]!.counterexample!.operations.map(({ invoke }) => invoke)).toContain(0);
});

test('in a long history that is checked in segments, a timed-out write may take effect many segments later, but only once', async () => {
  const lost = '0 0 invoke put x "late"\n0 0 info put x';
  const seen = '1 1 invoke get x\n1 1 ok get x "late"';
  expect((await checkInSegments(parseOps([lost, putGetPairs(200), seen].join('\n')), 20)).verdict).toBe(
    'valid',
  );
  expect((await checkInSegments(parseOps([lost, seen, putGetPairs(200), seen].join('\n')), 20)).summary).toBe(
    'not linearizable on key "x": no valid order allows get x → "late" (op 804)',
  );
});

test('in a long history that is checked in segments, a write that was read and fails many segments later is a violation', async () => {
  const history = (end: string): Op[] =>
    parseOps(
      `0 0 invoke put x "a"\n0 1 invoke get x\n0 1 ok get x "a"\n${putGetPairs(200)}\n2 0 ${end} put x`,
    );
  expect((await checkInSegments(history('fail'), 20)).verdict).toBe('invalid');
  for (const end of ['ok', 'info']) expect((await checkInSegments(history(end), 20)).verdict).toBe('valid');
});

test('checking a long history in segments with a time limit of zero gives unknown', async () => {
  const { verdict, summary } = await checkInSegments([...simulate(SOAK_SETTINGS)], 500, KV_MODEL, 0);
  expect(verdict).toBe('unknown');
  expect(summary).toContain('no verdict within 0 s');
});

test(
  'checking a long history in segments gives every key the same verdict as checking in memory',
  { tags: ['deep'] },
  async () => {
    const settingsArbitrary = fc.record({
      seed: fc.nat(),
      clients: fc.integer({ min: 1, max: 5 }),
      keys: fc.integer({ min: 1, max: 3 }),
      values: fc.constantFrom<TrafficSettings['values']>('unique', 3, 12),
      unknownOutcomeFraction: fc.constantFrom(0, 0.02, 0.1),
      weights: fc.constantFrom<TrafficSettings['weights']>(
        SOAK_SETTINGS.weights,
        { read: 2, write: 1, cas: 1 },
        { read: 1, cas: 2 },
      ),
      size: fc.integer({ min: 1, max: 30 }),
      // Each change gives a completion the value of an earlier one, turns it into a failure, or removes it.
      changes: fc.array(
        fc.tuple(fc.nat(399), fc.nat(150), fc.constantFrom('value', 'value', 'fail', 'open')),
        {
          maxLength: 3,
        },
      ),
    });
    const verdicts = ({ keys }: LinearizableDetails): object =>
      Object.fromEntries(keys.map(({ key, verdict, operations }) => [key, [verdict, operations]]));
    const agrees = fc.property(settingsArbitrary, async ({ size, changes, ...rest }) => {
      let history = [...simulate({ ...rest, operations: 200 })];
      for (const [from, back, change] of changes) {
        const op = history.find(({ index, type }) => index >= from && (type === 'ok' || type === 'info'));
        if (op === undefined) continue;
        const earlier = history.findLast(
          ({ index, type, f }) => index < from - back && type === 'ok' && f === op.f,
        );
        const changed: Op =
          change === 'fail' ? { ...op, type: 'fail' } : { ...op, value: earlier?.value ?? null };
        history =
          change === 'open'
            ? history.filter(({ index, process }) => index < op.index || process !== op.process)
            : history.with(history.indexOf(op), changed);
      }
      const model = 'get' in rest.weights ? KV_MODEL : (register() as Model);
      const unsegmentedResult = await runCheckerOnHistory(
        new LinearizabilityChecker(model, { explain: false }),
        history,
      );
      expect(verdicts(await checkInSegments(history, size, model))).toEqual(
        verdicts(unsegmentedResult.details as unknown as LinearizableDetails),
      );
    });
    await fc.assert(agrees, { numRuns: caseCount(600, 40) });
  },
);

test.each([
  ['', 'no operation to check'],
  [`0 0 ok put x 1\n${putGetPairs(2)}`, 'malformed history'],
])('an empty or malformed history is not valid in segments (%#)', async (text, reason) => {
  expect(await checkInSegments(parseOps(text), 20)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining(reason),
  });
});

test.each([
  [Infinity, ['invalid'], 'invalid'],
  [0, [], 'timeout'],
])(
  'with %d ms left, a second pass does not take the part that it has read for the whole',
  async (ms, ofWindows, online) => {
    const history = parseOps(
      `0 nemesis-0 invoke pause.start\n${putGetPairs(2)}\n2 0 invoke get x\n2 0 ok get x "v0"`,
    );
    const keys = [{ label: 'x', operations: 5 } as KeyProgress];
    const options: RecheckOptions = {
      size: 20,
      timeLeft: () => ms,
      async rereadHistory(push, isDone) {
        history.slice(0, 5).forEach(push);
        if (!isDone()) history.slice(5).forEach(push);
      },
    };
    const { decidedPartitions } = await checkWindows(KV_MODEL, keys, options);
    expect(decidedPartitions.map(({ verdict }) => verdict)).toEqual(ofWindows);
    expect(await checkOnline(KV_MODEL, keys, options)).toMatchObject([{ verdict: online }]);
  },
);

test('a long history is not read again if no key has a window', async () => {
  const rereadHistory = vi.fn(async () => undefined);
  const keys = [{ label: 'x', operations: 1000 } as KeyProgress];
  const { decidedPartitions } = await checkWindows(KV_MODEL, keys, {
    size: 20,
    timeLeft: () => Infinity,
    rereadHistory,
  });
  expect(decidedPartitions).toEqual([]);
  expect(rereadHistory).not.toHaveBeenCalled();
});

test.each([
  [8, 0, false],
  [8, 0.3, false],
  [32, 0.1, false],
  [8, 0.05, true],
  [16, 0, true],
])(
  'segments of %i operations with a share of %d unknown outcomes take the recorded work (stale read: %s)',
  async (size, unknownOutcomeFraction, isStale) => {
    const valid = [
      ...simulate({
        ...SOAK_SETTINGS,
        operations: 200,
        clients: 4,
        keys: 1,
        unknownOutcomeFraction,
        weights: { get: 4, put: 3, append: 0, cas: 2 },
      }),
    ];
    const reads = valid.filter(({ type, f, value }) => type === 'ok' && f === 'get' && value !== null);
    const history = valid.map((op) =>
      isStale && op === reads.at(-3) ? { ...op, value: reads[0]!.value! } : op,
    );
    let calls = 0;
    const model: Model = {
      ...KV_MODEL,
      effect: (input, output) => (calls++, KV_MODEL.effect!(input, output)),
    };
    const { verdict, summary, rereadCount, keys } = await checkInSegments(history, size, model);
    expect(verdict).toBe(isStale ? 'invalid' : 'valid');
    expect(
      `${summary}; ${keys[0]!.algorithm.name}, ${calls} calls of the model, ${rereadCount} further passes`,
    ).toMatchSnapshot();
  },
);
