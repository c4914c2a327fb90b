import { expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { explainFailedRestart } from '../../harness/explain/failed-restart.ts';
import { Nodes } from './nodes.ts';

type Line = Omit<Op, 'index' | 'time'>;

function check(lines: readonly Line[]): ReturnType<Nodes['finish']> {
  const nodes = new Nodes();
  lines.forEach((line, index) => nodes.push({ ...line, index, time: index * 1e9 }));
  return nodes.finish();
}

function fault(lane: number, name: string, targets: string[], mayHalt: string[] = []) {
  const process = `nemesis-${lane}`;
  const start: Line[] = [
    { process, type: 'invoke', f: `${name}.start` },
    { process, type: 'ok', f: `${name}.start`, value: { targets, mayHalt } },
  ];
  const stopping: Line = { process, type: 'invoke', f: `${name}.stop` };
  const stopped: Line = { process, type: 'ok', f: `${name}.stop`, value: { observed: true } };
  return { start, stopping, stopped, all: [...start, stopping, stopped] };
}

const error = 'it exited with code 2: panic: bad checksum';
const exited: Line = { process: 'host', type: 'info', f: 'node.exited', node: 'n1', error };
const halted: Line = { ...exited, f: 'node.halted' };
const served: Line = { process: 0, type: 'ok', f: 'get', node: 'n1' };
const crash = fault(0, 'crash', ['n1']);
const failing = fault(1, 'disk', ['n1'], ['n1']);
const restart = [...crash.start, crash.stopping];

test.each<[string, string, readonly Line[]]>([
  ['during its restart', 'a failed restart', [...restart, exited, crash.stopped]],
  [
    'just after a weak readiness check',
    'a failed restart',
    [...crash.all, { ...exited, value: { restarting: true } }],
  ],
  [
    'during its restart on a slow disk',
    'a failed restart',
    [...fault(1, 'disk', ['n1']).start, ...restart, exited],
  ],
  [
    'during its restart after a partition',
    'a failed restart',
    [...fault(1, 'partition', []).all, ...restart, exited],
  ],
  [
    'again once its disk is healthy',
    'a failed restart',
    [...failing.start, halted, failing.stopping, exited],
  ],
  [
    'while another node’s disk fails',
    'a failed restart',
    [...fault(1, 'disk', ['n2'], ['n2']).start, ...restart, exited],
  ],
  ['later', 'a crash', [...crash.all, exited]],
  ['after it was ready', 'a crash', [...restart, { ...exited, value: { restarting: false } }]],
  ['after it served', 'a crash', [...restart, served, exited]],
  ['while another node restarts', 'a crash', [...restart, { ...exited, node: 'n2' }]],
  ['while it may be cut off', 'a crash', [...fault(1, 'partition', []).start, ...restart, exited]],
  ['while a peer is down', 'a crash', [...fault(1, 'crash', ['n2']).start, ...restart, exited]],
  [
    'after an action while it was down',
    'a crash',
    [...crash.start, ...fault(1, 'do', ['n2']).all, crash.stopping, exited],
  ],
  [
    'because its port is taken',
    'unknown',
    [...restart, { ...exited, error: 'bind: address already in use' }],
  ],
  ['on a failing disk', 'allowed', [...failing.start, ...restart, halted]],
  ['on a flipped bit', 'allowed', [...fault(1, 'flip', ['n1'], ['n1']).all, ...restart, halted]],
])('a node that panics %s is classified as %s', (_name, expected, lines) => {
  const { verdict, anomalies } = check(lines);
  const kind = anomalies?.[0]?.kind.startsWith('crash: ') ? 'a crash' : 'a failed restart';
  expect({ valid: 'allowed', unknown: 'unknown', invalid: kind }[verdict]).toBe(expected);
});

test('an orderly exit during a partition is a failed restart only if it recurs after the heal', () => {
  const partition = fault(1, 'partition', []);
  const gaveUp: Line = { ...exited, error: 'it exited with code 1: no', value: { restarting: true } };
  const again: Line = { process: 'runner', type: 'info', f: 'second-restart', node: 'n1' };
  const first = [
    ...partition.start,
    ...restart,
    gaveUp,
    crash.stopped,
    partition.stopping,
    partition.stopped,
  ];
  expect(check([...first, again, served]).verdict).toBe('unknown');
  const result = check([...first, again, gaveUp]);
  expect(result.summary).toMatch(/^n1 could not restart on its own data at 10.0 s/);
  expect(explainFailedRestart([result])?.sentences[0]).toContain('started once more at 9.000 s');
  expect(check([...restart, gaveUp, crash.stopped, again, gaveUp]).summary).not.toContain('more');
});

test('a failed restart is summarized and explained with its cause', () => {
  const result = check([...restart, exited]);
  expect(result.summary).toBe(
    `n1 could not restart on its own data at 3.0 s: ${error}; see nodes/n1/node.log`,
  );
  expect(explainFailedRestart([result])?.sentences.slice(0, 2)).toEqual([
    'n1 was stopped by a crash that was requested at 0.000 s, and its restart was requested at 2.000 s.',
    `It exited at 3.000 s: ${error}`,
  ]);
});

test('the summary of a failed restart keeps multi-line output from an older history', () => {
  const { summary } = check([{ ...exited, error: 'it exited with code 1; its last lines:\none\ntwo' }]);
  expect(summary).toContain('its last lines: one | two;');
});
