import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { matchesRequest, requestName } from './sends.ts';

test.each([
  ['*3\r\n$3\r\nSET\r\n$7\r\nlock:k1\r\n$3\r\n0.5\r\n', 'SET lock'],
  ['*3\r\n$6\r\nincrby\r\n$5\r\nkey12\r\n$1\r\n5\r\n', 'incrby'],
  ['*2\r\n$4\r\nAUTH\r\n$9\r\nswordfish\r\n', 'AUTH'],
  ['Q\0\0\0\x0bCOMMIT\0', 'COMMIT'],
  ['Q\0\0\0Einsert into orders values (1)\0', 'insert orders'],
  ['P\0\0\0a\0DELETE FROM job_queue WHERE id = $1\0', 'DELETE job_queue'],
  ['\x20\0\0\0\x03UPDATE stock SET n = 1', 'UPDATE stock'],
  [`\x2d${'\0'.repeat(23)}root\0\0test\0`, 'root test'],
  ['POST /charges/17 HTTP/1.1\r\n', 'POST charges'],
  ['\x01\0\0\0\0\0\0\0\x28', '*'],
])('%j is named %s', (text, name) => expect(requestName(Buffer.from(text, 'latin1'))).toBe(name));

test('encrypted requests have no name', () => {
  const names = Array.from({ length: 500 }, (_, nth) =>
    requestName(createHash('sha512').update(`${nth}`).digest()),
  );
  expect(new Set(names)).toEqual(new Set(['*']));
});

test('a pattern matches a whole name, or with * its start', () => {
  const patterns = ['set LOCK', 'SET', 'SET*', '*', 'GET*'];
  expect(patterns.filter((pattern) => matchesRequest(pattern, 'SET lock'))).toEqual([
    'set LOCK',
    'SET*',
    '*',
  ]);
});
