/**
 * Tests the outcome that the client reports for scripted responses: `fail` only if the operation certainly had no
 * effect, `info` in any doubt, and `done` is called once.
 */
import { describe, expect, test } from 'vitest';
import type { Answer, ClientEnv, Completion, Invocation, Json, Message } from '../contract.ts';
import { EventQueue } from '../../harness/hosts/sim/event-queue.ts';
import { VirtualTimeline } from '../../harness/hosts/sim/timeline.ts';
import { SessionClient } from './session-client.ts';

const service = { isRead: ({ f }: Invocation) => f === 'get', answering: ['get'], attemptTimeout: 100 };
const SILENCE = 'silence';
const NOT_SENT = 'not sent';
/** The responses to consecutive requests. The last one repeats forever. */
type Script = readonly Json[];

const NOBODY = { refused: 'not-leader', leader: null };
const SESSION = { ok: 7 };
const DONE = { ok: null };

function play(script: Script, invocation: Invocation = { f: 'append', key: 'x', value: 'a' }) {
  const queue = new EventQueue();
  const timeline = new VirtualTimeline(queue);
  const asked: { node: string; body: Message }[] = [];
  const env: ClientEnv = {
    nodes: ['n1', 'n2', 'n3'],
    now: () => timeline.now(),
    after: (delay, fire) => timeline.after(delay, fire),
    random: () => 0,
    request: (node, body, timeout, done: (answer: Answer) => void) => {
      const answer = script[Math.min(asked.length, script.length - 1)]!;
      asked.push({ node, body });
      if (answer === SILENCE) timeline.after(timeout, () => done({ kind: 'no-answer', why: 'timeout' }));
      else if (answer === NOT_SENT) timeline.after(1, () => done({ kind: 'not-sent' }));
      else timeline.after(1, () => done({ kind: 'reply', body: answer }));
    },
  };
  const completions: Completion[] = [];
  const client = new SessionClient(env, { ...service, nodes: env.nodes });
  client.invoke(invocation, 450, (completion) => completions.push(completion));
  queue.run(2000);
  expect(completions).toHaveLength(1);
  return { completion: completions[0]!, asked, again: () => client };
}

describe.each<[string, Script, Completion]>([
  ['answered', [SESSION, DONE], { type: 'ok', node: 'n1' }],
  [
    'a request answered after a redirect',
    [{ refused: 'not-leader', leader: 'n3' }, SESSION, DONE],
    { type: 'ok', node: 'n3' },
  ],
  ['a request answered only on retry', [SESSION, SILENCE, DONE], { type: 'ok', node: 'n2' }],
  ['no node leads', [SESSION, NOBODY], { type: 'fail', error: 'no-leader' }],
  ['no node can be reached', [NOT_SENT], { type: 'fail', error: 'unreachable' }],
  ['the registration is never answered', [SILENCE], { type: 'fail', error: 'timeout' }],
  [
    'a registration whose leader was deposed',
    [{ unknown: 'lost-leadership' }, SESSION, DONE],
    { type: 'ok', node: 'n2' },
  ],
  ['never answered', [SESSION, SILENCE], { type: 'info', error: 'timeout' }],
  [
    'a timeout followed by a definite rejection',
    [SESSION, SILENCE, NOBODY],
    { type: 'info', error: 'timeout' },
  ],
  [
    'a request whose leader was deposed',
    [SESSION, { unknown: 'lost-leadership' }, NOBODY],
    { type: 'info', error: 'timeout' },
  ],
  ['overloaded all the time', [SESSION, { refused: 'overloaded' }], { type: 'fail', error: 'overloaded' }],
  ['overloaded once', [SESSION, { refused: 'overloaded' }, DONE], { type: 'ok', node: 'n1' }],
  [
    'an expired session',
    [SESSION, { refused: 'session-expired' }, { ok: 9 }, DONE],
    { type: 'ok', node: 'n1' },
  ],
  [
    'a session that expired after an attempt of unknown outcome',
    [SESSION, SILENCE, { refused: 'session-expired' }],
    { type: 'info', error: 'session-expired', node: 'n2' },
  ],
  ['a malformed response', [SESSION, 'what?'], { type: 'info', error: 'timeout' }],
  [
    'a value rejected as too large',
    [SESSION, { refused: 'value-too-large' }],
    { type: 'fail', error: 'value-too-large', node: 'n1' },
  ],
  [
    'a request rejected as malformed',
    [SESSION, { refused: 'bad-request', why: 'it is' }],
    { type: 'fail', error: 'bad-request', node: 'n1' },
  ],
])('%s', (_, script, completion) => {
  test(`the client reports the outcome ${completion.type}`, () => {
    expect(play(script).completion).toEqual(completion);
  });
});

test('a retry sends an identical request', () => {
  const { asked } = play([SESSION, SILENCE, SILENCE, DONE]);
  const body = { f: 'append', session: 7, seq: 1, key: 'x', value: 'a' };
  expect(asked).toEqual([
    { node: 'n1', body: { f: 'register' } },
    { node: 'n1', body },
    { node: 'n2', body },
    { node: 'n3', body },
  ]);
});

test('a read needs no session and returns the value that it found', () => {
  const { completion, asked } = play([{ ok: 'a' }], { f: 'get', key: 'x' });
  expect(asked).toEqual([{ node: 'n1', body: { f: 'get', key: 'x' } }]);
  expect(completion).toEqual({ type: 'ok', value: 'a', node: 'n1' });
});

test('a cas that found another value is a mismatch, even after an attempt of unknown outcome', () => {
  const cas = { f: 'cas', key: 'x', value: ['a', 'b'] };
  expect(play([SESSION, SILENCE, { mismatch: true }], cas).completion).toEqual({
    type: 'fail',
    error: 'mismatch',
    node: 'n2',
  });
});

test('the client backs off if two nodes redirect to each other', () => {
  const { completion, asked } = play([
    ...Array.from({ length: 200 }, (_, at) => ({
      refused: 'not-leader',
      leader: at % 2 === 0 ? 'n2' : 'n1',
    })),
  ]);
  expect(completion).toEqual({ type: 'fail', error: 'no-leader' });
  // The client backs off: it sends three requests of 1 ms each and then waits at least 10 ms, for 450 ms.
  expect(asked.length).toBeLessThan(110);
});

test('closing the client completes each pending operation exactly once', () => {
  const queue = new EventQueue();
  const timeline = new VirtualTimeline(queue);
  const env: ClientEnv = {
    nodes: ['n1'],
    now: () => timeline.now(),
    after: (delay, fire) => timeline.after(delay, fire),
    random: () => 0,
    request: (_node, _body, timeout, done) =>
      void timeline.after(timeout, () => done({ kind: 'no-answer', why: 'timeout' })),
  };
  const completions: Completion[] = [];
  const client = new SessionClient(env, { ...service, nodes: env.nodes });
  client.invoke({ f: 'put', key: 'x', value: 'a' }, 1000, (completion) => completions.push(completion));
  client.close();
  queue.run(5000);
  expect(completions).toEqual([{ type: 'info', error: 'closed' }]);
});
