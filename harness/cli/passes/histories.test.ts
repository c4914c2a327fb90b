/** No part of a history is ignored in silence, and what `check` has only inferred does not stop it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { checkOperations, ILLEGAL } from 'porcupine-ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { judgeHistory } from '../../assert/index.ts';
import { faultlineIn } from '../testing/in-process.ts';

const folder = temporaryFolder('histories');

/** Returns the exit code, and then the output. */
async function check(text: string, options = ''): Promise<string> {
  writeFileSync(join(folder, 'history'), text);
  const { exitCode, stdout, stderr } = await faultlineIn(
    folder,
    'check',
    'history',
    ...options.split(' ').filter(Boolean),
  );
  return `${exitCode} ${stdout}${stderr}`;
}

const lines = (...records: readonly object[]): string =>
  records.map((one) => `${JSON.stringify(one)}\n`).join('');

type Step = readonly [f: string, argument?: unknown, result?: unknown];
const opsOf = (...steps: readonly Step[]) =>
  steps.flatMap(([f, value, result]) => [
    { process: 0, type: 'invoke' as const, f, value },
    { process: 0, type: 'ok' as const, f, value: result },
  ]);
const events = (...steps: readonly Step[]): string => lines(...opsOf(...steps));
const records = (...steps: readonly Step[]): string =>
  lines(
    ...steps.map(([op, value, result], at) => ({
      client: 0,
      op,
      value,
      result,
      start: 10 * at + 1,
      end: 10 * at + 5,
    })),
  );

const GOOD = events(['write', 1], ['read', undefined, 1]);
const FRESH = events(['read', undefined, null], ['write', 1]);
const STALE = events(['write', 1], ['write', 2], ['read', undefined, 1]);
const JOINED = lines(
  { process: 'reader', type: 'invoke', f: 'read', t_ns: 7e6 },
  { process: 'reader', type: 'ok', f: 'read', value: null, t_ns: 8e6, trace: 'a' },
  { process: 'runner', type: 'invoke', f: 'write', value: 4, t_ns: 1e6 },
  { process: 'runner', type: 'ok', f: 'write', value: 4, t_ns: 2e6 },
);
const ADDITIONS = lines(
  ...[0, 1].flatMap((process) => [
    { process, type: 'invoke', f: 'add', value: 1 },
    { process, type: 'ok', f: 'add', value: 1, output: 1 },
  ]),
  ...opsOf(['read', undefined, 2]),
);
const TABLE = 'who,what,v,from,to\nann,write,1,1,2\nann,write,2,3,4\nbob,read,1,5,6\n';
const COLUMNS = '--fields process=who,f=what,start=from,end=to';
const EDN =
  '{:process 0 :type :invoke :f :write :value 1 :t 5}\n{:process 0 :type :ok :f :write :value 1 :t 6}\n{:process 1 :type :invoke :f :read :t 1}\n{:process 1 :type :ok :f :read :value 1 :t 2}\n';
const COMPLETIONS = (read: number | null): string =>
  lines(
    {
      process: 1,
      type: 'ok',
      f: 'txn',
      value: [
        ['r', 'x', null],
        ['w', 'x', 6],
      ],
    },
    {
      process: 2,
      type: 'ok',
      f: 'txn',
      value: [
        ['r', 'x', read],
        ['w', 'x', 7],
      ],
    },
  );
const STORES = (read: number): string =>
  events(
    ['txn', [3, [['w', 'a', 1]]], [3, [['w', 'a', 1]]]],
    ['txn', [4, [['w', 'a', 2]]], [4, [['w', 'a', 2]]]],
    ['txn', [3, [['r', 'a', null]]], [3, [['r', 'a', read]]]],
  );
const ticks = (callsPerTick: number): string =>
  lines(
    ...Array.from({ length: 60 }, (_, at) => {
      const start = 1 + Math.floor(at / callsPerTick);
      return { client: at, op: at % 2 === 0 ? 'write' : 'read', value: at - (at % 2), start, end: start };
    }),
  );
const FAILED_CAS = lines(
  ...[1, 2, 3].flatMap(() =>
    ['invoke', 'fail'].map((type) => ({ process: 1, type, f: 'cas', value: [7, 8] })),
  ),
);

test.each<[string, string, string, RegExp]>([
  ['an unknown clock', JOINED, '', /^2 .*not used: t_ns and trace.*--fields time=t_ns/s],
  ['an assigned clock', JOINED, '--fields time=t_ns', /^1 .*process runner's write of 4 \(line 3\)/s],
  ['an ignored clock', JOINED, '--fields ignore=t_ns', /^0 .*not used: trace\n/s],
  ['a clock beside another', JOINED.replaceAll('"t_ns"', '"wall":1,"time"'), '', /^1 /],
  ['a latency', GOOD.replaceAll('"ok"', '"ok","latency_us":5'), '', /^0 .*not used: latency_us/s],
  ['a duration', GOOD.replace('"ok"', '"ok","ms":5').replace('"ok","f"', '"ok","ms":6,"f"'), '', /^0 /],
  ['a constant', GOOD.replaceAll('"f"', '"epoch":1,"f"'), '', /^0 .*not used: epoch/s],
  ['addresses', JOINED.replaceAll(/"t_ns":(\d)0+/g, '"endpoint":"10.0.0.$1:80"'), '', /^0 /],
  [
    'the sender of a reply',
    events(['acquire'], ['release']).replaceAll('"ok"', '"ok","reply_from":"n1"'),
    '--model mutex',
    /^0 /,
  ],
  ['a clock in EDN', EDN, '', /^2 .*--fields time=t/s],
  ['an assigned clock in EDN', EDN, '--fields time=t', /^1 /],
  ['a field that no record has', GOOD, '--fields time=t', /^254 .*no record has a field t/],
  ['an unused result', ADDITIONS, '--model counter', /^2 .*--fields result=output/s],
  [
    'a result that may be an echo',
    ADDITIONS,
    '--model counter --fields result=output',
    /^2 .*--model atomic-counter/s,
  ],
  ['the same as a count', ADDITIONS, '--model atomic-counter --fields result=output', /^1 /],
  ['a table with its own names', TABLE, '', /^254 .*--fields process=/],
  ['the same, assigned', TABLE, COLUMNS, /^1 .*✗ +line 4 +process bob/s],
  ['a mark', `{"note":"warm"}\n${GOOD}{"type":"info"}\n`, '', /^0 .*2 lines from line 1 on are skipped/s],
  ['only marks', '{"who":1,"what":"put"}\n', '', /^254 .*--fields/],
  [
    'a header line',
    `{"initial":7}\n${events(['read', undefined, 7], ['write', 1])}`,
    '',
    /^0 .*register from 7/,
  ],
  [
    'a wrapper',
    `{"initial": 7, "ops": [\n${STALE.trim().replaceAll('\n', ',\n')}\n]}`,
    '',
    /^1 .*from 7.*\(line 6\)/s,
  ],
  ['a setting in a header', `{"config":{"init":true}}\n${FRESH}`, '', /^0 /],
  ['a header that describes the state', `{"initial_state":"empty"}\n${FRESH}`, '', /^0 /],
  [
    'a header with absent keys',
    `{"initial":{"x":null}}\n${FRESH.replaceAll('"f"', '"key":"x","f"')}`,
    '',
    /^0 /,
  ],
  [
    'a header that no model takes',
    `{"initial":[1]}\n${events(['push', 2])}`,
    '--model stack',
    /^254 .*field initial/,
  ],
  ['a cut line', `${GOOD}{"process":0,"ty`, '', /^2 .*ends inside line 5/s],
  ['a cut line after a violation', `${STALE}{"process":0,"ty`, '', /^1 /],
  ['a cut line of EDN', `${EDN}{:process 0 :ty`, '--fields ignore=t', /^2 .*ends inside line 5/s],
  ['a cut row', `${TABLE}bob,re`, COLUMNS, /^1 /],
  [
    'rows without their empty cells',
    'client,op,start,end,value,error\n0,write,1,2,1\n0,write,5,6,2,timeout\n1,read,7,8,1',
    '',
    /^0 /,
  ],
  ['no final newline', GOOD.trim(), '', /^0 /],
  ['a coarse clock', ticks(20), '', /^2 .*too coarse/s],
  ['a few calls in each tick', ticks(4), '', /^0 /],
  ['completions with a lost update', COMPLETIONS(null), '', /^1 .*lost update/s],
  ['correct completions', COMPLETIONS(6), '', /^0 .*are serializable\n/s],
  ['completions in real time', COMPLETIONS(6), '--level strict-serializable', /^254 .*--level serializable/],
  ['independent registers', STORES(1), '--model multi-register', /^0 /],
  ['the value of another store', STORES(2), '--model multi-register', /^1 /],
  ['revisions', events(['put', 'a', 5], ['put', 'b', 6], ['get', undefined, 'b']), '', /^0 /],
  ['no successful cas', GOOD + FAILED_CAS, '', /^0 .*no cas succeeded/s],
  [
    'a named client in a refusal',
    JOINED.replace('"ok"', '"invoke"'),
    '',
    /^254 .*:2:1: expected process reader/,
  ],
])('%s', async (_, text, options, expected) => {
  expect(await check(text, options)).toMatch(expected);
});

test.each<[unknown, unknown, string, number]>([
  [1, 0, '', 0],
  [0, 1, '', 1],
  [1, 1, '', 2],
  [1, 1, '--reports-change delete', 1],
  [true, false, '', 0],
  [true, true, '', 0],
  [true, true, '--reports-change delete', 1],
  [false, true, '', 2],
  ['b', null, '', 0],
  ['a', null, '', 1],
  ['b', 'b', '', 1],
  [17, 18, '', 0],
])('after puts of a and b, two deletes return %j and %j %s', async (first, second, options, code) => {
  const steps: Step[] = [
    ['put', 'a'],
    ['put', 'b'],
    ['delete', undefined, first],
    ['delete', undefined, second],
    ['get', undefined, null],
  ];
  for (const form of [events, records])
    expect(await check(form(...steps), options)).toMatch(new RegExp(`^${code} `));
});

test('deletes that always return true get a caveat if one found no key', async () => {
  const deletion: Step = ['delete', undefined, true];
  const read: Step = ['get', undefined, null];
  for (const form of [events, records]) {
    expect(await check(form(['put', 'a'], deletion, deletion, read))).toMatch(
      /^0 .*--reports-change delete/s,
    );
    expect(await check(form(['put', 'a'], deletion, read))).toMatch(/^0 (?!.*--reports-change)/s);
  }
});

test.each([
  [true, 'invalid'],
  [false, 'unknown'],
])('a pop of a value that nobody pushed, if the model looks: %s', async (looks, verdict) => {
  const stack = {
    name: 'stack',
    init: (): unknown[] => [],
    step(state: unknown[], { f, value }: { f: string; value?: unknown }, output?: { value?: unknown }) {
      if (f === 'push') return [...state, value];
      const isJudged = output !== undefined && (looks || f === 'peek');
      if (isJudged && output.value !== state.at(-1)) return ILLEGAL;
      return f === 'pop' ? state.slice(0, -1) : state;
    },
  };
  const history = opsOf(['push', 1], ['peek', undefined, 1], ['pop', undefined, 9]);
  expect(await judgeHistory(history as never, stack as never, { keepIn: false })).toMatchObject({ verdict });
});

test('a model that cannot take an unknown output gets a correction', () => {
  const step = (n: number, _: string, output?: { count: number }) =>
    output!.count === n + 1 ? n + 1 : ILLEGAL;
  const { partitions } = checkOperations({ name: 'gate', init: () => 0, step }, [
    { input: 'pass', output: { count: 2 }, call: 0, return: 10 },
    { input: 'pass', output: { count: 3 }, call: 5, return: 15 },
  ]);
  expect(partitions[0]!.reason).toMatchObject({
    kind: 'model',
    message: expect.stringContaining('output of undefined'),
  });
});
