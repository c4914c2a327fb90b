import { expect, test } from 'vitest';
import type { ClientEnv, Invocation } from '../../contract.ts';
import { Attempt } from './attempt.ts';
import { NodeChoice, type Routing } from './node-choice.ts';
import type { Outcome } from './outcome.ts';

const GET = { f: 'get' };
const PUT = { f: 'put' };
const REFUSED: Outcome = { kind: 'refused', error: 'status 503' };
const ERROR: Outcome = { kind: 'error', error: 'timeout' };

function clientAt(home: string, routing: Routing = 'leader-writes') {
  const clock = { now: 0 };
  const env = { nodes: ['n1', 'n2', 'n3', 'n4'], home, now: () => clock.now } as unknown as ClientEnv;
  const choice = new NodeChoice(env, routing);
  /** Returns the node that was asked. */
  const ask = (invocation: Invocation, outcome: Outcome = { kind: 'ok' }, isReachable = true): string => {
    const attempt = new Attempt(env, choice.nodeFor(invocation), 1000);
    if (isReachable) attempt.markSending();
    choice.recordOutcome(invocation, outcome, attempt);
    return attempt.node!;
  };
  return { clock, ask };
}

test('a client keeps reading from a node that times out, but moves its writes away from a node that rejects them', () => {
  const { ask, clock } = clientAt('n2');
  expect([ask(GET, ERROR), ask(PUT, REFUSED), ask(PUT, { kind: 'declined', error: 'mismatch' })]).toEqual([
    'n2',
    'n2',
    'n3',
  ]);
  clock.now = 60_000;
  expect([ask(GET), ask(PUT)]).toEqual(['n2', 'n3']);
});

test("reads skip unreachable nodes, and try the client's assigned node again later", () => {
  const { ask, clock } = clientAt('n3');
  const unreachable = (): string => ask(GET, ERROR, false);
  expect([unreachable(), unreachable(), unreachable(), ask(GET), ask(GET)]).toEqual([
    'n3',
    'n4',
    'n1',
    'n2',
    'n2',
  ]);
  clock.now = 60_000;
  expect([unreachable(), ask(GET)]).toEqual(['n3', 'n2']);
});

test('a final read moves to the next node after any error', () => {
  const { ask } = clientAt('n1');
  expect([ask({ ...GET, final: true }, ERROR), ask({ ...GET, final: true })]).toEqual(['n1', 'n2']);
});

test("with `any-node`, a client's reads and writes switch nodes together", () => {
  const { ask } = clientAt('n1', 'any-node');
  expect([ask(PUT, REFUSED), ask(GET), ask(PUT)]).toEqual(['n1', 'n2', 'n2']);
});
