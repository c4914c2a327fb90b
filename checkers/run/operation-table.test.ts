import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { saysOutcomeIsOpen } from '../../history/error-words.ts';
import { NOT_AWAITED, type Failure, type Op } from '../../history/op.ts';
import { failureOfError } from '../../systems/programs/kit/outcome.ts';
import { caseCount } from '../../testing/same-draws.ts';
import type { FailureContext } from './disturbances.ts';
import { errorKind, reportsAbsence } from './error-kind.ts';
import { caveatsOfFailures } from './operation-caveats.ts';
import { describeTotals, OperationTable, sumOperations } from './operation-table.ts';

const FAILURES: Record<string, Failure> = {
  '500': { kind: 'error', status: 500 },
  '404': { kind: 'error', status: 404 },
  '503': { kind: 'error', status: 503 },
  '502': { kind: 'error', status: 502 },
  '504': { kind: 'timeout', status: 504 },
  busy: { kind: 'error', class: 'SqliteError', code: 'SQLITE_BUSY' },
  thrown: { kind: 'error', class: 'Error' },
  typo: { kind: 'error', class: 'TypeError' },
  reset: { kind: 'error', class: 'Error', code: 'ECONNRESET' },
  deadlock: { kind: 'error', class: 'error', code: '40P01' },
  timeout: { kind: 'timeout' },
  overtaken: { kind: 'timeout', code: NOT_AWAITED },
  refused: { kind: 'refused' },
  declined: { kind: 'declined' },
};
/** Enough successes for the keys to count as repeating. */
const WARM = 'ok '.repeat(12);

/** A step is `crash`, `pause`, `flip`, `heal`, `exit`, or `OUTCOME[/FUNCTION[/NODE[/KEY]]]`. */
function tableOf(script: string, context: FailureContext = {}, error = 'oops'): OperationTable {
  const table = new OperationTable(context);
  let index = 0;
  // An error comes faster than a success.
  let time = 0;
  let fault = '';
  const push = (...ops: Partial<Op>[]): void =>
    ops.forEach((op) =>
      table.push({ index: index++, time: (time += op.type === 'ok' ? 2 : 1), process: 0, ...op } as Op),
    );
  const nemesis = (f: string, value = {}): void =>
    push({ process: 'nemesis-0', type: 'invoke', f }, { process: 'nemesis-0', type: 'ok', f, value });

  for (const step of script.trim().split(/ +/)) {
    const [outcome = '', f = 'put', node = 'n1', key = 'k1'] = step.split('/');
    const failure = FAILURES[outcome];
    if (['crash', 'pause', 'flip'].includes(outcome))
      nemesis(`${(fault = outcome)}.start`, { mayHalt: ['n1'] });
    else if (outcome === 'heal') nemesis(`${fault}.stop`);
    else if (outcome === 'exit') push({ process: 'host', type: 'info', f: 'node.exited' });
    else
      push(
        { type: 'invoke', f, key },
        { type: failure ? 'info' : 'ok', f, key, node, ...(failure && { failure, error }) },
      );
  }
  return table;
}

const partsOf = (table: OperationTable, isUsersModule = false): string =>
  caveatsOfFailures(table, isUsersModule)
    .map(({ part, cause }) => part ?? cause)
    .join();

test.each<[string, string, string, FailureContext?]>([
  ['an error without a fault', '500', 'error 500'],
  ['two kinds of error', '500 thrown 500', 'error 500,error Error'],
  ['answers', 'refused declined', ''],
  ['an error during a fault', 'crash ok 500 500 heal', ''],
  ['an error after an exit', 'exit 500 500', ''],
  ['an error of a node that has not served', 'thrown/put/n2', ''],
  ['a server error there', '500/put/n2', 'error 500'],
  ['the same in a simulation', '500/put/n2', 'error 500', { isUsersModule: true, isUndisturbed: true }],
  ['an error of a function that has never worked', '500/cas', 'error 500'],
  ['an error on a key that has not served', 'thrown/put/n1/k2', ''],
  ['errors before the node has served again', 'crash heal ok/put/n2 500 500', ''],
  ['errors before the function has worked again', 'crash heal ok/get 500 500', ''],
  ['one broken connection after each fault', 'crash heal ok 500 crash heal ok 500', ''],
  ['a server error of a node that has no pool', 'crash heal ok 500', 'error 500', { isAlone: true }],
  ['a broken connection to such a node', 'crash heal ok thrown', '', { isAlone: true }],
  ['more errors than connections', 'crash heal ok 500 500', 'error 500'],
  ['a further connection for a request that timed out', 'crash timeout heal ok 500 500', ''],
  ['errors after a fault that lasts', 'flip heal ok 500 500', ''],
  ['a timeout in real time', 'timeout', ''],
  ['a timeout in virtual time', 'timeout', 'timeouts', { isUndisturbed: true }],
  ['a timeout that the runner did not await', 'overtaken', '', { isUndisturbed: true }],
  ['a timeout on a connection that a fault broke', 'crash heal ok timeout', '', { isUndisturbed: true }],
  ['more timeouts than connections', 'crash heal ok timeout timeout', 'timeouts', { isUndisturbed: true }],
  ['timeouts before the recovery', 'pause heal ok/get timeout timeout', '', { isUndisturbed: true }],
  ['a timeout after a pause', 'pause heal ok timeout', 'timeouts', { isUndisturbed: true }],
  ['an error after a pause', 'pause heal ok 500', 'error 500'],
  ['an error after a crash and a pause', 'crash heal pause heal ok 500', ''],
  ['an error after an exit and a success', 'exit ok 500', ''],
  ['a read that finds nothing during a fault', 'crash 404/get', 'failed reads'],
  ['a mistake during a fault', 'crash typo', 'type-error', { isUsersModule: true }],
])('%s', (_, script, expected, context) => {
  expect(partsOf(tableOf(WARM + script, context), context?.isUsersModule)).toBe(expected);
});

test.each([
  [4, 'thrown', 'error Error'],
  [4, '503', ''],
  [4, 'reset', ''],
  [5, 'thrown', ''],
])('on a lossy network where a success takes 5 ms, an error after %i ms: %s', (took, name, expected) => {
  const table = new OperationTable({ isLossy: true });
  const put = { process: 0, f: 'put', key: 'k1', node: 'n1' };
  table.push({ ...put, index: 0, time: 0, type: 'invoke' });
  table.push({ ...put, index: 1, time: 5e6, type: 'ok' });
  table.push({ ...put, index: 2, time: 10e6, type: 'invoke' });
  table.push({
    ...put,
    index: 3,
    time: (10 + took) * 1e6,
    type: 'info',
    error: 'oops',
    failure: FAILURES[name],
  });

  expect(partsOf(table)).toBe(expected);
});

test.each<[string, string, string, FailureContext?]>([
  ['500', 'database is locked', 'doubt'],
  ['502', 'bad gateway', 'doubt'],
  ['504', 'gateway timeout', 'doubt'],
  ['503', 'oops', 'scope'],
  ['500', 'lost the ballot, outcome unknown', 'scope'],
  ['thrown', 'server busy', 'doubt'],
  ['thrown', 'server busy', 'scope', { isBuiltIn: true }],
  ['busy', 'database is locked', 'doubt'],
  ['deadlock', 'deadlock detected', 'scope'],
  ['reset', 'ECONNRESET', 'scope'],
  ['reset', 'ECONNRESET', 'doubt', { isUndisturbed: true }],
  ['timeout', 'timeout', 'doubt', { isUndisturbed: true }],
  ['timeout/get', 'timeout', 'scope', { isUndisturbed: true }],
  ['timeout/acquire', 'timeout', 'scope', { isUndisturbed: true }],
])('without a fault, %s with the text %j is %s', (step, error, stance, context) => {
  const caveats = caveatsOfFailures(tableOf(WARM + step, context, error));
  expect(caveats.map((one) => one.stance)).toEqual([stance]);
});

test.each([
  ['timeout', 'timed out', 'raise `workload.opTimeout`'],
  ['the reply stayed open (status 200, text/event-stream)', 'text/event-stream', 'whose reply ends'],
])('a write that ends with %j gets a remedy that can work', (error, cause, remedy) => {
  expect(caveatsOfFailures(tableOf(`${WARM}timeout`, { isUndisturbed: true }, error))).toMatchObject([
    { reason: expect.stringContaining(cause), remedy: expect.stringContaining(remedy) },
  ]);
});

test('where keys do not repeat, a key need not have served', () => {
  expect(partsOf(tableOf('ok/put/n1/k1 ok/put/n1/k2 500/put/n1/k3'))).toBe('error 500');
});

test('the table counts each operation once, and tables add up', () => {
  const { rows } = tableOf('ok ok/get/n2 500 crash 500 timeout heal ok');

  expect(rows.filter(({ duringFault }) => duringFault).map(({ kind }) => kind)).toEqual(['timeout', 'error']);
  expect(describeTotals(sumOperations([...rows, ...rows]))).toBe('get 2 ok; put 4 ok, 2 timeouts, 4 errors');
});

describe('the wording of an error', () => {
  const words = fc.constantFrom(
    ...'no leader timeout token SELECT authors not found busy oops closed'.split(' '),
  );
  const texts = fc.array(words, { minLength: 1, maxLength: 4 }).map((list) => list.join(' '));

  test('changes no caveat', { tags: ['drawn'] }, async () => {
    const outcomes = fc.constantFrom('ok', 'ok', 'ok', ...Object.keys(FAILURES));
    const operation = fc.tuple(outcomes, fc.constantFrom('get', 'put'), fc.constantFrom('n1', 'n2'));
    const contexts = fc.record({
      isUsersModule: fc.boolean(),
      isLossy: fc.boolean(),
      isUndisturbed: fc.boolean(),
    });
    const step = fc.oneof(
      { arbitrary: operation.map((parts) => parts.join('/')), weight: 8 },
      fc.constantFrom('crash', 'heal'),
    );
    await fc.assert(
      fc.property(fc.array(step), texts, contexts, (steps, text, context) => {
        const { isUsersModule } = context;
        const [plain, reworded] = ['oops', text].map((error) =>
          tableOf(WARM + steps.join(' '), context, error),
        );
        expect(reworded!.rows).toEqual(plain!.rows);
        expect(partsOf(reworded!, isUsersModule)).toBe(partsOf(plain!, isUsersModule));
      }),
      { numRuns: caseCount(2000) },
    );
  });

  test.each([
    ['404', 'definite'],
    ['503', 'temporary'],
    ['typo', 'definite'],
    ['reset', 'no answer'],
    ['deadlock', 'temporary'],
    ['timeout', 'no answer'],
    ['refused', 'temporary'],
  ])('does not change what the verdicts make of %s', async (name, kind) => {
    await fc.assert(
      fc.property(texts, (error) => {
        expect(errorKind({ error, failure: FAILURES[name] })).toBe(kind);
        expect(reportsAbsence({ error, failure: FAILURES[name] })).toBe(name === '404');
      }),
    );
  });

  test.each([
    ['no such table: authors', 'definite'],
    ['syntax error at SELECT', 'definite'],
    ['Unexpected token < in JSON', 'definite'],
    ['bad block in preset', 'definite'],
    ['ERR unknown command', 'definite'],
    ['Error: unknown error', 'definite'],
    ['column reference is ambiguous', 'definite'],
    ['Error: unknown', 'temporary'],
    ['outcome unknown: lost the ballot', 'temporary'],
    ['result is ambiguous', 'temporary'],
    ['not the leader', 'temporary'],
    ['ErrNotLeader', 'temporary'],
    ['NOT_LEADER', 'temporary'],
    ['Unauthorized', 'temporary'],
    ['database is locked', 'temporary'],
    ['retrying', 'temporary'],
    ['disconnected', 'no answer'],
    ['ETIMEDOUT', 'no answer'],
  ])('counts as whole words in a plain error: %s', (error, kind) => {
    expect(errorKind({ error, failure: FAILURES['thrown'] })).toBe(kind);
  });

  test('leaves an imported outcome open only if the request may have arrived', () => {
    const errors = [
      'socket hang up',
      'read ECONNRESET',
      'DeadlineExceeded',
      'connect ECONNREFUSED',
      'aborted',
    ];
    expect(errors.map(saysOutcomeIsOpen)).toEqual([true, true, true, false, false]);
  });
});

test.each<[unknown, Failure]>([
  [new RangeError('x'), { kind: 'error', class: 'RangeError' }],
  ['text', { kind: 'error', class: 'Error' }],
  [new DOMException('x', 'TimeoutError'), { kind: 'timeout', class: 'TimeoutError' }],
  [Object.assign(new Error('x'), { statusCode: 503 }), { kind: 'error', class: 'Error', status: 503 }],
  [
    new TypeError('fetch failed', { cause: Object.assign(new Error('x'), { code: 'EPIPE' }) }),
    { kind: 'error', class: 'Error', code: 'EPIPE' },
  ],
  [new TypeError('terminated'), { kind: 'error', class: 'Error' }],
  [new AggregateError([new DOMException('x', 'TimeoutError')]), { kind: 'timeout', class: 'TimeoutError' }],
])('the failure of %s', (error, failure) => {
  expect(failureOfError(error)).toEqual(failure);
});
