import { expect, test } from 'vitest';
import { RequestNames } from './request-names.ts';

const postgres = (type: string, body = ''): string =>
  `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const parse = (handle: string, sql: string): string => postgres('P', `${handle}\0${sql}\0\0\0`);
const execute = (handle: string): string =>
  postgres('B', `\0${handle}\0\0\0\0\x01\0\0\0\x0bhello world\0\0`) +
  postgres('E', '\0\0\0\0\0') +
  postgres('S');
const mysql = (body: string): string => `${String.fromCharCode(body.length)}\0\0\0${body}`;
const mysqlExecute = (handle: string): string => mysql(`\x17${handle}\0\0\0\0\x01\0\0\0\x05hello`);
const INSERT = 'INSERT INTO orders VALUES ($1)';

test.each<[string, readonly string[], string]>([
  ['prepared first', [parse('', INSERT) + postgres('S'), execute('')], 'PREPARE, INSERT orders'],
  ['prepared and executed at once', [parse('', INSERT) + execute('')], 'INSERT orders'],
  [
    'executed again later',
    [parse('s1', INSERT) + execute('s1'), postgres('Q', 'BEGIN\0'), execute('s1')],
    'INSERT orders, BEGIN, INSERT orders',
  ],
  [
    'ending in E',
    [parse('', 'SELECT stock FOR UPDATE') + postgres('S'), execute('')],
    'PREPARE, SELECT stock',
  ],
  ['followed by a goodbye', [postgres('Q', 'COMMIT\0'), postgres('X')], 'COMMIT, *'],
  [
    'of MySQL',
    [mysql(`\x16${INSERT}`), mysqlExecute('\x01'), mysql('\x03COMMIT'), mysqlExecute('\x01')],
    'PREPARE, INSERT orders, COMMIT, INSERT orders',
  ],
  [
    'of MySQL, one of two',
    [mysql(`\x16${INSERT}`), mysql('\x16DELETE FROM jobs'), mysqlExecute('\x01')],
    'PREPARE, PREPARE, *',
  ],
  ['of another protocol', ['ADD total ?\n', '17\n', '18\n'], 'ADD total, ADD total, *'],
])('the names of a statement %s', (_, requests, expected) => {
  const names = new RequestNames();
  expect(requests.map((text) => names.next(Buffer.from(text, 'latin1'))).join(', ')).toBe(expected);
});
