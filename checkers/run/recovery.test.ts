import { expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { judgeProgress } from './calm.ts';
import { caveatsOfLag, type CatchUpReport, type LaggingNode } from './catch-up.ts';
import { NodeCrashChecker } from './crashes/nodes.ts';
import { RecoveryChecker } from './recovery.ts';
import type { CheckResult } from '../types.ts';

type Line = Omit<Op, 'index' | 'time'>;

function runChecker(checker: RecoveryChecker | NodeCrashChecker, lines: readonly Line[]): CheckResult {
  lines.forEach((line, index) => checker.push({ index, time: index * 1e9, ...line }));
  return checker.finish();
}

const finalReadsMark: Line = { process: 'runner', type: 'info', f: 'final-reads' };
const invoke = (process: number, key: string): Line => ({ process, type: 'invoke', f: 'get', key });
const ok = (process: number, key: string): Line => ({ process, type: 'ok', f: 'get', key, value: null });
const fail = (process: number, key: string): Line => ({
  process,
  type: 'fail',
  f: 'get',
  key,
  error: 'no-leader',
});

const recoveryCases: [name: string, lines: readonly Line[], verdict: string, summary: RegExp][] = [
  [
    'all final reads are answered',
    [finalReadsMark, invoke(0, 'a'), ok(0, 'a'), invoke(1, 'b'), ok(1, 'b')],
    'valid',
    /all 2 final reads .* within 4\.00 s/,
  ],
  [
    'a final read is answered at the second try',
    [finalReadsMark, invoke(0, 'a'), fail(0, 'a'), invoke(0, 'a'), ok(0, 'a')],
    'valid',
    /the final read answered/,
  ],
  [
    'one final read is never answered',
    [finalReadsMark, invoke(0, 'a'), ok(0, 'a'), invoke(1, 'b'), fail(1, 'b')],
    'unknown',
    /1 of 2 final reads were never answered/,
  ],
  ['one final read is still pending', [finalReadsMark, invoke(0, 'a')], 'unknown', /1 of 1/],
  [
    'a read is answered only before all faults are healed',
    [invoke(0, 'a'), ok(0, 'a')],
    'unknown',
    /ended before its final reads/,
  ],
  ['no operation follows the start of the final reads', [finalReadsMark], 'unknown', /no final reads/],
];
test.each(recoveryCases)(
  'the recovery check passes only if every final read is answered after the faults are healed: %s',
  (_, lines, verdict, summary) => {
    const result = runChecker(new RecoveryChecker(), lines);
    expect(result.verdict).toBe(verdict);
    expect(result.summary).toMatch(summary);
  },
);

test("recovery: a system that is stuck in virtual time is a violation, reported with every node's status", () => {
  const stuck: Line = { process: 'runner', type: 'info', f: 'stuck', value: { within: 15_000 } };
  const status = (node: string, role: string): Line => ({
    process: 'host',
    type: 'info',
    f: 'node.status',
    node,
    value: { state: 'up', role },
  });
  const nodes = [status('n1', 'candidate'), status('n2', 'follower')];
  const result = runChecker(new RecoveryChecker(), [
    finalReadsMark,
    invoke(0, 'a'),
    fail(0, 'a'),
    ...nodes,
    stuck,
  ]);
  expect(result).toMatchObject({
    verdict: 'invalid',
    summary:
      'stuck: 1 of 1 final reads were not answered within 15 s of virtual time after all faults were healed',
    details: { stuck: { within: 15_000, nodes: { n1: { role: 'candidate' }, n2: { role: 'follower' } } } },
  });
});

test('a plan that expects a violation gets unknown from the recovery check if the system never answered', () => {
  const stuck: Line = { process: 'runner', type: 'info', f: 'stuck', value: { within: 15_000 } };
  const neverAnswered = [finalReadsMark, invoke(0, 'a'), fail(0, 'a'), stuck];
  const answeredOnce = [invoke(0, 'a'), ok(0, 'a'), ...neverAnswered];
  const verdictOf = (lines: readonly Line[], isViolationExpected: boolean): string =>
    runChecker(new RecoveryChecker({ isViolationExpected }), lines).verdict;
  expect(verdictOf(neverAnswered, true)).toBe('unknown');
  expect(runChecker(new RecoveryChecker({ isViolationExpected: true }), neverAnswered).summary).toMatch(
    /node\.log/,
  );
  expect(verdictOf(neverAnswered, false)).toBe('invalid');
  expect(verdictOf(answeredOnce, true)).toBe('invalid');
});

test('the nodes check is valid if no node exited unexpectedly', () => {
  expect(runChecker(new NodeCrashChecker(), [finalReadsMark, invoke(0, 'a'), ok(0, 'a')]).verdict).toBe(
    'valid',
  );
});

const nodeHalted = (node: string, exitKind = 'halted'): Line => ({
  process: 'host',
  type: 'info',
  f: `node.${exitKind}`,
  node,
  error: 'the disk failed: EIO',
});
const fault = (type: Line['type'], f: string, value?: Line['value']): Line => ({
  process: 'nemesis-0',
  type,
  f,
  ...(value !== undefined && { value }),
});
const faultStart = (name: string): Line[] => [
  fault('invoke', `${name}.start`),
  fault('ok', `${name}.start`, { targets: ['n1'], mayHalt: ['n1'] }),
];
const faultStop = (name: string, type: Line['type'] = 'ok'): Line[] => [
  fault('invoke', `${name}.stop`),
  fault(type, `${name}.stop`, { observed: true }),
];
test.each<readonly [string, readonly Line[], 'valid' | 'unknown']>([
  ['while its disk failed', [...faultStart('disk'), nodeHalted('n1'), ...faultStop('disk')], 'valid'],
  [
    'as its disk began to fail',
    [faultStart('disk')[0]!, nodeHalted('n1'), faultStart('disk')[1]!, ...faultStop('disk')],
    'valid',
  ],
  [
    'as its disk was healed',
    [...faultStart('disk'), faultStop('disk')[0]!, nodeHalted('n1'), faultStop('disk')[1]!],
    'valid',
  ],
  ['while its disk failed, and the run ended', [...faultStart('disk'), nodeHalted('n1')], 'valid'],
  [
    'while the disk of another node failed',
    [...faultStart('disk'), nodeHalted('n2'), ...faultStop('disk')],
    'unknown',
  ],
  ['before its disk failed', [nodeHalted('n1'), ...faultStart('disk'), ...faultStop('disk')], 'unknown'],
  ['after its disk was healed', [...faultStart('disk'), ...faultStop('disk'), nodeHalted('n1')], 'unknown'],
  [
    'the node was not restarted',
    [...faultStart('disk'), nodeHalted('n1'), ...faultStop('disk', 'info')],
    'unknown',
  ],
  [
    'while its disk was slow',
    [
      fault('invoke', 'disk.start'),
      fault('ok', 'disk.start', { targets: ['n1'] }),
      nodeHalted('n1'),
      ...faultStop('disk'),
    ],
    'unknown',
  ],
  [
    'by an exception while its disk failed',
    [...faultStart('disk'), nodeHalted('n1', 'exited'), ...faultStop('disk')],
    'unknown',
  ],
  [
    'long after a bit was flipped on its disk',
    [...faultStart('flip'), ...faultStop('flip'), nodeHalted('n1'), nodeHalted('n1')],
    'valid',
  ],
  [
    'before a bit was flipped on its disk',
    [nodeHalted('n1'), ...faultStart('flip'), ...faultStop('flip')],
    'unknown',
  ],
])(
  'the nodes check accepts a halted node only if a disk fault explains the halt: %s',
  (_, lines, verdict) => {
    expect(runChecker(new NodeCrashChecker(), lines).verdict).toBe(verdict);
  },
);

test('the nodes check lists the halts that a fault caused', () => {
  expect(
    runChecker(new NodeCrashChecker(), [...faultStart('disk'), nodeHalted('n1'), ...faultStop('disk')])
      .summary,
  ).toBe('no node exited unexpectedly; 1 halted as expected after a fault: n1 (disk)');
});

test('a node that halted without a fault makes the run unknown, with its reason', () => {
  const endedLine: Line = {
    process: 'host',
    type: 'info',
    f: 'node.halted',
    node: 'n2',
    error: 'log is corrupt at byte 7\nstack',
  };
  const result = runChecker(new NodeCrashChecker(), [finalReadsMark, endedLine]);
  expect(result.verdict).toBe('unknown');
  expect(result.summary).toBe('n2 halted unexpectedly at 1.0 s: log is corrupt at byte 7');

  const thrown = runChecker(new NodeCrashChecker(), [
    finalReadsMark,
    { ...endedLine, f: 'node.exited', error: 'Error: oh no' },
  ]);
  expect(thrown.summary).toBe('n2 exited unexpectedly at 1.0 s: Error: oh no; see nodes/n2/node.log');

  const exited = runChecker(new NodeCrashChecker(), [
    finalReadsMark,
    { ...endedLine, f: 'node.exited', error: 'it exited with code 3' },
  ]);
  expect(exited.summary).toBe('n2 exited unexpectedly at 1.0 s with code 3; see nodes/n2/node.log');
});

test('a final write that fails on another node than the last successful one names the errors of both', () => {
  const add = (type: Op['type'], node: string, error?: string): Line => ({
    process: 1,
    type,
    f: 'add',
    node,
    ...(error && { error }),
  });
  const finalWrite = { f: 'add', outcome: 'fail' };
  const { verdict, summary } = runChecker(new RecoveryChecker(), [
    add('info', 'n1', 'reset'),
    add('ok', 'n1'),
    add('info', 'n1', 'timeout'),
    add('fail', 'n2', 'not master'),
    add('fail', 'n2', 'not master'),
    finalReadsMark,
    invoke(0, 'a'),
    ok(0, 'a'),
    { process: 'runner', type: 'info', f: 'final-write', node: 'n2', error: 'not master', value: finalWrite },
  ]);
  expect(verdict).toBe('unknown');
  expect(summary).toMatch(
    /on n2 ended with: not master; n1 accepted the last one at 1\.000 s, .* since is: timeout$/,
  );
});

const recoveryOf = (
  script: string,
  options?: ConstructorParameters<typeof RecoveryChecker>[0],
): CheckResult => runCheckerOnHistory(new RecoveryChecker(options), parseOps(script.replaceAll('; ', '\n')));
const STUCK = '9 runner info stuck {"within":1000}';

test('a stall is described by the errors of the final reads, and by the last status of each node', () => {
  const early =
    '0 0 invoke get b; 0 0 fail get b !early; 0 host info node.status "leader" @n1; 0 host info machine 1';
  const { anomalies, details } = recoveryOf(
    `${early}; 1 runner info final-reads; 2 0 invoke get a; 3 0 fail get a !busy; ${STUCK}`,
  );
  expect(anomalies?.[0]?.summary).toMatch(/^stuck: 1 of 1 .*most common error: busy$/);
  expect(details).toStrictEqual({
    cited: { failing: [], involved: [] },
    finalReads: 1,
    unanswered: ['a'],
    seconds: null,
    stuck: { within: 1000, nodes: { n1: 'leader' } },
  });
});

test('the time of a recovery ends with the first answer to each read', () => {
  expect(
    recoveryOf(
      '0 runner info final-reads; 1 0 invoke get a; 1000 0 ok get a; 1001 runner info other; 2000 0 invoke get a; 3000 0 ok get a',
    ).details,
  ).toHaveProperty('seconds', 1);
});

test.each([
  ['a', 'unknown'],
  ['c', 'invalid'],
])('if the key %s is unreadable, an unanswered transaction on a and b is %s', (key, verdict) => {
  const unreadableKeysChecker = { keys: () => [{ key }] as never };
  expect(
    recoveryOf(`0 runner info final-reads; 1 0 invoke txn [["r","a"],["r","b"]]; ${STUCK}`, {
      unreadableKeysChecker,
    }).verdict,
  ).toBe(verdict);
});

test.each([
  ['n1', /ended with: busy$/],
  ['n2', /n1 accepted the last one .* since is: full$/],
])('after a pause, a final write that fails on %s leaves the run unknown', (node, summary) => {
  const writes = '0 0 ok put a @n1; 1 0 invoke put a @n1; 1 1 invoke put a @n1; 2 0 fail put a !full @n1';
  const pause = '3 nemesis-0 invoke pause.start; 3 nemesis-0 ok pause.start {"targets":["n1"]}';
  expect(
    recoveryOf(
      `${writes}; ${pause}; 4 runner info final-reads; 5 0 invoke get a; 6 0 ok get a; 7 runner info final-write {"f":"put","outcome":"fail"} !busy @${node}`,
    ),
  ).toMatchObject({ verdict: 'unknown', summary: expect.stringMatching(summary) });
});

test.each([
  ['catch-up', 'catchUp'],
  ['calm', 'calm'],
])("the runner's report `%s` is kept", (f, field) => {
  const report = { lagging: [{ node: 'n2' }] };
  expect(
    recoveryOf(`0 host info ${f} 1; 1 runner info ${f} ${JSON.stringify(report)}; 2 runner info other 3`)
      .details,
  ).toHaveProperty(field, report);
});

test.each([
  ['nemesis info heal {"settled":true}', 'no node exited unexpectedly'],
  ['nemesis info heal', 'the history does not record node exits'],
  ['host info attached', 'exits of nodes are not visible on a running system'],
])('after `%s`, the check of nodes says: %s', (op, summary) => {
  expect(runCheckerOnHistory(new NodeCrashChecker(), parseOps(`0 ${op}`))).toEqual({
    checker: 'nodes',
    verdict: 'valid',
    compared: null,
    summary,
    details: { ended: [] },
  });
});

test('a node that never became ready after its restart causes a warning', () => {
  const notReady: Line = { process: 'runner', type: 'info', f: 'not-ready', node: 'n2', error: 'no status' };
  expect(
    runChecker(new RecoveryChecker(), [finalReadsMark, invoke(0, 'a'), ok(0, 'a'), notReady]),
  ).toMatchObject({
    verdict: 'valid',
    warnings: ['n2 never became ready after its last restart: no status'],
  });
});

test.each([
  ['n2', 'stalled', ['node left behind'], 0],
  ['n3', 'stalled', ['node left behind', 'node behind while idle'], 0],
  ['n2', 'slow', ['node behind while idle'], 1],
] as const)(
  'if n2 lags while idle and %s is %s at the end, the findings are %j',
  (node, state, kinds, warningCount) => {
    const lag: LaggingNode = {
      node: 'n2',
      leader: 'n1',
      role: 'follower',
      field: 'commit',
      state: 'stalled',
    };
    const report: CatchUpReport = {
      within: 1000,
      isVirtual: true,
      lagging: [{ ...lag, node, state }],
    };
    const { anomalies = [] } = judgeProgress([{ within: 1000, lagging: [lag], leaders: [] }], report) ?? {};
    const warnings = caveatsOfLag(report.lagging);
    expect([anomalies.map(({ kind }) => kind), warnings.length]).toEqual([kinds, warningCount]);
  },
);
