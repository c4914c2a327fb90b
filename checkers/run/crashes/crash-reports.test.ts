import { expect, test } from 'vitest';
import { findCrashReports } from './crash-reports.ts';
import { crashingFunction } from './crashing-function.ts';
import { loggedCrashesIn } from './logged-crashes.ts';

const causesIn = (output: string): readonly string[] =>
  findCrashReports(output.split('\n')).map(({ text }) => text);

const TRACEBACK = `Traceback (most recent call last):
  File "/usr/lib/python3.11/threading.py", line 1045, in _bootstrap_inner
    self.run()
  File "/srv/raft.py", line 33, in append
    del log[index]
        ~~~^^^^^^^
KeyError: 7`;
const UNCAUGHT_ERROR_CAUSE = 'uncaught KeyError: 7 in append (raft.py:33)';

test.each([
  ['a Go panic', 'panic: index out of range\n\ngoroutine 7 [running]:', 'panic: index out of range'],
  [
    'a Go deadlock',
    'fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [chan receive]:',
    'fatal error: all goroutines are asleep - deadlock!',
  ],
  [
    'a Rust panic',
    "thread 'tokio-runtime-worker' (71) panicked at src/log.rs:4:9:\nno entry",
    'a thread panicked at src/log.rs:4:9: no entry',
  ],
  [
    'a Java exception',
    'Exception in thread "raft-3" java.lang.IllegalStateException: gap\n\tat Log.add(Log.java:4)',
    'uncaught java.lang.IllegalStateException: gap',
  ],
  [
    'an exception in a Python thread',
    `Exception in thread Thread-3 (serve):\n${TRACEBACK}\nready`,
    UNCAUGHT_ERROR_CAUSE,
  ],
  [
    'an exception in an asyncio callback',
    `ERROR:asyncio:Exception in callback receive()\nhandle: <Handle>\n${TRACEBACK}`,
    UNCAUGHT_ERROR_CAUSE,
  ],
  [
    'a chain of Python exceptions',
    `Exception in thread a:\n${TRACEBACK.replace('KeyError: 7', 'OSError')}\n\nDuring handling of the above exception, another exception occurred:\n\n${TRACEBACK}`,
    UNCAUGHT_ERROR_CAUSE,
  ],
  [
    'a failed assertion in C',
    "db: wal.c:90: flush: Assertion `n > 0' failed.",
    "db: wal.c:90: flush: Assertion `n > 0' failed.",
  ],
  [
    'a sanitizer report in colour',
    '\u001b[31m==12==ERROR: AddressSanitizer: heap-use-after-free on 0x60\n  #0 get\nSUMMARY: AddressSanitizer: heap-use-after-free db.c:9 in get',
    'SUMMARY: AddressSanitizer: heap-use-after-free db.c:9 in get',
  ],
  [
    'undefined behaviour',
    'db.c:9:4: runtime error: signed integer overflow',
    'db.c:9:4: runtime error: signed integer overflow',
  ],
  [
    'the fatal signal of a child process',
    '2030-01-01 00:00:01 UTC [7] LOG:  server process (PID 9) was terminated by signal 11: Segmentation fault',
    'server process (PID 9) was terminated by signal 11: Segmentation fault',
  ],
])("the crash detector extracts the cause of %s from a program's output", (_, output, cause) => {
  expect(causesIn(`starting\n${output}`)).toEqual([cause]);
});

test.each([
  ['an exception that Python code logs', `ERROR:root:retrying\n${TRACEBACK}`],
  [
    'an exception that socketserver handles',
    `Exception occurred during processing of request from ('10.0.0.1', 5)\n${TRACEBACK}`,
  ],
  ['an exception that Java code logs', 'java.io.IOException: timeout\n\tat Peer.send(Peer.java:4)'],
  [
    'a panic that net/http recovers',
    '2030/01/01 00:00:01 http: panic serving 10.0.0.1:5: boom\ngoroutine 7 [running]:',
  ],
  [
    'a panic that a handler recovers and prints',
    'panic: boom\ngoroutine 7 [running]:\nruntime/debug.Stack()',
  ],
  ['a child process that a fault killed', 'LOG:  server process (PID 9) was terminated by signal 9: Killed'],
  ['a setting named panic', 'settings:\npanic: false\nworkers: 4'],
  ['a setting before a logged stack', 'panic: false\na\nb\nhttp: panic serving 1: x\ngoroutine 7 [running]:'],
  ['a count of fatal errors', 'fatal error: 0\nwarnings: 2'],
  ['a legend of signals', 'SIGSEGV: handler installed\nSegmentation fault handler is ready'],
  ['a failed console.assert', 'Assertion failed: the cache is warm'],
  ['a sentence about a Java thread', 'Exception in thread "io" was handled; retrying'],
  ['a sentence about a Rust thread', "thread 'io' panicked at most once"],
  ['a .NET heading without a stack', 'Unhandled exception. Count: 0'],
  ['a trace of the allocator', 'malloc(): 4096 bytes'],
  ['a value that quotes a panic', 'put k1 "panic: not really"'],
])('the crash detector does not treat %s as a crash', (_, output) => {
  expect(causesIn(output)).toEqual([]);
});

test('crashes that differ only in numbers and paths share one report, and other crashes have their own', () => {
  const reports = findCrashReports(
    ['panic: open /tmp/a/00af12.snap', 'panic: open /var/b/00c123.snap', 'panic: tocommit(7)'].flatMap(
      (line) => [line, '', 'goroutine 1 [running]:'],
    ),
  );
  expect(reports.map(({ template, line }) => [template, line])).toEqual([
    ['panic: open #.snap', 1],
    ['panic: tocommit(#)', 7],
  ]);
});

test('a heading does not borrow the stack of a later panic', () => {
  expect(causesIn('panic: false\npanic: boom\n\ngoroutine 1 [running]:')).toEqual(['panic: boom']);
});

const JAVA_HEADING = 'Exception in thread "c" java.';

test.each([
  [`Exception in thread a:\n${TRACEBACK.replace('KeyError: 7', 'EOFError: Ran out of input')}`, true],
  [
    `Exception in thread a:\n${TRACEBACK.replace('KeyError: 7', 'asyncio.IncompleteReadError: 0 bytes')}`,
    true,
  ],
  [`${JAVA_HEADING}io.EOFException\n\tat java.io.DataInputStream.readInt(D.java:1)`, true],
  [`${JAVA_HEADING}lang.Error: x\n\tat A.b(A.java:1)\nCaused by: java.io.EOFException`, true],
  [`${JAVA_HEADING}io.EOFException\n\tat java.io.RandomAccessFile.readInt(R.java:1)`, false],
  ["thread 'c' panicked at a.rs:1:2:\ncalled `unwrap()` on Error { kind: UnexpectedEof }", true],
  [
    "#<Thread:0x1 run> terminated with exception:\na.rb:3:in `readline': end of file reached (EOFError)",
    true,
  ],
  ['Unhandled exception. System.IO.EndOfStreamException: no more\n   at A.B()', true],
  ['panic: read frame: unexpected EOF\n\ngoroutine 1 [running]:', true],
  ['panic: EOF marker is misplaced\n\ngoroutine 1 [running]:', false],
])('a report counts as a closed connection only if a stream has ended (%j: %s)', (output, expected) => {
  expect(findCrashReports(output.split('\n')).map(({ isDisconnect }) => isDisconnect)).toEqual([expected]);
});

test.each([
  ['..s.', true],
  ['test_send (a.T.test_send) ... ', true],
  ['tests/test_mail.py .', true],
  ['sending 3 mails', true],
  ['    ', false],
  ['caught ', false],
  ['12:00:01 the child said ', false],
])('a report after %j on the same line is a crash: %s', (before, isCrash) => {
  for (const report of [
    `Exception in thread Thread-1:\n${TRACEBACK}`,
    'Exception in thread "a" java.lang.Error: lost\n\tat a.B.run(B.java:3)',
    "thread 'a' panicked at src/a.rs:3:5:\nlost",
    'panic: lost\n\ngoroutine 7 [running]:',
  ])
    expect(causesIn(before + report)).toEqual(isCrash ? [causesIn(report)[0]] : []);
});

const inThread = (gap: number, rest: string): string =>
  `Exception in thread T:\n${'log\n'.repeat(gap)}Traceback (most recent call last):\n${rest}`;

test.each([
  [inThread(5, 'KeyError'), ['uncaught KeyError']],
  [inThread(6, 'KeyError'), []],
  [inThread(0, 'SystemExit'), []],
  [inThread(0, 'KeyError\nlog\nDuring handling of the above\nOSError'), ['uncaught KeyError']],
  ['panic: lost [recovered]\nlog\ngoroutine 1 [running]:', ['panic: lost [recovered]']],
  ['panic: lost\nlog\nlog\ngoroutine 1 [running]:', []],
])('among other lines, %j reports %j', (output, texts) => {
  expect(findCrashReports(output.split('\n')).map(({ text }) => text)).toEqual(texts);
});

test.each([
  ['panic: boom', [...Array<string>(8).fill(''), 'main.flush()'], 'main.flush'],
  ['panic: boom', [...Array<string>(9).fill(''), 'main.flush()'], undefined],
  ['panic: test timed out after 1s', ['running tests:', '\tTestB/case (1s)', '\tTestA (1s)'], 'TestA,TestB'],
  ['panic: test timed out after 1s', ['other output', '\tTestA (1s)'], undefined],
])('the function of "%s" before the lines %j is %s', (error, following, name) => {
  expect(crashingFunction(error, following)).toBe(name);
});

test.each([
  ['missing', undefined, ['node.log']],
  ['complete', ['started'], []],
  ['truncated', ['[faultline: this file exceeded 1 MB]'], ['node.log']],
])('node.log is searched for crashes only without a complete output.log (%s)', (_, output, files) => {
  const lines = ['panic: boom', '', 'goroutine 1 [running]:', 'main.flush()'].map((event) =>
    JSON.stringify({ time: 1, incarnation: 1, event }),
  );
  const logs = [
    { node: 'n1', file: 'node.log', lines },
    ...(output ? [{ node: 'n1', file: 'output.log', lines: output }] : []),
  ];
  expect(loggedCrashesIn(() => logs).crashes.map(({ file }) => file)).toEqual(files);
});
