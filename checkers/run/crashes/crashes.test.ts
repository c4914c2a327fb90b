import { expect, test } from 'vitest';
import type { Op } from '../../../history/op.ts';
import { NodeCrashChecker, type NodesOptions } from './nodes.ts';

type Line = Omit<Op, 'index' | 'time'>;

function check(lines: readonly Line[], options: NodesOptions = {}) {
  const nodes = new NodeCrashChecker(options);
  [...lines, { process: 'runner', type: 'info', f: 'final-reads' } as const].forEach((line, index) =>
    nodes.push({ ...line, index, time: index * 1e9 }),
  );
  const result = nodes.finish();
  return { ...result, kinds: result.anomalies?.map(({ kind }) => kind) };
}

const successfulGet: Line = { process: 0, type: 'ok', f: 'get', node: 'n1' };
const exit = (error: string, node = 'n1', f = 'node.exited'): Line => ({
  process: 'host',
  type: 'info',
  f,
  node,
  error,
});
const fault = (name: string, mayHalt: string[] = []): Line[] => [
  { process: 'nemesis-0', type: 'invoke', f: `${name}.start` },
  { process: 'nemesis-0', type: 'ok', f: `${name}.start`, value: { targets: ['n1'], mayHalt } },
];
const GO_STACK = ['', 'goroutine 7 [running]:'];
const createOptionsWithLog = (...lines: string[]): NodesOptions => ({
  logs: () => [{ node: 'n1', file: 'output.log', lines }],
});

test.each([
  ['it exited with code 2: panic: index out of range [7]', 'crash: panic: index out of range [#]'],
  ['it was killed by SIGSEGV; last output: elected 7', 'crash: killed by SIGSEGV'],
  ['it was killed by SIGSEGV: could not reach n2', 'crash: killed by SIGSEGV'],
  [
    "it was killed by SIGABRT: db: a.c:9: f: Assertion `n' failed.",
    "crash: db: a.c:#: f: Assertion `n' failed.",
  ],
  ['it exited with code 3; last output: bye', 'crash: exit code 3'],
  [
    'TypeError: entry is undefined\n    at apply (node.js:4:1)',
    'crash: TypeError: entry is undefined (in apply)',
  ],
])(
  "a node's unexpected exit (%j) makes the run invalid, and is classified by its cause as %j",
  (reason, kind) => {
    expect(check([successfulGet, exit(reason)])).toMatchObject({ verdict: 'invalid', kinds: [kind] });
  },
);

test.each<[string, readonly Line[]]>([
  ['before any operation succeeded', [exit('it exited with code 1: unknown flag')]],
  ['that the machine caused', [successfulGet, exit('it was killed by SIGKILL')]],
  ['after an action', [successfulGet, ...fault('do'), exit('it exited with code 0; last output: removed')]],
  [
    'after a jump of the clock',
    [successfulGet, ...fault('clock'), exit('it exited with code 7: FATAL clock offset')],
  ],
])("a node's orderly exit %s makes the run unknown", (_, lines) => {
  expect(check(lines).verdict).toBe('unknown');
});

test('each kind of crash is reported once, whichever node it hits', () => {
  const lines = [
    exit('it exited with code 2: panic: a 1'),
    exit('it exited with code 2: panic: a 2', 'n2'),
    exit('it exited with code 2: panic: b', 'n3'),
  ];
  expect(check(lines).kinds).toEqual(['crash: panic: a #', 'crash: panic: b']);
});

test('a crashed thread is a finding although its node keeps running', () => {
  const { verdict, summary } = check(
    [successfulGet],
    createOptionsWithLog(
      'ready',
      'Exception in thread "raft" java.lang.Error: gap',
      '\tat Log.add(Log.java:4)',
    ),
  );
  expect([verdict, summary]).toEqual([
    'invalid',
    'a thread or process of n1 crashed: uncaught java.lang.Error: gap; thrown in Log.add (Log.java:4); see nodes/n1/output.log:2',
  ]);
});

test('a panic that ends a node, or that logPattern matches, is not reported a second time', () => {
  expect(
    check([exit('it exited with code 2: panic: a')], createOptionsWithLog('panic: a', ...GO_STACK)).kinds,
  ).toHaveLength(1);
  expect(
    check([successfulGet], { ...createOptionsWithLog('panic: a', ...GO_STACK), reportedPattern: /^panic/ })
      .verdict,
  ).toBe('valid');
});

test.each<[string, readonly Line[], string]>([
  ['on a failing disk', fault('disk', ['n1']), 'panic: sync: input/output error'],
  [
    'of a thread whose peer disconnected',
    [],
    'Exception in thread "c" java.net.SocketException: Connection reset',
  ],
])('a node crash %s is only a warning', (_, lines, logged) => {
  expect(
    check(
      [successfulGet, ...lines],
      createOptionsWithLog(logged, ...GO_STACK, '\tat Peer.read(Peer.java:4)'),
    ),
  ).toMatchObject({
    verdict: 'valid',
    warnings: expect.arrayContaining([expect.stringMatching(/^not counted/)]),
  });
});

test.each([
  ['panic: slot 7 is already in use', 'invalid'],
  ['panic: no space left in the ring buffer', 'invalid'],
  ['panic: compact: function not implemented', 'invalid'],
  ['panic: virtual address already in use', 'invalid'],
  ['panic: the worker could not be started in the foreground', 'invalid'],
  ['panic: listen tcp :80: bind: address already in use', 'unknown'],
  ['panic: write /data/wal: no space left on device', 'unknown'],
  ['OSError: [Errno 98] Address already in use', 'unknown'],
  ['Error: listen EADDRINUSE: address already in use :::80', 'unknown'],
  ['java.io.IOException: No space left on device', 'unknown'],
  ['Error: Os { code: 38, kind: Unsupported, message: "Function not implemented" }', 'unknown'],
])('an exit is blamed on the machine only if a system call failed (%j is %s)', (cause, verdict) => {
  expect(check([successfulGet, exit(`it exited with code 2: ${cause}`)]).verdict).toBe(verdict);
});

test.each([
  [
    'panic: boom',
    'panic: boom\n\ngoroutine 7 [running]:\npanic({0x1, 0x2})\n\t/go/panic.go:7\ngo.uber.org/zap.(*Logger).Panic(0x1)\n\t/z.go:1\nexample.org/db/wal.(*Log).append.func2({0x1, 0x2})\n\t/wal.go:9',
    'wal.(*Log).append',
  ],
  [
    'KeyError: 7',
    'Traceback (most recent call last):\n  File "a.py", line 1, in main\n    f()\n  File "a.py", line 9, in apply\n    log[7]\nKeyError: 7',
    'apply',
  ],
  ['TypeError: x', 'TypeError: x\n    at Log.apply (/srv/a.js:4:1)', 'Log.apply'],
  [
    'Exception in thread "main" java.lang.Error',
    'Exception in thread "main" java.lang.Error\n\tat java.base/java.util.List.get(List.java:1)\n\tat db.Log.lambda$add$0(Log.java:4)',
    'db.Log.lambda$add',
  ],
  [
    "thread 'main' panicked at a.rs:1:2: gap",
    "thread 'main' panicked at a.rs:1:2:\ngap\nstack backtrace:\n   0: rust_begin_unwind\n   1: core::panicking::panic_fmt\n   2: db::log::append",
    'db::log::append',
  ],
])('the kind of the crash %j names its function', (cause, output, name) => {
  const { kinds } = check(
    [successfulGet, exit(`it exited with code 2: ${cause}`)],
    createOptionsWithLog(...output.split('\n')),
  );
  expect(kinds?.[0]?.split(' (in ')[1]).toBe(`${name})`);
});

test('one message from two functions is two kinds of crash', () => {
  const output = ['main.get', 'main.put'].flatMap((name) => ['panic: nil map', ...GO_STACK, `${name}()`]);
  expect(check([successfulGet], createOptionsWithLog(...output)).kinds).toEqual([
    'crash: panic: nil map (in main.get)',
    'crash: panic: nil map (in main.put)',
  ]);
});

const tracedAt = (seconds: number, ...functions: string[]) => ({
  node: 'n1',
  time: seconds * 1e9,
  functions,
});

test('two exits by one signal in different traced functions have different kinds', () => {
  const segfault = exit('it was killed by SIGSEGV');
  const tracedCrashes = () => [tracedAt(1, 'apply', 'main'), tracedAt(2, 'panic', 'compact', 'main')];
  expect(check([successfulGet, segfault, segfault], { tracedCrashes }).kinds).toEqual([
    'crash: killed by SIGSEGV (in apply)',
    'crash: killed by SIGSEGV (in compact)',
  ]);
});

test.each([
  ['of another node', 'it was killed by SIGSEGV', { ...tracedAt(3, 'apply'), node: 'n2' }],
  ['long before the exit', 'it was killed by SIGSEGV', tracedAt(0, 'apply')],
  ['without symbols', 'it was killed by SIGSEGV', tracedAt(3)],
  ['beside a message', "it was killed by SIGABRT: db: a.c:9: f: Assertion `n' failed.", tracedAt(3, 'f')],
])('a traced crash %s does not change the kind of an exit', (_, reason, site) => {
  const lines = [successfulGet, successfulGet, successfulGet, exit(reason)];
  expect(check(lines, { tracedCrashes: () => [site] }).kinds).toEqual(check(lines).kinds);
});

test('equal reports of crashed children get one kind for each traced function', () => {
  const report = 'LOG:  server process (PID 7) was terminated by signal 11';
  const tracedCrashes = () => [tracedAt(0, 'scan'), tracedAt(1, 'vacuum'), tracedAt(2, 'scan')];
  const { kinds } = check([successfulGet], { ...createOptionsWithLog(report, report), tracedCrashes });
  expect(kinds).toEqual([expect.stringMatching(/ \(in scan\)$/), expect.stringMatching(/ \(in vacuum\)$/)]);
});

test.each([
  ['panic: cannot reach postgres', 'valid'],
  ['panic: cannot reach ***', 'valid'],
  ['panic: cannot parse ***', 'invalid'],
  ['panic: *** is corrupt', 'invalid'],
])('after a supervised exit whose reason hides a password, a log with %j is %s', (line, verdict) => {
  const waiting: Line = {
    ...exit('it exited with code 2: panic: cannot reach ***[DB_PASSWORD]', 'n1', 'node.waiting'),
    value: { policy: true, ending: { code: 2, cause: 'panic: cannot reach postgres' } },
  };

  expect(check([successfulGet, waiting], createOptionsWithLog(line, ...GO_STACK)).verdict).toBe(verdict);
});
