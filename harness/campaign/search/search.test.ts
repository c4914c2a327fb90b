/**
 * The search on a program, with outcomes that are made up from each plan.
 *
 * @module-tag deep
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { FileTracer } from '../../../nemesis/moments/file-trace.ts';
import { parseOperation, type Moment } from '../../../nemesis/moments/moment.ts';
import { randomStream } from '../../../nemesis/random.ts';
import { formatProblems, type Plan } from '../../plan/index.ts';
import { resolvePlan } from '../../plan/resolve.ts';
import { churn } from '../space/scenarios/churn.ts';
import { isRestart } from '../space/scenarios/scene.ts';
import { catalogue as loaded } from '../workers/fixtures/plans.ts';
import { findOperationSequences, type RunObservations } from '../report/observed.ts';
import { explore } from '../explore.ts';
import type { JudgedSeed } from '../outcome.ts';
import type { SearchSpace } from '../space/space.ts';
import { freshCandidate, type Candidate } from '../strategy.ts';
import { buildSwarmSpace, type SwarmOptions } from '../space/swarm.ts';
import { drawVariation } from '../space/variation.ts';
import { Corpus } from './corpus.ts';
import { FileOperationMutator } from './mutators/at-file-operation.ts';
import { VariationMutator } from './mutators/vary.ts';
import type { Mutator, ProposalRequest } from './mutators/mutator.ts';
import { roundAlone } from '../../plan/rounds.ts';
import { Pace } from './pace.ts';
import { ParentRoles } from './parents.ts';
import { Search } from './search.ts';
import { wasteReasonsOf } from './waste.ts';
import { faultEndTime } from '../space/calm.ts';

const catalogue = { ...loaded, hosts: { ...loaded.hosts, lockstep: loaded.hosts['netns']! } };
const DEEP_TEST_OPTIONS = { tags: ['deep'] };
const ONE_ROUND = 'explore: { time: 10s }';
const SERVER = `
system:
  nodes: 3
  command: server
  ready: { port: 80 }
  marks: { compacted: compacted }
  client: { program: client, operations: [get, put] }
host: lockstep
workload: { name: kv }
time: 10s
unsyncedStartup: false
`;

/** Skips the validation of generated plans, which takes most of the time. */
function buildTestSpace(text = '', host: Plan['host'] = 'lockstep', base = SERVER): SearchSpace {
  const resolve: SwarmOptions['resolve'] = (set) => resolvePlan(base + text, 'p.yaml', { set }, catalogue);
  const resolved = resolve([]);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  return {
    ...buildSwarmSpace(resolved.plan, { catalogue, host, resolve }),
    whyInvalid: () => undefined,
  };
}

type OutcomeOverrides = Omit<Partial<JudgedSeed>, 'observed'> & {
  readonly observed?: Partial<RunObservations>;
};

function outcomeWith({ observed, ...overrides }: OutcomeOverrides): JudgedSeed {
  return {
    ...{
      kind: 'judged',
      verdict: 'valid',
      findings: [],
      undecided: [],
      ops: 1,
      marks: {},
      virtual: 1,
      events: 0,
    },
    observed: {
      features: [],
      operations: {},
      sequences: [],
      start: 500,
      steps: 1,
      ...observed,
    },
    ...overrides,
  };
}

/** Returns the round in which each of the first `count` seeds ends: the first with more findings than others, or else the last. */
function collectSearchPlans(search: Search, count: number, answer: (plan: Plan) => OutcomeOverrides): Plan[] {
  return Array.from({ length: count }, (_, seed) => {
    const candidate = search.candidateFor(seed);
    const { plan } = candidate;
    const rounds = [...(plan.rounds?.keys() ?? [])].map((index) => roundAlone(plan, index + 1));
    rounds.push(roundAlone(plan));
    const outcomes = rounds.map((round) => outcomeWith(answer(round)));
    const counts = outcomes.map(({ findings }) => findings.length);
    const end =
      Math.max(...counts) > Math.min(...counts) ? counts.indexOf(Math.max(...counts)) : rounds.length - 1;
    const outcome = outcomes[end]!;
    const observed = { ...outcome.observed!, ...(plan.rounds && { roundCount: end + 1 }) };
    const failingRounds = outcome.findings.map((_, nth) => counts.findIndex((count) => count > nth) + 1);
    search.learn(candidate, { ...outcome, observed, failingRounds });
    return rounds[end]!;
  });
}

const searchedPlans = (text: string, count: number, answer: (plan: Plan) => OutcomeOverrides): Plan[] =>
  collectSearchPlans(new Search(buildTestSpace(text), new Set()), count, answer);
const isRepetition = ({ seeds }: Plan): boolean => seeds.network !== undefined;
const momentsOf = ({ nemesis }: Plan): Moment[] =>
  nemesis.flatMap(({ timing }) => (timing.kind === 'moment' ? timing.moment : []));

function observeFileOperations(...texts: string[]): OutcomeOverrides {
  const tracer = new FileTracer();
  for (const text of texts) tracer.add(parseOperation(text)!, 0);
  return { observed: findOperationSequences({ n1: tracer.trace }) };
}

describe('at-send', () => {
  const SERVICE = `
system:
  kinds:
    db: { command: database, ready: { port: 5432 } }
    app: { nodes: 2, after: db, command: server, ready: { port: 80 } }
    worker: { after: db, command: worker }
  client: { to: app, program: client, operations: [get, put] }
host: lockstep
workload: { name: kv }
time: 10s
`;
  const NAMES = ['BEGIN', 'COMMIT', 'INSERT orders'];
  const sends = NAMES.flatMap((name) => [
    { node: 'app1', side: 'request' as const, name, count: 9 },
    { node: 'db1', side: 'replyTo' as const, name, count: 9 },
  ]);
  const firstPlans = (seen = sends, text = '') =>
    collectSearchPlans(new Search(buildTestSpace(text, 'lockstep', SERVICE), new Set()), 12, () => ({
      observed: { sends: seen },
    })).filter(({ scenarios }) => scenarios!.includes('at-send'));
  const withScenario = (name: string, plans: readonly Plan[]) =>
    plans.filter(({ scenarios }) => scenarios![0] === name);
  const requests = (node: string, count: number, ...names: string[]) =>
    names.map((name) => ({ node, side: 'request' as const, name, count }));

  test.each(['lost-reply', 'crash-at-request', 'pause-at-request'])(
    'the first seeds of a service try %s on each kind of request',
    (scenario) => {
      const moments = withScenario(scenario, firstPlans()).flatMap(momentsOf);
      expect(new Set(moments.map(({ request, replyTo }) => request ?? replyTo))).toEqual(new Set(NAMES));
    },
  );

  test('writes are interrupted before more frequent reads and logins', () => {
    const seen = [
      ...requests('app1', 500, 'SELECT jobs', 'GET cart', 'user postgres', 'PING'),
      ...requests('app1', 5, 'UPDATE jobs', 'POST charges'),
    ];
    const [first] = withScenario('crash-at-request', firstPlans(seen));
    expect(momentsOf(first!).map(({ request }) => request)).toEqual([
      'UPDATE jobs',
      'POST charges',
      'SELECT jobs',
      'GET cart',
    ]);
  });

  test('a pause waits on a node that sends its request, and spares the other copies', () => {
    const seen = [
      ...requests('app1', 9, 'INSERT orders'),
      ...requests('worker1', 8, 'UPDATE jobs'),
      ...requests('app2', 7, 'COMMIT'),
    ];
    const pauses = withScenario('pause-at-request', firstPlans(seen)).map((plan) =>
      momentsOf(plan).map(({ node, request }) => `${node} ${request}`),
    );
    expect(pauses.slice(0, 2)).toEqual([['app1 INSERT orders', 'app1 COMMIT'], ['worker1 UPDATE jobs']]);
  });

  test('the first pauses outlast a lease of 30 s, at a low rate', () => {
    const [first] = withScenario('pause-at-request', firstPlans());
    expect(first!.nemesis[0]).toMatchObject({
      timing: { for: { min: expect.toSatisfy((ms) => ms > 40_000) } },
    });
    expect(first!.workload.rate).toBe(4);
  });

  test.each(['rate: [20/s]', 'time: [10s]'])('with `%s`, pauses do not make a seed longer', (field) => {
    const [first] = withScenario('pause-at-request', firstPlans(sends, `explore: { ${field} }`));
    expect(first!.time).toBe(10_000);
  });

  test('one of the first seeds takes the database down for two minutes, some time after a reply', () => {
    const outages = withScenario('long-outage', firstPlans());
    expect(outages.map(({ nemesis }) => nemesis[0])).toMatchObject([
      {
        fault: 'crash',
        timing: { moment: { replyTo: '*' }, after: expect.any(Number), for: { min: 120_000 } },
      },
    ]);
  });
});

describe('at-unsynced-file', () => {
  const blackoutsOf = (plans: readonly Plan[]) =>
    plans.filter(isRepetition).flatMap(({ nemesis, unsyncedStartup }) => {
      const last = nemesis.at(-1);
      if (last?.fault !== 'power-loss' || last.target !== 'all') return [];
      return {
        unsyncedStartup,
        loses: last.loses,
        file: last.timing.kind === 'moment' ? last.timing.moment.file : undefined,
      };
    });

  test('explore cuts the power of all nodes after a write to a file that is never synced, and to no other', () => {
    const observed = {
      writes: ['write layout', 'write log', 'write tmp'],
      operations: { 'sync log': 1, 'rename tmp to db': 1, 'sync db': 1 },
    };
    expect(blackoutsOf(searchedPlans('', 30, () => ({ observed })))).toEqual([
      { unsyncedStartup: false, loses: 'unsynced', file: 'layout' },
      { unsyncedStartup: false, loses: 'torn', file: 'layout' },
    ]);
  });

  test('a file that is written and synced after the workload is not taken for one that is never synced', () => {
    const tracer = new FileTracer();
    tracer.add(parseOperation('write layout')!, 1000);
    tracer.add(parseOperation('write snapshot')!, 1100);
    tracer.add(parseOperation('sync snapshot')!, 1101);
    const observed = findOperationSequences({ n1: tracer.trace }, 1000);
    expect(blackoutsOf(searchedPlans('', 30, () => ({ observed }))).map(({ file }) => file)).toEqual([
      'layout',
      'layout',
    ]);
  });

  test('the second seed of a program loses what start-up did not sync', () => {
    const space = buildTestSpace();
    const search = new Search(space, new Set());
    const first = search.candidateFor(0);
    Object.assign(first.plan, { unsyncedStartup: undefined });
    search.learn(first, outcomeWith({}));
    expect(blackoutsOf([search.candidateFor(1).plan])).toEqual([
      { unsyncedStartup: true, loses: 'unsynced' },
    ]);
  });
});

describe('at-file-operation', () => {
  const SNAPSHOT = observeFileOperations(
    ...Array<string>(6).fill('sync 1.wal'),
    'write 1.wal',
    'rename 2.tmp to db',
  );
  const isHit = (plan: Plan): OutcomeOverrides => ({
    observed: {
      ...SNAPSHOT.observed,
      fileTriggeredEntries: isRepetition(plan) ? [...plan.nemesis.keys()] : [],
    },
  });

  test('explore adds a power loss at each observed sequence of file operations, and tries each reached sequence once', () => {
    const plans = searchedPlans('', 30, isHit);
    const children = plans.filter(isRepetition);
    expect(children).toHaveLength(3);
    for (const { nemesis, workload, seeds, require } of children) {
      const parent = plans[seeds.network!]!;
      expect([nemesis.slice(0, -1), workload, require.faults]).toEqual([
        parent.nemesis,
        parent.workload,
        'some',
      ]);
    }
    const following = Array(3).fill('sync #.wal');
    expect(children.flatMap(momentsOf)).toContainEqual({
      when: 'before',
      operation: 'rename',
      file: '#.tmp',
      to: 'db',
      following,
    });
  });

  test('explore does not retry a fault at a sequence of file operations that a deterministic run failed to reach', () => {
    expect(searchedPlans(ONE_ROUND, 30, () => SNAPSHOT).filter(isRepetition)).toHaveLength(3);
  });

  test('a power loss at a common sequence of file operations ends before the calm end of the run, and one at a rare sequence need not', () => {
    const plans = searchedPlans('', 30, isHit).filter(isRepetition);
    const ends = plans.map(({ nemesis }) => nemesis.at(-1)!.timing.until);
    expect(ends).toEqual([faultEndTime(plans[0]!.time), undefined, undefined]);
  });

  test('explore aims at a file-operation sequence by mutating an earlier plan if the latest has used up its share of seeds', () => {
    const mutator = new FileOperationMutator();
    const space = buildTestSpace();
    const earlier = freshCandidate(space, 1);
    const latest = freshCandidate(space, 2);
    for (const candidate of [earlier, latest])
      mutator.learn(outcomeWith(SNAPSHOT), { candidate, isRepeatable: true });
    const parentWith = (hasRoom: ProposalRequest['hasRoom']) =>
      mutator.propose({ space, corpus: new Corpus(), hasRoom, seed: 3, source: 3, random: randomStream(3) })
        ?.parent;
    expect(parentWith(() => true)).toBe(latest);
    expect(parentWith((parent) => parent !== latest)).toBe(earlier);
  });

  test('one seed aims at several rare sequences, and those that its first power loss prevented are tried again', () => {
    const mutator = new FileOperationMutator();
    const space = buildTestSpace();
    const parent = freshCandidate(space, 1);
    const inherited = parent.plan.nemesis.length;
    const { observed } = observeFileOperations(
      ...Array<string>(9).fill('sync log'),
      'create a',
      'sync b',
      'remove c',
    );
    mutator.learn(outcomeWith({ observed: observed! }), { candidate: parent, isRepeatable: true });
    const aimedFiles = [2, 3, 4, 5].map((seed) => {
      const request = { space, corpus: new Corpus(), hasRoom: () => true, seed, source: seed };
      const { candidate, onChosen, onOutcome } = mutator.propose({ ...request, random: randomStream(seed) })!;
      onChosen!();
      onOutcome!(outcomeWith({ observed: { ...observed, fileTriggeredEntries: [inherited] } }));
      return momentsOf({ ...candidate.plan, nemesis: candidate.plan.nemesis.slice(inherited) }).map(
        ({ file }) => file,
      );
    });
    expect(aimedFiles).toEqual([['log'], ['c', 'b', 'a'], ['b', 'a'], ['a']]);
  });

  test('explore aims at the removal of a synced file, but not of a file that only probes the folder', () => {
    const outcome = observeFileOperations(
      'create probe',
      'remove probe',
      'sync 1.log',
      'create 2.log',
      'remove 1.log',
    );
    const added = searchedPlans('explore: { dense: false }', 30, () => outcome)
      .filter(isRepetition)
      .flatMap(momentsOf);
    expect(added).toContainEqual(expect.objectContaining({ operation: 'remove', file: '#.log' }));
    expect(added.map(({ file }) => file)).not.toContain('probe');
  });

  test('explore aims no faults at file operations that occur after the workload ends', () => {
    const tracer = new FileTracer();
    tracer.add(parseOperation('sync log')!, 900);
    tracer.add(parseOperation('create snapshot')!, 1100);
    expect(findOperationSequences({ n1: tracer.trace }, 1000).sequences).toEqual([['sync log']]);
  });

  test("explore generates no power loss if the plan's list of faults omits it", () => {
    expect(searchedPlans('explore: { faults: [crash] }', 20, isHit).filter(isRepetition)).toEqual([]);
  });

  test('explore does not mutate the plan of a seed that fell back to real time, unless all seeds fell back', () => {
    const fallback = { host: 'netns', why: 'unsupported' } as const;
    const parents = searchedPlans('', 20, (plan) => ({ ...isHit(plan), ...(plan.seed > 0 && { fallback }) }));
    expect(new Set(parents.flatMap(({ seeds }) => seeds.network ?? []))).toEqual(new Set([0]));
    expect(searchedPlans('', 20, (plan) => ({ ...isHit(plan), fallback })).some(isRepetition)).toBe(true);
  });

  test('explore runs each configuration variant once before it aims faults at file operations', () => {
    const variants = Object.fromEntries([1, 2, 3, 4, 5, 6].map((n) => [`v${n}`, { time: `${n}s` }]));
    const plans = searchedPlans(`explore: { variants: { a: ${JSON.stringify(variants)} } }`, 6, isHit);
    expect(new Set(plans.map(({ time }) => time)).size).toBe(6);
  });
});

describe('with a rare mark', DEEP_TEST_OPTIONS, () => {
  const covered = ({ seed }: Plan): OutcomeOverrides => (seed === 3 ? { marks: { asserted: 1 } } : {});
  let plans: Plan[];
  beforeAll(() => void (plans = searchedPlans('', 60, covered)));

  test("explore's guided search generates the same plans when it is given the same outcomes", () => {
    expect(searchedPlans('', 20, covered)).toEqual(plans.slice(0, 20));
  });
});

test('explore triggers faults on coverage marks that a program prints, but not on those that come only from assertions', () => {
  const plans = searchedPlans('', 20, () => ({ marks: { compacted: 1, asserted: 1 } }));
  const marks = plans.flatMap(({ nemesis }) =>
    nemesis.flatMap(({ timing }) => (timing.kind === 'mark' ? timing.mark : [])),
  );
  expect(new Set(marks)).toEqual(new Set(['compacted']));
});

test('a fault at a mark is added to the seed that reached it, or to a new plan if the mark is common', () => {
  const space = buildTestSpace();
  const mutator = new VariationMutator();
  const propose = (corpus: Corpus) =>
    mutator.propose({ space, corpus, hasRoom: () => true, seed: 3, source: 3, random: randomStream(3) });
  expect(propose(new Corpus())).toBeUndefined();

  const parent = freshCandidate(space, 1);
  const features = [{ kind: 'mark', name: 'compacted' }] as const;
  const corpus = new Corpus();
  corpus.recordFeatures(features);
  corpus.keepSeed({ candidate: parent, isRepeatable: true }, features);
  const rare = propose(corpus)!;
  expect(rare.parent).toBe(parent);
  expect(rare.candidate.plan).toMatchObject({ seed: 3, workload: parent.plan.workload });

  mutator.learn(outcomeWith({ marks: { compacted: 1 } }));
  const common = propose(new Corpus())!;
  expect(common.parent).toBeUndefined();
  expect(common.candidate.plan.workload).toEqual(freshCandidate(space, 3).plan.workload);
  for (const { candidate } of [rare, common])
    expect(candidate.variation.nemesis.at(-1)!.timing).toMatchObject({ mark: 'compacted' });
});

test.each([
  ['mark', false, true],
  ['status', false, false],
  ['files', false, false],
  ['status', true, true],
] as const)(
  'a seed of a program with a rare %s (from an earlier campaign: %s) is varied: %s',
  (kind, isEarlier, isVaried) => {
    const space = buildTestSpace();
    const corpus = new Corpus();
    const features = [{ kind, name: 'rare' }];
    corpus.recordFeatures(features);
    corpus.keepSeed({ candidate: freshCandidate(space, 1), isRepeatable: true, isEarlier }, features);
    const request = { space, corpus, hasRoom: () => true, seed: 3, source: 3, random: randomStream(3) };
    expect(new VariationMutator().propose(request) !== undefined).toBe(isVaried);
  },
);

test.each([
  ['listed as known', ['set: lost']],
  ['seen again and again', []],
])(
  'explore rarely repeats the faults that cause a finding that is %s',
  DEEP_TEST_OPTIONS,
  (_, knownSignatures) => {
    const restarts = ({ nemesis }: Plan): boolean => nemesis.some(({ fault }) => isRestart(fault));
    const lost: OutcomeOverrides = {
      verdict: 'invalid',
      findings: [{ checker: 'set', kind: 'lost', summary: 'lost' }],
    };
    const late = (answer: (plan: Plan) => OutcomeOverrides): number =>
      collectSearchPlans(new Search(buildTestSpace(), new Set(knownSignatures)), 60, answer)
        .slice(20)
        .filter(restarts).length;
    const steered = late((plan) => (restarts(plan) ? lost : {}));
    // Without steering, each of the 40 seeds would end in some round with a restart.
    expect(steered).toBeLessThan(16);
    expect(steered).toBeGreaterThan(0);
  },
);

describe('a program whose seeds all fail', () => {
  const SHALLOW = { checker: 'invariants', kind: 'match-never-decreases', summary: '' };
  const failing = (overrides: OutcomeOverrides = {}): OutcomeOverrides => ({
    verdict: 'invalid',
    findings: [SHALLOW],
    observed: { writes: ['write layout'] },
    ...overrides,
  });
  const parentsOf = (plans: readonly Plan[]): number[] => plans.flatMap(({ seeds }) => seeds.network ?? []);

  test('gets faults at its files, in repetitions of seeds that go past the finding', () => {
    const children = searchedPlans('', 30, () => failing()).filter(isRepetition);
    expect(children).toMatchObject(Array(2).fill({ onViolation: 'continue' }));
    expect(children.map((plan) => momentsOf(plan).at(-1)!.file)).toEqual(['layout', 'layout']);
  });

  test('gets no repetition of a failing seed while every fourth seed is valid', () => {
    expect(parentsOf(searchedPlans('', 16, ({ seed }) => (seed % 4 === 3 ? {} : failing())))).toEqual([]);
  });

  test.each<[string, Partial<Candidate>, Partial<Plan>, OutcomeOverrides, string]>([
    ['ran to its end', {}, { maxSteps: 2 }, {}, 'substitute'],
    ['reached its limit on steps', {}, { maxSteps: 1 }, {}, 'none'],
    ['stopped at its finding', {}, { onViolation: 'stop' }, {}, 'none'],
    ['has a parent itself', { originSeed: undefined! }, {}, {}, 'none'],
    ['has no finding', {}, {}, { verdict: 'unknown', findings: [] }, 'none'],
    ['lost a part of its plan', {}, {}, { omitted: { part: 'startup', why: '' } }, 'none'],
  ])('the role of the fourth seed if it %s', (_, fields, planFields, overrides, role) => {
    const fresh = freshCandidate(buildTestSpace(), 1);
    const candidate: Candidate = {
      ...fresh,
      ...fields,
      plan: { ...fresh.plan, onViolation: 'continue', ...planFields },
    };
    const roles = new ParentRoles();
    const assigned = [1, 2, 3, 4].map(() =>
      roles.assign(candidate, outcomeWith(failing(overrides)), 'invalid'),
    );
    expect(assigned).toEqual(['none', 'none', 'none', role]);
  });

  test('still gets fewer of the faults that a second finding needs', () => {
    const restarts = ({ nemesis }: Plan): boolean => nemesis.some(({ fault }) => isRestart(fault));
    const second = { checker: 'set', kind: 'lost', summary: '' };
    const steered = searchedPlans('', 80, (plan) => ({
      verdict: 'invalid',
      findings: [SHALLOW, ...(restarts(plan) ? [second] : [])],
    }))
      .slice(10)
      .filter(restarts).length;
    const unlearned = new Search(buildTestSpace(), new Set());
    const usual = Array.from({ length: 70 }, (_, nth) => unlearned.candidateFor(10 + nth).plan).filter(
      restarts,
    );
    expect(steered).toBeLessThan(usual.length / 2);
    expect(steered).toBeGreaterThan(0);
  });
});

test.each<[OutcomeOverrides, string[]]>([
  [{}, []],
  [{ observed: { steps: 100 } }, []],
  [{ omitted: { part: 'startup', why: '' } }, ['no verdict on the plan']],
  [{ verdict: 'unknown', observed: { steps: 99 } }, ['no verdict on the plan']],
  [
    {
      verdict: 'invalid',
      findings: [{ checker: 'set', kind: 'lost', summary: '' }],
      observed: { steps: 100 },
    },
    ['set: lost', 'storm'],
  ],
])('with a limit of 100 steps, the outcome %j wastes its seed for the reasons %j', (overrides, reasons) => {
  const fresh = freshCandidate(buildTestSpace(), 1);
  expect(
    wasteReasonsOf({ ...fresh, plan: { ...fresh.plan, maxSteps: 100 } }, outcomeWith(overrides)),
  ).toEqual(reasons);
});

test('in explore, a plan mutator whose plans all lead to a repeated finding still gets its share of the seeds', () => {
  const space = buildTestSpace();
  const baseCandidate = freshCandidate(space, 1);
  const mutatorWith = (name: string, nodes: number): Mutator => ({
    name,
    weight: 1,
    propose: () => ({
      candidate: {
        ...baseCandidate,
        plan: { ...baseCandidate.plan, system: { ...baseCandidate.plan.system, nodes } },
      },
    }),
  });
  const search = new Search(space, new Set(), [mutatorWith('safe', 3), mutatorWith('failing', 1)]);
  const lost: OutcomeOverrides = {
    verdict: 'invalid',
    findings: [{ checker: 'set', kind: 'lost', summary: 'lost' }],
  };
  let runs = 0;
  const plans = collectSearchPlans(search, 200, ({ system }) => ({
    ...(system.nodes === 1 && lost),
    observed: { features: [`log ${runs++}`] },
  }));
  expect(plans.filter(({ system }) => system.nodes === 1).length).toBeGreaterThan(70);
});

test(
  'explore rarely repeats the value of an option that causes a repeated finding',
  DEEP_TEST_OPTIONS,
  () => {
    const space = { ...buildTestSpace(), options: { mode: ['safe', 'fast'] } };
    const isFast = ({ system }: Plan): boolean => system.options['mode'] === 'fast';
    const lost: OutcomeOverrides = {
      verdict: 'invalid',
      findings: [{ checker: 'set', kind: 'lost', summary: 'lost' }],
    };
    const plans = collectSearchPlans(new Search(space, new Set()), 60, (plan) => (isFast(plan) ? lost : {}));
    expect(plans.slice(20).filter(isFast).length).toBeLessThan(10);
  },
);

test.each(['put', 'enqueue'])(
  'every plan that explore generates for a program has its write %s, whichever operations it omits',
  (write) => {
    const space = {
      ...buildTestSpace(),
      ops: { get: [1], [write]: [0, 0, 3], delete: [0, 1] },
    };
    const mixes = Array.from({ length: 40 }, (_, seed) => freshCandidate(space, seed).plan.workload.ops);
    expect(mixes.filter((ops) => !(write in ops))).toEqual([]);
    expect(mixes.some((ops) => 'delete' in ops)).toBe(true);
  },
);

test('each kind of request is interrupted in each way within a few seeds', () => {
  const names = ['GET', 'SET lock', 'COMMIT'];
  const sends = names.flatMap((name) =>
    (['request', 'replyTo'] as const).map((side) => ({ node: 'n2', side, name, count: 9 })),
  );
  const tried = searchedPlans('', 9, () => ({ observed: { sends } }))
    .flatMap(({ nemesis }) => nemesis)
    .map(
      ({ fault, timing }) =>
        timing.kind === 'moment' && `${fault} ${timing.moment.request ?? `reply ${timing.moment.replyTo}`}`,
    );
  expect(tried).toEqual(
    expect.arrayContaining(
      names.flatMap((name) => [`crash ${name}`, `pause ${name}`, `partition reply ${name}`]),
    ),
  );
});

test('a configuration that no host can run is never drawn', () => {
  const text = `${SERVER}explore: { variants: { keys: { few: { workload.keys: 1 }, many: { workload.keys: 9 } } } }`;
  const resolve: SwarmOptions['resolve'] = (set) => resolvePlan(text, 'p.yaml', { set }, catalogue);
  const whyUnrunnable = ({ workload }: Plan) => (workload.keys === 9 ? 'it spins' : undefined);
  const { configure } = buildSwarmSpace((resolve([]) as { plan: Plan }).plan, {
    catalogue,
    host: 'lockstep',
    resolve,
    whyUnrunnable,
  });
  expect(new Set(Array.from({ length: 20 }, (_, seed) => configure!(seed).variants).flat())).toEqual(
    new Set(['keys=few']),
  );
});

test('the corpus keeps the latest 32 parents, however many rare log lines each has', () => {
  const corpus = new Corpus();
  const space = buildTestSpace();
  const seeds = Array.from({ length: 40 }, (_, seed) => seed);
  for (const seed of seeds) {
    const features = seeds.map((line) => ({ kind: 'status' as const, name: `${seed} ${line}` }));
    corpus.recordFeatures(features);
    corpus.keepSeed({ candidate: freshCandidate(space, seed), isRepeatable: true }, features);
  }
  expect(corpus.parents.map(({ plan }) => plan.seed)).toEqual(seeds.slice(-32));
});

describe('step limits', () => {
  const usual: OutcomeOverrides = { virtual: 12_000, observed: { steps: 60_000 } };

  test('explore limits each later seed to four times the median number of scheduler steps, despite one extreme outlier', () => {
    const storm: OutcomeOverrides = { virtual: 12_000, observed: { steps: 9e6 } };
    const plans = searchedPlans(ONE_ROUND, 6, ({ seed }) => (seed === 1 ? storm : usual));
    expect(plans.map(({ maxSteps }) => maxSteps)).toEqual([
      150_000,
      ...plans.slice(1).map(({ time }) => 20 * Math.max(10_000, time)),
    ]);
  });

  test('if the first seed ends early at its limit on scheduler steps, explore gives the next seed four times as many', () => {
    const plans = searchedPlans(ONE_ROUND, 2, () => ({ virtual: 1000, observed: { steps: 150_000 } }));
    expect(plans.map(({ maxSteps }) => maxSteps)).toEqual([150_000, 600_000]);
  });

  test.each([
    [8000, 150_000],
    [1000, 600_000],
  ])('after a failing seed that reached its limit at %d ms, the next may take %d steps', (virtual, limit) => {
    const findings = [{ checker: 'set', kind: 'lost element', summary: '' }];
    const plans = searchedPlans(ONE_ROUND, 2, () => ({
      verdict: 'invalid',
      findings,
      virtual,
      observed: { steps: 150_000 },
    }));
    expect(plans[1]!.maxSteps).toBe(limit);
  });

  test("explore keeps the plan's own limit on scheduler steps", () => {
    expect(searchedPlans('maxSteps: 7000', 3, () => usual).map(({ maxSteps }) => maxSteps)).toEqual([
      7000, 7000, 7000,
    ]);
  });

  test('explore sets no limit on scheduler steps for seeds that run in real time', () => {
    const search = new Search(buildTestSpace('', 'netns'), new Set());
    const plans = collectSearchPlans(search, 3, () => ({ virtual: 12_000, observed: { steps: undefined } }));
    expect(plans.map(({ host, maxSteps }) => [host, maxSteps])).toEqual(Array(3).fill(['netns', undefined]));
  });
});

test('if only one random plan is valid, explore spends about an eighth of the seeds on mutations of it', () => {
  const search = new Search(buildTestSpace(), new Set());
  const varied = (): number => search.results.find(({ name }) => name === 'vary')?.seeds ?? 0;
  // Seed 1 starts the only lineage. It and its descendants each reach something new.
  for (let seed = 0; seed < 100; seed++) {
    const candidate = search.candidateFor(seed);
    const isParent = seed === 1 || candidate.plan.scenarios?.includes('vary') === true;
    search.learn(
      candidate,
      outcomeWith({ verdict: isParent ? 'valid' : 'unknown', marks: { [`asserted ${seed}`]: 1 } }),
    );
  }
  expect(varied()).toBeGreaterThan(10);
  expect(varied()).toBeLessThanOrEqual(15);
});

const courseWith = (reactions: object) => ({ reactions, restarts: 0, requests: [], fileOperations: [] });

describe('the pace', () => {
  const laterPlans = (election: number, text = ''): Plan[] =>
    searchedPlans(text, 25, () => ({ course: courseWith({ election, recovery: election }) })).slice(1);
  const timesOf = (plans: readonly Plan[]): number[] =>
    [
      ...new Set(plans.filter(({ scenarios }) => scenarios![0] !== 'long-outage').map(({ time }) => time)),
    ].sort((a, b) => a - b);

  test('a system that elects slowly gets longer seeds, and every system some short ones', () => {
    expect(timesOf(laterPlans(1000))).toEqual([4000, 10_000]);
    expect(timesOf(laterPlans(6000))).toEqual([24_000, 40_000]);
  });

  test('a short seed has no calm period between its faults, and no node that must fall far behind', () => {
    const space = { ...buildTestSpace(), time: [4000, 10_000] };
    const variations = Array.from({ length: 60 }, (_, seed) => drawVariation(space, seed));
    const needTime = variations.filter(
      ({ calmShares, nemesis: [first] }) =>
        calmShares!.length > 0 || (first?.fault === 'partition' && typeof first.target === 'object'),
    );
    expect(new Set(needTime.map(({ time }) => time))).toEqual(new Set([10_000]));
    expect(variations.map(({ time }) => time)).toContain(4000);
  });

  test('with `explore.time`, seeds keep their length, and only the faults of a slow system get longer', () => {
    const [usual, slow] = [1000, 6000].map((election) =>
      laterPlans(election, 'explore: { time: 60s }\ncalmPeriods: [{ at: 50s, kind: idle }]'),
    );
    const shortestPeriod = (plans: readonly Plan[]): number =>
      Math.min(
        ...plans.flatMap(({ nemesis }) =>
          nemesis.flatMap(({ timing }) => (timing.kind === 'clock' ? timing.every.min : [])),
        ),
      );
    expect(timesOf(slow!)).toEqual([60_000]);
    expect(shortestPeriod(slow!) / shortestPeriod(usual!)).toBeCloseTo(4, 1);
  });

  test('churn cuts a leader off for less than the slowest election, and also for longer', () => {
    const pace = new Pace();
    pace.add(outcomeWith({ course: courseWith({ election: 2000 }) }));
    const space = pace.fit(buildTestSpace());
    const lengths = Array.from({ length: 40 }, (_, seed) =>
      drawVariation(space, seed, { name: 'churn', draw: churn }),
    ).flatMap(({ nemesis: [cut] }) => (cut!.timing.kind === 'clock' ? cut!.timing.for.min : []));
    expect(Math.min(...lengths)).toBeLessThan(1500);
    expect(Math.max(...lengths)).toBeGreaterThan(3000);
  });

  test('if the leader never changes, two seeds take it away for long, and no more', () => {
    const search = new Search(buildTestSpace(), new Set());
    const plans = collectSearchPlans(search, 8, () => ({
      observed: { situations: { 'new leader': false } },
    }));
    expect(plans.slice(3, 5)).toMatchObject(
      [10_000, 30_000].map((time) => ({ time, nemesis: [{ fault: 'pause', target: 'leader' }] })),
    );
    expect(search.results.find(({ name }) => name === 'failover')?.seeds).toBe(2);
  });
});

test.each([
  [1, { scale: 8, times: [13_300, 40_000] }],
  [3, undefined],
])('a restart of 5 s spreads the faults of %i node(s) as %j', (nodes, fit) => {
  const space = buildTestSpace();
  const { pace } = new Search(space, new Set());
  pace.add(outcomeWith({ course: courseWith({ restart: 5000 }) }));
  const report = pace.reportFor({
    ...space,
    base: { ...space.base, system: { ...space.base.system, nodes } },
  });
  expect(report && { scale: report.scale, times: report.times }).toEqual(fit);
});

test.each([
  [{}, 'continue'],
  [{ isOnViolationFixed: true }, 'stop'],
])('after a finding, the seeds of a space with %j %s at a violation', (fields, onViolation) => {
  const findings = [{ checker: 'linearizable', kind: 'stale read', summary: '' }];
  const search = new Search({ ...buildTestSpace(), ...fields }, new Set());
  const first = search.candidateFor(1);
  search.learn(first, outcomeWith({ verdict: 'invalid', findings }));
  expect([first.plan.onViolation, search.candidateFor(2).plan.onViolation]).toEqual(['stop', onViolation]);
  expect(search.results).toMatchObject([{ name: 'fresh', findings: 1 }]);
});

test.each([
  [true, 'continue'],
  [false, 'stop'],
])('without steering and with keepGoing %s, seeds %s at a violation', async (keepGoing, expected) => {
  const plans: Plan[] = [];
  await explore(buildTestSpace(), {
    runner: { run: async (plan) => (plans.push(plan), outcomeWith({})) },
    ...{ firstSeed: 1, seeds: 1, duration: Infinity, jobs: 1, steer: false, keepGoing },
    ...{ signal: new AbortController().signal, marks: {}, save: () => '' },
  });
  expect(plans.map(({ onViolation }) => onViolation)).toEqual([expected]);
});
