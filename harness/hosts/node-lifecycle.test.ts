import { expect, test } from 'vitest';
import { NodeLifecycle, type Incarnation } from './node-lifecycle.ts';

/** A node whose process exits when `exit` is called, and whose exit is reported only when `report` is called. */
function startNode() {
  const lifecycle = new NodeLifecycle<Incarnation>('n1', { onEnd: () => undefined });
  let hasExited = false;
  let report!: () => void;
  const exit = (): void => void (hasExited = true);
  lifecycle.start((_, ended) => ({
    gone: new Promise<void>((resolve) => (report = () => resolve(ended(undefined)))),
    observe: () => (hasExited ? 'ended' : 'running'),
    pause: async () => undefined,
    resume: async () => undefined,
    kill: exit,
  }));
  return { life: lifecycle, exit, report };
}

test('a node whose process ended without a fault counts as exited, even before the exit is reported', () => {
  const { life, exit } = startNode();
  exit();
  expect(life.state).toBe('exited');
});

test("a node's state is `down` while it is being killed", async () => {
  const { life, report } = startNode();
  const killed = life.kill();
  expect(life.state).toBe('down');
  report();
  await killed;
  expect(life.state).toBe('down');
});

test("a node's state is `down` as soon as its process exits after a shutdown signal", async () => {
  const { life, exit, report } = startNode();
  const states = await life.shutDown(async () => {
    const before = life.state;
    exit();
    const after = life.state;
    report();
    return [before, after];
  });
  expect(states).toEqual(['up', 'down']);
});
