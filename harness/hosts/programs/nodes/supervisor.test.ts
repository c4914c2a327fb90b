import { expect, test } from 'vitest';
import type { Kind } from '../../../../systems/program.ts';
import { Supervisor, type SupervisedNode } from './supervisor.ts';

const EXIT = 'it exited with code 1';
const LINKS = [{ from: 'db', to: 'app' }];

function setUp(appKind: Partial<Kind>) {
  const node = (id: string): { -readonly [Field in keyof SupervisedNode]: SupervisedNode[Field] } => ({
    id,
    kind: id,
    program: {},
    state: 'up',
    isReady: id === 'db',
    hasHeldProcess: false,
  });
  const db = node('db');
  const app = node('app');
  const supervisor = new Supervisor({
    kinds: { db: {} as Kind, app: appKind as Kind },
    jobs: {},
    nodes: () => [db, app],
    probe: async () => undefined,
    onWaiting: () => undefined,
    onRestarted: () => undefined,
    signal: AbortSignal.abort(),
  });
  return { db, app, supervisor };
}

test.each([{ after: ['db'] }, { afterStart: ['db'] }, { isSupervised: true }])(
  'with %o, only the start with the database is judged',
  async (kind) => {
    const { db, app, supervisor } = setUp(kind);
    Object.assign(db, { state: 'down', isReady: false });
    const policy = supervisor.supervise(app)!;
    expect(policy.allowsExit('it was killed by SIGSEGV')).toBe(false);
    expect(policy.allowsExit(EXIT)).toBe(true);
    db.state = 'up';
    expect(await policy.mayStart()).toBe(false);
    db.isReady = true;
    expect(await policy.mayStart()).toBe(true);
    policy.onStarted();
    expect(policy.allowsExit(EXIT)).toBe(false);
  },
);

test.each([false, true])('a cut that has healed excuses an exit unless the node was ready: %s', (isReady) => {
  const { app, supervisor } = setUp({ after: ['db'] });
  const policy = supervisor.supervise(app)!;
  app.isReady = isReady;
  supervisor.noteLinks(LINKS, true);
  supervisor.noteLinks(LINKS, false);
  expect(policy.allowsExit(EXIT)).toBe(!isReady);
  expect(supervisor.wasServing('app')).toBe(isReady);
});

test('a node that needs no other is never started again', () => {
  const { app, supervisor } = setUp({});
  expect(supervisor.supervise(app)).toBeUndefined();
});
