import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { Kind } from '../../../../systems/program.ts';
import { exited, withOutput, type ProcessEnd } from '../../process-end.ts';
import { Supervisor, type SupervisedNode } from './supervisor.ts';

const EXIT = exited(1, null);
const PANIC = withOutput(exited(2, null), ['panic: nil map', 'goroutine 1 [running]:']);
const LINKS = [{ from: 'db', to: 'app' }];

let now = 0;
beforeEach(() => void vi.spyOn(performance, 'now').mockImplementation(() => now));
afterEach(() => void vi.restoreAllMocks());

function setUp(appKind: Partial<Kind>) {
  const node = (id: string): { -readonly [Field in keyof SupervisedNode]: SupervisedNode[Field] } => ({
    id,
    kind: id,
    program: id === 'app' ? appKind : {},
    state: 'up',
    isReady: id !== 'app',
    hasHeldProcess: false,
  });
  const db = node('db');
  const app = node('app');
  const other = node('other');
  const supervisor = new Supervisor({
    kinds: { db: {} as Kind, app: appKind as Kind, other: {} as Kind },
    jobs: {},
    nodes: () => [db, app, other],
    probe: async () => undefined,
    onWaiting: () => undefined,
    onRestarted: () => undefined,
    signal: AbortSignal.abort(),
  });
  const start = () => {
    const policy = supervisor.supervise(app)!;
    return { ...policy, isRestartedAfter: (end: ProcessEnd): boolean => policy.onExit(end) === undefined };
  };
  const cutBriefly = (links = LINKS): void => {
    supervisor.noteLinks(links, true);
    supervisor.noteLinks(links, false);
  };
  return { db, app, other, supervisor, start, cutBriefly };
}

describe('without `restart`', () => {
  test.each([{ after: ['db'] }, { afterStart: ['db'] }])(
    'with %o, only the start with the database is judged',
    async (kind) => {
      const { db, start } = setUp(kind);
      Object.assign(db, { state: 'down', isReady: false });
      const policy = start();
      expect(policy.isRestartedAfter(exited(null, 'SIGSEGV'))).toBe(false);
      expect(policy.isRestartedAfter(EXIT)).toBe(true);
      db.state = 'up';
      expect(await policy.mayStart()).toBe(false);
      db.isReady = true;
      expect(await policy.mayStart()).toBe(true);
      policy.onStarted();
      expect(policy.isRestartedAfter(EXIT)).toBe(false);
    },
  );

  test.each([false, true])(
    'a cut that has healed excuses an exit unless the node was ready: %s',
    (isReady) => {
      const { app, supervisor, start, cutBriefly } = setUp({ after: ['db'] });
      const policy = start();
      app.isReady = isReady;
      cutBriefly();
      expect(policy.isRestartedAfter(EXIT)).toBe(!isReady);
      expect(supervisor.wasServing('app')).toBe(isReady);
    },
  );

  test('neither a node that it does not need nor a cut between other nodes excuses an exit', () => {
    const { other, start, cutBriefly } = setUp({ after: ['db'] });
    other.state = 'down';
    const policy = start();
    cutBriefly([{ from: 'db', to: 'other' }]);
    expect(policy.isRestartedAfter(EXIT)).toBe(false);
  });

  test.each([
    [499, true],
    [500, false],
  ])('without a readiness check, a cut after %i ms excuses an exit: %s', (ms, isExcused) => {
    const { start, cutBriefly } = setUp({ after: ['db'], lacksReadyCheck: true });
    const policy = start();
    now += ms;
    cutBriefly();
    expect(policy.isRestartedAfter(EXIT)).toBe(isExcused);
  });

  test.each([
    [29_999, true],
    [30_000, false],
  ])('a database that has run unready for %i ms excuses the next start: %s', (ms, isExcused) => {
    const { db, start } = setUp({ after: ['db'] });
    db.isReady = false;
    const policy = start();
    now += ms;
    policy.onStarted();
    expect(policy.isRestartedAfter(EXIT)).toBe(isExcused);
  });

  test.each([
    ['after', 29_999, true],
    ['after', 30_000, false],
    ['before', 1, false],
  ])(
    'a database without a readiness check that started %s the system was up, %i ms ago, excuses an exit: %s',
    (order, ms, isExcused) => {
      const { db, supervisor, start } = setUp({ after: ['db'] });
      db.program = { lacksReadyCheck: true };
      const steps = [() => supervisor.noteUp(), () => supervisor.supervise(db)];
      for (const step of order === 'after' ? steps : steps.toReversed()) {
        now++;
        step();
      }
      now += ms;
      expect(start().isRestartedAfter(EXIT)).toBe(isExcused);
    },
  );

  test('a node that needs no other is never started again', () => {
    const { app, supervisor } = setUp({});
    expect(supervisor.supervise(app)).toBeUndefined();
  });
});

describe('with `restart`', () => {
  test.each([
    ['always', exited(0, null), true],
    ['unless-stopped', EXIT, true],
    ['always', exited(null, 'SIGKILL'), true],
    ['always', exited(null, 'SIGSEGV'), false],
    ['always', PANIC, false],
    ['on-failure', EXIT, true],
    ['on-failure', exited(0, null), false],
    ['no', EXIT, false],
  ])('%s starts the node again after %j: %s', (restart, end, isRestarted) => {
    expect(setUp({ restart }).start().isRestartedAfter(end)).toBe(isRestarted);
  });

  test('`no` also holds for a start without the database', () => {
    const { db, start } = setUp({ after: ['db'], restart: 'no' });
    db.state = 'down';
    expect(start().isRestartedAfter(EXIT)).toBe(false);
  });

  test('`on-failure:2` allows two restarts', () => {
    const policy = setUp({ restart: 'on-failure:2' }).start();
    expect([1, 2, 3].map(() => policy.isRestartedAfter(EXIT))).toEqual([true, true, false]);
  });

  test.each([
    [29_999, true],
    [30_000, false],
  ])('a panic %i ms after the database was away is answered with a restart: %s', (ms, isRestarted) => {
    const { app, start, cutBriefly } = setUp({ restart: 'always' });
    const policy = start();
    app.isReady = true;
    cutBriefly();
    now += ms;
    expect(policy.isRestartedAfter(PANIC)).toBe(isRestarted);
  });

  test.each([
    ['at the start', 9999, 5],
    ['at the start', 10_000, undefined],
    ['under load', 1, undefined],
    ['after the load', 1, 5],
  ])('%s, a node that always exits after %i ms is given up after %s starts', async (phase, ms, starts) => {
    const { supervisor, start } = setUp({ restart: 'always' });
    const policy = start();
    if (phase !== 'at the start') supervisor.noteUp();
    if (phase === 'after the load') await supervisor.awaitSteadyNodes();
    const ends = Array.from({ length: 5 }, () => {
      policy.onStarted();
      now += ms;
      return policy.onExit(EXIT)?.ending.shortRuns;
    });
    expect(ends).toEqual([undefined, undefined, undefined, undefined, starts]);
  });
});

test.each([false, true])(
  '`restart` excuses an uncaught exception only if the database was away: %s',
  (wasAway) => {
    const { start, cutBriefly } = setUp({ after: ['db'], restart: 'always' });
    const policy = start();
    if (wasAway) cutBriefly();

    const thrown = withOutput(EXIT, [
      'Error: no row',
      '    at save (/app/main.js:3:9)',
      '',
      'Node.js v20.19.0',
    ]);
    expect(policy.isRestartedAfter(thrown)).toBe(wasAway);
  },
);
