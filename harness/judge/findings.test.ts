import { expect, test } from 'vitest';
import { resultForBreaches } from '../../checkers/breaches.ts';
import type { CheckerName } from '../../checkers/catalogue.ts';
import { CHANCE } from '../../checkers/conclusion.ts';
import type { Json, Op } from '../../history/op.ts';
import { workloads } from '../../workloads/index.ts';
import { withLinearizableAnomalies } from './findings/linearizable-kinds.ts';
import { matchesAnySignature, signatureOf } from './findings/finding.ts';
import { decideRun, findingsOf, storedFindings } from './findings.ts';
import { RunningCheck } from './judge.ts';

/** An operation that begins after the previous one has ended: function, key, argument or result, and outcome. */
type Step = readonly [f: string, key: string, value: Json, type?: 'fail'];

async function findingsIn(check: CheckerName, steps: readonly Step[]) {
  const ops = steps
    .flatMap(([f, key, value, type = 'ok']) => [
      { f, key, type: 'invoke', ...(!['get', 'read'].includes(f) && { value }) },
      { f, key, type, value },
    ])
    .map((op, index) => ({ ...op, index, time: index * 1e6, process: 0 }) as Op);
  const judgement = new RunningCheck({
    workload: workloads['kv']!,
    checks: [check],
    require: undefined,
    timeout: 60_000,
  });
  for (const op of ops) judgement.push(op);
  const { checks } = await judgement.finish();
  return findingsOf({
    checks: await withLinearizableAnomalies(checks, (onOp) => ops.forEach(onOp), {
      workload: workloads['kv']!,
      timeout: 60_000,
    }),
  });
}

const STALE_READ_STEPS: readonly Step[] = [
  ['put', 'a', '1'],
  ['put', 'a', '2'],
  ['get', 'a', '1'],
];
const LOST_ELEMENT_STEPS: readonly Step[] = [
  ['add', 'a', 1],
  ['add', 'a', 2],
  ['read', 'a', [2]],
];

test.each<[string, CheckerName, readonly Step[], readonly string[]]>([
  ['a correct history', 'linearizable', STALE_READ_STEPS.slice(0, 2), []],
  [
    'a phantom on another key',
    'linearizable',
    [...STALE_READ_STEPS, ['get', 'b', '9']],
    ['stale read', 'phantom value'],
  ],
  [
    'a later phantom on the same key',
    'linearizable',
    [...STALE_READ_STEPS, ['get', 'a', '9']],
    ['stale read', 'phantom value'],
  ],
  [
    'a stale read after phantoms on the same key',
    'linearizable',
    [['get', 'a', '9'], ['get', 'a', '8'], ...STALE_READ_STEPS],
    ['phantom value', 'stale read'],
  ],
  [
    'a stale read after a dirty read',
    'linearizable',
    [['put', 'a', '3', 'fail'], ['get', 'a', '3'], ...STALE_READ_STEPS],
    ['dirty read', 'stale read'],
  ],
  [
    'correct reads after a phantom',
    'linearizable',
    [
      ['get', 'a', '9'],
      ['put', 'a', '1'],
      ['get', 'a', '1'],
    ],
    ['phantom value'],
  ],
  [
    'a compare-and-set that meets a dirty value',
    'linearizable',
    [
      ['put', 'a', '3', 'fail'],
      ['get', 'a', '3'],
      ['cas', 'a', ['3', '4']],
    ],
    ['dirty read'],
  ],
  [
    'a later dirty read',
    'linearizable',
    [...STALE_READ_STEPS, ['put', 'a', '3', 'fail'], ['get', 'a', '3']],
    ['stale read', 'dirty read'],
  ],
  [
    'one kind on two keys',
    'linearizable',
    [...STALE_READ_STEPS, ...STALE_READ_STEPS.map(([f, , value]): Step => [f, 'b', value])],
    ['stale read'],
  ],
  [
    'a lost and a phantom element',
    'set-full',
    [...LOST_ELEMENT_STEPS, ['read', 'a', [2, 9]]],
    ['lost element', 'phantom element'],
  ],
  [
    'a duplicate in another set',
    'set',
    [...LOST_ELEMENT_STEPS, ['add', 'b', 3], ['read', 'b', [3, 3]]],
    ['lost element', 'duplicate element'],
  ],
])(
  'checking a history gives one finding for each kind of anomaly in it: %s',
  async (_, check, steps, kinds) => {
    expect((await findingsIn(check, steps)).map(signatureOf)).toEqual(
      kinds.map((kind) => `${check}: ${kind}`),
    );
  },
);

test.each<[string, CheckerName, readonly Step[], readonly boolean[]]>([
  ['linearizable: not linearizable on key …', 'linearizable', STALE_READ_STEPS, [true]],
  [
    'linearizable: not linearizable on key …: nothing explains get a → … (op #)',
    'linearizable',
    STALE_READ_STEPS,
    [true],
  ],
  ['set-full: …: # lost element (#)', 'set-full', LOST_ELEMENT_STEPS, [true]],
  ['set-full: …: # phantom elements (#)', 'set-full', [['read', 'b', [8, 9]]], [true]],
  ['set-full: …: # lost element (#)', 'set-full', [...LOST_ELEMENT_STEPS, ['read', 'b', [9]]], [true, false]],
  [
    'set-full: …: # lost element (#), # phantom element (#)',
    'set-full',
    [...LOST_ELEMENT_STEPS, ['read', 'a', [2, 9]]],
    [true, true],
  ],
])(
  'the finding signature %j of an earlier release matches only the findings that it described',
  async (signature, check, steps, listed) => {
    const findings = await findingsIn(check, steps);
    expect(
      findings.map((finding) =>
        matchesAnySignature(finding, new Set([signature, `${signature}; and # more invalid key`])),
      ),
    ).toEqual(listed);
  },
);

test('a verdict saved by an earlier release is read as having the finding that its explanation names', () => {
  const checks = [{ checker: 'linearizable', verdict: 'invalid' as const, summary: 'not linearizable' }];
  const [finding] = findingsOf({ checks, explanation: { pattern: 'split brain: stale read' } });
  expect(signatureOf(finding!)).toBe('linearizable: stale read');
  expect(matchesAnySignature(finding!, new Set(['linearizable: split brain: stale read']))).toBe(true);
});

test('a run passes only if all of its findings are known and its other checks are decided', () => {
  const watch = resultForBreaches('watch', [
    { kind: 'missed event', what: 'a', ops: [1] },
    { kind: 'phantom event', what: 'b', ops: [2] },
  ]);
  const bothSignatures = ['watch: missed event', 'watch: phantom event'];
  const meets = (knownSignatures: string[], ...extraChecks: (typeof watch)[]): boolean =>
    decideRun({ checks: [watch, ...extraChecks] }, { known: new Set(knownSignatures) }).status === 'passed';
  expect([meets([]), meets(bothSignatures.slice(0, 1)), meets(bothSignatures)]).toEqual([false, false, true]);
  expect(
    meets(bothSignatures, { checker: 'linearizable', ...CHANCE, summary: 'timeout', details: null }),
  ).toBe(false);
});

test('a crash is known by its function, and in doubt if the entry has none', () => {
  const anomalies = [{ kind: 'crash: panic: nil map (in main.get)', summary: 'n1 exited' }];
  const checks = [{ checker: 'nodes', verdict: 'invalid' as const, summary: 'n1 exited', anomalies }];
  const passes = (suffix: string) =>
    decideRun({ checks }, { known: new Set([`nodes: crash: panic: nil map${suffix}`]) }).status;
  expect([' (in main.get)', '', ' (in main.put)'].map(passes)).toEqual(['passed', 'unknown', 'failed']);
});

test.each([
  ['recovery', 'stuck (in wait)', 'stuck', true],
  ['assertions', 'rule # (numbers 7)', 'rule #', true],
  ['set', 'lost (in wait)', 'lost', false],
  ['workload', 'overdrawn', 'workload violation', true],
  ['set', 'lost', 'workload violation', false],
])('for %s, "%s" is covered by the wider entry "%s": %s', (checker, kind, entry, isKnown) => {
  const checks = [
    { checker, verdict: 'invalid' as const, summary: 'broken', anomalies: [{ kind, summary: 'broken' }] },
  ];
  expect(storedFindings({ checks }, { known: new Set([`${checker}: ${entry}`]) })).toStrictEqual([
    {
      signature: `${checker}: ${kind}`,
      summary: 'broken',
      status: isKnown ? 'accepted' : 'open',
      reason: isKnown ? 'known' : 'new',
      ...(isKnown && { known: true, wideEntries: [`${checker}: ${entry}`] }),
    },
  ]);
});

const runWith = (...checks: (readonly [checker: string, summary: string])[]) => ({
  verdict: 'invalid' as const,
  checks: checks.map(([checker, summary]) => ({ checker, summary, verdict: 'invalid' as const })),
  explanation: { pattern: 'stale read' },
});

test.each([
  [runWith(['linearizable', '']), ['stale read']],
  [runWith(['echo', ''], ['linearizable', '']), ['wrong echo', 'no order explains it']],
  [runWith(['workload', '3 orders are missing']), ['# orders are missing']],
  [runWith(['log-pattern', 'boom; see n1.log']), ['boom']],
])(
  'a check that lists no anomalies gets its kind from the explanation, the catalogue or its summary (%#)',
  (run, kinds) => {
    expect(findingsOf(run).map(({ kind }) => kind)).toEqual(kinds);
  },
);

test.each([
  ['valid', ['echo: wrong echo'], true],
  ['valid', ['bank: total changed'], false],
  ['invalid', ['echo: wrong echo'], false],
  ['invalid', [], true],
] as const)('a consequence is known only with its cause (expected %s, known %j)', (verdict, known, isMet) => {
  const divergence = { cause: 'echo: wrong echo', consequences: ['bank: total changed'] };
  expect(
    decideRun(runWith(['echo', ''], ['bank', '']), {
      plan: { expect: verdict },
      known: new Set(known),
      divergence,
    }).status === 'passed',
  ).toBe(isMet);
});
