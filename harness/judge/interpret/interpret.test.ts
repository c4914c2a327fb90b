/**
 * Tests the interpretation of third-party histories through the real reader and checker: the verdict, or the option
 * that the user is asked for.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { HistoryFormatError } from '../../../history/reader.ts';
import { prepareHistory, type CheckRequest } from '../prepare.ts';
import { judgePreparedHistory } from '../judged.ts';
import { AmbiguousHistoryError } from './operations/ambiguous-history-error.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-meaning-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const silentProgress = { read: () => {}, reportDecidedKeys: () => {}, clear: () => {} };

/** `[process, type, f, value]`, with the value as its format writes it. */
type Line = readonly [process: number, type: 'invoke' | 'ok' | 'fail' | 'info', f: string, value?: string];
const FORMATS: { readonly [name: string]: (line: Line, index: number) => string } = {
  edn: ([process, type, f, value = 'nil'], index) =>
    `{:index ${index}, :process ${process}, :type :${type}, :f :${f}, :value ${value}}`,
  log: ([process, type, f, value = 'nil']) => `INFO  jepsen.util - ${process}\t:${type}\t:${f}\t${value}`,
  json: ([process, type, f, value], index) =>
    `{"index":${index},"time":${index},"process":${process},"type":"${type}","f":"${f}"${value === undefined ? '' : `,"value":${value}`}}`,
};

async function verdictOf(
  format: string,
  lines: readonly Line[],
  userOptions: Partial<CheckRequest> = {},
): Promise<string> {
  const file = join(folder, 'history');
  writeFileSync(file, `${lines.map((line, index) => FORMATS[format]!(line, index)).join('\n')}\n`);
  const checkRequest: CheckRequest = { timeout: 60_000, memory: 2 ** 28, ...userOptions };
  try {
    const { judged, preparedHistory, otherChoice } = await judgePreparedHistory(
      await prepareHistory(file, checkRequest, false, silentProgress),
      checkRequest,
      silentProgress,
    );
    return [judged.verdict, preparedHistory.about, ...(otherChoice ? [otherChoice.option] : [])].join(' | ');
  } catch (error) {
    if (error instanceof AmbiguousHistoryError || error instanceof HistoryFormatError)
      return `refused: ${error.message}`;
    throw error;
  }
}

/** Returns the two ops of an operation that overlaps no other. */
const completedOperation = (
  process: number,
  f: string,
  invokedValue?: string,
  answered = invokedValue,
): readonly Line[] => [
  [process, 'invoke', f, invokedValue],
  [process, 'ok', f, answered],
];

describe('the model', () => {
  test.each<[string, string, readonly Line[], Partial<CheckRequest>, RegExp]>([
    [
      'get and set',
      'json',
      [...completedOperation(0, 'set', '1'), ...completedOperation(1, 'get', undefined, '1')],
      {},
      /^valid .*register/,
    ],
    [
      'r and w',
      'edn',
      [...completedOperation(0, 'w', '1'), ...completedOperation(1, 'r', 'nil', '2')],
      {},
      /^invalid .*register/,
    ],
    ['locks', 'edn', completedOperation(0, 'acquire'), {}, /refused.*--model mutex, --model owned-mutex/],
    [
      'lock operations with other names',
      'log',
      [...completedOperation(0, 'lock'), ...completedOperation(1, 'lock')],
      { model: 'mutex' },
      /^invalid .*lock is acquire/,
    ],
    ['a queue', 'json', completedOperation(0, 'enqueue', '1'), {}, /refused.*--model fifo-queue/],
    [
      'a set or a counter',
      'edn',
      [...completedOperation(0, 'add', '1'), ...completedOperation(1, 'read', 'nil', '[1]')],
      {},
      /refused.*--model set, --checker set\b/,
    ],
    [
      'rows written one by one',
      'json',
      [
        ...completedOperation(0, 'write', '1'),
        ...completedOperation(0, 'write', '2'),
        ...completedOperation(1, 'read', undefined, '[1,2]'),
      ],
      {},
      /refused.*--model set/,
    ],
    [
      'rows written one by one, as maps',
      'edn',
      [...completedOperation(0, 'write', '1'), ...completedOperation(1, 'read', 'nil', '{:a 1}')],
      {},
      /refused/,
    ],
    [
      'lists in a register',
      'json',
      [...completedOperation(0, 'write', '[1,2,3]'), ...completedOperation(1, 'read', undefined, '[1,2,3]')],
      {},
      /^valid .*register/,
    ],
    [
      'an unknown function name',
      'edn',
      [...completedOperation(0, 'shout', '1'), ...completedOperation(1, 'look', 'nil', '#{}')],
      {
        model: 'set',
        map: new Map([
          ['shout', 'add'],
          ['look', 'read'],
        ]),
      },
      /^invalid .*shout is add, look is read/,
    ],
    [
      'a name that the model does not have',
      'edn',
      completedOperation(0, 'shout', '1'),
      { model: 'set', map: new Map([['shout', 'put']]) },
      /refused: .*set has no function put/,
    ],
    [
      'the only remaining model',
      'json',
      [...completedOperation(0, 'publish', '1'), ...completedOperation(1, 'read', undefined, '[]')],
      { checker: 'set-full' },
      /^invalid .*publish is add/,
    ],
    [
      'functions that fit no model',
      'json',
      [...completedOperation(0, 'up'), ...completedOperation(1, 'down')],
      { checker: 'set-full' },
      /refused: .*--map add=up/,
    ],
  ])(
    'an imported history is checked with the model that its function names imply, and rejected if that is unclear: %s',
    async (_, format, lines, userOptions, expected) => {
      expect(await verdictOf(format, lines, userOptions)).toMatch(expected);
    },
  );
});

describe('transactions', () => {
  test.each<[string, readonly Line[], Partial<CheckRequest>, RegExp]>([
    [
      'single-step transactions become register operations',
      [
        ...completedOperation(0, 'txn', '[[:w :x 1]]'),
        ...completedOperation(1, 'txn', '[[:r :x nil]]', '[[:r :x 1]]'),
      ],
      {},
      /^valid .*register/,
    ],
    [
      'one key for each transaction',
      [...completedOperation(0, 'txn', '[[:w :x 1]]'), ...completedOperation(1, 'txn', '[[:r :y nil]]')],
      {},
      /^valid/,
    ],
    [
      'an outcome without its steps',
      [
        [0, 'invoke', 'txn', '[[:w 1 1]]'],
        [0, 'info', 'txn', 'nil'],
        ...completedOperation(1, 'txn', '[[:r 1 nil]]', '[[:r 1 1]]'),
      ],
      {},
      /^valid/,
    ],
    ['appends', completedOperation(0, 'txn', '[[:append :x 1]]'), {}, /^valid.*transactions on lists/],
    [
      'several reads',
      completedOperation(0, 'txn', '[[:r :x nil] [:r :y nil]]'),
      {},
      /^valid.*transactions on registers/,
    ],
    [
      'transactions on counters',
      completedOperation(0, 'txn', '[[:inc :x 1] [:r :y nil]]'),
      {},
      /refused.*their steps are r and append/,
    ],
    [
      'single-step transactions with a requested isolation level',
      completedOperation(0, 'txn', '[[:w :x 1]]'),
      { level: 'serializable' },
      /^valid.*transactions on registers, expected to be serializable/,
    ],
    [
      'several reads, with an explicit model',
      [
        ...completedOperation(0, 'txn', '[[:w :x 1] [:w :y 2]]'),
        ...completedOperation(1, 'txn', '[[:r :x nil] [:r :y nil]]', '[[:r :x 1] [:r :y nil]]'),
      ],
      { model: 'multi-register' },
      /^invalid/,
    ],
    [
      'initial values of keyword keys',
      completedOperation(1, 'txn', '[[:r :x nil] [:r :y nil]]', '[[:r :x 5] [:r :y nil]]'),
      { model: 'multi-register', init: { x: 5 } },
      /^valid/,
    ],
    [
      'initial values with single-step transactions',
      completedOperation(1, 'txn', '[[:r :x nil]]', '[[:r :x 5]]'),
      { init: { x: 5 } },
      /^valid/,
    ],
  ])(
    'a model is inferred for an imported history of transactions: %s',
    async (_, lines, userOptions, expected) => {
      expect(await verdictOf('edn', lines, userOptions)).toMatch(expected);
    },
  );
});

describe('keys', () => {
  const pairs = (open: string, nil: string): readonly Line[] => [
    ...completedOperation(0, 'write', `["x"${open}1]`),
    ...completedOperation(0, 'write', `["y"${open}2]`),
    ...completedOperation(1, 'read', `["x"${open}${nil}]`, `["x"${open}1]`),
  ];
  test.each([
    ['edn', pairs(' ', 'nil')],
    ['log', pairs(' ', 'nil')],
    ['json', pairs(',', 'null')],
  ])("an imported history's keys are detected inside its values in the format %s", async (format, lines) => {
    expect(await verdictOf(format, lines)).toMatch(/^valid .*keys from values/);
  });

  test.each<[string, string, readonly Line[], Partial<CheckRequest>, RegExp]>([
    [
      'keys of locks',
      'json',
      [...completedOperation(0, 'acquire', '["a",null]'), ...completedOperation(1, 'acquire', '["b",null]')],
      { model: 'mutex' },
      /^valid/,
    ],
    [
      'keys of sets',
      'edn',
      [...completedOperation(0, 'add', '[:a 1]'), ...completedOperation(1, 'read', '[:b nil]', '[:b #{}]')],
      { model: 'set' },
      /^valid/,
    ],
    [
      'a lock that is named by its value',
      'json',
      [...completedOperation(0, 'acquire', '"a"'), ...completedOperation(1, 'acquire', '"b"')],
      { model: 'mutex' },
      /refused.*--key value.*--key none/,
    ],
    [
      'a lock named by its value, with an option',
      'json',
      [...completedOperation(0, 'acquire', '"a"'), ...completedOperation(1, 'acquire', '"b"')],
      { model: 'mutex', key: 'value' },
      /^valid/,
    ],
    [
      'a key that appears only in the result',
      'json',
      [
        ...completedOperation(0, 'write', '["x",1]'),
        ...completedOperation(0, 'write', '["y",2]'),
        ...completedOperation(1, 'read', undefined, '["x",1]'),
      ],
      {},
      /refused.*--key value/,
    ],
    [
      'a key only in the result, with an option',
      'json',
      [
        ...completedOperation(0, 'write', '["x",1]'),
        ...completedOperation(0, 'write', '["y",2]'),
        ...completedOperation(1, 'read', undefined, '["x",1]'),
      ],
      { key: 'value' },
      /^valid/,
    ],
    [
      'pairs of one object',
      'json',
      [...completedOperation(0, 'write', '["x",1]'), ...completedOperation(1, 'read', undefined, '["x",1]')],
      { key: 'none' },
      /^valid .*one object/,
    ],
  ])(
    "an imported history's keys are taken from its values if that is unambiguous, and otherwise need an option: %s",
    { tags: ['deep'] },
    async (_, format, lines, userOptions, expected) => {
      expect(await verdictOf(format, lines, userOptions)).toMatch(expected);
    },
  );
});

describe('initial values, nil and results', () => {
  const lost = [...completedOperation(0, 'write', '1'), ...completedOperation(1, 'read')];
  test.each<[string, string, readonly Line[], Partial<CheckRequest>, RegExp]>([
    ['nil after a write', 'edn', lost, {}, /^invalid .*--nil-reads unknown$/],
    [
      'nil after a write, with --nil-reads unknown',
      'edn',
      lost,
      { nilReads: 'unknown' },
      /^valid .*--nil-reads initial$/,
    ],
    [
      'a read of the initial value',
      'edn',
      completedOperation(1, 'read', 'nil', '5'),
      {},
      /^invalid .*--init 5$/,
    ],
    [
      'a cas that expects the initial value',
      'edn',
      completedOperation(1, 'cas', '[5 6]'),
      {},
      /^invalid .*--init 5$/,
    ],
    [
      'a stale read, which no initial value explains',
      'edn',
      [
        ...completedOperation(0, 'write', '1'),
        ...completedOperation(0, 'write', '2'),
        ...completedOperation(1, 'read', 'nil', '1'),
      ],
      {},
      /^invalid [^-]*$/,
    ],
    [
      'an argument that the client chose',
      'edn',
      [...completedOperation(0, 'write', 'nil', '4'), ...completedOperation(1, 'read', 'nil', '4')],
      {},
      /^valid/,
    ],
    [
      'a client-chosen argument without its value',
      'json',
      [
        [0, 'invoke', 'write'],
        [0, 'ok', 'write'],
      ],
      {},
      /refused.*expected a value for write/,
    ],
    [
      'an argument that was never known',
      'edn',
      [
        ...completedOperation(0, 'write', 'nil', '4'),
        [1, 'invoke', 'write'],
        [1, 'info', 'write'],
        ...completedOperation(2, 'read', 'nil', '7'),
      ],
      {},
      /refused.*expected the value of this write/,
    ],
    [
      'a cas that answers false',
      'json',
      [
        ...completedOperation(0, 'write', '1'),
        ...completedOperation(0, 'cas', '[3,2]', 'false'),
        ...completedOperation(1, 'read', undefined, '1'),
      ],
      {},
      /^valid/,
    ],
    [
      'a cas that returns true but cannot have succeeded',
      'json',
      [...completedOperation(0, 'write', '1'), ...completedOperation(0, 'cas', '[3,2]', 'true')],
      {},
      /^invalid/,
    ],
    [
      'a cas that returns a number',
      'json',
      [...completedOperation(0, 'write', '1'), ...completedOperation(0, 'cas', '[3,2]', '3')],
      {},
      /refused.*expected true or false from cas/,
    ],
    [
      'a lock that was refused',
      'json',
      [...completedOperation(0, 'acquire'), ...completedOperation(1, 'acquire', undefined, 'false')],
      { model: 'mutex' },
      /^valid/,
    ],
    [
      'a write that answers false',
      'json',
      completedOperation(0, 'write', '1', 'false'),
      {},
      /refused.*returned false/,
    ],
    [
      'a write of false',
      'json',
      [...completedOperation(0, 'write', 'false'), ...completedOperation(1, 'read', undefined, 'false')],
      {},
      /^valid/,
    ],
  ])(
    'the verdict on an imported history accounts for initial values, nil reads and results that signal failure: %s',
    { tags: ['deep'] },
    async (_, format, lines, userOptions, expected) => {
      expect(await verdictOf(format, lines, userOptions)).toMatch(expected);
    },
  );
});

test.each<[string, string, readonly Line[], Partial<CheckRequest>, RegExp]>([
  [
    'a read that names its key',
    'edn',
    [...completedOperation(0, 'put', '[:x 1]'), ...completedOperation(1, 'get', ':x', '1')],
    {},
    /refused/,
  ],
  [
    'reads invoked with their answers, as Knossos fills them in',
    'edn',
    [...completedOperation(0, 'write', '3'), ...completedOperation(1, 'read', '3')],
    {},
    /^valid .*register/,
  ],
  [
    'a function name that does not occur',
    'edn',
    completedOperation(0, 'add', '1'),
    { model: 'set', map: new Map([['ad', 'add']]) },
    /no function ad;/,
  ],
  [
    'steps of a key-value store',
    'edn',
    [
      ...completedOperation(0, 'txn', '[[:w :x 1]]'),
      ...completedOperation(1, 'txn', '[[:r :x nil]]', '[[:r :x 2]]'),
    ],
    { model: 'kv' },
    /^invalid/,
  ],
])(
  'an imported history gets a verdict only if its arguments fit the model and every --map name occurs in it: %s',
  async (_, format, lines, userOptions, expected) => {
    expect(await verdictOf(format, lines, userOptions)).toMatch(expected);
  },
);

test.each(['k', 'lock', 'accountId', 'file-name'])(
  'the error for an unrecognized field of an imported history suggests it as the key: %s',
  async (name) => {
    const file = join(folder, 'history.edn');
    writeFileSync(file, `{:process 0, :type :invoke, :f :put, :${name} "a", :value 1}\n`);
    const checkRequest: CheckRequest = { timeout: 60_000, memory: 2 ** 28 };
    await expect(prepareHistory(file, checkRequest, false, silentProgress)).rejects.toThrow(
      new RegExp(`"${name}".*--key ${name}`),
    );
  },
);

test(
  'the model is inferred from the whole history, even if the deciding op is the last of a long file',
  { tags: ['deep'] },
  async () => {
    const writes = Array.from({ length: 600 }, (_, n) => completedOperation(0, 'add', String(n))).flat();
    const all = `[${Array.from({ length: 599 }, (_, n) => n).join(',')}]`;
    const lines = [...writes, ...completedOperation(1, 'read', undefined, all)];
    expect(await verdictOf('json', lines)).toMatch(/refused.*--model set, --checker set\b/);
    expect(await verdictOf('json', lines, { model: 'set' })).toMatch(/^invalid/);
  },
);

test("a run whose plan cannot be fully read is still checked with the plan's checks", async () => {
  writeFileSync(join(folder, 'run.json'), '{"format":1}');
  writeFileSync(join(folder, 'plan.yaml'), 'name: x\nnonsense: 1\n');
  const line = FORMATS['json']!;
  writeFileSync(
    join(folder, 'history.jsonl'),
    `${completedOperation(0, 'write', '1').map(line).join('\n')}\n`,
  );
  const checkRequest: CheckRequest = { timeout: 60_000, memory: 2 ** 28 };
  await expect(prepareHistory(folder, checkRequest, false, silentProgress)).rejects.toThrow(
    /--checker and --model/,
  );
  const said: CheckRequest = { ...checkRequest, checker: 'linearizable', model: 'register' };
  expect((await prepareHistory(folder, said, false, silentProgress)).model).toBe('register');
});

test('a run of a transactional workload is checked as transactions', async () => {
  const lines: readonly Line[] = [
    [0, 'invoke', 'txn', '[[:append :x 1] [:r :y nil]]'],
    [0, 'ok', 'txn', '[[:append :x 1] [:r :y []]]'],
  ];
  expect(await verdictOf('edn', lines, { workload: 'list-append' })).toBe(await verdictOf('edn', lines));
});
