import { expect, test } from 'vitest';
import type { Cause } from '../../store/cause.ts';
import { groupByCause, groupByKind, repeatedExamples } from './shared-causes.ts';

const frame = (name: string) => ({ function: name, file: 'shop.c', line: name.length, address: 'shop+0x1' });

/** `caller` reads and then writes through accessors, and another thread writes in between. */
function raceIn(name: string, caller: string): Cause {
  const step = (actor: string, action: string, isSwapped: boolean) => ({
    actor,
    action,
    isSwapped,
    stack: [action, caller, name].map(frame),
  });
  const steps = [
    step('thread 2', 'read', false),
    step('thread 3', 'write', true),
    step('thread 2', 'write', true),
  ];
  return {
    kind: 'race',
    signature: `test: ${name}`,
    steps,
    proof: { runs: 1, failed: 1, failedWithChange: 0, failedOtherwise: 0 },
  };
}

test.each([
  ['the same race are one finding', ['take', 'take'], [2]],
  ['different races through the same accessors stay apart', ['take', 'refill'], [1, 1]],
  ['no proven cause stay apart', [undefined, undefined], [1, 1]],
])('two failures with %s', (_, callers, sizes) => {
  const examples = callers.map((caller, index) => {
    const finding = { checker: 'test', kind: `Test${index}`, summary: '', count: 1, failures: [] };
    return {
      finding,
      runs: [
        {
          findings: [finding],
          output: finding.kind,
          cause: caller === undefined ? undefined : raceIn(finding.kind, caller),
        },
      ],
    };
  });
  expect(groupByCause(examples, ({ cause }) => ({ cause })).map(({ findings }) => findings.length)).toEqual(
    sizes,
  );
});

test('all timeouts are one kind, and so are equal messages without a cause, but races are not', () => {
  const race = raceIn('A', 'take');
  const timer = { actor: 'thread 1', duration: 1, lengthened: 9, stack: [] };
  const timing: Cause = { ...race, kind: 'timing', timer, late: timer };
  const causes = Object.entries({
    'A: late': timing,
    'B: slow': timing,
    'C: late': race,
    'D: late': race,
    'E: wrong': undefined,
    'F: wrong': undefined,
    G: undefined,
    H: undefined,
  }).map(([kind, cause]) => {
    const findings = [{ checker: 'test', kind, summary: '', count: 1, failures: [] }];
    return { name: kind[0], findings, run: { findings }, explanation: { cause } };
  });
  expect(groupByKind(causes).map((alike) => alike.map(({ name }) => name).join(''))).toEqual([
    'AB',
    'C',
    'D',
    'EF',
    'G',
    'H',
  ]);
});

test.each([
  ['that was not examined', {}, [2]],
  ['whose search ended early', { lack: 'unfinished' }, [2]],
  ['for which no timer was found', { lack: 'unproved' }, [1, 1]],
] as const)('a failure with the message of a timeout, %s', (_, explanation, sizes) => {
  const timer = { actor: 'thread 1', duration: 1, lengthened: 9, stack: [] };
  const cause: Cause = { ...raceIn('A', 'take'), kind: 'timing', timer, late: timer };
  const causes = [{ cause }, explanation].map((one, nth) => {
    const findings = [{ checker: 'test', kind: `Test${nth}: late`, summary: '', count: 1, failures: [] }];
    return { name: undefined, findings, run: { findings }, explanation: one };
  });
  expect(groupByKind(causes).map(({ length }) => length)).toEqual(sizes);
});

test('only the first test with each message is not a repetition', () => {
  const examples = ['A/1: late', 'A/2: late', 'B: got #', 'C', 'D'].map((kind) => ({
    finding: { checker: 'test', kind, summary: '', count: 1, failures: [] },
  }));
  expect([...repeatedExamples(examples)]).toEqual([examples[1]]);
});

test('the cause of one failure of a run is shown only with those that its proof has removed', () => {
  const findings = ['A', 'B', 'C'].map((kind) => ({
    checker: 'test',
    kind,
    summary: '',
    count: 1,
    failures: [],
  }));
  const race = raceIn('A', 'take');
  const cause = { ...race, proof: { ...race.proof, alsoRemoves: ['test: B'] } };
  const runs = [{ findings, selection: { only: 'A' } }];
  expect(
    groupByCause(
      findings.map((finding) => ({ finding, runs })),
      () => ({ cause }),
    ),
  ).toMatchObject([
    { findings: findings.slice(0, 2), explanation: { cause } },
    { findings: findings.slice(2), explanation: { cause: undefined, lack: 'other finding' } },
  ]);
});
