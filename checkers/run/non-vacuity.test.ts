import { describe, expect, test } from 'vitest';
import { NonVacuityChecker, type NonVacuityDetails, type Requirements } from './non-vacuity.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';

const SUCCESSFUL_PUT = `
  0 0 invoke put x 1
  1 0 ok     put x`;
const PAUSE_FAULT = `
  2 nemesis-0 invoke pause.start
  3 nemesis-0 ok     pause.start {"targets":["n1"]}
  4 nemesis-0 invoke pause.stop
  5 nemesis-0 ok     pause.stop {"observed":true}`;
const REACHED_MARKS = `
  8 host info reached "leader"
  9 host info reached "snapshot-installed"`;
const INEFFECTIVE_FAULT = `
  8 nemesis-0 invoke disk.start
  9 nemesis-0 ok     disk.start {"targets":["n1"]}
  10 nemesis-0 invoke disk.stop
  11 nemesis-0 ok     disk.stop {"observed":false,"idle":true}`;
const WORKLOAD_PAUSED = `
  1.5 runner info workload.paused`;
const WORKLOAD_RESUMED = `
  3.5 runner info workload.resumed`;
const SKIPPED_FAULT = `
  6 nemesis-0 invoke pause.start
  7 nemesis-0 ok     pause.start {"skipped":"no leader"}`;

/** Inserts `insertedLines` after the first `lines` lines of `text`. */
function insertLines(text: string, lines: number, insertedLines: string): string {
  const all = text.split('\n');
  return [...all.slice(0, lines), insertedLines, ...all.slice(lines)].join('\n');
}

function check(require: Requirements, text: string): { verdict: string; lacks: readonly string[] } {
  const { verdict, details } = runCheckerOnHistory(new NonVacuityChecker(require), parseOps(text));
  return { verdict, lacks: (details as NonVacuityDetails).lacks };
}

describe('a conclusive run', () => {
  test.each<readonly [string, Requirements, string]>([
    ['enough traffic, no fault planned', { okOps: 1, faults: 0 }, SUCCESSFUL_PUT],
    [
      'faults on one lane of two, if some lanes suffice',
      { okOps: 1, faults: 2, lanes: 'some' },
      SUCCESSFUL_PUT + PAUSE_FAULT,
    ],
    [
      'traffic, and every mark that is required',
      { okOps: 1, faults: 0, marks: ['snapshot-installed', 'leader'] },
      SUCCESSFUL_PUT + REACHED_MARKS,
    ],
    [
      'a generated delay that met no message, beside a fault that took effect',
      { okOps: 1, faults: 1, lanes: 'some' },
      SUCCESSFUL_PUT + PAUSE_FAULT + PAUSE_FAULT.replaceAll('pause', 'delay').replace('true', 'false'),
    ],
    ['traffic, and a fault that took effect', { okOps: 1, faults: 1 }, SUCCESSFUL_PUT + PAUSE_FAULT],
    [
      'a skipped fault after one that took effect',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + PAUSE_FAULT + SKIPPED_FAULT,
    ],
    [
      'a fault that outlasted a pause of the workload',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + WORKLOAD_PAUSED + insertLines(PAUSE_FAULT, 3, WORKLOAD_RESUMED),
    ],
    [
      'an idle fault after one that took effect',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + PAUSE_FAULT + INEFFECTIVE_FAULT,
    ],
  ])('a run is conclusive with %s', (_, require, text) =>
    expect(check(require, text)).toEqual({ verdict: 'valid', lacks: [] }),
  );
});

describe('an inconclusive run', () => {
  test.each<readonly [string, Requirements, string, readonly string[]]>([
    [
      'marks that no node reached',
      { okOps: 1, faults: 0, marks: ['leader', 'figure-8', 'torn-tail'] },
      SUCCESSFUL_PUT + REACHED_MARKS,
      ['no node reached the required mark figure-8', 'no node reached the required mark torn-tail'],
    ],
    [
      'a fault that was on only while the workload was paused',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + WORKLOAD_PAUSED + PAUSE_FAULT,
      ['nemesis-0 never injected a fault: the workload was paused for the whole fault'],
    ],
    [
      'a fault during a workload pause, if some lanes suffice',
      { okOps: 1, faults: 1, lanes: 'some' },
      SUCCESSFUL_PUT + WORKLOAD_PAUSED + PAUSE_FAULT,
      ['nemesis-0 never injected a fault: the workload was paused for the whole fault'],
    ],
    [
      'only a manual fault',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + PAUSE_FAULT.replaceAll('nemesis-0', 'nemesis-hand'),
      ['nemesis-0 never injected a fault'],
    ],
    [
      'a manual fault without an observed effect',
      { okOps: 1, faults: 0 },
      SUCCESSFUL_PUT + PAUSE_FAULT.replaceAll('nemesis-0', 'nemesis-hand').replace('true', 'false'),
      ['pause of nemesis-hand at 0.0 s was not observed to take effect'],
    ],
    [
      'a mark that only a client names',
      { okOps: 1, faults: 0, marks: ['leader'] },
      `${SUCCESSFUL_PUT}
  2 0 invoke reached x "leader"`,
      ['no node reached the required mark leader'],
    ],
    ['an empty history', { okOps: 0, faults: 0 }, '', ['0 ok ops, 1 required']],
    ['too little traffic', { okOps: 2, faults: 0 }, SUCCESSFUL_PUT, ['1 ok ops, 2 required']],
    [
      'a planned fault that was always idle',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + INEFFECTIVE_FAULT,
      ['nemesis-0 never injected a fault: the fault had nothing to affect'],
    ],
    [
      'a planned fault that is not in the history',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT,
      ['nemesis-0 never injected a fault'],
    ],
    [
      'a lane of which every fault was skipped',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + SKIPPED_FAULT,
      ['nemesis-0 never injected a fault: no leader'],
    ],
    [
      'no fault on any lane, if some lanes suffice',
      { okOps: 1, faults: 2, lanes: 'some' },
      SUCCESSFUL_PUT + SKIPPED_FAULT,
      ['nemesis-0 never injected a fault: no leader', 'nemesis-1 never injected a fault'],
    ],
    [
      'a fault without effect, where some lanes are enough',
      { okOps: 1, faults: 2, lanes: 'some' },
      SUCCESSFUL_PUT + PAUSE_FAULT.replace('true', 'false'),
      ['pause of nemesis-0 at 0.0 s was not observed to take effect'],
    ],
    [
      'faults on one lane of two',
      { okOps: 1, faults: 2 },
      SUCCESSFUL_PUT + PAUSE_FAULT,
      ['nemesis-1 never injected a fault'],
    ],
    [
      'a fault that did not take effect',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + PAUSE_FAULT.replace('true', 'false'),
      ['pause of nemesis-0 at 0.0 s was not observed to take effect'],
    ],
    [
      'a fault whose record does not say whether it took effect',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + PAUSE_FAULT.replace('{"observed":true}', ''),
      ['pause of nemesis-0 at 0.0 s was not observed to take effect'],
    ],
    [
      'a fault that was on when the history ended',
      { okOps: 1, faults: 1 },
      SUCCESSFUL_PUT + PAUSE_FAULT.split('\n').slice(0, 3).join('\n'),
      ['pause of nemesis-0 at 0.0 s was not observed to take effect before the history ended'],
    ],
    [
      'only a generated delay, which ended before any message arrived',
      { okOps: 1, faults: 1, lanes: 'some' },
      SUCCESSFUL_PUT +
        PAUSE_FAULT.replaceAll('pause', 'delay').replace('true', 'false,"evidence":{"delivered":0}'),
      ['no delay of nemesis-0 was observed to take effect: no message arrived during the fault'],
    ],
    [
      'a power loss after which the node did not restart',
      { okOps: 1, faults: 1 },
      `${SUCCESSFUL_PUT}
       1500 nemesis-0 invoke power-loss.start
       1501 nemesis-0 ok     power-loss.start {"targets":["n1"]}
       1600 nemesis-0 invoke power-loss.stop
       1601 nemesis-0 info   power-loss.stop {"observed":false} !exited`,
      ['power-loss of nemesis-0 at 1.5 s could not be healed: exited'],
    ],
    [
      'a fault that failed to start',
      { okOps: 1, faults: 1 },
      `${SUCCESSFUL_PUT}${PAUSE_FAULT}
       1500 nemesis-0 invoke pause.start
       1501 nemesis-0 info   pause.start !refused`,
      ['pause of nemesis-0 at 1.5 s failed: refused'],
    ],
  ])('a run is inconclusive with %s', (_, require, text, lacks) => {
    const expectedProblems = lacks.map((reason) => expect.stringContaining(reason) as string);
    expect(check(require, text)).toEqual({ verdict: 'unknown', lacks: expectedProblems });
  });
});

test('the check that a run tested enough (non-vacuity) reports manual interventions', () => {
  const text = `
  0    0      invoke put x 1
  100  runner info   workload.paused
  1600 runner info   workload.resumed
  1700 0      ok     put x
  2000 runner info   ended-early
  2100 runner info   final-reads`;
  const { verdict, summary } = runCheckerOnHistory(
    new NonVacuityChecker({ okOps: 1, faults: 0 }),
    parseOps(text),
  );
  expect(verdict).toBe('valid');
  expect(summary).toBe('1 of 1 operation ok; the workload was paused for 1.5 s; ended early, at 2.0 s');
});

test('a run whose final operations ended at the step limit is inconclusive', () => {
  const text = `
  0    0      invoke put x 1
  100  0      ok     put x
  2000 runner info   ended-early
  2100 runner info   final-reads
  2500 runner info   step-limit`;
  expect(check({ okOps: 1, faults: 0 }, text)).toEqual({
    verdict: 'unknown',
    lacks: [expect.stringContaining('raise `maxSteps`')],
  });
});

test('a run with only final reads is inconclusive', () => {
  const text = `
  0    0      invoke put x 1
  1000 0      info   put x
  1000 runner info   final-reads
  1100 1      invoke get x
  1200 1      ok     get x`;
  expect(check({ okOps: 1, faults: 0 }, text)).toEqual({
    verdict: 'unknown',
    lacks: [expect.stringMatching(/^0 ok ops, 1 required before the final reads; 1 failed/)],
  });
});

test("with too little traffic, an inconclusive run's summary gives the rate reached, the setting to change and the machine load", () => {
  const text = (idle: number): string => `
  0    0      invoke put x 1
  1000 0      ok     put x
  1000 0      invoke put x 2
  2000 0      ok     put x
  2000 runner info   final-reads
  9000 0      invoke get x
  9100 host   info   machine {"idle":${idle},"load":10.2,"processors":2}`;
  const expectedMessage =
    'ok ops, 10 required: 1.0/s were reached in 2.0 s; set require.okOps=1, or time=13s';
  expect(check({ okOps: 10, faults: 0 }, text(0.5)).lacks).toEqual([`2 ${expectedMessage}`]);
  expect(check({ okOps: 10, faults: 0 }, text(0.02)).lacks).toEqual([
    `2 ${expectedMessage}; the machine was too busy (load 10.2 on 2 processors): run it again under less load`,
  ]);
});

test("for a fault without effect, an inconclusive run's summary gives the reason and the setting to change", () => {
  const stopped = PAUSE_FAULT.replace(
    '{"observed":true}',
    '{"observed":false,"evidence":{"asked":0,"answered":[]}}',
  );
  expect(check({ okOps: 1, faults: 1 }, SUCCESSFUL_PUT + stopped).lacks).toEqual([
    'pause of nemesis-0 at 0.0 s was not observed to take effect: the pause ended before any node was probed; raise `for`',
  ]);
});

describe('a fault without effect', () => {
  const fault = (name: string, at: number, stop: string): string => `
    ${at} nemesis-1 invoke ${name}.start
    ${at} nemesis-1 ok     ${name}.start {"targets":["n1"]}
    ${at + 1} nemesis-1 invoke ${name}.stop
    ${at + 1} nemesis-1 ok     ${name}.stop ${stop}`;
  const KILLED = fault('shutdown', 6, '{"observed":false,"evidence":{"killed":["n1"]}}');
  const FAILED = fault('do', 6, '{"observed":false,"evidence":{"errors":{"n1":"timeout"}}}');
  const requirements = { okOps: 1, faults: 2, lanes: 'some' } as const;

  test('a randomly generated shutdown fault that ended with a kill causes only a warning', () => {
    const { verdict, warnings } = runCheckerOnHistory(
      new NonVacuityChecker(requirements),
      parseOps(SUCCESSFUL_PUT + PAUSE_FAULT + KILLED),
    );
    expect(verdict).toBe('valid');
    expect(warnings).toEqual([expect.stringContaining('n1 did not exit in time and had to be killed')]);
  });

  test('a shutdown fault without effect makes the run unknown if the plan itself asks for it', () => {
    expect(check({ okOps: 1, faults: 2 }, SUCCESSFUL_PUT + PAUSE_FAULT + KILLED).verdict).toBe('unknown');
  });

  test('a randomly generated administrative action that never succeeded makes the run unknown', () => {
    expect(check(requirements, SUCCESSFUL_PUT + PAUSE_FAULT + FAILED).lacks).toEqual([
      expect.stringMatching(/take effect: n1: timeout$/),
    ]);
    expect(
      check(requirements, SUCCESSFUL_PUT + PAUSE_FAULT + FAILED + fault('do', 8, '{"observed":true}'))
        .verdict,
    ).toBe('valid');
  });
});

test.each([
  ['n1', 1],
  ['n2', 0],
])('if clients need only %s, a pause of n1 counts as %i relevant faults', (node, relevant) => {
  const history = parseOps(`0 host info needed ["${node}"]${SUCCESSFUL_PUT}${PAUSE_FAULT}`);
  const { details } = runCheckerOnHistory(new NonVacuityChecker({ okOps: 1, faults: 1 }), history);
  expect(details).toMatchObject({ faults: { relevant } });
});

const resultOf = (text: string, require: Partial<Requirements> = {}) =>
  runCheckerOnHistory(new NonVacuityChecker({ okOps: 1, faults: 0, ...require }), parseOps(text));
const FAILED_FAULT = '\n20 nemesis-0 invoke pause.start\n21 nemesis-0 info pause.start !broken';
const FINAL_READS = '\n30 runner info final-reads';

test('faults are counted by what became of them', () => {
  expect(
    resultOf(SUCCESSFUL_PUT + PAUSE_FAULT + SKIPPED_FAULT + INEFFECTIVE_FAULT + FAILED_FAULT).details,
  ).toHaveProperty('faults', { on: 1, observed: 1, skipped: 1, idle: 1, failed: 1 });
});

test.each([
  ['has failed', FAILED_FAULT, true],
  ['could not be healed', PAUSE_FAULT.replace(/ok +pause.stop.*/, 'info pause.stop !broken'), true],
  ['had no visible effect', PAUSE_FAULT.replace('true', 'false'), false],
  ['is still active', PAUSE_FAULT.split('\n', 3).join('\n'), false],
  ['is still starting', PAUSE_FAULT.split('\n', 2).join('\n'), false],
])('whether a fault that %s may be the cause of other doubts', (_, fault, isCause) => {
  const { verdict, summary, details } = resultOf(SUCCESSFUL_PUT + fault);
  expect([verdict, 'isCause' in (details as object), 'diagnosis' in (details as object)]).toEqual([
    'unknown',
    isCause,
    false,
  ]);
  expect(summary).not.toContain('more');
});

test('only the entries of the host count strangers, reach marks and name the needed nodes', () => {
  const entries = (process: string): string =>
    `${SUCCESSFUL_PUT}\n2 ${process} info strangers 3\n3 ${process} info reached "leader"\n4 ${process} info needed ["n1"]\n5 host info other 4\n6 host info other "leader"`;
  expect(resultOf(entries('host'), { marks: ['leader'] })).toMatchObject({
    summary: '1 of 1 operation ok; connections from other programs closed: 3',
    details: { faults: { relevant: 0 } },
  });
  expect(resultOf(entries('runner')).summary).toBe('1 of 1 operation ok');
  expect(resultOf(entries('runner')).details).not.toHaveProperty('faults.relevant');
  expect(resultOf(entries('runner'), { marks: ['leader'] }).verdict).toBe('unknown');
});

test.each([
  ['get x', 'unknown'],
  ['txn [["r",1,null]]', 'unknown'],
  ['txn [["w",1,2]]', 'valid'],
  ['add [["r"]]', 'valid'],
  ['txn', 'valid'],
])('without a plan, a history in which `%s` always fails is %s', (op, verdict) => {
  expect(resultOf(`${SUCCESSFUL_PUT}\n2 0 invoke ${op}\n3 0 fail ${op} !refused`).verdict).toBe(verdict);
});

test.each([
  ['is pending when the run is stopped', '', 'valid'],
  ['is pending at the final reads', FINAL_READS, 'unknown'],
  ['has failed when the run is stopped', '\n3 1 fail get x !refused', 'unknown'],
])('a run whose only get %s', (_, rest, verdict) => {
  expect(
    resultOf(`${SUCCESSFUL_PUT}\n2 1 invoke get x${rest}`, { workload: { isScripted: false, operations: 2 } })
      .verdict,
  ).toBe(verdict);
});

test.each<[name: string, history: string, nodes: string[] | undefined, hints: boolean[]]>([
  ['no success', '', ['n1'], [true]],
  ['no success and no programs', '', undefined, [false]],
  ['too few successes', SUCCESSFUL_PUT, ['n1'], [false]],
  [
    'a function that always fails',
    `${SUCCESSFUL_PUT}\n2 1 invoke get x\n3 1 fail get x !refused`,
    ['n1'],
    [true, false],
  ],
])('which problems of a run with %s point to the logs', (_, history, nodes, hints) => {
  const { lacks } = check(
    { okOps: 2, faults: 0, workload: { isScripted: false, operations: 9, ...(nodes && { nodes }) } },
    history,
  );
  expect(lacks.map((lack) => lack.includes('nodes/*/'))).toEqual(hints);
});

test.each([
  ['delay', 6, 'some', 'valid'],
  ['delay', 6, undefined, 'unknown'],
  ['do', 1, 'some', 'unknown'],
  ['do', 2, 'some', 'valid'],
  ['do', 5, 'some', 'valid'],
  ['do', 6, 'some', 'unknown'],
] as const)(
  'beside a pause from 2 to 5 ms, a %s without effect at %i ms (lanes: %s) is %s',
  (name, time, lanes, verdict) => {
    const fault = PAUSE_FAULT.replaceAll(/\d nemesis-0/g, `${time} nemesis-1`)
      .replaceAll('pause', name)
      .replace('true', 'false');
    const result = resultOf(SUCCESSFUL_PUT + (time <= 2 ? fault + PAUSE_FAULT : PAUSE_FAULT + fault), {
      ...(lanes && { lanes }),
    });
    expect([result.verdict, result.warnings]).toEqual([verdict, undefined]);
  },
);

test('nodes that stay busy after the limit of steps may loop without any message', () => {
  const { lacks } = check({ okOps: 1, faults: 0 }, `${SUCCESSFUL_PUT}\n2 runner info step-limit`);
  expect(lacks.join()).toContain('a loop that repeats a call');
});
