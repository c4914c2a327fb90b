/** The stacks and core files of failures, through the built command. */
import { execa } from 'execa';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { findExecutable } from '../../../platform/os/executables.ts';
import { unwindDumps } from '../../../tracer/index.ts';
import { trace } from '../../../tracer/client/testing/trace.ts';
import { canDebug, canRun, gdbPrintedValues, Project } from './testing/project.ts';

const BUILD_FAILURES = 'cc -g -O0 -pthread -o failures failures.c';

/** Makes a core file as the output says, and runs the command that is then given for it. */
async function runOnCoreFile(project: Project, output: string, command: string): Promise<string> {
  const { folder } = project;
  const { all, exitCode } = await project.faultline(
    .../core file: +.*? (debug .*)/.exec(output)![1]!.split(' '),
  );
  expect(exitCode, all).toBe(0);
  const gdb = /core file: (gdb .*)/.exec(all)![1]!;
  return (
    await execa('sh', ['-c', `${gdb} -nx -batch -ex '${command}'`], {
      cwd: folder,
      env: { DEBUGINFOD_URLS: '' },
    })
  ).stdout;
}

describe.runIf(canDebug)('stacks', { tags: ['deep'] }, () => {
  test.each([
    [
      'handled',
      /received SIGSEGV.*\n {2}thread 2\n[^]*<signal handler called>\n {4}store \(failures\.c:13\)\n/,
      'exit: killed by SIGSEGV (in store)',
    ],
    [
      'deadlock',
      /was deadlocked[^]*thread 1, waiting in futex[^]*main \(failures[^]*thread 2[^]*lock_backwards/,
      'stall: deadlock in futex (in lock_both)',
    ],
    ['overflow', /<signal handler called>\n( {4}recurse \(failures.*\n){5}/, 'exit: killed by SIGSEGV'],
    ['unhandled-overflow', /thread 1\n( {4}recurse \(failures.*\n){5}/, 'exit: killed by SIGSEGV'],
    [
      'stall',
      /was still running at 5\.000 s[^]*poll_forever \(failures\.c:\d+\)/,
      'stall: timeout (in poll_forever)',
    ],
    ['spin', /was spinning.*\n {2}thread 1\n {4}count_forever/, undefined],
  ])(
    'exec prints the thread stacks of a command that crashes or hangs, and puts the crashing or waiting functions in the signature: %s',
    async (mode, stacks, signature) => {
      const project = await Project.create(BUILD_FAILURES);
      const { all } = await project.exec('--timeout', '5s', '--limit', '300ms', '--', './failures', mode);
      expect(all).toMatch(stacks);
      expect(/signature: '(.*)'/.exec(all)?.[1]).toBe(signature);
    },
  );

  test('debug --core makes a private core file of a program in the private /tmp, and refuses unsafe places', async () => {
    const project = await Project.create(BUILD_FAILURES);
    const { all, seed } = await project.exec(
      '--',
      'sh',
      '-c',
      'cp failures /tmp/copy-of-failures && /tmp/copy-of-failures crash; exit 1',
    );
    expect(gdbPrintedValues(await runOnCoreFile(project, all, 'print value'))).toEqual(['42']);
    expect(statSync(join(project.folder, 'copy-of-failures.core')).mode & 0o077).toBe(0);
    expect(existsSync(join(project.folder, seed, 'dumps'))).toBe(false);
    for (const [file, problem] of [
      ['failures.c', 'failures.c exists'],
      ['results/core', 'outside the results'],
    ] as const)
      expect(await project.faultline('debug', seed, '--core', file)).toMatchObject({
        exitCode: 254,
        all: expect.stringContaining(problem) as string,
      });
  });

  test("a core dump leaves the run's hash unchanged, and is unwound by elfutils or reported with the missing package", async ({
    skip,
  }) => {
    const { folder: cwd } = await Project.create(BUILD_FAILURES);
    const argv = ['sh', '-c', './failures crash; date'];
    const { hash, folder } = await trace(argv, { cwd, tools: { dumps: true } });
    expect(hash).toBe((await trace(argv, { cwd })).hash);
    const elfutils = findExecutable('eu-stack', process.env['PATH']!);
    const bin = join(cwd, 'bin');
    vi.stubEnv('PATH', bin);
    try {
      expect((await unwindDumps(folder))[0]!.problem).toContain('apt-get install gdb');
      skip(!canRun('eu-stack'), 'needs eu-stack');
      mkdirSync(bin);
      symlinkSync(elfutils!, join(bin, 'eu-stack'));
      const [dump] = await unwindDumps(folder);
      expect(dump!.problem).toBeUndefined();
      expect(dump!.threads[0]!.frames!.slice(0, 2)).toMatchObject([
        { function: 'store', line: 13 },
        { function: 'crash' },
      ]);
    } finally {
      vi.unstubAllEnvs();
    }
  });

  test('a campaign with many crashes keeps no files for unwinding', async () => {
    const project = await Project.create(BUILD_FAILURES);
    const { seed } = await project.exec(
      '--seeds',
      '3',
      '--jobs',
      '1',
      '--no-holds',
      '--',
      './failures',
      'crash',
    );
    const parent = join(project.folder, dirname(seed));
    expect(readdirSync(parent).filter((name) => existsSync(join(parent, name, 'dumps')))).toEqual([]);
  });

  test('a node that crashes shows its stack, and debug stops at the signal', async () => {
    const project = await Project.create('cc -g -O0 -o server server.c');
    expect(await project.run('crash')).toMatch(
      /^n1 \(server, process \d+\) received SIGSEGV.*\n {2}thread 1\n {4}put \(server\.c:18\)/m,
    );
    const { all } = await project.debug([], ['print count']);
    expect(gdbPrintedValues(all), all).toEqual(['5']);
  });

  test.each([
    ['', 'killed by SIGSEGV (in put)'],
    ['crash-handler.c', 'killed by SIGABRT (in put)'],
    ['-static -DEXITS crash-handler.c', 'exit code 11 (in put)'],
    ['-DSMASHES crash-handler.c', 'killed by SIGSEGV (in on_crash)'],
    ['-s', 'killed by SIGSEGV'],
  ])('a node that is built with "%s" and prints no stack has the signature "%s"', async (flags, kind) => {
    const project = await Project.create(`cc -O0 -o server server.c ${flags}`);
    await project.run('crash');
    const { findings } = JSON.parse(
      readFileSync(join(project.folder, 'results/latest/verdict.json'), 'utf8'),
    );
    expect(findings).toMatchObject([{ signature: `nodes: crash: ${kind}` }]);
  });

  test('a crash with a traced function is known by its released signature, and is confirmed in real time', async () => {
    const project = await Project.create('cc -O0 -o server server.c');
    await project.run('crash');
    const shrunk = await project.faultline('shrink', '--budget', '1s', '--confirm', '1');
    expect(shrunk.all).toMatch(/in real time on \w+, 1 of 1 run /);
    writeFileSync(join(project.folder, 'known.yaml'), "- signature: 'nodes: crash: killed by SIGSEGV'\n");
    const { all } = await project.faultline('run', 'plan.yaml', '--seed', '1', '--known', 'known.yaml');
    expect(all).toContain('every finding is known');
  });

  test('a crash that `shrink` has no time to shrink is stored with a plan that expects it', async () => {
    const project = await Project.create('cc -O0 -o server server.c');
    await project.run('crash');
    const shrunk = await project.faultline('shrink', '--budget', '1ms', '--confirm', '0');
    expect(shrunk.all).toContain('INVALID, as expected');
    expect((await project.faultline('replay', 'results/latest')).exitCode).toBe(0);
    expect((await project.faultline('run', 'results/latest/plan.yaml')).all).toContain(
      'INVALID, as expected',
    );
  });

  test('a stuck system is reported with the stacks at which its nodes wait', async () => {
    const project = await Project.create('cc -g -O0 -o server server.c');
    expect(await project.run('stuck')).toMatch(
      /while the system was stuck[^]*waiting in pause[^]*wait_forever \(server\.c/,
    );
  });

  test.runIf(canRun('go')).each([
    ['with', ''],
    ['without', '-s -w'],
  ])('a Go program %s symbols that panics shows the stack of its goroutine', async (_, flags) => {
    const project = await Project.create(`go build -ldflags='${flags}' -o server server.go`);
    expect(await project.run('crash')).toMatch(
      /reported a crash[^]*main\.put \(server\.go:21\)\n {4}main\.serve/,
    );
  });
});
