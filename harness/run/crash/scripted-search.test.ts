/** The search of `exec --faults` on scripted commands: what it can judge, which faults it tries, and how it explains a finding. */
import { describe, expect, test } from 'vitest';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { CrashRecord, Fault, FaultName } from '../../store/crash.ts';
import { examineFault } from './examine.ts';
import { Undecided } from './logged-run.ts';
import { locateFault } from './recorded-fault.ts';
import { Survey } from './survey.ts';
import { scriptedTrials, type Frames, type ScriptedCommand } from './testing/scripted-command.ts';
import { randomStream, shuffled } from '../../../nemesis/random.ts';

/** Tries every fault, and explains the first state of each finding. */
async function search(command: ScriptedCommand, names: readonly FaultName[]) {
  const trials = scriptedTrials(command);
  const survey = await Survey.of(trials, names);
  const faults = (await survey.faults.batch(0)).faults.map(({ fault }) => fault);
  const records = new Map<string, CrashRecord>();
  for (const fault of faults) {
    const stopped = await trials.stoppedRuns(fault);
    const { findings } = await trials.judge(fault, stopped);
    const next = findings.length === 0 ? await survey.followUps(fault, stopped[0]) : undefined;
    faults.push(...(next?.faults.map((listed) => listed.fault) ?? []));
    for (const finding of findings.filter((one) => !records.has(signatureOf(one))))
      records.set(
        signatureOf(finding),
        await examineFault(trials, fault, { finding, reduction: 'wanted', explains: true }),
      );
  }
  return { faults, records, notes: [...survey.notes], problem: survey.problem };
}

function textOf({ reason, explanation }: CrashRecord): string {
  const { moments, calls, lost, fileSystems, cause, step } = explanation!;
  return [
    reason,
    ...moments.map(({ time, text }) => `${text} (${time} ms)`),
    ...calls.map(({ number, text, fate, place }) =>
      [` ${number}`, text, fate && `[${fate}]`, place].filter(Boolean).join(' '),
    ),
    ...lost.map((line) => `lost: ${line}`),
    `on ${fileSystems}; first fault at step ${step}`,
    `${cause?.name}: ${cause?.missingStep}`,
  ].join('\n');
}

const SAVE = 'create t; write t 0 xy; fsync t; rename t a';
const OLD_OR_NEW = /a=(oo|xy)\b/;
const saving = (script: string, rest: Partial<ScriptedCommand> = {}): ScriptedCommand => ({
  files: 'a=oo',
  script,
  ...rest,
});

test.each<[name: string, faults: string, command: ScriptedCommand, causes: Record<string, string>]>([
  ['an atomic save', 'crash power-loss disk', saving(SAVE), {}],
  [
    'a rewrite in place',
    'crash',
    saving('truncate a 0; write a 0 xy'),
    { 'crash: lost file a, rewritten in place': 'a truncation on a' },
  ],
  [
    'a removal before the new file',
    'crash',
    saving('remove a; create a; write a 0 xy'),
    { 'crash: lost file a': 'an early removal on a' },
  ],
  [
    'an input that is removed before its output is written',
    'crash',
    saving('create b; remove a; write b 0 x'),
    { 'crash: lost input a': 'an early removal on a' },
  ],
  [
    'a rename without a sync, if the power stays on',
    'crash',
    saving('create t; write t 0 xy; rename t a'),
    {},
  ],
  [
    'a rename without a sync',
    'power-loss',
    saving('create t; write t 0 x; write t 1 y; rename t a'),
    { 'power-loss: lost file a': 'a write without a sync on t' },
  ],
  [
    'an input that is removed before the sync',
    'power-loss',
    saving('create b; write b 0 xy; remove a'),
    { 'power-loss: lost input a': 'a write without a sync on b' },
  ],
  [
    'a save that ignores errors',
    'disk',
    saving(SAVE, { afterError: 'goes on' }),
    { 'disk: silent failure a': 'a short write on t' },
  ],
  [
    'a save that only warns of errors',
    'disk',
    saving(SAVE, { afterError: 'warns' }),
    { 'disk: lost file a': 'a short write on t' },
  ],
  [
    'a save that repeats a short write, and ignores its error',
    'disk',
    saving(SAVE, { afterError: 'repeats' }),
    { 'disk: silent failure a': 'a failed call on t' },
  ],
  [
    'a new file whose errors are ignored',
    'disk',
    saving('create b; write b 0 x', { afterError: 'goes on' }),
    { 'disk: silent failure b': 'a failed call on b' },
  ],
  [
    'a rewrite in place that reports its error',
    'disk',
    saving('truncate a 0; write a 0 x'),
    { 'disk: lost file a, rewritten in place': 'a truncation on a' },
  ],
  [
    'a sync that is repeated after it has failed',
    'disk power-loss',
    saving('write a 0 x; fsync a; fsync a; print', { afterError: 'syncs again', accepted: /a=x|quiet/ }),
    { 'disk: the check fails': 'a failed sync on a' },
  ],
  [
    'a save that is reported before its folder is synced',
    'power-loss',
    saving(`${SAVE}; print`, { accepted: /a=xy|quiet/ }),
    { 'power-loss: the check fails': 'a change of a folder without a sync on t' },
  ],
  [
    'a save that is reported after that',
    'power-loss',
    saving(`${SAVE}; fsync .; print`, { accepted: /a=xy|quiet/ }),
    {},
  ],
  [
    'a write of two pages',
    'crash',
    saving('write a 0 xy', { accepted: OLD_OR_NEW }),
    { 'crash: the check fails': 'an update of a that is not atomic' },
  ],
  [
    'a recovery that rewrites a file in place',
    'crash',
    saving(SAVE, {
      accepted: OLD_OR_NEW,
      recovery: (files) => (files.includes('t=') ? 'truncate a 0; write a 0 oo; remove t' : ''),
    }),
    { 'crash: in the recovery, the check fails': 'a truncation on a' },
  ],
  [
    'a recovery that does not sync',
    'power-loss',
    saving('create t; write t 0 x; fsync t; remove t', {
      accepted: OLD_OR_NEW,
      recovery: (files) => (/t= /.test(`${files} `) ? 'write t 0 oo; rename t a' : ''),
    }),
    { 'power-loss: in the recovery, the check fails': 'a write without a sync on t' },
  ],
])('%s, under %s', { tags: ['deep'] }, async (_, names, command, causes) => {
  const { records, faults } = await search(command, names.split(' ') as FaultName[]);
  const found = [...records].map(([signature, { explanation }]) => [signature, explanation?.cause?.name]);
  expect(Object.fromEntries(found)).toEqual(causes);
  expect([`${faults.length} states`, ...[...records.values()].map(textOf)].join('\n')).toMatchSnapshot();
});

describe('the survey', () => {
  const surveyOf = (command: ScriptedCommand, names: string): Promise<Survey> =>
    Survey.of(scriptedTrials(command), names.split(' ') as FaultName[]);
  const inMemory = { record: { fileInMemory: '/dev/shm/x' } };

  test.each<[script: string, faults: string, reason: string, rest?: Partial<ScriptedCommand>]>([
    ['print', 'crash', 'the command changes no file, so'],
    ['print', 'crash', 'changes no file on a disk (dev/shm/x is in memory)', inMemory],
    ['create tmp/b; remove tmp/b', 'crash', 'changes no file', { files: 'tmp/' }],
    ['write a 0 x', 'crash disk', 'edits a in place'],
    ['create b; write b 0 x', 'crash', 'writes b where no data was before'],
    ['write a 0 x; create b; write b 0 oo', 'crash', 'edits a in place'],
    ['create b', 'disk', 'leaves no new data'],
    [SAVE, 'crash', 'without any fault, the check fails', { accepted: /a=oo/ }],
    [SAVE, 'crash', 'on the files from before the command', { accepted: /a=xy/ }],
  ])('cannot judge "%s" under %s: %s', async (script, faults, reason, rest) => {
    await expect(surveyOf(saving(script, rest), faults)).rejects.toThrow(reason);
  });

  const SPLIT = 'create b; write b 0 x; create c; write c 0 y; fsync b; remove a; fsync c; fsync .';
  const COUNTING = { accepted: /^a=(oo|xy)\b/, recovery: () => 'write a 0 z' };
  const WARNING = { accepted: OLD_OR_NEW, record: { errorOutput: 1 } };

  test.each<[script: string, faults: string, notes: string[], rest?: Partial<ScriptedCommand>]>([
    [`${SAVE}; fsync .`, 'crash power-loss disk', []],
    [SAVE, 'crash', []],
    [SAVE, 'crash', ['in memory'], inMemory],
    [SAVE, 'power-loss', ['Not yet durable when the command exits, which alone is no finding: a.']],
    [`${SAVE}; create b; write b 0 z`, 'crash', []],
    [`${SAVE}; write c 0 z`, 'crash', ['edited in place: c.'], { files: 'a=oo c=p' }],
    ['rename a b', 'crash', ['only moves files']],
    ['create b; write b 0 x', 'disk', []],
    ['create b; write b 0 x', 'crash disk', ['because new: b.']],
    ['create b; write b 0 oo', 'crash', ['because new: b.']],
    [
      [...'bcdef'].map((name) => `create ${name}; write ${name} 0 oo`).join('; '),
      'crash',
      ['b, c, d, e and f.'],
    ],
    [
      [...'bcdefg'].map((name) => `create ${name}; write ${name} 0 oo`).join('; '),
      'crash',
      ['e, f and 1 more.'],
    ],
    [SPLIT, 'disk', []],
    [SAVE, 'crash', ['the check fails when it runs twice'], COUNTING],
    [SAVE, 'disk', [], COUNTING],
    [SAVE, 'crash', ['printed only to standard error'], WARNING],
    [`${SAVE}; print`, 'crash', [], WARNING],
    [SAVE, 'crash', [], { accepted: OLD_OR_NEW }],
  ])('of "%s" under %s notes %j', async (script, faults, notes, rest) => {
    const survey = await surveyOf(saving(script, rest), faults);
    expect([...survey.notes]).toEqual(notes.map((note): unknown => expect.stringContaining(note)));
  });

  test('a full disk is tried only at calls that need space, and within a write of several new pages', async () => {
    const { faults } = await search(
      saving('create t; write t 0 xy; write t 0 z; fsync t; rename t a; print'),
      ['disk'],
    );
    expect(faults.map(({ error }) => Object.values(error!).join(' ')).sort()).toEqual([
      ...[0, 1, 2, 3, 4].map((attempt) => `fail ${attempt}`),
      'full 0 0',
      'full 1 0',
      'full 1 1',
    ]);
  });
});

describe('a recorded fault', () => {
  const UNSYNCED = 'create t; write t 0 xy; rename t a';
  const recordOf = async (command: ScriptedCommand, name: FaultName): Promise<CrashRecord> =>
    [...(await search(command, [name])).records.values()][0]!;

  test('finds its file again if the files have other numbers', async () => {
    const record = await recordOf(saving(UNSYNCED), 'power-loss');
    const nodeIn = async (files: string) =>
      (await locateFault(scriptedTrials({ files, script: UNSYNCED }), record)).stop?.lost?.[0]?.node;
    expect([await nodeIn('a=oo'), await nodeIn('d/ a=oo')]).toEqual([2, 3]);
  });

  test.each<[script: string, change: string]>([
    [SAVE, 'call 3 was rename t and is now fsync;'],
    ['create u; write u 0 xy; rename u a', 'call 1 was create t and is now create u;'],
    ['create t; write t 0 xy; print; print', 'call 3 was rename t and is now print;'],
  ])('is not applied to "%s"', async (script, change) => {
    const record = await recordOf(saving(UNSYNCED), 'power-loss');
    await expect(locateFault(scriptedTrials(saving(script)), record)).rejects.toThrow(change);
  });

  test('is applied if only the calls after its disk error have changed', async () => {
    const record = await recordOf(saving(SAVE, { afterError: 'goes on' }), 'disk');
    expect(await locateFault(scriptedTrials(saving(SAVE)), record)).toEqual(record.fault);
  });

  test.each<[fault: Fault, reason: string]>([
    [{ error: { trouble: 'fail', attempt: 9 } }, 'the disk error did not take place'],
    [
      { stop: { kind: 'crash', moment: 1 }, secondStop: { kind: 'crash', moment: 0 } },
      'the check fails before the second fault',
    ],
  ])('%j has no result: %s', async (fault, reason) => {
    const trials = scriptedTrials(saving('remove a; create a', { accepted: /a=/ }));
    await expect(trials.judge(fault)).rejects.toThrow(reason);
  });

  test.each<[moment: number, reduction: 'wanted' | 'done' | 'none', explains: boolean, expected: unknown[]]>([
    [0, 'done', true, ['passed', 0, false, false]],
    [2, 'none', false, ['failed', 2, false, false]],
    [2, 'none', true, ['failed', 2, true, false]],
    [2, 'done', true, ['failed', 2, true, true]],
    [2, 'wanted', true, ['failed', 1, true, true]],
  ])(
    'a crash at moment %i (reduction %s, explanation %s) gives %j',
    async (moment, reduction, explains, expected) => {
      const trials = scriptedTrials(saving('remove a; create a; write a 0 xy'));
      const given = { stop: { kind: 'crash', moment } } as const;
      const [finding] = (await trials.judge(given)).findings;
      const { status, fault, explanation } = await examineFault(trials, given, {
        finding,
        reduction,
        explains,
      });
      expect([
        status,
        fault.stop?.moment,
        explanation !== undefined,
        explanation?.cause !== undefined,
      ]).toEqual(expected);
    },
  );
});

const frame = (address: string, name?: string, line?: number, isOwn = true): Frames[number] => ({
  address,
  function: name,
  isOwn,
  ...(line !== undefined && { file: 'a.c', line }),
});

test.each<[place: string | undefined, native: Frames, withOrigins?: Frames]>([
  [
    'put (a.c:1) < save (a.c:2)',
    [frame('libc', 'write', 9, false), frame('p', 'put', 1), frame('p', 'save', 2), frame('p', 'main', 3)],
  ],
  ['save (p+2)', [frame('p+1'), frame('p+2', 'save'), frame('p+3', 'main')]],
  ['p+1', [frame('p+1'), frame('p+2')]],
  ['anonymous code (a.c:4)', [frame('node+1', 'Write')], [frame('', undefined, 4)]],
  ['anonymous code (a.c:4)', [frame('libuv.so.1+1', 'open', 9)], [frame('', undefined, 4)]],
  ['open (a.c:9)', [frame('libuv.so.1+1', 'open', 9)], [frame('libuv.so.1+1', 'open', 9)]],
  ['save (p+1)', [frame('p+1', 'save'), frame('python+1', 'eval')], [frame('', 'script', 4)]],
  [undefined, [frame('libc', 'write', 9, false)], [frame('', 'script', 4)]],
])('a call is located at %s', async (place, native, withOrigins = []) => {
  const frames = (findsOrigins: boolean): Frames => (findsOrigins ? withOrigins : native);
  const { records } = await search(saving('remove a; create a; write a 0 x', { frames }), ['crash']);
  expect([...records.values()].map(({ explanation }) => explanation?.calls[0]?.place)).toEqual([place]);
});

test.each<[FaultName, boolean]>([
  ['crash', true],
  ['disk', false],
])('under %s, an input that is removed between two outputs is noted: %s', async (name, isNoted) => {
  const { notes } = await Survey.of(
    scriptedTrials(saving('create b; write b 0 x; remove a; create c; write c 0 y')),
    [name],
  );
  expect([...notes].join().includes('If c holds data of a')).toBe(isNoted);
});

test('a check that cannot run twice on the old files gets no second fault', async () => {
  const recovery = (files: string): string => (files === 'a=oo' ? 'write a 0 z' : '');
  expect((await search(saving(SAVE, { accepted: OLD_OR_NEW, recovery }), ['crash'])).notes).toEqual([
    expect.stringContaining('runs twice'),
  ]);
});

test('a recovery whose log is incomplete gets no second fault, and a note says so', async () => {
  const trials = scriptedTrials(saving(SAVE, { accepted: OLD_OR_NEW }));
  trials.recoveryFrom = async () => new Undecided('it writes too much');
  const survey = await Survey.of(trials, ['crash']);
  const stop = { kind: 'crash', moment: 1 } as const;
  expect(await survey.followUps({ stop }, trials.normal.stoppedAt(stop))).toBeUndefined();
  expect([...survey.notes]).toEqual(['Some recoveries got no second fault: it writes too much.']);
});

test.each([
  [
    'makes other calls',
    scriptedTrials(saving(SAVE, { frames: () => [frame('p', 'save', 1)] })).runner.runCommand,
  ],
  ['has no result', () => Promise.reject(new Undecided('it spins'))],
])('a finding has no places if the run for its stacks %s', async (_, runCommand) => {
  const trials = scriptedTrials(saving('remove a; create a; write a 0 x'));
  trials.runner.runCommand = runCommand;
  const { explanation } = await examineFault(
    trials,
    { stop: { kind: 'crash', moment: 1 } },
    { finding: undefined, reduction: 'done', explains: true },
  );
  expect(explanation?.calls).toMatchObject([{ place: undefined }]);
});

test('an error in the first call is shown with its time, however many calls follow', async () => {
  const trials = scriptedTrials(
    saving(`write a 0 x${'; print'.repeat(20)}`, { afterError: 'goes on', accepted: /a=x/ }),
  );
  const { explanation } = await examineFault(
    trials,
    { error: { trouble: 'fail', attempt: 0 } },
    { finding: undefined, reduction: 'none', explains: true },
  );
  expect(explanation!.calls[0]).toMatchObject({ number: 1, time: explanation!.moments[0]!.time });
});

test('a fault that was recorded without the names of its calls is refused without them', async () => {
  const record = await examineFault(
    scriptedTrials(saving(SAVE)),
    { stop: { kind: 'crash', moment: 1 } },
    { finding: undefined, reduction: 'done', explains: false },
  );
  await expect(locateFault(scriptedTrials(saving('remove a')), record)).rejects.toThrow(
    'the file operations before it have changed',
  );
});

test('a failure before the first call is blamed on none', async () => {
  const record = await examineFault(
    scriptedTrials(saving(SAVE, { accepted: /a=xy/ })),
    { stop: { kind: 'crash', moment: 0 } },
    { finding: undefined, reduction: 'done', explains: true },
  );
  expect(record).toMatchObject({ status: 'failed', explanation: { cause: undefined } });
});

test('a search without a check runs none', async () => {
  await expect(scriptedTrials(saving(SAVE)).verifyCheck()).resolves.toBeUndefined();
});

const UNRELATED_STEPS = [
  'create log; write log 0 l',
  'write journal 1 j',
  'create u; write u 0 q; fsync u; rename u config',
  'create scratch; write scratch 0 s; remove scratch',
  'rename note done',
];

test.each([
  ['write a 0 x', 'unknown'],
  ['write a 1 xy', 'unknown'],
  ['truncate a 1', 'unknown'],
  ['truncate a 0; write a 0 xy', 'failed'],
  ['create t; write t 0 xy; rename t a', 'failed'],
  ['write b 0 x; truncate a 0; write a 0 xy', 'failed'],
  [SAVE, 'passed'],
])('whatever else the command writes, "%s" is %s', { tags: ['deep'] }, async (script, expected) => {
  for (let seed = 0; seed < 6; seed++) {
    const random = randomStream(seed, script);
    const steps = shuffled([script, ...shuffled(UNRELATED_STEPS, random).slice(0, 2)], random).join('; ');
    const command = { files: 'a=oo b=b journal=i config=p note=n', script: steps };
    const status = await search(command, ['crash', 'power-loss', 'disk']).then(
      ({ records, problem }) => (records.size > 0 ? 'failed' : problem === undefined ? 'passed' : 'unknown'),
      (error: unknown) => (error instanceof Undecided ? 'unknown' : error),
    );
    expect(status, steps).toBe(expected);
  }
});
