/** The search for a cause on scripted runs: for each reason to refuse a proof, a case that has it, and the nearest that does not. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Operation, TimerRecord } from '../../../tracer/index.ts';
import type { Proof } from '../../store/cause.ts';
import { causeOf } from './explain-seed.ts';
import { findCause, type CauseOptions, type CauseResult } from './find-cause.ts';
import type { Refusal } from './refusals.ts';
import {
  FINDING,
  HOLD,
  scriptedRecording,
  type Script,
  type ScriptedOperation,
  type ScriptedRun,
} from './testing/scripted-recording.ts';
import { Trials } from './trials.ts';

async function search(
  script: Script,
  options: Partial<CauseOptions> = {},
): Promise<CauseResult & { readonly refusals: readonly Refusal[]; readonly runs: number }> {
  const refusals: Refusal[] = [];
  let runs = 0;
  const result = await findCause(scriptedRecording(script), script.finding ?? FINDING, {
    holds: [HOLD],
    deadline: Infinity,
    signal: new AbortController().signal,
    onRefusal: (reason) => refusals.push(reason),
    onRun: () => runs++,
    ...options,
  });
  return { ...result, refusals, runs };
}

type Part = Omit<ScriptedOperation, 'name'>;

/** The run fails if thread 2 does `early` before thread 1 does `late`. */
const racing = (early: Part, late: Part): Script => ({
  threads: [
    [{ name: 'enter' }, { name: 'late', ...late }, { name: 'leave' }],
    [{ name: 'start' }, { name: 'early', ...early }, { name: 'go on' }, { name: 'end' }],
  ],
  outcome: (run) => (isFailingOrder(run) ? 'failed' : 'passed'),
});
const isFailingOrder = ({ isBefore }: ScriptedRun): boolean => isBefore('early', 'late');
const SHARED = racing({ writes: 'balance' }, { reads: 'balance' });
const UNRELATED = racing({ writes: 'balance' }, { reads: 'limit' });

/** Gives the runs for which `applies` returns true another outcome. */
const except = (
  script: Script,
  applies: (run: ScriptedRun) => boolean,
  outcome: ReturnType<Script['outcome']>,
): Script => ({ ...script, outcome: (run) => (applies(run) ? outcome : script.outcome(run)) });

const inFailingOrder =
  (...schedules: readonly number[]) =>
  (run: ScriptedRun): boolean =>
    run.paused.length === 2 && isFailingOrder(run) && schedules.includes(run.schedule);
const inPassingOrder =
  (...schedules: readonly number[]) =>
  (run: ScriptedRun): boolean =>
    !isFailingOrder(run) && schedules.includes(run.schedule);
const hasLongHold = ({ order: { pauses = [] } }: ScriptedRun): boolean =>
  pauses.length === 1 &&
  pauses[0]!.releases === undefined &&
  pauses[0]!.quiet > 0 &&
  pauses[0]!.until !== undefined;
const hasShortHold = ({ order: { pauses = [] } }: ScriptedRun): boolean =>
  pauses.length === 2 && pauses[1]!.until === undefined;
const hasLaterPause = ({ paused, schedule }: ScriptedRun): boolean => paused[0] === 'go on' && schedule === 4;

const nameOf = ({ place }: Operation): string | undefined => place?.stack[0]?.function;

/** A third thread writes `object` just before the operation `next`. */
const withThirdThread = (script: Script, object: string, next: string): Script => ({
  ...script,
  relist: (operations) =>
    operations.flatMap((one) => {
      const objects = [{ key: object, kind: 'memory', name: object } as const];
      const third = { ...one, actor: { pid: 1, thread: 3 }, point: -1, objects, isReadOnly: false };
      return nameOf(one) === next ? [third, one] : [one];
    }),
});

/** Both threads create a folder. `deciding` names the operations whose order makes the run fail. */
const creatingFolder = (...deciding: readonly [string, string]): Script => ({
  hasNoHold: true,
  threads: [
    [
      { name: 'test flag', reads: 'flag' },
      { name: 'second mkdir', call: 'mkdir("/out") = EEXIST', writes: '/out' },
      { name: 'leave' },
    ],
    [
      { name: 'first mkdir', call: 'mkdir("/out")', writes: '/out' },
      { name: 'set flag', writes: 'flag' },
      { name: 'end' },
    ],
  ],
  outcome: ({ isBefore }) => (isBefore(...deciding) ? 'failed' : 'passed'),
});

const timerOf = (duration: number): TimerRecord => ({
  number: 7,
  actor: { pid: 1, thread: 2 },
  time: 0,
  duration,
});
const isLengthened = ({ order }: ScriptedRun): boolean => order.lengthens !== undefined;
/** The search for timing replaces the hold by a pause that does not wait for other threads. */
const isDelayed = ({ order }: ScriptedRun): boolean => order.pauses?.[0]?.quiet === 0;

/** The run fails unless its timer is longer. */
const TIMEOUT: Script = {
  ...UNRELATED,
  timers: [timerOf(3)],
  outcome: (run) => (isLengthened(run) ? 'passed' : 'failed'),
};
/** A longer timer removes the failure, but so do a plain delay and the other order. */
const withTimer = (script: Script, duration: number): Script => ({
  ...except(script, (run) => isLengthened(run) || isDelayed(run), 'passed'),
  // Another thread owns the timer, or its hold would itself be a delay.
  timers: [timerOf(duration)],
});

const REFUSED: Readonly<Record<Refusal, readonly Script[]>> = {
  'a run did not reach its end': [
    except(SHARED, inFailingOrder(4), 'unknown'),
    except(SHARED, inPassingOrder(4), 'unknown'),
    except(UNRELATED, hasLaterPause, 'unknown'),
  ],
  'too few schedules fail': [
    except(SHARED, inFailingOrder(2, 3, 4), 'passed'),
    except(SHARED, inFailingOrder(2, 3, 4), 'undecided'),
    except(UNRELATED, inFailingOrder(4), 'passed'),
    except(TIMEOUT, ({ schedule }) => schedule === 2 || schedule === 3, 'passed'),
  ],
  'too many schedules fail after the change': [
    except(SHARED, inPassingOrder(2, 3, 4), 'failed'),
    except(except(SHARED, inFailingOrder(1, 2), 'passed'), inPassingOrder(4), 'failed'),
    except(UNRELATED, inPassingOrder(4), 'failed'),
    except(TIMEOUT, ({ schedule }) => schedule === 2 || schedule === 3, 'failed'),
  ],
  'the failure stays after the first pause': [{ ...SHARED, outcome: () => 'failed' }],
  'no operation of another thread decides': [except(SHARED, ({ paused }) => paused.length === 2, 'passed')],
  'the failing order does not repeat': [
    except(SHARED, ({ paused, order }) => paused.length === 2 && order.listsFrom !== undefined, 'passed'),
  ],
  'the operations belong to one thread': [
    {
      ...SHARED,
      relist: (operations, { paused }) =>
        operations.map((one) => (paused.length === 2 ? { ...one, actor: { pid: 1, thread: 1 } } : one)),
    },
  ],
  'the operations do not use the suspected object': [creatingFolder('set flag', 'test flag')],
  'a third thread comes between the operations': [withThirdThread(UNRELATED, 'limit', 'late')],
  'the order only shifts a timer': [withTimer(SHARED, 3), withTimer(UNRELATED, 0.001)],
  'the failure needs only time to pass': [
    except(UNRELATED, hasLongHold, 'failed'),
    except(except(SHARED, hasLongHold, 'failed'), hasShortHold, 'passed'),
  ],
  'a later pause removes the failure too': [
    except(UNRELATED, hasLaterPause, 'passed'),
    except(UNRELATED, hasLaterPause, 'undecided'),
  ],
  'one operation is the expiry of a timer': [
    racing({ writes: 'channel', callee: 'time.sendTime' }, { reads: 'channel' }),
  ],
  'both operations are in libraries': [
    racing({ writes: 'heap', isInLibrary: true }, { reads: 'heap', isInLibrary: true }),
  ],
  'the order only selects the failing test': [
    except(racing({ isInLibrary: true }, {}), (run) => !isFailingOrder(run), 'undecided'),
  ],
  'the failure stays with a longer timer': [{ ...TIMEOUT, outcome: () => 'failed' }],
  'no single delay causes the failure': [except(TIMEOUT, isDelayed, 'passed')],
  'a longer timer only changes the failure': [except(TIMEOUT, isLengthened, 'undecided')],
};

test.each(
  Object.entries(REFUSED).flatMap(([reason, scripts]) =>
    scripts.map((script, index) => [reason, index + 1, script] as const),
  ),
)('no cause is reported if %s (case %i)', { tags: ['deep'] }, async (reason, _, script) => {
  const { cause, lack, refusals } = await search(script);
  expect(cause).toBeUndefined();
  expect(lack).toMatch(/^(unproved|every schedule)$/);
  expect(refusals).toContain(reason);
});

test('a race is reported with its two operations, their object and its proof', async () => {
  const step = (actor: string, action: string, name: string) => ({
    actor,
    action,
    stack: [{ function: name, address: name }],
    isSwapped: true,
  });
  expect((await search(SHARED)).cause).toEqual({
    kind: 'race',
    signature: 'test: lost update',
    object: 'balance',
    steps: [step('thread 2', 'writes balance', 'early'), step('thread 1', 'reads balance', 'late')],
    proof: { runs: 5, failed: 5, failedWithChange: 0, failedOtherwise: 0 },
  });
});

const otherwiseUndecided = (script: Script): Script =>
  except(script, (run) => !isFailingOrder(run), 'undecided');

test.each<[string, Script, Partial<Proof>?]>([
  ['three of five schedules fail', except(SHARED, inFailingOrder(3, 4), 'passed'), { failed: 3 }],
  ['two schedules still fail', except(SHARED, inPassingOrder(3, 4), 'failed'), { failedWithChange: 2 }],
  ['unrelated operations decide every schedule', UNRELATED],
  ['a later pause also helps, but the object is shared', except(SHARED, hasLaterPause, 'passed')],
  ['both orders fail with the long hold, but the object is shared', except(SHARED, hasLongHold, 'failed')],
  ['a third thread uses the shared object too', withThirdThread(SHARED, 'balance', 'late')],
  ['a third thread uses another object', withThirdThread(UNRELATED, 'total', 'late')],
  ['a third thread comes after both', withThirdThread(UNRELATED, 'limit', 'leave')],
  ['a thread meets another after its timer has expired', withTimer(SHARED, 0.001)],
  ['one operation is in a library', racing({ isInLibrary: true }, {})],
  ['the other order fails otherwise, in own code', otherwiseUndecided(UNRELATED), { failedOtherwise: 5 }],
  [
    'the other order fails otherwise, on a shared object',
    otherwiseUndecided(racing({ writes: 'heap', isInLibrary: true }, { reads: 'heap' })),
  ],
])('a race is reported if %s', async (_, script, proof = {}) => {
  const { cause } = await search(script);
  expect(cause).toMatchObject({ kind: 'race', proof });
  const swapped = cause?.kind === 'race' ? cause.steps.filter(({ isSwapped }) => isSwapped) : [];
  expect(swapped.map(({ actor }) => actor)).toEqual(['thread 2', 'thread 1']);
  expect(swapped[1]!.stack[0]!.function).toBe('late');
});

test('a lost wakeup is shown with its signal and its wait, because the order of the flag alone is harmless', async () => {
  const calling = (callee: string, writes: string): ScriptedOperation => ({ name: callee, callee, writes });
  const { cause } = await search({
    ...SHARED,
    threads: [
      [
        { name: 'late', writes: 'done' },
        calling('pthread_cond_signal', 'changed'),
        calling('pthread_mutex_unlock', 'mutex'),
      ],
      [
        { name: 'early', reads: 'done' },
        calling('pthread_mutex_lock', 'mutex'),
        calling('pthread_cond_wait', 'changed'),
      ],
    ],
    // Another hold keeps the waiting thread back after it has read the flag.
    relist(operations, run) {
      const isWaiting = ({ actor, kind }: Operation): boolean => actor.thread === 2 && kind === 'call';
      return run.paused.length < 2
        ? operations
        : operations.toSorted((a, b) => Number(isWaiting(a)) - Number(isWaiting(b)));
    },
  });
  expect(cause?.kind === 'race' && cause.steps.map(({ action }) => action)).toEqual([
    'reads done',
    'writes done',
    'calls pthread_cond_signal on changed',
    'calls pthread_cond_wait on changed',
  ]);
});

test('a race between two file calls needs no hold', async () => {
  expect((await search(creatingFolder('first mkdir', 'second mkdir'))).cause).toMatchObject({
    object: '/out',
    steps: [{ action: 'calls mkdir("/out")' }, { action: 'calls mkdir("/out") = EEXIST' }],
  });
});

test.each<[string, boolean, (run: ScriptedRun) => boolean]>([
  ['in the failing order', true, isFailingOrder],
  ['in three schedules of the failing order', true, inFailingOrder(0, 1, 2)],
  ['in only two of them', false, inFailingOrder(0, 1)],
  ['in both orders', false, () => true],
])('another finding that occurs %s shares the cause: %s', async (_, isShared, hasOtherFinding) => {
  const { cause } = await search({ ...SHARED, hasOtherFinding });
  expect(cause!.proof.alsoRemoves).toEqual(isShared ? ['test: bad total'] : undefined);
});

test.each<[string, Script, Partial<Proof>]>([
  ['every schedule agrees', TIMEOUT, { runs: 4, failed: 4, failedWithChange: 0 }],
  ['one schedule passes anyway', except(TIMEOUT, ({ schedule }) => schedule === 3, 'passed'), { failed: 3 }],
  [
    'the other finding of the run remains',
    { ...except(TIMEOUT, isLengthened, 'undecided'), hasOtherFinding: () => true },
    { failedOtherwise: 4 },
  ],
])('a timer is reported if %s', async (_, script, proof) => {
  expect((await search(script)).cause).toMatchObject({
    kind: 'timing',
    timer: { actor: 'thread 2', duration: 3 },
    late: { actor: 'thread 1' },
    proof,
  });
});

test.each([
  { checker: 'stall', kind: 'timeout', summary: 'no progress' },
  { ...FINDING, summary: 'fatal error: all goroutines are asleep - deadlock!' },
  { ...FINDING, summary: 'panic: test timed out after 10m0s' },
])('a timer never excuses the hang $summary', async (finding) => {
  expect((await search({ ...TIMEOUT, finding })).cause).toBeUndefined();
});

test('a search for timing alone reports no race', async () => {
  expect(await search(SHARED, { isTimingOnly: true })).toMatchObject({ lack: 'unproved' });
});

test('a proof stops at the run that refutes it', async () => {
  const refutedAt = async (schedule: number) =>
    (await search(except(UNRELATED, inFailingOrder(schedule), 'passed'))).runs;
  expect(await refutedAt(1)).toBeLessThan(await refutedAt(4));
});

test('slow runs are made on several cores, and give the same cause', async () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 1000));
  onTestFinished(() => clock.mockRestore());
  const [held, overtaking] = SHARED.threads;
  const prelude = Array.from({ length: 100 }, (_, nth) => ({ name: `prelude ${nth}` }));
  const script: Script = { ...SHARED, threads: [held, [...prelude, ...overtaking]] };
  const alone = await search(script);
  const together = await search(script, { jobs: 4 });
  expect(alone.cause).toBeDefined();
  expect(together.cause).toEqual(alone.cause);
  // Some runs were started early, and not needed.
  expect(together.runs).toBeGreaterThan(alone.runs);
});

test('a search without time, or with an error, says so instead of reporting a cause', async () => {
  expect(await search(SHARED, { deadline: 0 })).toMatchObject({ lack: 'unfinished', runs: 0 });
  const outcome = (): never => {
    throw new Error('no space left');
  };
  expect(await search({ ...SHARED, outcome })).toMatchObject({ lack: 'error', error: 'no space left' });
});

test('a race is found although the run fails only between two neighboring operations of the late thread', async () => {
  const filler = (prefix: string): ScriptedOperation[] =>
    Array.from({ length: 9 }, (_, index) => ({ name: `${prefix} ${index}` }));
  const { cause, refusals } = await search({
    threads: [
      [
        ...filler('before'),
        { name: 'check', reads: 'balance' },
        { name: 'late', writes: 'balance' },
        ...filler('after'),
        ...filler('last'),
      ],
      SHARED.threads[1],
    ],
    outcome: (run) =>
      isFailingOrder(run) && (run.paused.length < 2 || run.isBefore('check', 'early')) ? 'failed' : 'passed',
  });
  expect(refusals).toEqual([]);
  expect(cause).toMatchObject({ kind: 'race', object: 'balance' });
});

test('no run follows the replay of a seed if that has used up the budget', async () => {
  const experiment = vi.fn(async () => ({ isExact: () => true }) as never);
  const recording = { ...scriptedRecording(SHARED), folder: '/missing', experiment };
  const { signal } = new AbortController();
  expect(await causeOf(recording, FINDING, { budget: 0, signal })).toBeUndefined();
  expect(experiment).toHaveBeenCalledOnce();
});

test.each([
  [{}, 1],
  [{ listsFrom: 0 }, 2],
  [{ listsCalls: true }, 2],
] as const)(
  'asking twice for the trial %j costs %i runs, because only short results are kept',
  async (trial, runs) => {
    const onRun = vi.fn();
    const trials = new Trials(scriptedRecording(SHARED), FINDING, [HOLD], {
      deadline: Infinity,
      signal: new AbortController().signal,
      onRun,
    });
    await trials.run(trial);
    await trials.run(trial);
    expect(onRun).toHaveBeenCalledTimes(runs);
  },
);
