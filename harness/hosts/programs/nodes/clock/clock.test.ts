/**
 * Tests clock faults on unmodified programs, by comparing each reading of their clock with the true time before and
 * after it.
 *
 * @module-tag deep
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, describe, expect, test } from 'vitest';
import { childrenOf, isAlive } from '../../../../../platform/os/testing/proc.ts';
import { buildFixtures, isInstalled } from '../../../../../tracer/client/holds/testing/compile.ts';
import { ProgramClock } from './clock.ts';
import { ProcessClock } from './vdso.ts';

const isSupported = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);

const childProcesses: ChildProcess[] = [];
const clocks: ProgramClock[] = [];
afterEach(() => {
  for (const clock of clocks.splice(0)) clock.stop();
  for (const { pid } of childProcesses.splice(0)) process.kill(-pid!, 'SIGKILL');
});

/** Starts a program that prints its time for each line that it reads. */
function startProgram(command: string, ...args: string[]) {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'], detached: true });
  childProcesses.push(child);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  /** Returns a lower and an upper bound, in ms, on how far the program's clock is ahead of the true time. */
  const error = async (): Promise<readonly [number, number]> => {
    const before = Date.now();
    child.stdin.write('\n');
    const clockReading = Number((await lines.next()).value) * 1000;
    return [clockReading - Date.now() - 1, clockReading - before + 1];
  };
  return { pid: child.pid!, error };
}

/**
 * `$EPOCHREALTIME` calls `gettimeofday`, and `%(%s)T` calls `time`. Without `--norc`, bash runs the user's `.bashrc`,
 * because its standard input is a socket.
 */
const startBash = (print = 'echo $EPOCHREALTIME') =>
  startProgram('bash', '--norc', '-c', `while read; do ${print}; done`);
const startNode = () =>
  startProgram(process.execPath, '-e', 'process.stdin.on("data", () => console.log(Date.now() / 1000))');

function createProgramClock(processes: () => readonly number[]): ProgramClock {
  const clock = new ProgramClock(processes);
  clocks.push(clock);
  return clock;
}

const expectInRange = ([min, max]: readonly [number, number], expected: number): void => {
  expect(min).toBeLessThanOrEqual(expected);
  expect(max).toBeGreaterThanOrEqual(expected);
};

describe.runIf(isSupported)('a program’s clock', () => {
  test('a clock fault applies the requested offset to a fraction of a second, and can be reset', async () => {
    const programs = [startBash(), startNode()];
    const clock = createProgramClock(() => programs.map(({ pid }) => pid));
    for (const { error } of programs) expectInRange(await error(), 0);
    expect(await clock.error()).toBe(0);
    for (const offset of [-7500, 250, 90_000.5, -1]) {
      await clock.set({ offset, rate: 1 });
      for (const { error } of programs) expectInRange(await error(), offset);
      expect(await clock.error()).toBe(offset);
    }
    await clock.set(null);
    for (const { error } of programs) expectInRange(await error(), 0);
    expect(await clock.error()).toBe(0);
  });

  test('a clock fault also affects programs that read whole seconds', async () => {
    const { pid, error } = startBash("printf '%(%s)T\\n' -1");
    await createProgramClock(() => [pid]).set({ offset: -100_000, rate: 1 });
    const [min, max] = await error();
    expectInRange([min, max + 1000], -100_000);
  });

  test('a clock drift starts at the moment of the request', async () => {
    const { pid, error } = startBash();
    const clock = createProgramClock(() => [pid]);
    for (const rate of [3, 0.25]) {
      const before = Date.now();
      await clock.set({ offset: 1000, rate });
      const after = Date.now();
      await expect.poll(() => Date.now() - after).toBeGreaterThan(200);
      const begin = Date.now();
      const [min, max] = await error();
      const end = Date.now();
      const gains = [begin - after - 2, end - before + 2].map((elapsed) => 1000 + elapsed * (rate - 1));
      expect(max).toBeGreaterThanOrEqual(Math.min(...gains));
      expect(min).toBeLessThanOrEqual(Math.max(...gains));
      expect(Math.abs((await clock.error())! - 1000)).toBeGreaterThan(100);
    }
  });

  test('a clock fault does not affect timers or the monotonic clock', async () => {
    const { pid, error } = startProgram(
      process.execPath,
      '-e',
      'process.stdin.on("data", () => console.log(Number(process.hrtime.bigint()) / 1e9))',
    );
    await createProgramClock(() => [pid]).set({ offset: 1e7, rate: 2 });
    const now = (): number => Number(process.hrtime.bigint()) / 1e6;
    const before = now();
    const wall = Date.now();
    const after = now();
    const [min, max] = await error();
    expectInRange([min - (after - wall) - 5, max - (before - wall) + 5], 0);
  });

  test('a clock fault also applies to forked processes and to programs started later', async () => {
    const forks = startBash('(echo $EPOCHREALTIME)');
    const executes = startProgram(
      'bash',
      '--norc',
      '-c',
      'read; echo 0; exec bash --norc -c "while read; do echo \\$EPOCHREALTIME; done"',
    );
    const clock = createProgramClock(() => [forks.pid, executes.pid]);
    await clock.set({ offset: -3_600_000, rate: 1 });
    expectInRange(await forks.error(), -3_600_000);
    await executes.error();
    await expect.poll(async () => (await executes.error())[1]).toBeLessThan(-3_500_000);
    expect(await clock.error()).toBe(-3_600_000);
  });

  test('a process that is in the middle of `exec` is patched when its new program is loaded', async () => {
    const script = 'exec sh -c "$0" "$0"';
    const { pid } = startProgram('sh', '-c', script, script);
    for (let attempt = 0; attempt < 100; attempt++) {
      const clock = await ProcessClock.attach(pid);
      expect(clock).toBeDefined();
      await expect.poll(() => clock!.isInstalled(), { interval: 1 }).toBe(false);
      clock!.close();
    }
  });

  test.runIf(isInstalled('cc'))(
    'a clock fault applies to a program whose process shared its parent’s memory when the fault began',
    async () => {
      const program = join(await buildFixtures(), 'vfork');
      const input = `#include <unistd.h>
        int main(int count, char **words) {
          if (vfork() == 0 && read(0, &count, 1) && write(1, "0\\n", 2)) execvp(words[1], words + 1);
          pause();
        }`;
      execFileSync('cc', ['-x', 'c', '-o', program, '-'], { input });
      const { pid, error } = startProgram(
        program,
        'bash',
        '--norc',
        '-c',
        'while read; do echo $EPOCHREALTIME; done',
      );
      await expect.poll(() => childrenOf(pid)).toHaveLength(1);
      const clock = createProgramClock(() => childrenOf(pid));
      await clock.set({ offset: -100_000, rate: 1 });
      await error(); // lets the child call `exec`
      await error(); // waits until the new program runs
      await clock.set({ offset: -200_000, rate: 1 });
      expectInRange(await error(), -200_000);
    },
  );

  test('the clock can be changed while a program reads it continuously', async () => {
    const busy = Array.from(
      { length: 12 },
      () => startProgram('bash', '--norc', '-c', 'while kill -0 $PPID; do : $EPOCHREALTIME; done').pid,
    );
    const clock = createProgramClock(() => busy);
    await clock.set({ offset: 1, rate: 1 });
    await clock.set({ offset: 2, rate: 1 });
    expect(await clock.error()).toBe(2);
    expect(busy.filter(isAlive)).toEqual(busy);
  });
});
