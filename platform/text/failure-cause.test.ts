import { expect, test } from 'vitest';
import { describeFailure, failureCause } from './failure-cause.ts';

const goroutineDump = 'goroutine 7 [select]:\nmain.(*server).run(0xc000)\n\t/src/errors.go:12 +0x1d\n'.repeat(
  200,
);
const usageText =
  '  -data string\n    \tfails with an error if not found\nSee the manual for unknown flags.\n'.repeat(30);

test.each([
  [
    'Go',
    `error: retrying\npanic: index out of range [3]\n\n${goroutineDump}exit status 2`,
    'panic: index out of range [3]',
  ],
  [
    'Go runtime',
    `fatal error: concurrent map writes\n${goroutineDump}`,
    'fatal error: concurrent map writes',
  ],
  [
    'Go flags',
    `flag provided but not defined: -log\nUsage of db:\n${usageText}`,
    'flag provided but not defined: -log',
  ],
  [
    'argparse',
    'usage: db [-h]\n   [--port N]\ndb: error: unrecognized arguments: -x',
    'db: error: unrecognized arguments: -x',
  ],
  ['usage alone', 'usage: db PORT\n  PORT  to listen on', 'usage: db PORT'],
  [
    'Java',
    'Exception in thread "main" java.io.IOException: bad log\n\tat Db.open(Db.java:3)\n\t... 4 more',
    'Exception in thread "main" java.io.IOException: bad log',
  ],
  [
    'Python',
    'Traceback (most recent call last):\n  File "a.py", line 1\n    raise ValueError(x)\njson.JSONDecodeError: Expecting value',
    'json.JSONDecodeError: Expecting value',
  ],
  [
    'Node.js',
    "/a.js:1\nthrow new Error('x');\n^\n\nTypeError: x is not a function\n    at a (/a.js:1:1) {\n  code: 1\n}\n\nNode.js v20.1.0",
    'TypeError: x is not a function',
  ],
  [
    'Rust',
    "thread 'main' panicked at src/main.rs:2:5:\nno leader\nnote: run with `RUST_BACKTRACE=1`",
    "thread 'main' panicked at src/main.rs:2:5: no leader",
  ],
  [
    'C',
    "db: db.c:9: open: Assertion `n > 0' failed.\nAborted",
    "db: db.c:9: open: Assertion `n > 0' failed.",
  ],
  [
    'C++',
    "terminate called after throwing an instance of 'E'\n  what():  bad page",
    "terminate called after throwing an instance of 'E' what():  bad page",
  ],
  [
    'PostgreSQL',
    'FATAL:  could not open file "base"\nFATAL:  the database system is starting up\nLOG:  startup failed',
    'FATAL:  could not open file "base"',
  ],
  ['a shell', 'starting\nsh: 1: dbd: not found', 'sh: 1: dbd: not found'],
])('the cause of a failure is found in the output of %s', (_name, output, cause) => {
  expect(failureCause(output.split('\n'))).toBe(cause);
});

test('an error message after which the program kept running is not reported as the cause of its exit', () => {
  const requestLines = Array.from({ length: 20 }, (_, index) => `request ${index}`);
  expect(describeFailure('it was killed by SIGKILL', ['BrokenPipeError: [Errno 32]', ...requestLines])).toBe(
    'it was killed by SIGKILL; last output: request 17 | request 18 | request 19',
  );
});

test('the description of a failure has no cause if the program printed nothing', () => {
  expect(describeFailure('it exited with code 1', [''])).toBe('it exited with code 1');
});
