/**
 * Tests the outcome that the client reports for scripted responses: `fail` only if the operation certainly had no
 * effect, `info` in any doubt, and `done` is called once.
 */
import { describe, expect, test } from 'vitest';
import type { Answer, ClientEnv, Completion, Invocation, Json, Message } from '../contract.ts';
import { EventQueue } from '../../harness/hosts/javascript/sim/event-queue.ts';
import { VirtualTimeline } from '../../harness/hosts/javascript/sim/timeline.ts';
import { SessionClient } from './session-client.ts';

const service = {
  isRead: ({ f }: Invocation) => f === 'get',
  valueReturningFunctions: ['get'],
  attemptTimeout: 100,
};
const NO_RESPONSE = 'silence';
const NOT_SENT = 'not sent';
/** The responses to consecutive requests. The last one repeats forever. */
type Script = readonly Json[];

const NO_LEADER_RESPONSE = { refused: 'not-leader', leader: null };
const SESSION_RESPONSE = { ok: 7 };
const OK_RESPONSE = { ok: null };

function runScript(script: Script, invocation: Invocation = { f: 'append', key: 'x', value: 'a' }) {
  const queue = new EventQueue();
  const timeline = new VirtualTimeline(queue);
  const requests: { node: string; body: Message }[] = [];
  const env: ClientEnv = {
    nodes: ['n1', 'n2', 'n3'],
    now: () => timeline.now(),
    after: (delay, fire) => timeline.setTimer(delay, fire),
    random: () => 0,
    request: (node, body, timeout, done: (answer: Answer) => void) => {
      const answer = script[Math.min(requests.length, script.length - 1)]!;
      requests.push({ node, body });
      if (answer === NO_RESPONSE)
        timeline.setTimer(timeout, () => done({ kind: 'no-answer', why: 'timeout' }));
      else if (answer === NOT_SENT) timeline.setTimer(1, () => done({ kind: 'not-sent' }));
      else timeline.setTimer(1, () => done({ kind: 'reply', body: answer }));
    },
  };
  const completions: Completion[] = [];
  const client = new SessionClient(env, { ...service, nodes: env.nodes });
  client.invoke(invocation, 450, (completion) => completions.push(completion));
  queue.run(2000);
  expect(completions).toHaveLength(1);
  return { completion: completions[0]!, asked: requests, again: () => client };
}

describe.each<[string, Script, Completion]>([
  ['answered', [SESSION_RESPONSE, OK_RESPONSE], { type: 'ok', node: 'n1' }],
  [
    'a request answered after a redirect',
    [{ refused: 'not-leader', leader: 'n3' }, SESSION_RESPONSE, OK_RESPONSE],
    { type: 'ok', node: 'n3' },
  ],
  [
    'a request answered only on retry',
    [SESSION_RESPONSE, NO_RESPONSE, OK_RESPONSE],
    { type: 'ok', node: 'n2' },
  ],
  ['no node leads', [SESSION_RESPONSE, NO_LEADER_RESPONSE], { type: 'fail', error: 'no-leader' }],
  ['no node can be reached', [NOT_SENT], { type: 'fail', error: 'unreachable' }],
  ['the registration is never answered', [NO_RESPONSE], { type: 'fail', error: 'timeout' }],
  [
    'a registration whose leader was deposed',
    [{ unknown: 'lost-leadership' }, SESSION_RESPONSE, OK_RESPONSE],
    { type: 'ok', node: 'n2' },
  ],
  ['never answered', [SESSION_RESPONSE, NO_RESPONSE], { type: 'info', error: 'timeout' }],
  [
    'a timeout followed by a definite rejection',
    [SESSION_RESPONSE, NO_RESPONSE, NO_LEADER_RESPONSE],
    { type: 'info', error: 'timeout' },
  ],
  [
    'a request whose leader was deposed',
    [SESSION_RESPONSE, { unknown: 'lost-leadership' }, NO_LEADER_RESPONSE],
    { type: 'info', error: 'timeout' },
  ],
  [
    'overloaded all the time',
    [SESSION_RESPONSE, { refused: 'overloaded' }],
    { type: 'fail', error: 'overloaded' },
  ],
  ['overloaded once', [SESSION_RESPONSE, { refused: 'overloaded' }, OK_RESPONSE], { type: 'ok', node: 'n1' }],
  [
    'an expired session',
    [SESSION_RESPONSE, { refused: 'session-expired' }, { ok: 9 }, OK_RESPONSE],
    { type: 'ok', node: 'n1' },
  ],
  [
    'a session that expired after an attempt of unknown outcome',
    [SESSION_RESPONSE, NO_RESPONSE, { refused: 'session-expired' }],
    { type: 'info', error: 'session-expired', node: 'n2' },
  ],
  ['a malformed response', [SESSION_RESPONSE, 'what?'], { type: 'info', error: 'timeout' }],
  [
    'a value rejected as too large',
    [SESSION_RESPONSE, { refused: 'value-too-large' }],
    { type: 'fail', error: 'value-too-large', node: 'n1' },
  ],
  [
    'a request rejected as malformed',
    [SESSION_RESPONSE, { refused: 'bad-request', why: 'it is' }],
    { type: 'fail', error: 'bad-request', node: 'n1' },
  ],
])('%s', (_, script, completion) => {
  test(`the session client reports the outcome ${completion.type}`, () => {
    expect(runScript(script).completion).toEqual(completion);
  });
});

test('the session client retries with an identical request', () => {
  const { asked } = runScript([SESSION_RESPONSE, NO_RESPONSE, NO_RESPONSE, OK_RESPONSE]);
  const body = { f: 'append', session: 7, seq: 1, key: 'x', value: 'a' };
  expect(asked).toEqual([
    { node: 'n1', body: { f: 'register' } },
    { node: 'n1', body },
    { node: 'n2', body },
    { node: 'n3', body },
  ]);
});

test('the session client reads without opening a session, and returns the value that it found', () => {
  const { completion, asked } = runScript([{ ok: 'a' }], { f: 'get', key: 'x' });
  expect(asked).toEqual([{ node: 'n1', body: { f: 'get', key: 'x' } }]);
  expect(completion).toEqual({ type: 'ok', value: 'a', node: 'n1' });
});

test('a cas that found another value is a mismatch, even after an attempt of unknown outcome', () => {
  const cas = { f: 'cas', key: 'x', value: ['a', 'b'] };
  expect(runScript([SESSION_RESPONSE, NO_RESPONSE, { mismatch: true }], cas).completion).toEqual({
    type: 'fail',
    error: 'mismatch',
    node: 'n2',
  });
});

test('the session client backs off if two nodes redirect to each other', () => {
  const { completion, asked } = runScript([
    ...Array.from({ length: 200 }, (_, at) => ({
      refused: 'not-leader',
      leader: at % 2 === 0 ? 'n2' : 'n1',
    })),
  ]);
  expect(completion).toEqual({ type: 'fail', error: 'no-leader' });
  // The client backs off: it sends three requests of 1 ms each and then waits at least 10 ms, for 450 ms.
  expect(asked.length).toBeLessThan(110);
});

test('closing the session client completes each pending operation exactly once', () => {
  const queue = new EventQueue();
  const timeline = new VirtualTimeline(queue);
  const env: ClientEnv = {
    nodes: ['n1'],
    now: () => timeline.now(),
    after: (delay, fire) => timeline.setTimer(delay, fire),
    random: () => 0,
    request: (_node, _body, timeout, done) =>
      void timeline.setTimer(timeout, () => done({ kind: 'no-answer', why: 'timeout' })),
  };
  const completions: Completion[] = [];
  const client = new SessionClient(env, { ...service, nodes: env.nodes });
  client.invoke({ f: 'put', key: 'x', value: 'a' }, 1000, (completion) => completions.push(completion));
  client.close();
  queue.run(5000);
  expect(completions).toEqual([{ type: 'info', error: 'closed' }]);
});
