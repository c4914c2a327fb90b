/** `faultline debug`, through the built command and the real gdb. */
import { execa } from 'execa';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Binary, ElfFile, readHolds } from '../../../tracer/index.ts';
import { canDebug, canRun, gdbPrintedValues, Project } from './testing/project.ts';

const LEDGER_BUILD_COMMAND = 'cc -g -O0 -pthread -o ledger ledger.c';
const BUILD_C_SERVER = 'cc -g -O0 -o server server.c';
const RUN_FOLDER = 'results/latest';

/** Without `hash`, the session has started at a given moment, and the replay ends with it. */
function expectRecordedHash({ all, exitCode }: { all: string; exitCode?: number }, hash?: string): void {
  expect(all).toContain(
    `the same bytes as the recording (${hash === undefined ? 'compared until' : `hash ${hash})`}`,
  );
  expect(exitCode, all).toBe(0);
}

/** Returns the processes that have a variable with this value. */
function findProcessesByEnvValue(value: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/environ`, 'latin1').includes(value);
    } catch {
      return false;
    }
  });
}

describe.runIf(canDebug)('debug', { tags: ['deep'] }, () => {
  test('debugging a run of `faultline exec` stops at breakpoints, steps forward and backward, and ends with the recorded hash', async () => {
    const project = await Project.create(LEDGER_BUILD_COMMAND);
    const { seed, all } = await project.exec('--', './ledger');
    expect(all).toContain(`debug ${seed}`);
    const result = await project.debug(
      [seed],
      [
        ...[
          'break book',
          'continue',
          'continue',
          'continue',
          'print total',
          'print booked',
          'backtrace',
          'info threads',
        ],
        ...['next', 'next', 'print total', 'set var total = 0', 'reverse-next', 'print total'],
        ...['reverse-continue', 'reverse-continue', 'print amount', 'delete', 'break 32', 'continue'],
        ...['watch total', 'reverse-continue', 'print total', 'delete', 'reverse-continue', 'continue'],
      ],
    );
    expect(gdbPrintedValues(result.all), result.all).toEqual(['11', '1', '13', '11', '10', '36']);
    expect(result.all).toMatch(/^#1 .* in clerk \(unit=0x1\) at .*ledger\.c:20$/m);
    expect(result.all).toMatch(/"ledger" \(thread 3, waiting in clock_nanosleep\)/);
    expect(result.all).toContain('Writing to memory is not allowed');
    expect(result.all).toMatch(/No more reverse-execution history[^]*exited with code 01/);
    expectRecordedHash(result, project.hashOf(seed));
  });

  test('the debugger stops only once for a thread with an injected delay at a breakpoint, when the delay ends', async () => {
    const project = await Project.create(LEDGER_BUILD_COMMAND);
    const symbols = (await execa('nm', ['ledger'], { cwd: project.folder })).stdout;
    const at = parseInt(/^(\w+) t book$/m.exec(symbols)![1]!, 16);
    const binary = ElfFile.read(
      join(project.folder, 'ledger'),
      (file) => new Binary(file, project.tempFolder).id,
    )!;
    const holds = { policy: 'listed', held: [{ hold: { binary, at, from: 0, pass: 1, for: 5 } }] };
    writeFileSync(join(project.folder, 'holds.json'), JSON.stringify(holds));
    const { seed } = await project.exec('--holds-from', 'holds.json', '--no-shrink', '--', './ledger');
    expect(readHolds(join(project.folder, seed))!.held).toHaveLength(1);
    const result = await project.debug(
      [seed],
      [
        'break *book',
        'ignore 1 5',
        'continue',
        'print $edi',
        'reverse-continue',
        'print $edi',
        'ignore 1 9',
        'continue',
        'info breakpoints',
      ],
    );
    expect(gdbPrintedValues(result.all), result.all).toEqual(['30', '3']);
    expect(result.all).toContain('already hit 8 times');
    expectRecordedHash(result, project.hashOf(seed));
  });

  test('debugging a program that a shell script starts stops at its deadlock, and can run backward from there', async () => {
    const project = await Project.create('cc -g -O0 -pthread -o failures failures.c');
    const { seed } = await project.exec('--', 'sh', '-c', 'ls; ./failures deadlock; true');
    const result = await project.debug(
      [seed],
      ['continue', 'thread apply all backtrace', 'break lock_backwards', 'reverse-continue'],
    );
    expect(result.all).toMatch(/^failures is stopped at/m);
    expect(result.all).toMatch(
      /ends here in a deadlock[^]*in lock_both [^]*hit Breakpoint 1, lock_backwards/,
    );
    expectRecordedHash(result, project.hashOf(seed));
  });

  test('debugging a forking C server stops at the failing operation, and runs backward to the lost writes', async () => {
    const project = await Project.create(BUILD_C_SERVER);
    const output = await project.run('forget');
    const op = /no valid order allows .* \(op (\d+)\)/.exec(output)![1]!;
    expect(output).toMatch(/^to debug: .* debug results\/plan\//m);
    const commands = [
      'break put if store->writes == 3',
      'reverse-continue',
      'print store->writes',
      'finish',
      'print store->writes',
      'info sharedlibrary',
    ];
    const result = await project.debug([], commands);
    expect(result.all).toContain(`replaying to the start of op ${op} (read k1)`);
    expect(gdbPrintedValues(result.all), result.all).toEqual(['3', '4']);
    expect(result.all).toMatch(/Yes.*libc\.so\.6/);
    expectRecordedHash(result, project.hashOf(RUN_FOLDER));

    for (const [args, message] of [
      [['--node', 'n2'], 'the run has no node n2; its nodes are n1'],
      [['--at', '1h'], '--at end stops there'],
      [['--op', '9999'], 'the run has no op 9999'],
    ] as const)
      expect(await project.debug(args, [])).toMatchObject({
        exitCode: 254,
        all: expect.stringContaining(message) as string,
      });
  });

  test.runIf(canRun('go'))(
    'debugging a Go server stops at a given time and at breakpoints, and runs backward',
    async () => {
      const project = await Project.create('go build -o server server.go');
      await project.run('forget');
      const commands = [
        'break main.put',
        'continue',
        'continue',
        'continue',
        "print 'main.writes'",
        'backtrace',
        'reverse-continue',
        "print 'main.writes'",
        'delete',
        'continue',
      ];
      const result = await project.debug([RUN_FOLDER, '--node', 'n1', '--at', '10ms'], commands);
      expect(gdbPrintedValues(result.all), result.all).toEqual(['2', '1']);
      expect(result.all).toMatch(/^#1 .* in main\.serve /m);
      expectRecordedHash(result, project.hashOf(RUN_FOLDER));
    },
  );

  test("an editor's gdb attaches through a private socket, and reads the program through it", async () => {
    const project = await Project.create(LEDGER_BUILD_COMMAND);
    const { seed } = await project.exec('--', './ledger');
    const socket = join(project.folder, 'debug.sock');
    const session = project.faultline('debug', seed, '--step', '3', '--listen', 'debug.sock');
    await expect.poll(() => existsSync(socket)).toBe(true);
    expect(statSync(socket).mode & 0o777).toBe(0o600);
    const commands = [
      `-target-select remote ${socket}`,
      '-break-insert book',
      '-exec-continue',
      '-data-evaluate-expression amount',
    ];
    const { stdout } = await execa('gdb', ['-nx', '-i=mi', '-iex', 'set remotetimeout 600'], {
      input: [...commands, '-gdb-exit', ''].join('\n'),
    });
    expect(stdout).toMatch(/\*stopped,reason="breakpoint-hit".*func="book"[^]*\^done,value="1"/);
    expectRecordedHash(await session);
    expect(existsSync(socket)).toBe(false);
  });

  test('a replay of a rebuilt program is reported as diverged', async () => {
    const project = await Project.create(LEDGER_BUILD_COMMAND);
    const { seed } = await project.exec('--', './ledger');
    await execa('sh', ['-c', `sed -i s/100000/200000/ ledger.c && ${LEDGER_BUILD_COMMAND}`], {
      cwd: project.folder,
    });
    const { all, exitCode } = await project.debug([seed, '--at', 'end'], []);
    expect(all).toMatch(/has already diverged[^]*not exact/);
    expect(exitCode).toBe(2);
  });

  test('killing a debug session with SIGKILL at a breakpoint leaves no process and no file', async () => {
    const project = await Project.create(BUILD_C_SERVER);
    await project.run('forget');
    const session = project.debug(
      [RUN_FOLDER, '--at', 'start'],
      [
        'break put',
        'continue',
        "python open('stopped', 'w').close()",
        'python import signal; signal.pause()',
      ],
    );
    await expect.poll(() => existsSync(join(project.folder, 'stopped'))).toBe(true);
    const names = findProcessesByEnvValue(project.tempFolder).map((pid) =>
      readFileSync(`/proc/${pid}/comm`, 'utf8').trim(),
    );
    expect(names).toEqual(expect.arrayContaining(['gdb', 'server']));
    session.kill('SIGKILL');
    await session;
    await expect.poll(() => findProcessesByEnvValue(project.tempFolder)).toEqual([]);
    expect(readdirSync(project.tempFolder)).toEqual([]);
  });
});
