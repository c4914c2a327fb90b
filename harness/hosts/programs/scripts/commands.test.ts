import { expect, test } from 'vitest';
import { firstCommandOf, labelOf, matchesCommand, parseSshArguments } from './commands.ts';

test.for([
  ['n1 ls', { host: 'n1', command: 'ls', readsInput: true }],
  [
    '-Tn -o BatchMode=yes -p22 admin@n1 -i key ls -l /',
    { host: 'n1', command: 'ls -l /', readsInput: false },
  ],
  ['-qoConnectTimeout=2 -l admin -- ssh://admin@n2:22', { host: 'n2', command: '', connectTimeout: 2000 }],
  ['n1 -- -x', { host: 'n1', command: '-x' }],
  ['-L 80:n2:80 n1', { host: 'n1', unsupported: 'L' }],
] as const)('ssh %s', ([line, request]) => {
  expect(parseSshArguments(line.split(' '))).toMatchObject(request);
});

test.for([
  ['sudo -iu postgres /usr/bin/pg_ctl -D pg promote', 'pg_ctl promote'],
  ['cd /tmp && PGPORT=1 timeout -s KILL 5 repmgr standby switchover', 'repmgr standby'],
  ['redis-cli n2 -h n1 replicaof', 'redis-cli replicaof'],
  ['echo "a; b" >> file', 'echo'],
  ['', 'sh'],
])('the step for `%s` is `%s`', ([text, label]) => {
  expect(labelOf(firstCommandOf(text!), (word) => /^n\d$/.test(word))).toBe(label);
});

test('`starts` matches a program behind sudo or a path, and no other', () => {
  const matches = (line: string): boolean => matchesCommand('pg_ctl start*', line.split(' '));
  expect(['pg_ctl start', 'sudo -u postgres /opt/bin/pg_ctl start -D pg'].every(matches)).toBe(true);
  expect(['pg_ctl stop', 'pg_ctl restart', 'echo pg_ctl start'].some(matches)).toBe(false);
});
