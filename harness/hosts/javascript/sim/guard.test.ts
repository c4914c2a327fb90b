/** Tests that every nondeterministic API that node code could use ends the simulation. */
import { setFlagsFromString } from 'node:v8';
import { expect, test, vi } from 'vitest';
import type { Env, Node, System } from '../../../../systems/contract.ts';
import { runAsNode, NondeterminismError } from './guard.ts';
import { SimHost } from './index.ts';
import { HEALTHY_SETTINGS } from './settings.ts';

const forbiddenCalls: readonly [what: string, code: () => unknown][] = [
  ['Date.now', () => Date.now()],
  ['new Date', () => new Date()],
  ['performance.now', () => performance.now()],
  ['process.hrtime', () => process.hrtime()],
  ['process.hrtime.bigint', () => process.hrtime.bigint()],
  ['Math.random', () => Math.random()],
  ['crypto.getRandomValues', () => crypto.getRandomValues(new Uint8Array(1))],
  ['crypto.randomUUID', () => crypto.randomUUID()],
  ['setTimeout', () => setTimeout(() => undefined, 0)],
  ['setInterval', () => setInterval(() => undefined, 1000)],
  ['setImmediate', () => setImmediate(() => undefined)],
  ['queueMicrotask', () => queueMicrotask(() => undefined)],
  ['process.nextTick', () => process.nextTick(() => undefined)],
  ['fetch', () => fetch('http://127.0.0.1:9')],
  ['a promise of its own', () => void Promise.resolve().then(() => undefined)],
  ['an async handler', async () => undefined],
];

test.each(forbiddenCalls)('node code that uses %s throws a NondeterminismError', (_, code) => {
  expect(() => runAsNode('n1', code, undefined)).toThrow(NondeterminismError);
});

test.each(forbiddenCalls.slice(0, -1))(
  'the use of %s is reported even if the node catches the error',
  (_, code) => {
    const deaf = (): void => {
      try {
        void code();
      } catch {
        // the node swallows the error
      }
    };
    expect(() => runAsNode('n1', deaf, undefined)).toThrow(NondeterminismError);
  },
);

test("the simulator's determinism guard still covers a global function after it is replaced or restored", () => {
  runAsNode('n1', () => undefined, undefined);
  const found = process.nextTick;
  const other = ((): void => undefined) as typeof process.nextTick;
  process.nextTick = other;
  expect(process.nextTick).toBe(other);
  expect(() => runAsNode('n1', () => process.nextTick(() => undefined), undefined)).toThrow(
    NondeterminismError,
  );
  process.nextTick = found;
  expect(process.nextTick).toBe(found);
  expect(() => runAsNode('n1', () => process.nextTick(() => undefined), undefined)).toThrow(
    NondeterminismError,
  );
});

test("the simulator's determinism guard leaves globals working normally outside node code", () => {
  runAsNode('n1', () => undefined, undefined);
  expect(Date.now()).toBeGreaterThan(1e12);
  expect(new Date(5).getTime()).toBe(5);
  expect(new Date()).toBeInstanceOf(Date);
  expect(Math.random()).toBeLessThan(1);
  let within: number | undefined;
  runAsNode('n1', (ms: number) => (within = new Date(ms).getTime()), 5);
  expect(within).toBe(5);
});

test('fake timers after a simulation leave the real clock running when they are removed', () => {
  runAsNode('n1', () => undefined, undefined);
  vi.useFakeTimers({ now: 5 });
  const faked = Date.now();
  vi.useRealTimers();
  expect(faked).toBe(5);
  expect(Date.now()).toBeGreaterThan(1e12);
  expect(() => runAsNode('n1', () => Date.now(), undefined)).toThrow(NondeterminismError);
});

/** Returns a system whose node calls `escape` in its first handler. */
function systemCalling(escape: (env: Env) => void): System {
  const node = (env: Env): Node => ({
    onStart: () => escape(env),
    onMessage: () => undefined,
    onTimer: () => undefined,
    onRequest: () => undefined,
    onDisk: () => undefined,
    status: () => ({ role: 'x', term: 0, leader: null, logEnd: 0, commit: 0, applied: 0 }),
  });
  return { createNode: node } as unknown as System;
}

function startHost(escape: (env: Env) => void): SimHost {
  const host = new SimHost({
    system: systemCalling(escape),
    config: { bugs: [], options: {} },
    nodes: ['n1'],
    settings: HEALTHY_SETTINGS,
    seeds: { network: 1, disks: 1, nodes: 1 },
    onEvent: () => undefined,
  });
  host.start();
  return host;
}

test('a node that reads the real clock ends the run and is not reported as crashed', () => {
  expect(() => startHost(() => void Date.now())).toThrow(/n1 used Date\.now\(\).*env\.now\(\)/);
});

test("using a simulated node's `env` outside of a handler ends the run with an error", () => {
  let leakedEnv: Env | undefined;
  startHost((env) => (leakedEnv = env));
  expect(() => leakedEnv!.setTimer(5)).toThrow(/outside of a handler/);
  expect(() => leakedEnv!.random('x')).toThrow(/outside of a handler/);
});

test("a simulated node that throws is reported as exited, with only the error's name and message as the reason", () => {
  const ends: string[] = [];
  const host = new SimHost({
    system: systemCalling(() => {
      throw new TypeError('its own fault');
    }),
    config: { bugs: [], options: {} },
    nodes: ['n1'],
    settings: HEALTHY_SETTINGS,
    seeds: { network: 1, disks: 1, nodes: 1 },
    onEvent: ({ state, reason }) => ends.push(`${state}: ${reason}`),
  });
  host.start();
  expect(ends).toEqual(['exited: TypeError: its own fault']);
  expect(host.state('n1')).toBe('exited');
});

test("the simulator's own code may use timers while it handles the exit of a node", () => {
  const system: System = {
    name: 'ends-itself',
    about: '',
    roles: ['only'],
    leaderRole: 'only',
    nodes: { default: 1, min: 1, max: 1 },
    operations: [],
    bugs: {},
    options: {},
    createNode: (env: Env): Node => ({
      onStart: () => env.halt('it may'),
      onMessage: () => undefined,
      onTimer: () => undefined,
      onRequest: () => undefined,
      onDisk: () => undefined,
      status: () => ({ role: 'only', term: 0, leader: null, logEnd: 0, commit: 0, applied: 0 }),
    }),
    createClient: () => {
      throw new Error('this test needs no client');
    },
  };
  const reasons: string[] = [];
  const host = new SimHost({
    system,
    config: { bugs: [], options: {} },
    nodes: ['n1'],
    settings: HEALTHY_SETTINGS,
    seeds: { network: 1, disks: 1, nodes: 1 },
    onEvent: ({ reason }) => {
      clearTimeout(setTimeout(() => undefined, 0));
      reasons.push(reason);
    },
  });
  host.start();
  host.queue.run(1);
  expect(reasons).toEqual(['it may']);
});

test('a library that loads after a simulation finds the original promise methods', async () => {
  runAsNode('n1', () => undefined, undefined);
  const originalThen = Object.getOwnPropertyDescriptor(Promise.prototype, 'then')!
    .value as typeof Promise.prototype.then;
  expect(await originalThen.call(Promise.resolve(3), (value: unknown) => value)).toBe(3);
});

test("the determinism guard keeps V8's fast property access for Math", () => {
  runAsNode('n1', () => undefined, undefined);
  setFlagsFromString('--allow-natives-syntax');
  const isQuick = new Function('object', 'return %HasFastProperties(object)') as (object: object) => boolean;
  setFlagsFromString('--no-allow-natives-syntax');
  expect(isQuick(Math)).toBe(true);
});
