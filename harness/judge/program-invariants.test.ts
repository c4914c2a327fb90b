/** Checks the invariants of a plan's program against statuses that take the way they take in a run. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { CheckExplainer } from './explain/checks/index.ts';
import { resolvePlan } from '../plan/resolve.ts';
import { stringifyPlan } from '../plan/stringify.ts';
import { programInvariants } from './program-invariants.ts';
import {
  anomalyKindsOf,
  componentCatalogue,
  plansIn,
  POLLED_STATUS,
  polledStep,
  PRINTED_STATUS,
  printedStep,
  repeatTwice,
  type Step,
} from './testing/statuses.ts';

const folder = temporaryFolder('invariants');
const { checkInvariants, planOf, resolveSystem } = plansIn(folder);

describe('the consensus invariants', () => {
  const polled = { status: POLLED_STATUS };
  const lines = { status: PRINTED_STATUS };
  const entries = { status: { ...PRINTED_STATUS, commitTerm: 'of', commitHash: 'hash' } };
  const kinds = { status: POLLED_STATUS, kinds: { a: { nodes: 1 }, b: { nodes: 1 } } };
  const twoLeaders = [
    ...repeatTwice(polledStep('n1', 'leader', 2)),
    ...repeatTwice(polledStep('n2', 'leader', 2)),
  ];
  const ofKinds = [
    ...repeatTwice(polledStep('a1', 'leader', 2)),
    ...repeatTwice(polledStep('b1', 'leader', 2)),
  ];
  const lagging = (commit: (step: number) => number): Step[] => [
    ...repeatTwice(polledStep('n1', 'leader', 2)),
    polledStep('n2', 'follower', 2),
    ...Array.from({ length: 12 }, (_, step) => polledStep('n2', 'leader', 2, commit(step))),
  ];

  test.each<[string, object, readonly Step[]]>([
    [
      'a deposed leader that has not noticed',
      polled,
      [
        ...repeatTwice(polledStep('n1', 'leader', 2)),
        ...repeatTwice(polledStep('n2', 'leader', 3)),
        polledStep('n1', 'leader', 2),
      ],
    ],
    [
      'a response with the old role and the new term',
      polled,
      [
        ...repeatTwice(polledStep('n1', 'leader', 2)),
        polledStep('n1', 'leader', 3),
        ...repeatTwice(polledStep('n2', 'leader', 3)),
      ],
    ],
    ['a new leader that reports the term of its last applied entry', polled, lagging(() => 1)],
    [
      'a term and a commit index that a restart loses',
      polled,
      [polledStep('n1', 'candidate', 5, 9), ['n1', 'restart'], polledStep('n1', 'follower', 0, 0)],
    ],
    [
      'a pre-vote for the next term',
      lines,
      [printedStep('n1', 'PreCandidate', 3), printedStep('n1', 'follower', 2)],
    ],
    [
      'a response that is older than a line',
      { status: { ...POLLED_STATUS, ...PRINTED_STATUS } },
      [printedStep('n1', 'follower', 3, 9), polledStep('n1', 'follower', 2, 8)],
    ],
    [
      'a line with a new term and no role',
      lines,
      [printedStep('n1', 'leader', 2), ['n1', 'STATUS {"term":3}'], printedStep('n2', 'leader', 3)],
    ],
    [
      'a single node that leads an unsynced term',
      lines,
      [printedStep('n1', 'leader', 4), ['n1', 'restart'], printedStep('n1', 'leader', 3)],
    ],
    ['leaders of different kinds', kinds, ofKinds],
    [
      'leaders of different groups',
      { status: { ...PRINTED_STATUS, group: 'shard' } },
      [
        printedStep('n1', 'leader', 2, 9, { shard: 1 }),
        printedStep('n2', 'leader', 2, 1, { shard: 2 }),
        printedStep('n1', 'follower', 1, 1, { shard: 2 }),
      ],
    ],
    [
      'an invariant that is turned off',
      { ...polled, invariants: { 'one-leader-a-term': false } },
      twoLeaders,
    ],
    [
      'one log, seen out of order',
      entries,
      [
        printedStep('n1', 'follower', 3, 9, { of: 3 }),
        printedStep('n2', 'follower', 3, 4, { of: 1 }),
        printedStep('n2', 'follower', 3, 8, { of: 2 }),
        printedStep('n3', 'follower', 3, 9, { of: 0 }),
      ],
    ],
  ])('the consensus invariants allow %s', { tags: ['deep'] }, async (_, system, steps) => {
    expect(anomalyKindsOf(await checkInvariants(system, steps))).toBe('valid');
  });

  test.each<[string, string, object, readonly Step[]]>([
    ['one-leader-a-term', 'two nodes respond as leaders of a term', polled, twoLeaders],
    [
      'one-leader-a-term',
      'a follower goes on to commit as leader of the same term',
      polled,
      lagging((step) => step + 1),
    ],
    ['one-leader-a-term', 'two kinds form one group', { ...kinds, replicaGroups: [['a', 'b1']] }, ofKinds],
    [
      'one-leader-a-term',
      'two lines match a pattern',
      { status: { log: 'became (?<role>\\w+) at term (?<term>\\d+)' } },
      [
        ['n1', 'x became leader at term 7'],
        ['n1', 'other'],
        ['n3', 'x became leader at term 7'],
      ],
    ],
    [
      'term-never-decreases',
      'a running node lowers its term',
      polled,
      [polledStep('n1', 'follower', 3), polledStep('n1', 'follower', 2)],
    ],
    [
      'term-never-decreases',
      'a restarted node leads an older term',
      lines,
      [
        printedStep('n1', 'leader', 4),
        printedStep('n2', 'follower', 4),
        ['n1', 'restart'],
        printedStep('n1', 'leader', 1),
      ],
    ],
    [
      'commit-never-decreases',
      'a running node lowers its commit index',
      { ...lines, invariants: { 'commit-never-decreases': true } },
      [printedStep('n1', 'follower', 3, 9), ['n1', 'STATUS {"commit":8}']],
    ],
    [
      'committed-entries-survive',
      'an index has two terms',
      entries,
      [printedStep('n1', 'follower', 3, 9, { of: 2 }), printedStep('n2', 'follower', 3, 9, { of: 3 })],
    ],
    [
      'committed-entries-survive',
      'a later index has an older term',
      entries,
      [printedStep('n1', 'follower', 3, 5, { of: 3 }), printedStep('n2', 'follower', 3, 9, { of: 2 })],
    ],
    [
      'committed-entries-survive',
      'an index has another hash after a restart',
      entries,
      [
        printedStep('n1', 'follower', 3, 5, { hash: 'a' }),
        ['n1', 'restart'],
        printedStep('n1', 'follower', 3, 5, { hash: 'b' }),
      ],
    ],
  ])('the consensus invariants report a violation of %s if %s', async (kind, _, system, steps) => {
    expect(anomalyKindsOf(await checkInvariants(system, steps))).toBe(kind);
  });

  test.each<[string, boolean, object, object?]>([
    ['a role, a term and a commit index', true, polled],
    [
      'groups of those names',
      true,
      { status: { http: 'GET :80/', match: '(?<role>\\w+) (?<term>\\d+) (?<commit>\\d+)' } },
    ],
    ['only a role and an epoch', false, { status: { http: 'GET :80/', role: 'role', term: 'epoch' } }],
    ['a list of other checks', true, polled, { checks: ['linearizable'] }],
    [
      'a list of other checks, and an invariant that is turned on',
      true,
      { ...polled, invariants: { 'one-leader-a-term': true } },
      { checks: ['linearizable'] },
    ],
  ])(
    'consensus invariants are checked on request, or by default if statuses have a role, term and commit index (%s: %s)',
    (_, isChecked, system, rest) => {
      expect(planOf(system, rest).checks.includes('invariants')).toBe(isChecked);
    },
  );

  test('the consensus invariants warn and stay valid if the statuses have nothing to compare', async () => {
    expect(await checkInvariants(kinds, [['a1', { role: 'follower', commit: 1 }]])).toMatchObject({
      verdict: 'valid',
      summary: 'commit-never-decreases: held in 1 status samples from 1 node',
      warnings: [
        'one-leader-a-term compared nothing: too few statuses showed a leader with its term',
        'term-never-decreases compared nothing: no status had a number as its `term`',
        expect.stringContaining('list the replicas in `system.replicaGroups`'),
      ],
    });
  });

  test('a violated consensus invariant is explained by the two observations', async () => {
    const result = await checkInvariants({ status: { ...POLLED_STATUS, ...PRINTED_STATUS } }, [
      ...repeatTwice(polledStep('n1', 'leader', 2)),
      printedStep('n2', 'leader', 2),
    ]);
    expect(new CheckExplainer(result).finish().sentences).toEqual([
      'The invariant `one-leader-a-term` requires: each term has at most one leader.',
      'At 0.500 s, n1 reported role leader, term 2 (op 2).',
      'At 0.750 s, n2 printed role leader, term 2 (op 3).',
      'So n1 and n2 both led term 2.',
      expect.stringContaining('`system.replicaGroups`'),
      expect.stringContaining('`system.invariants: { one-leader-a-term: false }`'),
    ]);
  });

  test.each([
    { stopped: 'n1', isListed: true },
    { stopped: 'n2', isListed: false },
  ])(
    'an explanation lists a power loss only if it preceded the printing of the last cited line ($stopped)',
    async ({ stopped, isListed }) => {
      const explainer = new CheckExplainer(
        await checkInvariants(lines, [
          printedStep('n1', 'leader', 2),
          ...repeatTwice(['n3', 'another line']),
          printedStep('n2', 'leader', 2),
        ]),
      );
      const fault = { process: 'nemesis-0', f: 'power-loss.start', value: { targets: [stopped] } };
      explainer.push({ ...fault, type: 'invoke', index: 2, time: 500e6 });
      explainer.push({ ...fault, type: 'ok', index: 3, time: 750e6 });
      expect(explainer.finish().sentences.join().includes('had lost power')).toBe(isListed);
    },
  );
});

describe('a declared rule', () => {
  writeFileSync(
    join(folder, 'rules.mjs'),
    `export const myRule = (now, before) => (now.x < before?.x ? 'x fell' : now.x === 0 ? false : undefined);`,
  );
  const withRule = (rule: object, name = 'my-rule') => ({
    status: PRINTED_STATUS,
    invariants: { [name]: rule },
  });
  const x = (node: string, value: unknown, term = 1): Step =>
    printedStep(node, 'follower', term, 1, { x: value });
  const restart: Step = ['n1', 'restart'];

  test.each<[object, readonly Step[], string]>([
    [{ neverDecreases: 'x' }, [x('n1', 2), x('n2', 1), restart, x('n1', 0)], 'valid'],
    [
      { neverDecreases: 'x', durable: true },
      [x('n1', '10'), restart, x('n1', '9')],
      'x of n1 fell from 10 to 9',
    ],
    [
      { neverDecreases: 'x', per: 'term' },
      [x('n1', { a: 5 }), x('n1', { a: 0, b: 3 }, 2), x('n1', { a: 1, b: 2 }, 2)],
      'x.b of n1 fell from 3 to 2 for term 2',
    ],
    [{ neverDecreases: 'x.y' }, [x('n1', 2)], 'my-rule was not checked: no status had a number in `x.y`'],
    [
      { unique: 'x', when: { term: 2 } },
      [x('n1', 7), x('n2', 7, 2), x('n3', 7, 2)],
      'n2 and n3 both reported x 7',
    ],
    [{ equal: 'x', per: 'term' }, [x('n1', { a: 1, b: 2 }), x('n2', { b: 2, a: 1 }), x('n2', 5, 2)], 'valid'],
    [{ equal: 'x', per: 'term' }, [x('n1', 'a'), x('n2', 'b')], 'n1 reported x a for term 1, and n2 b'],
    [
      { equal: 'x', per: 'term' },
      [x('n1', 'a'), x('n2', 'b', 2)],
      'my-rule was not checked: no two nodes reported comparable statuses',
    ],
    [{ module: './rules.mjs' }, [x('n1', 2), restart, x('n1', 1)], 'valid'],
    [{ module: 'rules.mjs' }, [x('n1', 2), x('n1', 1)], 'on n1, x fell'],
    [{ module: './rules.mjs' }, [x('n1', 0)], 'has a bug: TypeError: the function returned false'],
  ])(
    'a status invariant declared in the plan passes only if the node statuses satisfy it: %j (case %#)',
    async (rule, steps, expected) => {
      const { verdict, summary } = await checkInvariants(withRule(rule), steps);
      expect(verdict === 'valid' ? verdict : summary).toContain(expected);
    },
  );

  test("a status invariant declared in the plan also works for a JavaScript system, and receives the node's status facts", async () => {
    const steps = [7, 8].map((hash, at) =>
      printedStep(`n${at + 1}`, 'follower', 1, 1, { committed: [[16, 1, hash]] }),
    );
    expect(anomalyKindsOf(await checkInvariants(withRule({ module: 'raft-kv' }, 'logs-match'), steps))).toBe(
      'logs-match',
    );
  });

  test('the explanation of a custom invariant cites only fields that the node printed', async () => {
    const steps = [2, 1].map((value) => printedStep('n1', 'leader', 1, 1, { x: value }));
    const result = await checkInvariants(withRule({ module: './rules.mjs' }), steps);
    expect(new CheckExplainer(result).finish().sentences).toContain(
      'At 0.500 s, n1 printed role leader, term 1, commit 1, x 1 (op 2).',
    );
  });

  test('a custom invariant that its module does not export is rejected with the names that it does export', async () => {
    await expect(checkInvariants(withRule({ module: './rules.mjs' }, 'other'), [])).rejects.toThrow(
      /no function `other`.*it has myRule/,
    );
  });

  test("a custom invariant's module is not loaded when a recorded run is checked", async () => {
    const loaded = await programInvariants(
      planOf(withRule({ module: './absent.mjs' })),
      (module) => `without ${module}`,
    );
    expect(loaded?.loadProblem).toBe('without ./absent.mjs');
  });

  test('a declared status invariant is preserved in the plan of a run folder', () => {
    const plan = planOf({
      ...withRule({ unique: 'x', when: { role: 'leader' } }),
      replicaGroups: [['n1', 'n2']],
    });
    expect(resolvePlan(stringifyPlan(plan), join(folder, 'plan.yaml'), {}, componentCatalogue)).toEqual({
      plan,
    });
  });

  test.each<[object, string]>([
    [{ status: POLLED_STATUS, invariants: { 'one-leader-per-term': false } }, 'one-leader-a-term'],
    [withRule({ unique: 'x', equal: 'x' }), 'mutually exclusive'],
    [withRule({ unique: 'x', durable: true }), '`durable` has no effect with `unique`'],
    [withRule({ uniqe: 'x' }), 'unique'],
    [{ invariants: { mine: { unique: 'x' } } }, 'invariants need the statuses of the nodes'],
    [{ status: { log: '(' } }, 'invalid regular expression'],
    [{ status: POLLED_STATUS, replicaGroups: [['n1'], ['n1']] }, '`n1` is listed twice'],
    [{ status: POLLED_STATUS, replicaGroups: [['n9']] }, 'unknown node or kind'],
  ])('an invalid status invariant in a plan is rejected (%#)', (system, message) => {
    const result = resolveSystem(system);
    expect('problems' in result && JSON.stringify(result.problems)).toContain(message);
  });
});

describe('an integer beyond 2^53', () => {
  const WIDE = 2n ** 62n;
  writeFileSync(
    join(folder, 'wide.mjs'),
    `export default (now, before) => (now.x < before?.x ? 'x fell by ' + (before.x - now.x) : undefined);`,
  );
  const x = (node: string, value: unknown): Step => polledStep(node, 'follower', 1, 1, { x: value });
  const withRule = (rule: object) => ({ status: POLLED_STATUS, invariants: { mine: rule } });
  const text = { status: { log: '(?<role>\\w+) (?<term>\\w+)' } };

  test.each<[string, object, readonly Step[], string]>([
    [
      'equal',
      withRule({ equal: 'x' }),
      [x('n1', WIDE), x('n2', WIDE + 1n)],
      `x ${WIDE}, and n2 ${WIDE + 1n}`,
    ],
    ['equal with a string', withRule({ equal: 'x' }), [x('n1', [WIDE]), x('n2', [String(WIDE)])], 'held'],
    ['unique', withRule({ unique: 'x' }), [x('n1', WIDE), x('n2', WIDE + 1n)], 'held'],
    [
      'neverDecreases',
      withRule({ neverDecreases: 'x' }),
      [x('n1', { a: WIDE + 1n }), x('n1', { a: WIDE })],
      `x.a of n1 fell from ${WIDE + 1n} to ${WIDE}`,
    ],
    ['a module', withRule({ module: './wide.mjs' }), [x('n1', WIDE + 1n), x('n1', WIDE)], 'x fell by 1'],
    [
      'different terms in text',
      text,
      [
        ['n1', `leader ${WIDE}`],
        ['n2', `leader ${WIDE + 1n}`],
      ],
      'held',
    ],
    [
      'one term in text',
      text,
      [
        ['n1', `leader ${WIDE + 1n}`],
        ['n2', 'leader 0x4000000000000001'],
      ],
      `both led term ${WIDE + 1n}`,
    ],
    [
      'IDs',
      { status: { http: 'GET :80/', leads: 'l', id: 'id', term: 'term', commit: 'commit' } },
      [1n, 2n].flatMap((n) => repeatTwice([`n${n}`, { l: WIDE + 1n, id: WIDE + n, term: 3, commit: 1 }])),
      'held',
    ],
  ])('a wide integer stays exact in a rule (%s)', async (_, system, steps, expected) => {
    expect((await checkInvariants(system, steps)).summary).toContain(expected);
  });

  test('an explanation shows all digits of a wide integer', async () => {
    const result = await checkInvariants(
      { status: PRINTED_STATUS, invariants: { 'commit-never-decreases': true } },
      [1n, 0n].map((n) => printedStep('n1', 'follower', 1, 0, { commit: WIDE + n })),
    );
    expect(new CheckExplainer(result).finish().sentences[1]).toContain(`commit ${WIDE + 1n} `);
  });

  test('a plan is rejected if YAML would round a number in `when`', () => {
    expect(JSON.stringify(resolveSystem(withRule({ unique: 'x', when: { y: 2 ** 62 } })))).toContain(
      'put it in quotes',
    );
  });
});
