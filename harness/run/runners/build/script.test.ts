import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import type { TestProgram } from './build-tool.ts';
import { scriptFor } from './script.ts';

// A program with `!` is an example that must panic.
test.each([
  ['true true', 0],
  ['false true', 1],
  ['!false true', 0],
  ['!true true', 101],
])('the script of the programs "%s" exits with %i', (names, code) => {
  const programs = names.split(' ').map((name): TestProgram => ({
    name,
    file: name.replace('!', ''),
    mustFail: name.startsWith('!'),
    kind: 'doc test',
    isKept: true,
    cwd: '/',
    args: [],
    variables: {},
  }));
  expect(spawnSync('sh', ['-c', scriptFor(programs, '/', ({ file }) => file)]).status).toBe(code);
});

test('a program that is no test gets its variables, and no heading', () => {
  const program: TestProgram = {
    name: 'own',
    file: 'printenv',
    kind: undefined,
    isKept: true,
    cwd: '/',
    args: ['SELF', 'LIST'],
    variables: { LIST: 'a:' },
    pathVariable: 'SELF',
  };
  expect(String(spawnSync('sh', ['-c', scriptFor([program], '/', ({ file }) => file)]).stdout)).toBe(
    'printenv\na:\n',
  );
});
