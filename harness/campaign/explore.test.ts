/** Tests the exploration loop with fake runners that respond immediately or on demand. */
import { describe, expect, test } from 'vitest';
import { deriveFindingKind, signatureOf } from '../judge/findings/finding.ts';
import type { Plan } from '../plan/index.ts';
import { MAX_SEEDS_IN_FLIGHT } from './seeds-in-flight.ts';
import { explore, type ExploreOptions } from './explore.ts';
import { drawVariation } from './space/variation.ts';
import { validCandidate, freshCandidate } from './strategy.ts';
import { catalogue, planFrom, SMALL_PLAN } from './workers/fixtures/plans.ts';
import type { JudgedSeed, PlanSubject, SeedOutcome } from './outcome.ts';
import { buildSpace } from './space/space.ts';

const searchSpace = buildSpace(planFrom(SMALL_PLAN), catalogue);

const judgedSeed = (overrides: Partial<JudgedSeed> = {}): JudgedSeed => ({
  kind: 'judged',
  verdict: 'valid',
  findings: [],
  undecided: [],
  ops: 10,
  marks: {},
  virtual: 1000,
  events: 100,
  ...overrides,
});
const invalidSeed = (summary: string, checker = 'linearizable'): JudgedSeed =>
  judgedSeed({ verdict: 'invalid', findings: [{ checker, kind: deriveFindingKind(summary), summary }] });

interface ExplorationSetup {
  readonly plans: Plan[];
  readonly options: ExploreOptions;
}

function setUpExploration(
  answer: (plan: Plan) => SeedOutcome | Promise<SeedOutcome>,
  overrides: Partial<ExploreOptions> = {},
): ExplorationSetup {
  const plans: Plan[] = [];
  const runner: PlanSubject = {
    async run(plan, signal) {
      plans.push(plan);
      const outcome = await answer(plan);
      return signal.aborted ? { kind: 'aborted' } : outcome;
    },
  };
  const options = {
    runner,
    firstSeed: 100,
    seeds: 50,
    duration: Infinity,
    jobs: 4,
    steer: true,
    keepGoing: false,
    signal: new AbortController().signal,
    marks: { leader: 'was elected', never: 'is never reached' },
    save: ({ seed }: Plan) => `${seed}.yaml`,
    ...overrides,
  };
  return { plans, options };
}

test.each([
  { firstCrash: 100, seeds: 5 },
  { firstCrash: 101, seeds: 50 },
])(
  'with keepGoing, explore stops early on a repeated error only if every seed has had it ($seeds of 50 seeds run; errors from seed $firstCrash)',
  async ({ firstCrash, seeds }) => {
    const { options } = setUpExploration(
      ({ seed }) => (seed < firstCrash ? judgedSeed() : { kind: 'crashed', error: 'no client library' }),
      { keepGoing: true, jobs: 1 },
    );
    expect((await explore(searchSpace, options)).tally.seeds).toBe(seeds);
  },
);

test(
  'explore runs every seed once, each with its own variation of the plan',
  { tags: ['deep'] },
  async () => {
    const { plans, options } = setUpExploration(() => judgedSeed());
    const { tally, failures } = await explore(searchSpace, options);
    expect(plans.map(({ seed }) => seed).sort((a, b) => a - b)).toEqual(
      Array.from({ length: 50 }, (_, i) => 100 + i),
    );
    expect(tally).toEqual({
      seeds: 50,
      valid: 50,
      invalid: 0,
      unknown: 0,
      crashed: 0,
      hung: 0,
      ops: 500,
      virtual: 50_000,
      events: 5000,
    });
    expect(failures.count).toBe(0);
    expect(new Set(plans.map(({ workload, nemesis }) => JSON.stringify([workload, nemesis]))).size).toBe(50);
  },
);

test('explore wraps seed numbers around at the end of their range', async () => {
  const { plans, options } = setUpExploration(() => judgedSeed(), {
    firstSeed: 2 ** 32 - 2,
    seeds: 4,
    jobs: 1,
  });
  await explore(searchSpace, options);
  expect(plans.map(({ seed }) => seed)).toEqual([2 ** 32 - 2, 2 ** 32 - 1, 0, 1]);
});

describe('failures', () => {
  test('the first failing seed ends the campaign, whichever finished first, and later seeds are cancelled', async () => {
    const open: (() => void)[] = [];
    const stale = invalidSeed('not linearizable on key "k1": nothing explains get k1 → "4" (op 7)');
    const { plans, options } = setUpExploration(({ seed }) =>
      seed === 102
        ? stale
        : new Promise((resolve) => open.push(() => resolve(seed === 101 ? stale : judgedSeed()))),
    );
    const done = explore(searchSpace, options);
    await new Promise<void>((resolve) => setImmediate(resolve)); // all four seeds are now running
    for (const answer of open) answer();
    const { tally, failures } = await done;
    expect(tally).toMatchObject({ seeds: 2, invalid: 1, valid: 1 });
    expect(plans.length).toBe(4);
    expect(failures.groups).toMatchObject([
      { checker: 'linearizable', count: 1, failures: [{ seed: 101, plan: '101.yaml' }] },
    ]);
  });

  test(
    'with keepGoing, all failures are collected and grouped by checker and kind, largest group first',
    { tags: ['deep'] },
    async () => {
      const answers: Record<number, SeedOutcome> = {
        101: invalidSeed('n3 halted by itself at 3.2 s: disk is full', 'nodes'),
        104: invalidSeed(
          'not linearizable on key "k1": nothing explains get k1 → "4" (op 7), and 2 more keys',
        ),
        110: { kind: 'crashed', error: 'Error: an invariant\n    at x.ts:1:2' },
        120: invalidSeed('not linearizable on key "k22": nothing explains get k22 → "1 \\"2" (op 1,234)'),
        121: { kind: 'hung', limit: 60_000 },
      };
      const { options } = setUpExploration(({ seed }) => answers[seed] ?? judgedSeed(), { keepGoing: true });
      const { tally, failures } = await explore(searchSpace, options);
      expect(tally).toMatchObject({ seeds: 50, valid: 45, invalid: 3, crashed: 1, hung: 1 });
      expect(
        failures.groups.map(({ checker, kind, failures }) => [
          checker,
          kind,
          failures.map(({ seed }) => seed),
        ]),
      ).toEqual([
        ['linearizable', 'not linearizable on key …: nothing explains get k# → … (op #)', [104, 120]],
        ['nodes', 'n# halted by itself at # s: disk is full', [101]],
        ['harness', 'the run failed: Error: an invariant', [110]],
        ['harness', 'timed out after # ms of real time', [121]],
      ]);
    },
  );

  test('a hung seed is recorded and the campaign continues, but a crashed seed ends it', async () => {
    const hung = setUpExploration(({ seed }) => (seed === 100 ? { kind: 'hung', limit: 1 } : judgedSeed()));
    const after = await explore(searchSpace, hung.options);
    expect(after.tally).toMatchObject({ seeds: 50, hung: 1, valid: 49 });
    expect(after.failures.groups).toMatchObject([{ failures: [{ seed: 100 }] }]);
    const crashed = setUpExploration(
      ({ seed }) => (seed === 100 ? { kind: 'crashed', error: 'x' } : judgedSeed()),
      {
        jobs: 1,
      },
    );
    expect((await explore(searchSpace, crashed.options)).tally).toMatchObject({
      seeds: 1,
      crashed: 1,
      valid: 0,
    });
  });

  test(
    'explore counts seeds with an unknown verdict by reason, as neither valid nor failed',
    { tags: ['deep'] },
    async () => {
      const undecided = [{ checker: 'non-vacuity', kind: '# ok ops', summary: '0 ok ops' }];
      const { options } = setUpExploration(({ seed }) =>
        seed % 2 ? judgedSeed({ verdict: 'unknown', undecided }) : judgedSeed(),
      );
      const { tally, unknownSeeds, failures } = await explore(searchSpace, options);
      expect(tally).toMatchObject({ valid: 25, unknown: 25 });
      expect(unknownSeeds.groups).toMatchObject([{ checker: 'non-vacuity', kind: '# ok ops', count: 25 }]);
      expect(unknownSeeds.groups[0]!.failures.map(({ seed }) => seed).slice(0, 3)).toEqual([101, 103, 105]);
      expect(failures.count).toBe(0);
    },
  );
});

describe('ending a campaign', () => {
  test('aborting an exploration returns the partial result immediately', async () => {
    const end = new AbortController();
    const { plans, options } = setUpExploration(
      ({ seed }) => {
        if (seed === 110) end.abort();
        return judgedSeed();
      },
      { jobs: 1, signal: end.signal },
    );
    expect((await explore(searchSpace, options)).tally.seeds).toBe(10);
    expect(plans.length).toBe(11);
  });

  test('explore starts no seed after its time limit', async () => {
    let time = 0;
    const { options } = setUpExploration(
      () => {
        time += 10;
        return judgedSeed();
      },
      { jobs: 1, duration: 95, now: () => time },
    );
    expect((await explore(searchSpace, options)).tally.seeds).toBe(10);
  });
});

describe('steering', () => {
  /** Returns an outcome that reaches a rare mark only for certain plan settings, which steering can then learn. */
  const marked = ({ sim, nemesis, system }: Plan): JudgedSeed =>
    judgedSeed({
      marks: {
        leader: 1 + nemesis.length,
        ...(sim.loss === 0.05 && sim.duplicate === 0.05 && system.nodes === 4 && { rare: 1 }),
      },
    });
  const plansOf = async (jobs: number, steer: boolean, mix = (n: number) => n): Promise<Plan[]> => {
    const { plans, options } = setUpExploration(
      async (plan) => {
        // Delay each seed differently, so that seeds finish out of order.
        for (let turns = mix(plan.seed) % 7; turns > 0; turns--) await Promise.resolve();
        return marked(plan);
      },
      { jobs, steer, seeds: 6 * MAX_SEEDS_IN_FLIGHT },
    );
    await explore(searchSpace, options);
    return plans.sort((a, b) => a.seed - b.seed);
  };

  test(
    'the plan that explore generates for a seed depends neither on the number of jobs nor on completion order',
    { tags: ['deep'] },
    async () => {
      const alone = await plansOf(1, true);
      expect(await plansOf(8, true)).toEqual(alone);
      expect(await plansOf(8, true, (n) => n * 31)).toEqual(alone);
    },
  );

  test(
    'guided exploration favours plans that reached rare coverage marks; unguided, a plan depends only on its seed',
    { tags: ['deep'] },
    async () => {
      const rare = (plans: readonly Plan[]): number =>
        plans.filter((plan) => marked(plan).marks['rare'] !== undefined).length;
      const steered = await plansOf(4, true);
      const unsteered = await plansOf(4, false);
      expect(rare(steered)).toBeGreaterThan(2 * rare(unsteered));
      expect(steered.slice(0, 4)).toEqual(unsteered.slice(0, 4));
    },
  );

  test('explore counts coverage marks by hits and by seeds, including declared marks that were never reached', async () => {
    const { options } = setUpExploration(marked);
    const { coverage } = await explore(searchSpace, options);
    expect(coverage.marks[0]).toEqual({ mark: 'never', about: 'is never reached', hits: 0, seeds: 0 });
    const leader = coverage.marks.find(({ mark }) => mark === 'leader')!;
    expect(leader.seeds).toBe(50);
    expect(leader.hits).toBeGreaterThan(50);
    expect(coverage.reachedCount).toBe(coverage.size - 1);
  });
});

describe('a stall after two leaders of one term', () => {
  const cause = 'invariants: one-leader-a-term';
  const stall = 'recovery: stuck';
  const diverged = judgedSeed({
    verdict: 'invalid',
    findings: [
      { checker: 'invariants', kind: 'one-leader-a-term', summary: 'two leaders' },
      { checker: 'recovery', kind: 'stuck', summary: 'no answer', stopsService: true },
    ],
    undecided: [
      { checker: 'non-vacuity', kind: 'no read', summary: 'no read succeeded', lacksOperations: true },
    ],
    divergence: { cause, consequences: [stall] },
  });
  const exploreDiverged = (fields: Partial<Plan>, overrides: Partial<ExploreOptions> = {}) =>
    explore(
      buildSpace({ ...planFrom(SMALL_PLAN), onViolation: 'continue', ...fields }, catalogue),
      setUpExploration(() => diverged, { seeds: 1, ...overrides }).options,
    );

  test.each<[string, Partial<Plan>, string[], string[], string[]]>([
    ['is not new', {}, [], [cause], []],
    ['is not new if its cause is known', {}, [cause], [], [cause]],
    ['still counts as known if it is listed', {}, [stall], [cause], [stall]],
    ['counts in a plan that expects a finding', { expect: 'invalid' }, [], [cause, stall], []],
  ])('%s', async (_, fields, listed, fresh, known) => {
    const { failures, knownFailures, tally } = await exploreDiverged(fields, {
      knownSignatures: new Set(listed),
    });
    expect(failures.groups.map(signatureOf)).toEqual(fresh);
    expect(knownFailures.groups.map(signatureOf)).toEqual(known);
    expect(tally.unknown).toBe(0);
  });

  test('is named in the summary of its cause', async () => {
    const { failures } = await exploreDiverged({});
    expect(failures.groups[0]!.summary).toBe('two leaders; followed by recovery: stuck');
  });

  test('remains if an earlier campaign has reported it', async () => {
    const findings = [{ checker: 'recovery', kind: 'stuck', summary: '', cases: [] }];
    const corpus = {
      ...(await exploreDiverged({})).corpus,
      command: 'explore',
      subject: '',
      findings,
    } as const;
    const { earlier } = await exploreDiverged({}, { earlier: { corpus, catalogue } });
    expect(earlier?.findings).toMatchObject([{ signature: stall, status: 'remains' }]);
  });
});

test('a seed that ran on another host or without its start-up faults is saved as it ran', async () => {
  const events: string[] = [];
  const outcomes: JudgedSeed[] = [
    judgedSeed(),
    judgedSeed({ omitted: { part: 'startup', why: 'no start' } }),
    { ...invalidSeed('lost'), fallback: { host: 'process', why: 'no tracer' } },
  ];
  const { options } = setUpExploration(({ seed }) => outcomes[seed - 100]!, {
    seeds: 3,

    save: ({ host }) => (events.push(`saved for ${host}`), 'plan.yaml'),
  });
  const { corpus } = await explore(searchSpace, options);
  expect(events).toEqual(['saved for process']);
  expect(corpus).toMatchObject({ isShard: false, nextSeed: 103 });
});

test('the earlier findings are announced when the last of them has run again', async () => {
  const { options } = setUpExploration(({ seed }) => invalidSeed(seed % 2 ? 'lost' : 'stale'), {
    seeds: 2,
    keepGoing: true,
  });
  const corpus = {
    ...(await explore(searchSpace, options)).corpus,
    command: 'explore',
    subject: '',
  } as const;
  const events: unknown[] = [];
  await explore(searchSpace, {
    ...options,
    seeds: 1,
    earlier: { corpus, catalogue },
    onRerun: () => events.push('announced'),
    onSeed: ({ areRerunsDone }) => events.push(areRerunsDone),
  });
  expect(events).toEqual([false, 'announced', true, true]);
});

test('an invalid plan is drawn again fifty times, with other numbers than its seed', () => {
  const variation = drawVariation(searchSpace, 7);
  const numbers = new Set<number>();
  expect(() =>
    validCandidate(
      { ...searchSpace, whyInvalid: () => 'too few nodes' },
      7,
      (seed) => (numbers.add(seed), variation),
    ),
  ).toThrow('too few nodes');
  expect([...numbers]).toMatchObject({ 0: 7, length: 51 });
});

test('a candidate from another source has the variation of that source, and its own seed', () => {
  expect(freshCandidate(searchSpace, 1, 2)).toMatchObject({
    variation: freshCandidate(searchSpace, 2).variation,
    plan: { seed: 1 },
  });
});

test.each([
  [1, 1],
  [2, 0],
])('shard %i of a campaign without time hands on %i earlier parents', async (index, count) => {
  const { options } = setUpExploration(() => invalidSeed('lost'));
  const first = (await explore(searchSpace, options)).corpus;
  const corpus = {
    ...first,
    command: 'explore' as const,
    subject: '',
    findings: [],
    parents: first.findings[0]!.cases,
  };
  const next = await explore(searchSpace, {
    ...options,
    duration: 0,
    shard: { index, of: 2 },
    earlier: { corpus, catalogue },
  });
  expect(next.corpus.parents).toHaveLength(count);
});
