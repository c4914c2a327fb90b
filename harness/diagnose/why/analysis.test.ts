/** The analysis of made-up failures whose causes are known. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { createRandom, subSeed } from '../../../nemesis/random.ts';
import { isDecided, type WhyReport } from '../../store/why.ts';
import { analyze } from './analysis.ts';
import { minimizeFactors } from './reducers.ts';
import { excessFailuresPValue } from './significance.ts';
import type { Factor, Observation, Target } from './target.ts';
import type { BranchableCase } from '../recording/recording.ts';
import { whyLines } from '../../views/terminal/why-lines.ts';

interface Case extends BranchableCase {
  readonly parts: readonly string[];
}

interface FailureModel {
  /** The probability of the failure, given the parts that are left and the time until which the recording is kept. */
  readonly failureProbability: (parts: readonly string[], keptUntil: number) => number;
  readonly parts?: readonly string[];
  /** The time at which each part first acts. Removing one changes the run from `divergenceTime` on. */
  readonly partStartTime?: number;
  readonly divergenceTime?: number;
  /** The parts that are settings. The others are faults. */
  readonly settings?: readonly string[];
  readonly keepsPrefix?: boolean;
  readonly isCheap?: boolean;
  /** Makes runs undecided. */
  readonly isUndecided?: (run: Case) => boolean;
  readonly missedFaults?: (parts: readonly string[]) => readonly string[];
  readonly faultTimes?: readonly number[];
  /** The budget, as a number of runs. */
  readonly runs?: number;
}

const END_TIME = 1000;

async function analyzeModel(model: FailureModel): Promise<WhyReport> {
  const {
    failureProbability,
    parts = [],
    partStartTime = 0,
    divergenceTime = partStartTime,
    keepsPrefix = true,
    isCheap = true,
  } = model;
  const recordedCase: Case = { parts };
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const observe = (run: Case): Observation => {
    const changedAt = run.parts.length === parts.length ? END_TIME : divergenceTime;
    const keptUntil = Math.min(run.branches?.[0]?.at ?? END_TIME, changedAt);
    const draw = createRandom(subSeed(1, JSON.stringify(run))).int(1000) / 1000;
    const outcome =
      keptUntil >= END_TIME || draw < failureProbability(run.parts, keptUntil) ? 'failed' : 'passed';
    const prefixUntil = (at: number): string =>
      keepsPrefix && at <= keptUntil ? 'recorded' : JSON.stringify(run);
    return {
      outcome,
      end: END_TIME,
      held: [],
      missedFaults: model.missedFaults?.(run.parts) ?? [],
      prefixUntil: (at) => (at > END_TIME ? 'whole' : prefixUntil(at)),
    };
  };
  const factors = parts.map((name): Factor<Case> => ({
    kind: model.settings?.includes(name) ? 'setting' : 'fault',
    id: name,
    name,
    at: partStartTime,
    remove: (baseCase) => ({ ...baseCase, parts: baseCase.parts.filter((other) => other !== name) }),
  }));
  const target: Target<Case> = {
    finding: { checker: 'set', kind: 'lost element', summary: '' },
    isDeterministic: true,
    isCheap,
    recordedCase,
    end: END_TIME,
    hasStopped: false,
    faultTimes: model.faultTimes ?? [],
    reducers: [
      (from, attempt) =>
        minimizeFactors(
          from,
          factors.filter(({ kind }) => kind === 'fault'),
          attempt,
        ),
    ],
    settings: factors.filter(({ kind }) => kind === 'setting'),
    replay: async () => ({ case: recordedCase, observation: observe(recordedCase) }),
    withoutLaterHolds: (failure) => failure.case,
    run: async (run) => {
      now++;
      return { ...observe(run), ...(model.isUndecided?.(run) === true && { outcome: 'undecided' }) };
    },
    events: async () => [],
  };
  return (await analyze(target, { budget: model.runs ?? 1e9, signal: new AbortController().signal }))!;
}

const conclusionsOf = ({ factors }: WhyReport): object =>
  Object.fromEntries(factors.map((one) => [one.id, one.conclusion]));

test("Fisher's exact test gives the textbook values", () => {
  expect(excessFailuresPValue({ runs: 5, failed: 5 }, { runs: 5, failed: 0 })).toBeCloseTo(1 / 252, 9);
  expect(excessFailuresPValue({ runs: 4, failed: 3 }, { runs: 4, failed: 1 })).toBeCloseTo(17 / 70, 9);
  expect(excessFailuresPValue({ runs: 0, failed: 0 }, { runs: 9, failed: 0 })).toBeCloseTo(1, 9);
});

test.each([true, false])(
  '`why` narrows its interval to the time at which the failure probability jumps (cheap runs: %s)',
  async (isCheap) => {
    const { timeline } = await analyzeModel({
      isCheap,
      failureProbability: (_, keptUntil) => (keptUntil > 400 ? 1 : 0.05),
    });
    const { from, to } = timeline!.interval!;
    expect([from.at <= 400, to.at > 400, to.at - from.at < 10]).toEqual([true, true, true]);
    expect(to.failed).toBe(to.runs);
  },
);

test.each([
  ['at a fault', [400], 20, 1],
  ['between faults', [], 36, 130],
])(
  'with few runs, `why` still finds a narrow interval for a jump in the failure probability %s',
  async (_, faultTimes, runs, width) => {
    const failureProbability = (_: unknown, keptUntil: number): number => (keptUntil > 400 ? 1 : 0);
    const { from, to } = (await analyzeModel({ isCheap: false, faultTimes, runs, failureProbability }))
      .timeline!.interval!;
    expect([from.at <= 400, to.at > 400]).toEqual([true, true]);
    expect(to.at - from.at).toBeLessThanOrEqual(width);
  },
);

test('`why` says that a run always fails, even if runs are costly, and asks for no larger budget', async () => {
  const report = await analyzeModel({ isCheap: false, runs: 30, failureProbability: () => 1 });
  expect(isDecided(report)).toBe(true);
  expect(whyLines(report).join('\n')).toContain(
    'It fails whatever the schedule: drawn anew from the start, 8 of 8 runs failed.',
  );
  expect(whyLines(report).join('\n')).not.toContain('--budget');
});

test('`why` reports an earlier rise in failure probability separately from the interval in which failure becomes certain', async () => {
  const { timeline } = await analyzeModel({
    failureProbability: (_, keptUntil) => (keptUntil > 700 ? 1 : keptUntil > 200 ? 0.6 : 0),
  });
  const contains = (at: number) => (span: { from: { at: number }; to: { at: number } }) =>
    span.from.at <= at && at < span.to.at;
  expect(timeline!.interval).toSatisfy(contains(700));
  expect(timeline!.rises).toEqual([expect.toSatisfy(contains(200))]);
});

test('`why` reports no interval for a failure that nearly every run has', async () => {
  expect((await analyzeModel({ failureProbability: () => 0.97 })).timeline!.interval).toBeNull();
});

test('`why` reports no timeline if branched runs do not repeat their prefix', async () => {
  const { timeline, notes } = await analyzeModel({
    keepsPrefix: false,
    failureProbability: (_, keptUntil) => (keptUntil > 400 ? 1 : 0),
  });
  expect(timeline).toBeUndefined();
  expect(notes).toEqual([expect.stringContaining('did not repeat its prefix')]);
});

test('`why` calls a causal factor necessary only if no run fails without it', async () => {
  const failureProbability = (parts: readonly string[]): number =>
    parts.includes('a') && parts.includes('c') ? 0.5 : 0;
  expect(conclusionsOf(await analyzeModel({ parts: ['a', 'b', 'c'], failureProbability }))).toEqual({
    a: 'necessary',
    b: 'unnecessary',
    c: 'necessary',
  });
});

test('a fault that only leads to the moment of another is not called necessary', async () => {
  const { factors } = await analyzeModel({
    parts: ['crash', 'power-loss'],
    failureProbability: (parts) => Number(parts.length === 2),
    missedFaults: (parts) => (parts.includes('crash') ? [] : parts),
  });
  expect(factors).toMatchObject([
    { conclusion: 'undecided', leadsTo: 'power-loss' },
    { conclusion: 'necessary' },
  ]);
});

test('`why` still finds a causal factor necessary if one run of each compared pair is inconclusive', async () => {
  const isUndecided = ({ parts, branches }: Case): boolean => (branches?.[0]?.seed ?? 0) % 2 === parts.length;
  const report = await analyzeModel({
    parts: ['a'],
    failureProbability: (parts) => parts.length,
    isUndecided,
  });
  expect(conclusionsOf(report)).toEqual({ a: 'necessary' });
});

test('`why` leaves a causal factor undecided if removing it only changes the schedule', async () => {
  const failureProbability = (_: unknown, keptUntil: number): number => (keptUntil > 100 ? 1 : 0);
  const report = await analyzeModel({
    parts: ['a'],
    partStartTime: 500,
    divergenceTime: 0,
    isCheap: false,
    failureProbability,
  });
  expect(conclusionsOf(report)).toEqual({ a: 'undecided' });
});

test('a setting is necessary although an unnecessary fault reaches the same finding without it', async () => {
  const { factors } = await analyzeModel({
    parts: ['power loss', 'crash', 'no sync', 'small cache'],
    settings: ['no sync', 'small cache'],
    failureProbability: (parts) =>
      Number(parts.includes('power loss') && (parts.includes('no sync') || parts.includes('crash'))),
  });
  expect(Object.fromEntries(factors.map(({ name, conclusion }) => [name, conclusion]))).toEqual({
    'power loss': 'necessary',
    'no sync': 'necessary',
    crash: 'unnecessary',
    'small cache': 'unnecessary',
  });
});
