/** The stacks and core files of failures, through the built command. */
import { execa } from 'execa';
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { findExecutable } from '../../../platform/os/executables.ts';
import { unwindDumps } from '../../../tracer/index.ts';
import { trace } from '../../../tracer/client/testing/trace.ts';
import { canDebug, canRun, gdbPrintedValues, Project } from './testing/project.ts';

const BUILD_FAILURES = 'cc -g -O0 -pthread -o failures failures.c';

/** Runs the command that the output gives for the core file. */
async function runOnCoreFile({ folder }: Project, output: string, command: string): Promise<string> {
  const gdb = /core file: (gdb .*)/.exec(output)![1]!;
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
      'exit: killed by SIGSEGV',
    ],
    [
      'deadlock',
      /was deadlocked[^]*thread 1, waiting in futex[^]*main \(failures[^]*thread 2[^]*lock_backwards/,
      'stall: deadlock in futex',
    ],
    ['stall', /was still running at 5\.000 s[^]*poll_forever \(failures\.c:\d+\)/, 'stall: timeout'],
    ['spin', /was spinning.*\n {2}thread 1\n {4}count_forever/, undefined],
  ])(
    'exec prints the thread stacks of a command that crashes or hangs, and keeps them out of the failure signature: %s',
    async (mode, stacks, signature) => {
      const project = await Project.create(BUILD_FAILURES);
      const { all } = await project.exec('--timeout', '5s', '--limit', '300ms', '--', './failures', mode);
      expect(all).toMatch(stacks);
      expect(/signature: '(.*)'/.exec(all)?.[1]).toBe(signature);
    },
  );

  test('the core file of a program in the private /tmp opens after the run, and has no secret', async () => {
    const project = await Project.create(BUILD_FAILURES);
    project.env = { API_TOKEN: 'correct-horse-battery' };
    const { all, seed } = await project.exec(
      '--',
      'sh',
      '-c',
      'cp failures /tmp/copy-of-failures && /tmp/copy-of-failures crash; exit 1',
    );
    expect(gdbPrintedValues(await runOnCoreFile(project, all, 'print value'))).toEqual(['42']);
    expect(gdbPrintedValues(await runOnCoreFile(project, all, 'print copied_secret'))[0]).toMatch(
      /'\*' <repeats 21 times>/,
    );
    expect(
      readFileSync(join(project.folder, seed, 'cores/copy-of-failures-1.core')).includes('correct-horse'),
    ).toBe(false);
  });

  test("a core dump leaves the run's hash unchanged, and is unwound by elfutils or reported with the missing package", async () => {
    const { folder: cwd } = await Project.create(BUILD_FAILURES);
    const argv = ['sh', '-c', './failures crash; date'];
    const { hash, folder } = await trace(argv, { cwd, tools: { dumps: true } });
    expect(hash).toBe((await trace(argv, { cwd })).hash);
    const [elfutils, bin] = [findExecutable('eu-stack', process.env['PATH']!), join(cwd, 'bin')];
    vi.stubEnv('PATH', bin);
    try {
      expect((await unwindDumps(folder))[0]!.problem).toContain('apt-get install gdb');
      if (!canRun('eu-stack')) return;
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

  test('a campaign with many crashes keeps only ten core files', async () => {
    const project = await Project.create(BUILD_FAILURES);
    const { seed } = await project.exec(
      '--seeds',
      '15',
      '--jobs',
      '1',
      '--no-holds',
      '--',
      './failures',
      'crash',
    );
    const parent = join(project.folder, dirname(seed));
    expect(readdirSync(parent).filter((name) => existsSync(join(parent, name, 'cores')))).toHaveLength(10);
  });

  test('a node that crashes shows its stack, and debug stops at the signal', async () => {
    const project = await Project.create('cc -g -O0 -o server server.c');
    expect(await project.run('crash')).toMatch(
      /^n1 \(server, process \d+\) received SIGSEGV.*\n {2}thread 1\n {4}put \(server\.c:18\)/m,
    );
    const { all } = await project.debug([], ['print count']);
    expect(gdbPrintedValues(all), all).toEqual(['5']);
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
