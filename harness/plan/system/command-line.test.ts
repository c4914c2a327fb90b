import { expect, test } from 'vitest';
import { commandLineSchema } from './command-line.ts';

test.each([
  'a && b',
  'a&&b',
  'a || b',
  'a | b',
  'a; b',
  'a "x" ; b',
  'a &',
  'a > log',
  'a >out.log',
  'a 2>&1',
  'psql < schema.sql',
  'a $(b)',
  'a --url=$DB_URL',
])('`%s` needs a shell, and is refused', (line) => {
  expect(commandLineSchema.safeParse(line).error?.message).toContain('sh -c');
});

test.each([
  "sh -c 'a && b > $LOG'",
  'a "|" \\; b',
  'a db://h?x=1&y=2 --peers=a;b --match=a|b {node|hex}',
  'redis-cli xreadgroup group g c streams s >',
  'redis-server --user app on >password',
  'find . -exec rm {} ;',
  'ssh {host} stop && start',
])('`%s` is accepted, also as a run stores it', (line) => {
  const words = commandLineSchema.parse(line);
  expect(commandLineSchema.parse(commandLineSchema.encode(words))).toEqual(words);
});

test('a backslash continues a line', () => {
  expect(commandLineSchema.parse('a \\\n  --b\n')).toEqual(['a', '--b']);
});
