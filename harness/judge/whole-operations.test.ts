/** Histories with one record per operation: where results and outcomes are found, and what is refused. */
import { describe, expect, test } from 'vitest';
import { checkText, type TextOptions } from './testing/check-text.ts';

/** Builds a CSV history of rows that do not overlap, each with its own client. */
const csvHistory = (header: string, ...rows: readonly string[]): string =>
  [
    `client,start,end,${header}`,
    ...rows.map((row, at) => `${at},${20 * at + 10},${20 * at + 20},${row}`),
  ].join('\n');

const porcupineHistory = (...operations: readonly (readonly [input: object, output: unknown])[]): string =>
  JSON.stringify(
    operations.map(([Input, Output], at) => ({
      ClientId: at,
      Input,
      Call: 20 * at + 10,
      Output,
      Return: 20 * at + 20,
    })),
  );

const put = (Value: string): object => ({ Op: 'put', Key: 'k', Value });
const GET = { Op: 'get', Key: 'k', Value: '' };

async function verdictsOf(history: (read: number) => string, options?: TextOptions): Promise<string> {
  const all = [await checkText(history(1), options), await checkText(history(2), options)];
  return all.map((text) => text.split(':')[0]).join(' ');
}

/** After a write of 1 and a write of 2 with this outcome: the verdicts if a read returns 1, and if it returns 2. */
const EXPECTED_VERDICTS = { ok: 'invalid valid', fail: 'valid invalid', info: 'valid valid' };

test('a history table with a duration column instead of an end time is rejected, naming the column', async () => {
  expect(await checkText('client,start,latency_ms,f,value\n0,10,3,write,1')).toMatch(/^refused.*latency_ms/);
});

describe('the outcome of a write', () => {
  test.each([
    ['state', 'good', 'bad'],
    ['verdict', '1', '0'],
    ['dropped', '0', '1'],
    ['lost_in_transit', 'no', 'yes'],
    ['http', '200', '503'],
    ['message', '', 'connection reset by peer'],
  ])(
    "a history table's column %s with the ambiguous values %s and %s is rejected, naming the column",
    async (column, successValue, second) => {
      const history = csvHistory(
        `f,value,${column}`,
        `write,1,${successValue}`,
        `write,2,${second}`,
        `read,1,${successValue}`,
      );
      expect(await checkText(history)).toMatch(new RegExp(`^refused.*field ${column}`));
    },
  );

  test.each<[string, string, string, keyof typeof EXPECTED_VERDICTS, string?]>([
    ['type', 'ok', 'ok', 'ok'],
    ['type', 'ok', 'fail', 'fail'],
    ['type', ':ok', ':info', 'info'],
    ['status', 'SUCCESS', 'Timed Out', 'info'],
    ['status', 'committed', 'aborted', 'fail'],
    ['status', '200', '204', 'ok'],
    ['status', '200', '409', 'fail', 'fail=409'],
    ['status', '1', '0', 'fail', 'ok=1,fail=0'],
    ['outcome', 'ok', 'ErrWrongLeader', 'info'],
    ['verdict', 'ok', 'failed', 'fail'],
    ['ok', 'TRUE', 'FALSE', 'fail'],
    ['success', '1', '0', 'fail'],
    ['acked', 'yes', 'no', 'info'],
    ['timed_out', 'false', 'true', 'info'],
    ['error', '', 'boom', 'info'],
    ['err', '<nil>', '<nil>', 'ok'],
    ['status,error', 'ok,', 'failed,not leader', 'fail'],
    ['status,error', 'ok,', 'failed,i/o timeout', 'info'],
    ['result', 'OK', 'fail', 'fail'],
    ['result', 'OK', 'timeout', 'info'],
    ['dropped', 'false', 'true', 'fail', 'fail=dropped'],
    ['cached', 'false', 'true', 'ok', 'ignore=cached'],
    ['dropped', '0', '1', 'fail', 'fail=dropped'],
    ['retries', '0', '1', 'ok'],
    ['latency_ms', '200', '503', 'ok'],
    ['http', '200', '503', 'info', 'info=503'],
    ['message', '', 'connection reset by peer', 'info', 'info=message'],
  ])(
    "a write's outcome is derived from the columns of a CSV history (column %s, where %s is success: %s means %s)",
    { tags: ['deep'] },
    async (column, successValue, second, outcome, map) => {
      const history = (read: number): string =>
        csvHistory(
          `f,value,${column}`,
          `write,1,${successValue}`,
          `write,2,${second}`,
          `read,${read},${successValue}`,
        );
      expect(await verdictsOf(history, map === undefined ? {} : { map })).toBe(EXPECTED_VERDICTS[outcome]);
    },
  );

  test.each<[object, object, keyof typeof EXPECTED_VERDICTS]>([
    [{ Err: 'OK' }, { Err: 'OK' }, 'ok'],
    [{ Err: 'OK' }, { Err: 'ErrMaybe' }, 'info'],
    [{ Err: null }, { Err: {} }, 'info'],
    [{ Ok: true }, { Ok: false }, 'fail'],
    [{ Ok: true, Unknown: false }, { Ok: false, Unknown: true }, 'info'],
    [{ Ok: true, Error: '' }, { Ok: false, Error: 'deadline exceeded' }, 'info'],
    [{ Ok: false, Exists: true }, { Ok: false, Exists: false }, 'ok'],
    [{}, { Timeout: true }, 'info'],
  ])(
    "a write's outcome is derived from the output fields of a Porcupine history (where %j is success, %j means %s)",
    { tags: ['deep'] },
    async (successValue, second, outcome) => {
      const history = (read: number): string =>
        porcupineHistory(
          [put('1'), successValue],
          [put('2'), second],
          [GET, { ...successValue, Value: String(read) }],
        );
      expect(await verdictsOf(history)).toBe(EXPECTED_VERDICTS[outcome]);
    },
  );

  test('an operation in a history table without an end time has an unknown outcome', async () => {
    const history = (read: number): string =>
      `client,start_ns,end_ns,op,value\n1,30,,write,2\n0,10,20,write,1\n2,50,60,read,${read}`;
    expect(await verdictsOf(history)).toBe(EXPECTED_VERDICTS.info);
  });
});

test.each<[string, string, RegExp, TextOptions?]>([
  [
    'a failed read is ignored',
    csvHistory('f,value,status', 'write,1,ok', 'read,,error', 'read,1,ok'),
    /^valid/,
  ],
  [
    'only a failed read',
    csvHistory('f,value,status', 'write,1,ok', 'read,,error'),
    /^unknown.*no read succeeded/s,
  ],
  [
    'a read whose result is a status',
    csvHistory('f,value,result', 'write,1,ok', 'read,,timeout', 'read,,1'),
    /^valid/,
  ],
  [
    'a status word that was written',
    csvHistory('f,value,result', 'write,a,', 'write,pending,', 'write,b,', 'read,,pending'),
    /^invalid/,
  ],
  [
    'a key that was not found',
    porcupineHistory([put('a'), { Err: 'OK' }], [GET, { Err: 'ErrNoKey' }]),
    /^invalid/,
  ],
  ['Ok as "found"', porcupineHistory([put('a'), {}], [GET, { Value: '', Ok: false }]), /^invalid/],
  [
    'an empty string before any write',
    porcupineHistory([GET, { Value: '' }], [put('a'), { Value: '' }]),
    /^valid/,
  ],
  [
    'a queue',
    csvHistory('f,value', 'enqueue,1', 'enqueue,2', 'dequeue,2'),
    /^invalid/,
    { model: 'fifo-queue' },
  ],
  ['contains', csvHistory('f,value,result', 'add,1,', 'contains,1,false'), /^invalid/, { model: 'set' }],
  ['results of increments', csvHistory('f,result', 'incr,1', 'incr,1'), /^invalid/],
  [
    'a cas that matched',
    csvHistory('f,expected,value,result', 'write,,1,', 'cas,1,2,true', 'read,,2,'),
    /^valid/,
  ],
  ['a cas that did not', csvHistory('f,expected,value,result', 'write,,1,', 'cas,1,2,false'), /^invalid/],
  [
    'the unset cas fields of a write',
    porcupineHistory(
      [{ Op: 'write', Value: 5, From: 0, To: 0 }, {}],
      [{ Op: 'read', Value: 0, From: 0, To: 0 }, { Value: 5 }],
    ),
    /^valid/,
  ],
  [
    'transactions',
    `{"process":0,"start":1,"end":2,"type":"fail","f":"txn","value":[["append","x",1],["append","y",1]]}
     {"process":1,"start":3,"end":4,"type":"ok","f":"txn","value":[["r","x",[1]],["r","y",[1]]]}`,
    /^invalid.*aborted read/s,
  ],
  [
    'a named client keeps its order',
    'client,start,end,f,value\na,1,2,write,1\nb,3,4,read,',
    /^valid/,
    { checker: 'sequential' },
  ],
  [
    'an unknown status',
    csvHistory('f,value,status', 'write,1,ok', 'write,2,409'),
    /^refused.*:3:1: .*409.*status.*--map ok=409/,
  ],
  [
    'an unknown flag',
    csvHistory('f,value,stuck', 'write,1,false', 'write,2,true'),
    /^refused.*--map ok=stuck/,
  ],
  ['an unknown result field', csvHistory('f,value,got', 'write,1,', 'read,,1'), /^refused.*found got/],
  [
    'an ambiguous Ok',
    porcupineHistory([put('a'), { Ok: true }], [GET, { Ok: false }]),
    /^refused.*--map ok=Ok.*--map found=Ok/,
  ],
  [
    'Ok as the outcome',
    porcupineHistory([put('a'), { Ok: true }], [GET, { Ok: false }]),
    /no get succeeded.*1 ok, 1 fail/s,
    { map: 'ok=Ok' },
  ],
  [
    'Ok as presence',
    porcupineHistory([put('a'), { Ok: true }], [GET, { Ok: false }]),
    /^invalid/,
    { map: 'found=Ok' },
  ],
  [
    'an alias that matches nothing',
    csvHistory('f,value', 'write,1'),
    /^refused.*--map fail=409/,
    { map: 'fail=409' },
  ],
  ['a key under another name', csvHistory('f,k,value', 'write,a,1', 'read,b,'), /^valid/, { key: 'k' }],
])(
  'a history with one row per operation gets a verdict only if its statuses and results are unambiguous: %s',
  { tags: ['deep'] },
  async (_, history, expected, options) => {
    expect(await checkText(history, options)).toMatch(expected);
  },
);

test('numeric status codes in an imported history are rejected until --map defines them', async () => {
  const history = (read: number): string =>
    porcupineHistory(
      [{ Op: 1, Key: 'k', Value: '1' }, { Value: '' }],
      [{ Op: 1, Key: 'k', Value: '2' }, { Value: '' }],
      [{ Op: 0, Key: 'k', Value: '' }, { Value: String(read) }],
    );
  expect(await checkText(history(1))).toMatch(/^refused.*--map NAME=0,NAME=1/);
  expect(await verdictsOf(history, { map: 'get=0,put=1' })).toBe(EXPECTED_VERDICTS.ok);
});

test('the serial dates of a spreadsheet are read as times in days', async () => {
  const history =
    'client,start,end,f,value\n0,46082.375,46082.3751157407,write,1\n0,46082.3752,46082.3752314815,read,1';
  expect(await checkText(history)).toMatch(/2 ok in 20\.0 s/);
});
