/** Tests the decisions about a Go build, with a script in place of `go`. */
import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { folderWith } from '../testing/project.ts';
import type { FinishedBuild } from './build-tool.ts';
import { GO_BUILD } from './go-build.ts';

beforeEach(() => {
  for (const name of Object.keys(process.env))
    if (/^(CGO_|GOFLAGS|GIT_)/.test(name)) vi.stubEnv(name, undefined);
});
afterEach(() => void vi.unstubAllEnvs());

const plainFolder = folderWith({});
const repository = folderWith({ 'a.go': '' });
execFileSync('sh', ['-c', 'git init -q && git add a.go'], {
  cwd: repository,
  env: { PATH: process.env['PATH'] },
});

function buildOf({
  script = 'true',
  cwd = repository,
  flags = [] as string[],
  args = [] as string[],
}): FinishedBuild {
  const program = { id: '1', name: 'a.test', file: 'a.test', isKept: false, cwd, args, variables: {} };
  return {
    prefix: ['sh', '-c', script],
    argv: ['go', 'test', ...flags],
    exitCode: 0,
    output: '',
    programs: [program],
  };
}

test.each([
  ['tracked sources', false, { script: `echo "source ${repository}/a.go"` }],
  ['an untracked source', true, { script: `echo "source ${repository}/b.go"` }],
  ['sources outside Git', false, { script: 'echo source a.go', cwd: plainFolder }],
  ['an embedded file outside Git', true, { script: 'echo embedded .env', cwd: plainFolder }],
  ['inputs that cannot be listed', true, { script: 'false' }],
  ['flags for the linker', true, { flags: ['-ldflags=-X=a.key=1'] }],
  [
    'an untracked source behind a tag',
    true,
    { flags: ['-tags', 'local'], script: 'case "$*" in *"-tags local"*) echo source b.go; esac' },
  ],
])('whether a build with %s stays out of the results: %s', { tags: ['deep'] }, (_, isPrivate, build) => {
  expect(GO_BUILD.privateFolder(buildOf(build)) !== undefined).toBe(isPrivate);
});

test('a build with flags for the C compiler stays out of the results', () => {
  vi.stubEnv('CGO_CFLAGS', '-DKEY=1');
  expect(GO_BUILD.privateFolder(buildOf({}))).toBeDefined();
});

test.each([
  ['-test.testlogfile=/tmp/log', ['-test.short']],
  ['-test.v=false', ['-test.short']],
  ['-test.v=test2json', undefined],
])('a test program with %s runs verbosely, and quietly with %j', (argument, quietArgs) => {
  const [program] = GO_BUILD.testPrograms(buildOf({ args: [argument, '-test.short'] }))!;
  expect([program!.args, program!.quietArgs]).toEqual([['-test.v=true', '-test.short'], quietArgs]);
});

test.each([
  ['/now', false],
  ['/then', true],
])('whether a project in /now that was recorded in %s is built with other paths: %s', (shown, isRemapped) => {
  const remapping = GO_BUILD.remap({
    ...buildOf({ script: 'echo /go; echo /mod' }),
    cwd: repository,
    project: { real: '/now', shown },
    home: '/cache',
    roots: {},
    scratch: folderWith({}),
  });
  expect(remapping?.argv.some((word) => word.includes('toolexec')) ?? false).toBe(isRemapped);
});
