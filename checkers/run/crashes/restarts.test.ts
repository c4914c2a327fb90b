import { describe, expect, test } from 'vitest';
import type { Op } from '../../../history/op.ts';
import { CheckExplainer } from '../../../harness/judge/explain/checks/index.ts';
import type { Ending } from './ending.ts';
import { NodeCrashChecker } from './nodes.ts';

type Line = Omit<Op, 'index' | 'time'>;

function check(lines: readonly Line[]): ReturnType<NodeCrashChecker['finish']> {
  const nodes = new NodeCrashChecker();
  lines.forEach((line, index) => nodes.push({ ...line, index, time: index * 1e9 }));
  return nodes.finish();
}

function fault(lane: number, name: string, targets: string[], mayHalt: string[] = []) {
  const process = `nemesis-${lane}`;
  const start: Line[] = [
    { process, type: 'invoke', f: `${name}.start` },
    { process, type: 'ok', f: `${name}.start`, value: { targets, mayHalt } },
  ];
  const stoppingLine: Line = { process, type: 'invoke', f: `${name}.stop` };
  const stoppedLine: Line = { process, type: 'ok', f: `${name}.stop`, value: { observed: true } };
  return { start, stopping: stoppingLine, stopped: stoppedLine, all: [...start, stoppingLine, stoppedLine] };
}

const action = (run: string): Line[] =>
  fault(1, 'do', ['n2']).all.map((line, index) => (index === 0 ? { ...line, value: { run } } : line));

const error = 'it exited with code 2: panic: bad checksum';
const nodeExited: Line = { process: 'host', type: 'info', f: 'node.exited', node: 'n1', error };
const nodeHalted: Line = { ...nodeExited, f: 'node.halted' };
const successfulGet: Line = { process: 0, type: 'ok', f: 'get', node: 'n1' };
const crashFault = fault(0, 'crash', ['n1']);
const diskFault = fault(1, 'disk', ['n1'], ['n1']);
const restartOps = [...crashFault.start, crashFault.stopping];

test.each<[string, string, readonly Line[]]>([
  ['during its restart', 'a failed restart', [...restartOps, nodeExited, crashFault.stopped]],
  [
    'just after a weak readiness check',
    'a failed restart',
    [...crashFault.all, { ...nodeExited, value: { restarting: true } }],
  ],
  [
    'during its restart on a slow disk',
    'a failed restart',
    [...fault(1, 'disk', ['n1']).start, ...restartOps, nodeExited],
  ],
  [
    'during its restart after a partition',
    'a failed restart',
    [...fault(1, 'partition', []).all, ...restartOps, nodeExited],
  ],
  [
    'again once its disk is healthy',
    'a failed restart',
    [...diskFault.start, nodeHalted, diskFault.stopping, nodeExited],
  ],
  [
    'while another node’s disk fails',
    'a failed restart',
    [...fault(1, 'disk', ['n2'], ['n2']).start, ...restartOps, nodeExited],
  ],
  ['later', 'a crash', [...crashFault.all, nodeExited]],
  ['after it was ready', 'a crash', [...restartOps, { ...nodeExited, value: { restarting: false } }]],
  ['after it served', 'a crash', [...restartOps, successfulGet, nodeExited]],
  ['while another node restarts', 'a crash', [...restartOps, { ...nodeExited, node: 'n2' }]],
  ['while it may be cut off', 'a crash', [...fault(1, 'partition', []).start, ...restartOps, nodeExited]],
  ['while a peer is down', 'a crash', [...fault(1, 'crash', ['n2']).start, ...restartOps, nodeExited]],
  [
    'after an action that may have removed it while it was down',
    'a crash',
    [...crashFault.start, ...action('shrink'), crashFault.stopping, nodeExited],
  ],
  [
    'after maintenance while it was down',
    'a failed restart',
    [...crashFault.start, ...action('transfer-leader'), crashFault.stopping, nodeExited],
  ],
  [
    'because its port is taken',
    'unknown',
    [...restartOps, { ...nodeExited, error: 'bind: address already in use' }],
  ],
  ['on a failing disk', 'allowed', [...diskFault.start, ...restartOps, nodeHalted]],
  ['on a flipped bit', 'allowed', [...fault(1, 'flip', ['n1'], ['n1']).all, ...restartOps, nodeHalted]],
])('a node that panics %s is classified as %s', (_name, expected, lines) => {
  const { verdict, anomalies } = check(lines);
  const kind = anomalies?.[0]?.kind.startsWith('crash: ') ? 'a crash' : 'a failed restart';
  expect({ valid: 'allowed', unknown: 'unknown', invalid: kind }[verdict]).toBe(expected);
});

test('an orderly exit during a partition is a failed restart only if it recurs after the heal', () => {
  const partition = fault(1, 'partition', []);
  const gaveUp: Line = { ...nodeExited, error: 'it exited with code 1: no', value: { restarting: true } };
  const again: Line = { process: 'runner', type: 'info', f: 'second-restart', node: 'n1' };
  const first = [
    ...partition.start,
    ...restartOps,
    gaveUp,
    crashFault.stopped,
    partition.stopping,
    partition.stopped,
  ];
  expect(check([...first, again, successfulGet]).verdict).toBe('unknown');
  const result = check([...first, again, gaveUp]);
  expect(result.summary).toMatch(/^n1 could not restart on its own data at 10.0 s/);
  expect(new CheckExplainer(result).finish().sentences[0]).toContain('started once more at 9.000 s');
  expect(check([...restartOps, gaveUp, crashFault.stopped, again, gaveUp]).summary).not.toContain('more');
});

test('a failed restart is summarized and explained with its cause', () => {
  const result = check([...restartOps, nodeExited]);
  expect(result.summary).toBe(
    `n1 could not restart on its own data at 3.0 s: ${error}; see nodes/n1/node.log`,
  );
  expect(new CheckExplainer(result).finish().sentences[0]).toBe('n1 exited at 3.000 s, after its restart.');
});

test('the summary of a failed restart keeps multi-line output from an older history', () => {
  const { summary } = check([{ ...nodeExited, error: 'it exited with code 1; its last lines:\none\ntwo' }]);
  expect(summary).toContain('its last lines: one | two;');
});

test.each([
  [[...restartOps, nodeExited, crashFault.stopped], false],
  [[...crashFault.all, { ...nodeExited, value: { restarting: true } }], true],
])(
  'a failed restart names a request as a possible cause only if the node had started (%#)',
  (lines, isNamed) => {
    expect(new CheckExplainer(check(lines)).finish().sentences.join().includes('may be a request')).toBe(
      isNamed,
    );
  },
);

describe('an orderly exit after a restart and a pause of a peer', () => {
  const served: Line = { ...successfulGet, node: 'n2' };
  const pause = fault(1, 'pause', ['n2']);
  const exit = (value: object, ending: Ending = { code: 1 }): Line => ({
    ...nodeExited,
    error: 'the sentence is only shown',
    value: { ...value, ending },
  });
  const verdictAfter = (...lines: readonly Line[]): string =>
    check([served, ...crashFault.all, ...pause.all, ...lines]).verdict;

  test.each([
    [{ restarting: true }, 'unknown'],
    [{ restarting: false, unready: true }, 'unknown'],
    [{ restarting: false }, 'invalid'],
    [{}, 'invalid'],
  ])('with %j is %s', (value, verdict) => expect(verdictAfter(exit(value))).toBe(verdict));

  test('is excused, on a host that records no state, only until the restart has completed', () => {
    expect(check([served, ...pause.start, ...restartOps, exit({})]).verdict).toBe('unknown');
  });

  test('of a node that never became ready is a crash if the pause was over before the restart', () => {
    const lines = [served, ...pause.all, ...crashFault.all, exit({ restarting: false, unready: true })];
    expect(check(lines).verdict).toBe('invalid');
  });

  test.each<[Ending, string]>([
    [{ signal: 'SIGSEGV' }, 'invalid'],
    [{ signal: 'SIGSEGV', process: 'api' }, 'invalid'],
    [{ code: 2, cause: 'panic: nil map' }, 'invalid'],
    [{ code: 1, shortRuns: 5 }, 'invalid'],
    [{ signal: 'SIGABRT' }, 'unknown'],
  ])('in the restart, with the fields %j, is %s', (ending, verdict) =>
    expect(verdictAfter(exit({ restarting: true }, ending))).toBe(verdict),
  );

  test.each<[Ending, string]>([
    [{ signal: 'SIGKILL' }, 'unknown'],
    [{ signal: 'SIGABRT' }, 'invalid'],
    [{ code: 0, problem: 'background' }, 'unknown'],
    [{ code: 0 }, 'invalid'],
  ])('after the restart, with the fields %j, is %s', (ending, verdict) =>
    expect(verdictAfter(exit({ restarting: false }, ending))).toBe(verdict),
  );
});

test('an orderly exit is excused only before any operation has succeeded', () => {
  const exit: Line = { ...nodeExited, error: 'it exited with code 1' };
  const failedGet: Line = { ...successfulGet, type: 'fail' };
  expect([check([failedGet, exit]).verdict, check([successfulGet, exit]).verdict]).toEqual([
    'unknown',
    'invalid',
  ]);
});

test('a halt is allowed only on the node whose disk fails, and only while it fails', () => {
  expect(check([...diskFault.start, nodeHalted]).verdict).toBe('valid');
  expect(check([...diskFault.start, { ...nodeHalted, node: 'n2' }]).verdict).toBe('invalid');
  expect(check([...diskFault.all, nodeHalted]).verdict).not.toBe('valid');
  expect(check([nodeHalted, ...diskFault.start]).verdict).toBe('invalid');
});

test('an exit that a supervisor answers is listed, and the exit after it has given up is a finding', () => {
  const reason = 'it exited with code 1: no database';
  const waiting: Line = { ...nodeExited, f: 'node.waiting', error: reason, value: { policy: true } };
  expect(check([waiting, waiting])).toMatchObject({
    verdict: 'valid',
    warnings: [`n1 exited 2 times, first at 0.0 s, and its supervisor restarts it: ${reason}`],
  });
  const last: Line = { ...nodeExited, error: reason, value: { ending: { code: 1, shortRuns: 5 } } };
  expect(check([waiting, last])).toMatchObject({
    verdict: 'invalid',
    summary: expect.stringContaining('did not stay up in 5 starts in a row') as string,
  });
});
