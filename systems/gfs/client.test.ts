/**
 * Tests the outcome that the client reports for scripted responses: `fail` only if the operation certainly had no
 * effect, `info` in any doubt, and `done` is called once.
 */
import { describe, expect, test } from 'vitest';
import { EventQueue } from '../../harness/hosts/javascript/sim/event-queue.ts';
import { VirtualTimeline } from '../../harness/hosts/javascript/sim/timeline.ts';
import type { ClientEnv, Completion, Invocation, Message } from '../contract.ts';
import { textToBytes } from './bytes.ts';
import { GfsClient } from './client.ts';
import { settingsFrom } from './settings.ts';

const NO_RESPONSE = 'silence';
const NOT_SENT = 'not sent';
/** The responses to consecutive requests. The last one repeats forever. */
type Script = readonly Message[];

const LOCATION_RESPONSE: Message = {
  ok: { count: 1, index: 0, handle: 4, version: 2, primary: 'n2', replicas: ['n2', 'n3'] },
};
const PUSH_RESPONSE: Message = { ok: null };
const OK_RESPONSE: Message = { ok: 0 };

function runScript(script: Script, invocation: Invocation) {
  const queue = new EventQueue();
  const timeline = new VirtualTimeline(queue);
  const requests: { readonly node: string; readonly body: Message }[] = [];
  const env: ClientEnv = {
    nodes: ['n1', 'n2', 'n3'],
    now: () => timeline.now(),
    after: (delay, fire) => timeline.setTimer(delay, fire),
    random: () => 0,
    request: (node, body, timeout, done) => {
      const answer = script[Math.min(requests.length, script.length - 1)]!;
      requests.push({ node, body });
      if (answer === NO_RESPONSE)
        timeline.setTimer(timeout, () => done({ kind: 'no-answer', why: 'timeout' }));
      else if (answer === NOT_SENT) timeline.setTimer(1, () => done({ kind: 'not-sent' }));
      else timeline.setTimer(1, () => done({ kind: 'reply', body: answer }));
    },
  };
  const completions: Completion[] = [];
  const client = new GfsClient(env, settingsFrom({ attemptTimeout: 100 }), new Set());
  client.invoke(invocation, 450, (completion) => completions.push(completion));
  queue.run(2000);
  expect(completions).toHaveLength(1);
  return { completion: completions[0]!, asked: requests };
}

const WRITE: Invocation = { f: 'write', key: '/a', value: { offset: 3, data: 'text' } };
const CREATE: Invocation = { f: 'create', key: '/a' };
const READ: Invocation = { f: 'read', key: '/a', value: { offset: 0, length: 4 } };

describe.each<[string, Script, Invocation, Completion]>([
  ['a write that is answered', [LOCATION_RESPONSE, PUSH_RESPONSE, OK_RESPONSE], WRITE, { type: 'ok' }],
  [
    'a write to a missing file',
    [{ refused: 'no-such-file' }],
    WRITE,
    { type: 'fail', error: 'no-such-file', node: 'n1' },
  ],
  ['a write while the master is unreachable', [NO_RESPONSE], WRITE, { type: 'fail', error: 'timeout' }],
  [
    'a write without an answer from the primary',
    [LOCATION_RESPONSE, PUSH_RESPONSE, NO_RESPONSE],
    WRITE,
    { type: 'info', error: 'timeout' },
  ],
  [
    'a write that the primary rejects repeatedly',
    [LOCATION_RESPONSE, PUSH_RESPONSE, { refused: 'not-primary' }, { refused: 'unavailable' }],
    WRITE,
    { type: 'fail', error: 'unavailable' },
  ],
  [
    'a write of unknown outcome whose file is then deleted',
    [LOCATION_RESPONSE, PUSH_RESPONSE, { unknown: 'the lease ended' }, { refused: 'no-such-file' }],
    WRITE,
    { type: 'info', error: 'no-such-file', node: 'n1' },
  ],
  [
    'a write of unknown outcome that is answered on retry',
    [LOCATION_RESPONSE, PUSH_RESPONSE, NO_RESPONSE, LOCATION_RESPONSE, PUSH_RESPONSE, OK_RESPONSE],
    WRITE,
    { type: 'ok' },
  ],
  ['data that could not be pushed', [LOCATION_RESPONSE, NO_RESPONSE, OK_RESPONSE], WRITE, { type: 'ok' }],
  ['a creation', [PUSH_RESPONSE], CREATE, { type: 'ok', node: 'n1' }],
  [
    'a creation of an existing file',
    [{ refused: 'exists' }],
    CREATE,
    { type: 'fail', error: 'exists', node: 'n1' },
  ],
  [
    'a retried creation that the master rejects',
    [NO_RESPONSE, { refused: 'exists' }],
    CREATE,
    { type: 'fail', error: 'exists', node: 'n1' },
  ],
  ['a creation without an answer', [NO_RESPONSE], CREATE, { type: 'info', error: 'timeout' }],
  ['a creation that was never sent', [NOT_SENT], CREATE, { type: 'fail', error: 'unreachable' }],
  ['a malformed response', ['what?'], CREATE, { type: 'info', error: 'timeout' }],
  [
    'a read',
    [LOCATION_RESPONSE, { ok: { length: 9 }, bytes: textToBytes('text') }],
    READ,
    { type: 'ok', value: 'text', node: 'n2' },
  ],
  ['a read without an answer', [LOCATION_RESPONSE, NO_RESPONSE], READ, { type: 'info', error: 'timeout' }],
  [
    'a record that is too large',
    [LOCATION_RESPONSE],
    { f: 'append', key: '/a', value: { data: 'x'.repeat(300) } },
    { type: 'fail', error: 'record-too-large' },
  ],
  [
    'an unknown operation',
    [LOCATION_RESPONSE],
    { f: 'fly', key: '/a' },
    { type: 'fail', error: 'bad-request' },
  ],
])('%s', (_, script, invocation, completion) => {
  test(`the GFS client reports the outcome ${completion.type}`, () => {
    expect(runScript(script, invocation).completion).toEqual(completion);
  });
});

test('the GFS client retries by sending the same request again after a delay', () => {
  const { asked } = runScript(
    [LOCATION_RESPONSE, PUSH_RESPONSE, NO_RESPONSE, LOCATION_RESPONSE, PUSH_RESPONSE, OK_RESPONSE],
    WRITE,
  );
  const writes = asked.filter(
    ({ body }) => typeof body === 'object' && body !== null && 'f' in body && body.f === 'write',
  );
  expect(writes.map(({ body }) => body)).toMatchObject([
    { seq: 1, attempt: 1, offset: 3, sizes: [4] },
    { seq: 1, attempt: 2, offset: 3, sizes: [4] },
  ]);
});

test('closing the GFS client completes each pending operation exactly once', () => {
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
  const client = new GfsClient(env, settingsFrom({}), new Set());
  client.invoke({ f: 'list' }, 1000, (completion) => completions.push(completion));
  client.close();
  queue.run(5000);
  expect(completions).toEqual([{ type: 'info', error: 'closed' }]);
});
