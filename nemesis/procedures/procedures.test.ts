import { expect, test, vi } from 'vitest';
import { Refused } from '../../systems/define/errors.ts';
import type { Timing } from '../entry.ts';
import type { NemesisEntry } from '../faults/index.ts';
import type { Moment } from '../moments/moment.ts';
import { runNemesis, runSchedule } from '../nemesis.ts';
import { clockTiming, fixedSpan, NemesisFixture, pauseNodeEntry } from '../testing/scene.ts';
import type { Procedure } from './contract.ts';
import type { ProcedureSupport } from './support.ts';

const MODULE = '/plans/swap.mjs';
const STALL_LIMIT = 5000;
const ONCE = clockTiming(100_000, 0, 100);

const entry = (timing: Timing): NemesisEntry => ({ fault: 'procedure', module: MODULE, timing });
const atStep = (moment: Partial<Moment>): Timing => ({
  kind: 'moment',
  moment: { when: 'before', operation: 'step', ...moment },
  every: fixedSpan(100_000),
  for: fixedSpan(50),
});

function scene(run: Procedure, time = 1000) {
  const fixture = new NemesisFixture(time, 3);
  const act = vi.fn(async (node: string, action: string) => {
    if (action === 'broken') throw new Error('status 500');
    return `${action} with ${node} ${fixture.host.state(node)}`;
  });
  Object.assign(fixture.host, { act });
  const procedures: ProcedureSupport = {
    stallLimit: STALL_LIMIT,
    seed: 1,
    abortSignal: fixture.abort.signal,
    modules: new Map([
      [
        MODULE,
        {
          run,
          parseFault: (fields) => ({
            entry: pauseNodeEntry((fields as { target: string }).target, ONCE),
            duration: Infinity,
          }),
          parseDuration: Number,
          checkAction: (action) => {
            if (action === 'misspelt') throw new Error('unknown action');
          },
          placeOf: () => 'swap.mjs:1',
        },
      ],
    ]),
  };
  const context = { ...fixture.context, procedures };
  return {
    fixture,
    act,
    context,
    run: (...entries: NemesisEntry[]) => fixture.clock.run(runNemesis({ ...context, entries, seed: 1 })),
    failure: () => fixture.recordsOf('info', 'procedure.stop')[0],
    starts: () => fixture.recordsOf('ok', 'procedure.start').map(({ at }) => at),
  };
}

test('an action gets its values, and gives its answer or rejects', async () => {
  const seen: unknown[] = [];
  const { run, act, failure } = scene(async (tools) => {
    seen.push(await tools.act('follow', 'n1', { primary: 'n2' }));
    seen.push(await tools.act('broken', 'n2').catch(String));
  });
  await run(entry(ONCE));
  expect(act.mock.calls[0]).toEqual(['n1', 'follow', { primary: 'n2' }]);
  expect(seen).toEqual(['follow with n1 up', 'Error: broken on n2 failed: status 500']);
  expect(failure()).toBeUndefined();
});

test('a procedure that throws has its faults undone, and does not start again', async () => {
  const { run, fixture, failure } = scene(async ({ inject }) => {
    await inject({ fault: 'pause', target: 'n2' });
    throw new TypeError('oops');
  });
  expect(await run(entry(clockTiming(100, 0)))).toHaveLength(1);
  expect(failure()?.error).toBe('the procedure swap threw TypeError: oops (swap.mjs:1)');
  expect(fixture.recordsOf('ok', 'pause.stop')[0]!.at).toBeLessThanOrEqual(failure()!.at);
  fixture.expectHealed();
});

test('a wrong argument ends a procedure even if it catches errors', async () => {
  const { run, failure } = scene(({ act }) => act('misspelt', 'n1').catch(() => {}));
  await run(entry(ONCE));
  expect(failure()?.error).toContain('called `act` wrongly: unknown action');
});

test('the starts that fall into a run are dropped', async () => {
  const { run, starts } = scene(({ sleep }) => sleep(250));
  await run(entry(clockTiming(100, 0)));
  expect(starts()).toEqual([100, 400, 700]);
});

test('scheduled runs of one module take turns', async () => {
  const { fixture, context, starts } = scene(({ sleep }) => sleep(250));
  const effect = { fault: 'procedure', about: 'swap', module: MODULE } as const;
  const schedule = [100, 200].map((at, lane) => ({ lane, at, until: at, effect }));
  await fixture.clock.run(runSchedule({ ...context, schedule }));
  expect(starts()).toEqual([100, 350]);
});

test('after the end of the run, other faults heal and a procedure may finish with its own', async () => {
  const states: string[] = [];
  const { run, fixture, failure } = scene(async ({ inject, sleep }) => {
    await inject({ fault: 'pause', target: 'n1' });
    await sleep(3000);
    states.push(fixture.host.state('n1'), fixture.host.state('n2'));
  });
  await run(entry(ONCE), pauseNodeEntry('n2', { kind: 'always' }));
  expect([states, failure()]).toEqual([['paused', 'up'], undefined]);
  fixture.expectHealed();
});

test('a procedure that polls for ever is given up after the stall limit', async () => {
  const { run, fixture, failure } = scene(async ({ status }) => {
    for (;;) await status('n1');
  });
  await run(entry(ONCE));
  expect(failure()).toMatchObject({
    at: 1000 + STALL_LIMIT,
    error: expect.stringContaining('had not ended 5 s after'),
  });
  expect(fixture.host.activeFaults()).toEqual([]);
});

test('an aborted run does not wait for its procedure', async () => {
  const { run, fixture, failure } = scene(async ({ inject, sleep }) => {
    await inject({ fault: 'pause', target: 'n1' });
    fixture.abort.abort();
    await sleep(3000);
  });
  await run(entry(ONCE));
  expect([fixture.clock.now() < 1000, failure()]).toEqual([true, undefined]);
  fixture.expectHealed();
});

test.each([
  ['before', ['first with n1 up', 'second with n2 paused', 'third with n2 paused']],
  ['after', ['first with n1 up', 'second with n2 up', 'third with n2 paused']],
] as const)('a procedure waits %s a step until the fault there is active', async (when, expected) => {
  const answers: unknown[] = [];
  const { run } = scene(async ({ act }) => {
    answers.push(await act('first', 'n1'), await act('second', 'n2'), await act('third', 'n2'));
  });
  await run(entry(ONCE), { fault: 'pause', target: 'trigger', timing: atStep({ when, name: 'second' }) });
  expect(answers).toEqual(expected);
});

test('a replay of the schedule gives a procedure the same random numbers, and its faults belong to it', async () => {
  const numbers: number[] = [];
  const procedure: Procedure = async ({ random, inject }) => {
    numbers.push(random());
    await inject({ fault: 'pause', target: 'n1' });
  };
  const schedule = await scene(procedure).run(entry(clockTiming(400, 0)));
  const { fixture, context } = scene(procedure);
  await fixture.clock.run(runSchedule({ ...context, schedule }));
  expect(numbers.slice(2)).toEqual(numbers.slice(0, 2));
  expect(numbers[0]).not.toBe(numbers[1]);
  expect(fixture.recordsOf('ok', 'pause.start')).toMatchObject([
    { process: 'nemesis-0.1', value: { procedure: 'swap' } },
    { process: 'nemesis-0.1' },
  ]);
});

test.for<[string, Procedure, object]>([
  ['returns after a step', ({ act }) => act('check', 'n1'), {}],
  ['returns before its first step', () => undefined, { gaveUp: 'returned before its first step' }],
  ['throws `Refused`', () => Promise.reject(new Refused('it lags')), { gaveUp: 'it lags (swap.mjs:1)' }],
])('a procedure that %s has an outcome, and no failure', async ([, procedure, evidence]) => {
  const { run, fixture } = scene(procedure);
  await run(entry(ONCE));
  expect(fixture.recordsOf('ok', 'procedure.stop')[0]?.value).toHaveProperty('evidence', evidence);
});
