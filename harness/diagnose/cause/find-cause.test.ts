/** Which seeds the search for a cause examines, and which delay it blames for a timeout. `refusals.test.ts` tests the proofs. */
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import type { HeldThread, Hold, TimerRecord, Operation, OrderOptions } from '../../../tracer/index.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import { commandFolder } from '../../run/command/command-engine.ts';
import { readCause } from '../../store/cause.ts';
import type { SeedRecording } from '../recording/seed-recording.ts';
import { explainFindings } from './explain-findings.ts';
import { causeOf, explainSeed } from './explain-seed.ts';
import { findCause, type CauseResult } from './find-cause.ts';
import { isolateStoredSeed } from './isolate-stored.ts';
import { findSwap } from './swap.ts';
import { operationLog } from './testing/operation-log.ts';
import {
  FINDING,
  HELD,
  HOLD,
  scriptedRecording,
  type Script,
  type ScriptedRun,
} from './testing/scripted-recording.ts';
import { Trials } from './trials.ts';

const { signal } = new AbortController();
const search = (script: Script, recording = scriptedRecording(script)): Promise<CauseResult> =>
  findCause(recording, FINDING, { holds: [HOLD], deadline: Infinity, signal });

/** Thread 2 runs from 0.01 ms and thread 1 from 0.04 ms, with an operation every 0.01 ms. */
const RACE: Script = {
  threads: [
    [{ name: 'enter' }, { name: 'late', reads: 'balance' }, { name: 'leave' }],
    [{ name: 'start' }, { name: 'early', writes: 'balance' }, { name: 'end' }],
  ],
  outcome: ({ isBefore }) => (isBefore('early', 'late') ? 'failed' : 'passed'),
};
const FILE_RACE: Script = {
  ...RACE,
  threads: [
    [{ name: 'enter' }, { name: 'late', call: 'mkdir("/d") = EEXIST', writes: '/d' }, { name: 'leave' }],
    [{ name: 'start' }, { name: 'early', call: 'mkdir("/d")', writes: '/d' }, { name: 'end' }],
  ],
};

const held = (change: Partial<HeldThread>, at: Hold['at'] = HOLD.at): HeldThread => ({
  ...HELD,
  ...change,
  hold: { ...HOLD, at },
});
const withHeld = (script: Script, ...threads: readonly HeldThread[]): Script => ({
  ...script,
  record: (run) => ({ ...script.record?.(run), held: threads }),
});
const atSites = (count: number): readonly HeldThread[] =>
  Array.from({ length: count }, (_, site) => held({}, site));
const interpreted = (script: Script): Script => ({ ...script, record: () => ({ hasManagedThreads: true }) });

test.each<[name: string, script: Script, result: string | undefined]>([
  ['that passes this time', { ...RACE, outcome: () => 'passed' }, undefined],
  ['with one thread', { ...RACE, record: () => ({ threadCount: 1 }) }, undefined],
  ['with only a spurious wakeup', withHeld(RACE, held({}, 'wakeup')), undefined],
  ['with a hold beside a spurious wakeup', withHeld(RACE, held({}, 'wakeup'), HELD), 'race'],
  ['with only late data', withHeld(RACE, held({}, 'send')), undefined],
  ['with late data and a race on a file', withHeld(FILE_RACE, held({}, 'send')), 'race'],
  [
    'with a late file call, and a hold of a thread without operations',
    withHeld(RACE, held({}, 'file'), held({ thread: 2 })),
    'race',
  ],
  [
    'with late data, and a hold of a thread without operations',
    withHeld(RACE, held({}, 'send'), held({ thread: 2 })),
    'unproved',
  ],
  ['of an interpreter', interpreted(RACE), undefined],
  ['of an interpreter with a race on a file', withHeld(interpreted(FILE_RACE)), 'race'],
  [
    'of an interpreter with only a late file call',
    withHeld(interpreted(FILE_RACE), held({}, 'file')),
    undefined,
  ],
  ['with holds at 32 sites', withHeld(RACE, ...atSites(32)), 'race'],
  ['with holds at 33 sites', withHeld(RACE, ...atSites(33)), 'unproved'],
  ['without holds that fails in every schedule', withHeld(RACE), 'every schedule'],
  [
    'without holds whose failure is decided at its start',
    withHeld({ ...RACE, outcome: (run) => (run.branchTime < 0.01 ? 'passed' : RACE.outcome(run)) }),
    'race',
  ],
])('the result for a seed %s', async (_, script, result) => {
  const { cause, lack } = await search(script);
  expect(cause?.kind ?? lack).toBe(result);
});

test('a recording whose threads cannot be paused has no cause', async () => {
  const recording = { ...scriptedRecording(RACE), reorder: undefined, folder: '/missing' };
  expect(await search(RACE, recording)).toEqual({});
  expect(await causeOf(recording, FINDING, { budget: 1000, signal })).toBeUndefined();
});

describe('a timeout', () => {
  const TIMER: TimerRecord = { number: 7, actor: { pid: 1, thread: 2 }, time: 0, duration: 10 };
  const isLengthened = ({ order }: ScriptedRun): boolean => order.lengthens?.timer === TIMER.number;
  const isDelayed = ({ order }: ScriptedRun): boolean => order.pauses?.[0]?.quiet === 0;
  const TIMEOUT: Script = {
    ...RACE,
    timers: [TIMER],
    outcome: (run) => (isLengthened(run) ? 'passed' : 'failed'),
  };

  /** Returns who was late, and in which function. */
  async function lateOne(script: Script): Promise<string | undefined> {
    const { cause, error } = await search(script);
    expect(error).toBeUndefined();
    return cause?.kind === 'timing'
      ? [cause.late.actor, ...cause.late.stack.map((frame) => frame.function)].join(' in ')
      : undefined;
  }

  test.each<[time: number, lasted: number, isBlamed: boolean]>([
    [0, 8, true],
    [0, 7, false],
    [10, 5, true],
    [11, 5, false],
  ])('at 10 ms blames data that is late from %i ms for %i ms: %s', async (time, lasted, isBlamed) => {
    expect(await lateOne(withHeld(TIMEOUT, held({ time, lasted }, 'send')))).toBe(
      isBlamed ? 'the data sent on program' : undefined,
    );
  });

  test.each<[hold: Partial<HeldThread>, isBlamed: boolean]>([
    [{ time: 0, lasted: 10 }, true],
    [{ time: 0.02, lasted: 10 }, true],
    [{ time: 0.03, lasted: 10 }, false],
    [{ time: -1, lasted: 20 }, false],
    [{ time: 0, lasted: 9 }, false],
    [{ time: 0, lasted: 10, thread: 1 }, false],
    [{ time: 0, lasted: 10, pid: 9 }, false],
  ])('that no plain delay causes blames the hold %j of its own thread: %s', async (hold, isBlamed) => {
    const script: Script = {
      ...TIMEOUT,
      outcome: (run) => (isDelayed(run) ? 'passed' : TIMEOUT.outcome(run)),
    };
    expect(await lateOne(withHeld(script, held({ thread: 2, ...hold })))).toBe(
      isBlamed ? 'thread 2' : undefined,
    );
  });

  // The timer is set between `enter` and `late`. A delay at `enter` counts only if the same timer still expires. Holds last 5 ms.
  test.each<[timerAfterDelay: Partial<TimerRecord>, place: string]>([
    [{}, 'enter'],
    [{ time: 100 }, 'late'],
    [{ time: 2.045 }, 'late'],
    [{ duration: 2.5 }, 'enter'],
    [{ duration: 2 }, 'late'],
    [{ actor: { pid: 1, thread: 3 } }, 'late'],
    [{ actor: { pid: 1, thread: 3, goroutine: 9 }, duration: 7.5 }, 'enter'],
    [{ actor: { pid: 1, thread: 3, goroutine: 9 }, duration: 7 }, 'late'],
  ])('that a delay at the first operation changes to %j blames %s', async (change, place) => {
    const timer = { ...TIMER, time: 0.045 };
    const record: Script['record'] = ({ paused }) => ({
      timers: [paused[0] === 'enter' ? { ...timer, ...change } : timer],
    });
    expect(await lateOne({ ...TIMEOUT, record })).toBe(`thread 1 in ${place}`);
  });

  test.each<[name: string, change: Partial<Script>]>([
    ['has no point', { relist: (operations) => operations.map((one) => ({ ...one, point: -1 })) }],
    [
      'can only be paused before the timer is set',
      { record: (run) => ({ timers: isDelayed(run) ? [] : [{ ...TIMER, time: 1 }] }) },
    ],
  ])('has no cause if the late thread %s', async (_, change) => {
    expect(await lateOne({ ...TIMEOUT, ...change })).toBeUndefined();
  });

  test.each([
    [500, 0, 500],
    [501, 0.03, 3],
  ])(
    'whose late thread starts at point %i is proven in a window from %f ms, at its point %i',
    async (first, from, point) => {
      const delays: OrderOptions[] = [];
      await search({
        ...TIMEOUT,
        relist: (operations, { order }) =>
          operations.map((one) =>
            order.window?.from === 0 ? { ...one, point: one.point + first - 3 } : one,
          ),
        outcome: (run) => (isDelayed(run) && delays.push(run.order), TIMEOUT.outcome(run)),
      });
      expect(delays[0]).toMatchObject({ window: { from }, pauses: [{ point }] });
    },
  );

  test('has no cause if the delay keeps the timer from being set', async () => {
    expect(
      await lateOne({ ...TIMEOUT, record: (run) => (isDelayed(run) ? { timers: [] } : {}) }),
    ).toBeUndefined();
  });

  test('without holds blames a thread that starts only if the timer is longer', async () => {
    const script: Script = {
      ...TIMEOUT,
      relist: (operations, run) => operations.filter(({ actor }) => actor.thread === 2 || isLengthened(run)),
      outcome: (run) => (run.branchTime < 0.01 ? 'passed' : TIMEOUT.outcome(run)),
    };
    expect(await lateOne(withHeld(script))).toBe('thread 1 in enter');
  });

  test('is proven with the holds before its timer, and without the later ones', async () => {
    const holds = [
      held({ time: -9, lasted: 1 }, 1),
      held({ time: -1, lasted: 5 }, 2),
      held({ time: 50, lasted: 1 }, 3),
    ];
    const sites = new Set<string>();
    const outcome: Script['outcome'] = (run) => {
      if (isDelayed(run)) sites.add(String(run.holds?.map(({ at }) => at)));
      return TIMEOUT.outcome(run);
    };
    expect(await lateOne(withHeld({ ...TIMEOUT, outcome }, ...holds))).toBe('thread 1 in enter');
    expect([...sites]).toEqual(['1']);
  });

  test('names the call that set its own timer, and the first frame of the late thread in the program', async () => {
    const setBy = (callee: string) => ({ callee, stack: [{ address: 'p', isOwn: true }] });
    const { cause } = await search({
      ...TIMEOUT,
      threads: [[{ name: 'clone', isInLibrary: true }, { name: 'work' }], RACE.threads[1]],
      timers: [
        { ...TIMER, number: 1, duration: 500, place: setBy('poll') },
        { ...TIMER, place: setBy('usleep') },
      ],
    });
    expect(cause).toMatchObject({ timer: { call: 'usleep' }, late: { stack: [{ function: 'work' }] } });
  });
});

describe('a stored seed', () => {
  const stored = (script: Script): SeedRecording =>
    ({
      ...scriptedRecording(script),
      folder: temporaryFolder('cause'),
      seed: { held: [HELD], isShrunk: true },
      useOwnVariables: () => false,
    }) as unknown as SeedRecording;
  const options = { budget: 600_000, signal };

  test('keeps its first cause, which is then not searched again', async () => {
    const recording = stored(RACE);
    await explainSeed(recording, { ...options, findings: [FINDING], isSecondary: true });
    expect(readCause(recording.folder)).toBeUndefined();
    await explainSeed(recording, { ...options, findings: [FINDING] });
    expect(await causeOf({ ...recording, reorder: undefined }, FINDING, options)).toMatchObject({
      kind: 'race',
    });
  });

  test.each([true, false])('gets a cause only if its replay is exact: %s', async (isExact) => {
    const experiment = async () => ({ isExact: () => isExact }) as never;
    expect((await causeOf({ ...stored(RACE), experiment }, FINDING, options)) !== undefined).toBe(isExact);
  });

  // The second finding, of another test, needs `end` before `leave`, or else the order of the first.
  test.each<[wanted: number[], isOneRace: boolean, preserved: number[], further: number[]]>([
    [[], false, [0, 1], []],
    [[0], false, [0], []],
    [[0, 1], false, [0], [1]],
    [[0, 1], true, [0], []],
  ])(
    'asked for the findings %j (one race: %s) preserves %j, and explains also %j',
    async (wanted, isOneRace, preserved, further) => {
      const recording = stored({
        ...RACE,
        hasOtherFinding: ({ isBefore }) => (isOneRace ? isBefore('early', 'late') : isBefore('end', 'leave')),
      });
      const signatures = (indices: readonly number[]): readonly string[] =>
        indices.map((index) => signatureOf(recording.findings[index]!));
      const explained = await explainFindings(recording, signatures(wanted), options);
      expect(explained.cause?.signature).toBe(signatureOf(FINDING));
      expect(explained.preserved).toEqual(signatures(preserved));
      expect(explained.furtherCauses?.map(({ signature }) => signature)).toEqual(signatures(further));
    },
  );

  const FAILED_TEST: Finding = { ...FINDING, summary: 'TestRefund failed' };

  test.each<
    [
      name: string,
      change: { settings?: object; steps?: number; cwd?: string; finding?: Finding },
      isTried: boolean,
    ]
  >([
    ['of a whole suite', {}, true],
    ['of one file', { settings: { only: 'shop_test.go' } }, true],
    ['of that test', { settings: { only: 'shop TestRefund' } }, false],
    ['that is short', { steps: 999 }, false],
    ['on the real files', { settings: { shareFiles: true } }, false],
    ['with listed holds', { settings: { holdsFrom: 'holds.json' } }, false],
    ['from another folder', { cwd: '/elsewhere' }, false],
    ['whose finding names no test', { finding: FINDING }, false],
  ])('%s may run its failed test alone', async (_, change, isTried) => {
    const { settings = {}, steps = 1000, cwd = process.cwd(), finding = FAILED_TEST } = change;
    const argv = ['go', 'test'];
    let hasComparedInputs = false;
    const recording = {
      folder: `${commandFolder(argv, '/missing')}/seed-1`,
      summary: { steps },
      seed: { command: { argv, settings, cwd } },
      // This is the last condition, and a changed input keeps the command from running.
      changedInputs() {
        hasComparedInputs = true;
        return ['main.go'];
      },
    } as unknown as SeedRecording;
    expect(await isolateStoredSeed(recording, finding, { deadline: Infinity, signal })).toBeUndefined();
    expect(hasComparedInputs).toBe(isTried);
  });
});

describe('the points at which the search pauses a thread', () => {
  /** Every run lists `log` and fails, unless a thread is paused. Returns the points of the pauses that `isCounted` accepts. */
  async function pausedPoints(
    log: readonly Operation[],
    script: Partial<Script>,
    isCounted: (order: OrderOptions) => boolean,
  ): Promise<number[]> {
    const points = new Set<number>();
    await search({
      ...RACE,
      ...script,
      relist: (_, { order }) => log.filter(({ call }) => call !== undefined || order.listsCalls !== true),
      outcome(run) {
        const [pause] = run.order.pauses ?? [];
        if (pause !== undefined && isCounted(run.order)) points.add(pause.point);
        return script.outcome?.(run) ?? (pause === undefined ? 'failed' : 'passed');
      },
    });
    return [...points].sort();
  }

  test("for a race on a file are each side's own, from its first call to the last call on the file", async () => {
    const { log } = operationLog('3 runs; 1 runs; 1 stat() /a; 3 runs; 2 unlink() /a; 1 runs; 2 runs');
    expect(await pausedPoints(log, { hasNoHold: true }, ({ window }) => window?.isStepwise === true)).toEqual(
      [2, 4],
    );
  });

  test("for a reused descriptor are the new owner's calls on it, up to the stale use", async () => {
    const { log } = operationLog('1 close() 5; 2 open() 5; 2 write() 6; 1 write() 5; 2 read() 5');
    // The first pause only tests whether the window matters.
    expect(await pausedPoints(log, { hasNoHold: true }, () => true)).toEqual([0, 1]);
    expect(await pausedPoints(log, { hasNoHold: true, outcome: () => 'failed' }, () => true)).toEqual([0]);
  });

  // Thread 2 sets its timer at 5 ms, to expire at 15 ms.
  test.each<[name: string, log: string, holds: Partial<HeldThread>[], points: number[]]>([
    [
      'are those of the other threads that run from its start on',
      '3 runs @4; 4 runs @5; 2 runs @6',
      [{ time: 50 }],
      [1],
    ],
    ['include the first of a thread that is held until then', '1 runs @0', [{ time: 1, lasted: 4 }], [0]],
    ['include one that is held from its end on', '1 runs @0', [{ time: 15 }], [0]],
    ['leave out one whose hold is over', '1 runs @0', [{ time: 1, lasted: 3 }], []],
    ['leave out the thread of that number in another process', '1 runs @0', [{ time: 6, pid: 9 }], []],
  ])('for a timer %s', async (_, script, holds, points) => {
    const timeout: Script = {
      ...RACE,
      timers: [{ number: 7, actor: { pid: 1, thread: 2 }, time: 5, duration: 10 }],
      outcome: ({ order }) => (order.lengthens || order.pauses ? 'passed' : 'failed'),
    };
    expect(
      await pausedPoints(
        operationLog(script).log,
        withHeld(timeout, ...holds.map((one) => held(one))),
        ({ pauses }) => pauses![0]!.quiet === 0,
      ),
    ).toEqual(points);
  });
});

describe('a swap', () => {
  const swapOf = (script: Script, points: readonly number[]) =>
    findSwap(new Trials(scriptedRecording(script), FINDING, [HOLD], { deadline: Infinity, signal }), {
      window: { from: 0, until: 9 },
      points,
      quiet: 1,
    });
  const fillers = (prefix: string, length: number) =>
    Array.from({ length }, (_, nth) => ({ name: `${prefix}${nth}`, writes: 'own' }));

  test('is found if only a pause between a check and its action fails, and that is the third last conflict', async () => {
    const script: Script = {
      threads: [
        [
          ...fillers('before', 10),
          { name: 'check', reads: 'stock' },
          { name: 'act', writes: 'stock' },
          { name: 'count', reads: 'stock' },
          { name: 'report', reads: 'stock' },
          ...fillers('after', 20),
        ],
        [{ name: 'early', writes: 'stock' }, ...[...'abc'].map((name) => ({ name, writes: 'stock' }))],
      ],
      outcome: ({ paused }) => (paused[1] === 'act' ? 'failed' : 'passed'),
    };
    expect(await swapOf(script, [0])).toMatchObject({ latePoint: 12, tooLate: undefined });
  });

  test('needs a point, and another thread that runs during its pause', async () => {
    const pauses: number[] = [];
    const script: Script = {
      threads: [[], RACE.threads[1]],
      outcome: ({ order }) => (pauses.push(order.pauses!.length), 'passed'),
    };
    expect([await swapOf(script, []), await swapOf(script, [0]), pauses]).toEqual([
      undefined,
      undefined,
      [1],
    ]);
  });
});

test('of the calls at one point, a race names the last that is more than a lookup', async () => {
  const relist: Script['relist'] = (operations) =>
    operations.flatMap((one) =>
      one.call === undefined ? one : [one, { ...one, call: 'write(3)' }, { ...one, call: 'fstat(3)' }],
    );
  const { cause } = await search({ ...FILE_RACE, relist });
  expect(
    cause?.kind === 'race' && cause.steps.filter(({ isSwapped }) => isSwapped).map(({ action }) => action),
  ).toEqual(['calls write(3)', 'calls write(3)']);
});

test('further findings are not examined if the first has no cause, and shrinking keeps a crash beside a test', async () => {
  const scripted = scriptedRecording({
    ...RACE,
    outcome: () => 'failed',
    hasOtherFinding: ({ isBefore }) => isBefore('early', 'late'),
  });
  const findings = [...scripted.findings, { checker: 'crash', kind: 'panic', summary: 'panic' }];
  const recording = {
    ...scripted,
    findings,
    seed: { held: [], isShrunk: false },
  } as unknown as SeedRecording;
  expect(
    await explainFindings(recording, findings.map(signatureOf), { budget: 600_000, signal }),
  ).toMatchObject({ furtherCauses: [], preserved: ['test: lost update', 'crash: panic'] });
});

test('a race at a decisive step is found if its early operation begins the window', async () => {
  const { cause } = await search(
    withHeld({
      threads: [RACE.threads[0], RACE.threads[1].slice(1)],
      outcome: (run) => (run.branchTime < 0.01 ? 'passed' : RACE.outcome(run)),
    }),
  );
  expect(cause?.kind).toBe('race');
});

test('each step near the decisive one is paused at its own first point, and given up if the failure stays', async () => {
  const points = new Set<number>();
  let listings = 0;
  await search(
    withHeld({
      ...RACE,
      outcome({ order, branchTime }) {
        for (const { point } of order.pauses ?? []) points.add(point);
        if (order.listsFrom !== undefined) listings++;
        return branchTime < 0.01 ? 'passed' : 'failed';
      },
    }),
  );
  expect([[...points], listings]).toEqual([[0], 1]);
});

test('a late operation that the failure prevents gets its place from the passing order', async () => {
  const { cause } = await search({
    ...RACE,
    relist: (operations, run) =>
      RACE.outcome(run) === 'failed' && run.paused.length === 2 ? operations.slice(0, -2) : operations,
    record: (run) =>
      run.paused[1] === 'late'
        ? {
            pauses: [
              { actor: { pid: 1, thread: 2 }, time: 0.02, resumedAt: 4 },
              { actor: { pid: 1, thread: 1 }, time: 0.04 },
            ],
          }
        : {},
  });
  expect(cause?.kind === 'race' && cause.steps.at(-1)).toMatchObject({
    isMissed: true,
    stack: [{ function: 'late' }],
  });
});

test('a failing order that loses its second pause when it is listed proves nothing', async () => {
  const record: Script['record'] = ({ order }) =>
    order.listsFrom !== undefined && order.pauses?.length === 2
      ? { pauses: [{ actor: { pid: 1, thread: 2 }, time: 0 }] }
      : {};
  expect(await search({ ...RACE, record })).toEqual({ lack: 'unproved' });
});
