/**
 * Tests each history format: the ops that are read, and the position of errors.
 *
 * @module-tag drawn
 */
import * as fc from 'fast-check';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { Json, Op } from '../op.ts';
import { HistoryFormatError, readOps, type FormatName, type ReadOptions, type TornLine } from '../reader.ts';
import { FastLineParser } from './json/fast-line.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { unicodeText } from '../../testing/unicode-text.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-formats-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

async function read(
  text: string | Buffer,
  options: ReadOptions = {},
): Promise<{ readonly format: FormatName; readonly ops: readonly Op[] }> {
  const file = join(folder, 'history');
  writeFileSync(file, text);
  const ops: Op[] = [];
  const format = await readOps(file, (op) => ops.push(op), options);
  return { format, ops };
}

const formatOp = ({ process, type, f, key, value, error }: Op): string =>
  [process, type, f, key ?? '-', JSON.stringify(value) ?? '-', ...(error === undefined ? [] : [error])].join(
    ' ',
  );

const EDN_SAMPLE = `; a register
[{:process 0, :type :invoke, :f :write, :value 3 :time 10 :index 0}
 #_{:process 9}
 #jepsen.history.Op{:process :nemesis :type :info :f :start-partition :value [:isolated {"n1" #{"n2"}}] :time 12 :index 1}
 #jepsen.history.Op {:index 2, :time 15, :type :ok, :process 0, :f :write, :value 3}
 {:process 1 :type :invoke :f :read :value nil :time 16 :index 5}
 {:process 1 :type :info :f :read :value nil :error [:timeout "x"] :time 17 :index 6}]
`;
const JEPSEN_LOG_SAMPLE = [
  'INFO  jepsen.core - Run starts',
  'INFO  jepsen.util - 2\t:invoke\t:write\t3',
  '2023-01-10 12:00:01,123{GMT}\tINFO\t[jepsen worker 3] jepsen.util: 3\t:invoke\t:cas\t[3 4]',
  'INFO  jepsen.util - :nemesis\t:info\t:start\tnil',
  'INFO  jepsen.util - 2\t:ok\t:write\t3',
  'INFO  jepsen.util - 3\t:info\t:cas\t:timed-out',
  'INFO [2015-01-01] jepsen.util - 4\t:invoke\t:read\tnil',
  'INFO [2015-01-01] jepsen.util - 4\t:fail\t:read\tnil\t:timed-out',
  '',
].join('\n');
const PORCUPINE_SAMPLE = `{:process 4, :type :invoke, :f :append, :key "0", :value "x 4 0 y"}
{:process 2, :type :invoke, :f :get, :key "0", :value nil}
{:process 4, :type :ok, :f :append, :key "0", :value "x 4 0 y"}
{:process 2, :type :ok, :f :get, :key "0", :value ""}
`;
const JSONL_SAMPLE = `{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"x","value":"1"}
{"index":1,"time":2,"process":0,"type":"fail","f":"put","key":"x","error":"no leader"}
`;

describe('each format is detected', () => {
  const table: readonly [string, string, FormatName, readonly string[]][] = [
    [
      'EDN',
      EDN_SAMPLE,
      'edn',
      [
        '0 invoke write - 3',
        'nemesis info start-partition - [{"#keyword":"isolated"},{"#map":[["n1",{"#set":["n2"]}]]}]',
        '0 ok write - 3',
        '1 invoke read - -',
        '1 info read - null [:timeout "x"]',
      ],
    ],
    [
      'a Jepsen log',
      JEPSEN_LOG_SAMPLE,
      'jepsen-log',
      [
        '2 invoke write - 3',
        '3 invoke cas - [3,4]',
        'nemesis info start - null',
        '2 ok write - 3',
        '3 info cas - - timed-out',
        '4 invoke read - -',
        '4 fail read - null timed-out',
      ],
    ],
    [
      "Porcupine's text",
      PORCUPINE_SAMPLE,
      'porcupine-kv',
      ['4 invoke append 0 "x 4 0 y"', '2 invoke get 0 -', '4 ok append 0 "x 4 0 y"', '2 ok get 0 ""'],
    ],
    ['the native format', JSONL_SAMPLE, 'jsonl', ['0 invoke put x "1"', '0 fail put x - no leader']],
    ['an empty file', '', 'jsonl', []],
  ];
  test.each(table)('the format is detected from the content: %s', async (_, text, format, ops) => {
    for (const bytes of [Buffer.from(text), gzipSync(text)]) {
      const found = await read(bytes);
      expect(found.format).toBe(format);
      expect(found.ops.map(formatOp)).toEqual(ops);
    }
  });

  test("the history reader keeps the file's own op indices and times if it has them", async () => {
    const { ops } = await read(EDN_SAMPLE);
    expect(ops.map(({ index, time }) => [index, time])).toEqual([
      [0, 10],
      [1, 12],
      [2, 15],
      [5, 16],
      [6, 17],
    ]);
    expect((await read(PORCUPINE_SAMPLE)).ops.map(({ index, time }) => [index, time])).toEqual([
      [0, 0],
      [1, 0],
      [2, 0],
      [3, 0],
    ]);
  });

  test('changes made while normalizing a history are reported', async () => {
    const changes: string[] = [];
    const lines = [
      '{"process":"reader","type":"ok","f":"read","time":30}',
      '{"process":"reader","type":"invoke","f":"read","time":20}',
      '{"process":0,"type":"invoke","f":"read","time":1}',
      '{"process":0,"type":"info","f":"read","time":2}',
      '{"process":0,"type":"invoke","f":"read","time":3}',
    ];
    await read(lines.join('\n'), { onChange: (change) => changes.push(change) });
    expect(changes).toEqual([
      'lines were sorted by their time',
      'clients were numbered: reader is process 2',
      'a client that continued after an unknown outcome got a new number',
    ]);
    await read(EDN_SAMPLE, { onChange: (change) => changes.push(change) });
    expect(changes).toHaveLength(3);
  });

  test('ops whose times are slightly out of order keep the order of the file', async () => {
    const { ops } = await read(EDN_SAMPLE.replace(':time 15', ':time 11'));
    expect(ops.map(({ time }) => time)).toEqual([10, 12, 12, 16, 17]);
  });

  test('a truncated last line of a native history is reported, also in gzip', async () => {
    const tornLines: TornLine[] = [];
    const { ops } = await read(gzipSync(JSONL_SAMPLE.slice(0, -20)), {
      onTorn: (line) => tornLines.push(line),
    });
    expect(ops).toHaveLength(1);
    expect(tornLines.map(({ line }) => line)).toEqual([2]);
  });

  test.each([
    ['gzip', gzipSync],
    ['zstd', zstdCompressSync],
  ])('truncated %s data is refused, at any position', async (_, compress) => {
    const lines = Array.from({ length: 400 }, (_, index) =>
      JSON.stringify({ index, time: index, process: index, type: 'invoke', f: 'put', value: index * 7919 }),
    );
    const compressed = compress(lines.map((line) => `${line}\n`).join(''));
    expect((await read(compressed)).ops).toHaveLength(400);
    for (let bytes = compressed.length - 1; bytes > 4; bytes -= 197)
      await expect(read(compressed.subarray(0, bytes))).rejects.toThrow('the compressed file is truncated');
  });

  test('zstd may begin with a skippable frame, as pzstd writes it', async () => {
    const skippable = Buffer.from('502a4d1804000000ffffffff', 'hex');
    const { ops } = await read(Buffer.concat([skippable, zstdCompressSync(JSONL_SAMPLE)]));
    expect(ops).toEqual((await read(JSONL_SAMPLE)).ops);
  });
});

test.each<[string, string, ReadOptions['fields'], readonly number[]]>([
  ['start_ms,end_ms', '40000.5,40001', undefined, [40_000_500_000, 40_001_000_000]],
  ['startUs,endUs', '1000,1010', undefined, [1_000_000, 1_010_000]],
  ['start_ms,end_ms', '1799093000000,1799093000010', undefined, [0, 10e6]],
  ['start_ms,end_ms', '2027-01-09T10:00:00Z,2027-01-09T10:00:01Z', undefined, [0, 1e9]],
  ['start,end', '1000,1010', undefined, [1000, 1010]],
  [
    'a_ms,b_ms',
    '1000,1010',
    new Map([
      ['a_ms', 'start'],
      ['b_ms', 'end'],
    ]),
    [1000e6, 1010e6],
  ],
])('the columns %s give the times %s their unit', async (names, times, fields, expected) => {
  const { ops } = await read(`process,f,value,${names}\n0,write,1,${times}\n`, fields && { fields });
  expect(ops.map(({ time }) => time)).toEqual(expected);
});

test.each<[string, string, ReadOptions]>([
  ['type,t_us', 'invoke', { fields: new Map([['t_us', 'time']]) }],
  ['type,time_us', 'call', {}],
])('events with the columns %s have times in microseconds', async (names, call, options) => {
  const text = `process,f,value,${names}\n0,write,1,${call},5\n0,write,1,${call === 'call' ? 'return' : 'ok'},7\n`;
  expect((await read(text, options)).ops.map(({ time }) => time)).toEqual([5000, 7000]);
});

test('a CSV table is read despite leading comments, mixed line endings and spreadsheet number formats', async () => {
  const text =
    '# run 7\n\nprocess,type,f,value\r\n0E+00,invoke,write,1.5E+01\n0,ok,write,\r\n1,invoke,write,"[1,2]"\n';
  expect((await read(text)).ops.map(formatOp)).toEqual([
    '0 invoke write - 15',
    '0 ok write - -',
    '1 invoke write - [1,2]',
  ]);
  await expect(read(text.replace('1.5E+01', '1.5E+11'))).rejects.toThrow(
    /:4:1: expected a number with all its digits, but found 1\.5E\+11: a spreadsheet shortened it/,
  );
});

describe('keys', () => {
  const tuples = `[{:process 0 :type :invoke :f :write :value #jepsen.independent.Tuple{:key 1, :value 5}}
    {:process 1 :type :invoke :f :write :value #clojure.lang.MapEntry ["1" 6]}]`;
  test('tagged tuples in an EDN history are read as key and value, and a number differs from its string', async () => {
    expect((await read(tuples)).ops.map(formatOp)).toEqual(['0 invoke write 1 5', '1 invoke write "1" 6']);
  });

  const pairs = `{:process 0 :type :invoke :f :read :value [a nil]}\n{:process 0 :type :ok :f :read :value [a [1 2]]}`;
  test('two-element values in a history are read as key and value if the option asks for it', async () => {
    const { ops } = await read(pairs, { key: { from: 'value' } });
    expect(ops.map(({ key, value }) => [key, value])).toEqual([
      ['a', undefined],
      ['a', [1, 2]],
    ]);
    const wrong = read(pairs.replace('[a [1 2]]', '3'), { key: { from: 'value' } });
    await expect(wrong).rejects.toThrow(/history:2:1: expected a value \[key value\]/);
  });

  test("an op's key can be taken from a differently named field, or ignored, in each format", async () => {
    const shard = { from: 'member', name: 'shard' } as const;
    const edn = await read('[{:process 0 :type :invoke :f :get :key 1 :shard "s"}]', { key: shard });
    expect(edn.ops.map(({ key }) => key)).toEqual(['s']);
    const text = '{"index":0,"time":1,"process":0,"type":"invoke","f":"get","key":"x","shard":"s"}\n';
    expect((await read(text, { key: shard })).ops.map(({ key }) => key)).toEqual(['s']);
    expect((await read(text, { key: { from: 'nowhere' } })).ops.map(({ key }) => key)).toEqual([undefined]);
  });
});

describe('a malformed history is rejected with its location', () => {
  const invoke = '{:process 1 :type :invoke :f :read}';
  const table: readonly [string, string | Buffer, RegExp][] = [
    ['prose', 'Dear all,\nnothing here.\n', /:1:1: expected a history/],
    ['a list of no ops', '[{"index": 0}]', /:1:1: expected operations, .* --fields/],
    ['EDN that ends early', '[{:process 1 :type', /:1:2: expected } for this {/],
    ['a list that is not closed', `[${invoke}`, /:1:37: expected ] after the last op/],
    ['something after the list', `[${invoke}]\n 3`, /:2:2: expected nothing after the last op/],
    ['a form that is not an op', `[${invoke}\n  3]`, /:2:3: expected an op: a map/],
    ['a mistake in the middle of an op', `[${invoke}\n {:process 1x}]`, /:2:12: expected a number/],
    [
      'an unknown type',
      '[{:process 1 :type :done :f :read}]',
      /:1:2: expected a type: invoke, ok, fail or info, but found :done/,
    ],
    ['a fractional process number', '[{:process 1.5 :type :ok :f :read}]', /expected a process, an integer/],
    ['no process', '[{:type :ok :f :read}]', /expected a process/],
    [
      'two invocations by one process',
      `[${invoke}\n${invoke}]`,
      /:2:1: expected process 1 to complete read first/,
    ],
    [
      'a completion of something else',
      `[${invoke}\n{:process 1 :type :ok :f :write}]`,
      /:2:1: expected process 1 to complete read, but found ok of write/,
    ],
    [
      'time that runs backwards where some have none',
      '[{:process 1 :type :invoke :f :r :time 50}\n{:process 2 :type :invoke :f :r :time 1}\n{:process 3 :type :invoke :f :r}]',
      /:2:1: time runs backwards here, to 1, .*some have none \(line 3\)/,
    ],
    [
      'an index that is there twice',
      '[{:process 1 :type :invoke :f :r :index 1}\n{:process 2 :type :invoke :f :r :index 1}]',
      /:2:1: expected each index once, but 1 is repeated/,
    ],
    [
      'a log whose op lacks its function',
      'INFO  jepsen.util - 2\t:invoke\t:read\tnil\nINFO  jepsen.util - 2\t:ok\n',
      /:2:1: expected process, type, function/,
    ],
    [
      'a log whose only line may have been cut',
      'INFO  jepsen.util - 2\t:invoke\t:write\t1',
      /:1:1: expected an op, but this log has none/,
    ],
    [
      'bytes that are not valid text',
      Buffer.from('[{:process 1 :type :invoke :f :read :value "\xff"}]', 'latin1'),
      /expected UTF-8/,
    ],
    ['gzip that is cut off', gzipSync(EDN_SAMPLE).subarray(0, 40), /the compressed file is truncated/],
    [
      'a number that JSON would change',
      JSONL_SAMPLE.replace('"1"', '0.12345678901234567891'),
      /:1:77: expected a number that a double holds exactly/,
    ],
    ['a negative zero', JSONL_SAMPLE.replace('"1"', '-0'), /:1:77: expected a number/],
    [
      'a duplicate member name',
      JSONL_SAMPLE.replace('"1"', '{"a":1,"a":2}'),
      /:1:84: expected each name of an object once/,
    ],
    [
      'JSON with bytes that are not valid text',
      Buffer.from(JSONL_SAMPLE.replace('"1"', '"\xff"'), 'latin1'),
      /:1:78: expected UTF-8/,
    ],
  ];
  test.each(table)(
    'the error for a malformed history gives the location: %s',
    { tags: ['deep'] },
    async (_, text, message) => {
      await expect(read(text)).rejects.toThrow(HistoryFormatError);
      await expect(read(text)).rejects.toThrow(message);
    },
  );
});

/** Generates values for a history whose operations never overlap, so that every generated history is well formed. */
const anyValue: fc.Arbitrary<Json> = fc.oneof(
  fc.constantFrom<Json[]>(null, true, false),
  fc.maxSafeInteger(),
  unicodeText(),
  fc.array(fc.oneof(fc.maxSafeInteger(), fc.string()), { maxLength: 3 }),
);
const history: fc.Arbitrary<readonly Op[]> = fc
  .array(
    fc.record({
      f: fc.constantFrom('write', 'cas', 'put'),
      key: fc.option(fc.string(), { nil: undefined }),
      value: anyValue,
    }),
    {
      maxLength: 20,
    },
  )
  .map((ops) =>
    ops.map(({ f, key, value }, n) => ({
      index: n,
      time: n * 10,
      process: n,
      type: 'invoke',
      f,
      ...(key !== undefined && { key }),
      value,
    })),
  );

const toEdn = (value: Json): string =>
  value === null
    ? 'nil'
    : typeof value === 'string'
      ? `"${value.replace(/["\\]/g, '\\$&')}"`
      : Array.isArray(value)
        ? `[${value.map(toEdn).join(' ')}]`
        : String(value);

describe('printed histories round-trip', () => {
  test('a history round-trips as EDN across chunk boundaries', { tags: ['deep'] }, async () => {
    await fc.assert(
      fc.property(history, fc.boolean(), async (ops, asList) => {
        const maps = ops.map(
          ({ index, time, process, type, f, key, value }) =>
            `{:index ${index} :time ${time} :process ${process} :type :${type} :f :${f}` +
            `${key === undefined ? '' : ` :key ${toEdn(key)}`} :value ${toEdn(value!)}}`,
        );
        fc.pre(maps.length > 0);
        const { ops: found } = await read(asList ? `(${maps.join('\n')})` : maps.join('\n'));
        expect(found).toEqual(ops);
      }),
      { numRuns: caseCount(200) },
    );
    const long = Array.from(
      { length: 30_000 },
      (_, n) => `{:process ${n} :type :invoke :f :write :value "${'ä'.repeat(n % 97)}"}`,
    );
    const { ops } = await read(`[${long.join('\n')}]`);
    expect(ops.map(({ value }) => value)).toEqual(long.map((_, n) => 'ä'.repeat(n % 97)));
  });

  test('a history round-trips as JSON lines with the fast and the full parser', async () => {
    await fc.assert(
      fc.property(history, async (ops) => {
        const lines = ops.map((op) => JSON.stringify(op));
        const { ops: found } = await read(lines.map((line) => `${line}\n`).join(''));
        expect(found).toEqual(ops);
        const fast = new FastLineParser();
        lines.forEach((line, i) => {
          fast.setBuffer(Buffer.from(`${line}\n${' '.repeat(16)}`));
          const op = fast.read(0);
          if (op !== undefined) expect(op).toEqual(ops[i]);
        });
      }),
      { numRuns: caseCount(200) },
    );
  });

  test('numeric and string keys stay distinct with the fast and the full history parser', async () => {
    const key = fc.constantFrom<Json>(1, '1', 2, '2', 'a', 1.5, ':a', { '#keyword': 'a' });
    const line = fc.record({ key, isPlain: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(line, { minLength: 1, maxLength: 5 }), async (lines) => {
        const text = lines.map(({ key, isPlain }, index) => {
          const op = { index, time: index, process: index, type: 'invoke', f: 'read', key };
          return `${JSON.stringify(op).replace('{', isPlain ? '{' : '{  ')}\n`;
        });
        const { ops } = await read(text.join(''));
        const exact = lines.map(({ key }) => JSON.stringify(key));
        ops.forEach((op, i) =>
          ops.forEach((other, j) => expect(op.key === other.key).toBe(exact[i] === exact[j])),
        );
      }),
      { numRuns: caseCount(500) },
    );
  });

  test(
    'the fast and the full history parser agree on JSON members in any order, with or without spaces',
    { tags: ['deep'] },
    async () => {
      const name = fc.constantFrom('read', 'get', ':get', ' put', '7', 'é', 'a rather long name');
      const scalar = fc.constantFrom<Json>(
        null,
        true,
        false,
        0,
        -3,
        2 ** 40,
        1.5,
        '',
        'v',
        'a"b',
        'longer than 7',
      );
      const members = fc.record(
        {
          f: name,
          key: fc.constantFrom<Json>(null, 1, '1', '', 'a key of some length'),
          value: fc.oneof(scalar, fc.array(fc.oneof(scalar, fc.array(scalar))), fc.dictionary(name, scalar)),
          node: fc.oneof(name, fc.constant('')),
          error: fc.oneof(name, fc.constant(null)),
        },
        { requiredKeys: ['f'] },
      );
      const line = fc.tuple(members, fc.nat(8), fc.constantFrom('', ' '), fc.constantFrom('\n', '\r\n'));
      const counters = fc.subarray(['index', 'time']);
      await fc.assert(
        fc.property(fc.array(line, { minLength: 3 }), counters, async (lines, counted) => {
          const textWith = (indent: string): string =>
            lines
              .map(([some, turn, space, end], at) => {
                const op = {
                  ...Object.fromEntries(counted.map((one) => [one, at])),
                  process: at,
                  type: 'invoke',
                  ...some,
                };
                const parts = Object.entries(op).map(
                  ([member, value]) =>
                    `"${member}":${space}${JSON.stringify(value).replaceAll(',', `,${space}`)}`,
                );
                return `${indent}{${[...parts.slice(turn), ...parts.slice(0, turn)].join(`,${space}`)}}${end}`;
              })
              .join('');
          // An indented line always goes to the full parser.
          expect((await read(textWith(''))).ops).toEqual((await read(textWith(' '))).ops);
        }),
        { numRuns: caseCount(1000, 33) },
      );
    },
  );

  test('a history can mix numeric keys with string keys', async () => {
    const keys = [1, 'a', 1, 'b'];
    const lines = keys.map((key, index) =>
      JSON.stringify({ index, time: index, process: index, type: 'invoke', f: 'read', key }),
    );
    const { ops } = await read(lines.join('\n'));
    expect(ops.map(({ key }) => key)).toEqual(['1', 'a', '1', 'b']);
  });

  test.each(['x', '}', ' {}', ',,'])('text after an op on its line is rejected: %j', async (rest) => {
    const lines = [0, 1].map((index) =>
      JSON.stringify({ index, time: index, process: index, type: 'invoke', f: 'read' }),
    );
    await expect(read(`${lines[0]!}${rest}\n${lines[1]!}\n`)).rejects.toThrow(':1:');
  });

  test.each([
    ['{"from": 0, "to": [1, {}], "constructor": null}', true],
    ['{"a":{"a":{"a":{"a":1}}}}', true],
    ['{"a":{"a":{"a":{"a":{}}}}}', false],
    ['{"a":1,"a":2}', false],
    ['{"a":1,}', false],
    ['{"__proto__":{}}', false],
    ['{"#tagged":["clojure.lang.MapEntry",["k",1]]}', false],
  ])('the fast history parser reads only plain objects: %s', (value, isRead) => {
    const fast = new FastLineParser();
    fast.setBuffer(Buffer.from(`{"process":0,"type":"ok","f":"read","value":${value}}\n${' '.repeat(16)}`));
    expect(fast.read(0)?.value).toEqual(isRead ? JSON.parse(value) : undefined);
  });

  test('the fast history parser accepts no line that JSON rejects', async () => {
    const validLine = JSON.stringify({
      index: 10,
      time: 12345678901,
      process: 4,
      type: 'ok',
      f: 'cas',
      key: 'k',
      // Use strings and numbers of many lengths, because the parser reads four or eight bytes at a time.
      value: [
        'a',
        1,
        null,
        'abc',
        'abcd',
        'abcdefg',
        'abcdefgh',
        'abcdefghijkl',
        1234,
        -56789,
        '',
        { a: {}, '0': [{ b: 1 }] },
      ],
      node: 'n',
      error: 'e',
    });
    const fast = new FastLineParser();
    const readLine = (text: string): Op | undefined => {
      fast.setBuffer(Buffer.from(`${text}\n${' '.repeat(16)}`, 'latin1'));
      return fast.read(0);
    };
    expect(readLine(validLine)).toEqual(JSON.parse(validLine));
    await fc.assert(
      fc.property(
        fc.nat(validLine.length - 1),
        fc.nat(1),
        fc.constantFrom(...'{}[]",:\\-0159aeE.+ntf\x00\x7f\xff\t '),
        (at, drop, char) => {
          const text = validLine.slice(0, at) + char + validLine.slice(at + drop);
          const op = readLine(text);
          if (op !== undefined) expect(op).toEqual(JSON.parse(text));
        },
      ),
      { numRuns: caseCount(20_000, 666) },
    );
  });
});

test('the history reader reads or rejects arbitrary bytes without a crash', async () => {
  const starts = [EDN_SAMPLE, JEPSEN_LOG_SAMPLE, PORCUPINE_SAMPLE, JSONL_SAMPLE];
  await fc.assert(
    fc.property(
      fc.constantFrom(...starts),
      fc.nat(),
      fc.nat(),
      fc.uint8Array({ maxLength: 4 }),
      async (text, from, cut, junk) => {
        const bytes = Buffer.from(text);
        const at = from % bytes.length;
        const damaged = Buffer.concat([bytes.subarray(0, at), junk, bytes.subarray(at + (cut % 20))]);
        await read(damaged).catch((error: unknown) => {
          expect(error).toBeInstanceOf(HistoryFormatError);
        });
      },
    ),
    { numRuns: caseCount(1000, 33) },
  );
});

test(
  'the size limit applies to one op, not to the object that wraps the history',
  { tags: ['deep'] },
  async () => {
    const long = 'x'.repeat(1000);
    const rows = Array.from({ length: 9000 }, (_, i) =>
      ['invoke', 'ok'].map((type) => ({ process: 0, type, f: 'write', value: `${i} ${long}`, time: i })),
    ).flat();
    const { format, ops } = await read(JSON.stringify({ nodes: 3, history: rows }));
    expect(format).toBe('json');
    expect(ops).toHaveLength(18_000);
    const one = { process: 0, type: 'invoke', f: 'write', value: long.repeat(17_000) };
    await expect(read(JSON.stringify(one))).rejects.toThrow(/expected an op, but .* is longer than/);
  },
);
