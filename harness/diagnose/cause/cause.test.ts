/** Planted races and timeouts, from `exec` to the lines of their explanations. */
import { execa } from 'execa';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isInstalled } from '../../../tracer/client/holds/testing/compile.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { readCause, type Cause } from '../../store/cause.ts';

const canRun = (await lockstepAvailability()).available;

interface Explanation {
  readonly cause: Cause | undefined;
  readonly text: string;
}

const LANGUAGES = [
  {
    tool: 'cc',
    source: 'races.c',
    build: 'cc -g -O1 -pthread -o program races.c',
    args: (name: string) => [name],
    races: [
      'update',
      'sleeper',
      'wide',
      'check',
      'deadlock',
      'wakeup',
      'descriptor --no-holds',
      'stale --no-holds',
    ],
    timeouts: ['sleep'],
  },
  {
    tool: 'cc',
    source: 'files.c',
    build: 'cc -g -O1 -o program files.c',
    args: (name: string) => [name],
    races: ['folder --no-holds', 'draft --no-holds', 'entry --no-holds'],
    timeouts: [],
  },
  {
    tool: '/usr/bin/python3',
    source: 'files.py',
    build: 'install files.py program',
    args: () => [],
    races: ['folder'],
    timeouts: [],
  },
  {
    tool: 'go',
    source: 'go/races_test.go',
    build: 'cd go && CGO_ENABLED=0 go test -vet=off -c -o ../program',
    args: (name: string) => ['-test.v', `-test.run=Test${name}`],
    races: ['Lazy', 'Closed', 'Publish', 'Folder'],
    timeouts: [
      'Prompt',
      'Ready',
      'Workers --slow-threads',
      'Patient --slow-threads',
      'Deadline --slow-threads',
    ],
  },
  {
    tool: 'rustc',
    source: 'races.rs',
    build: 'rustc -g -o program races.rs',
    args: (name: string) => [name],
    races: ['ids', 'queue'],
    timeouts: ['reply'],
  },
];

for (const { tool, source, build, args, races, timeouts } of LANGUAGES) {
  describe.runIf(canRun && isInstalled(tool))(
    `the cause of a failure in ${source}`,
    { tags: ['deep'] },
    () => {
      let cwd: string;
      beforeAll(async () => {
        cwd = mkdtempSync(join(tmpdir(), 'faultline-cause-'));
        cpSync(new URL('fixtures', import.meta.url), cwd, { recursive: true });
        await execa('sh', ['-c', build], { cwd });
      }, 300_000);
      afterAll(() => rmSync(cwd, { recursive: true, force: true }));

      /** `words` has the name of a case, and options. */
      async function explain(words: string): Promise<Explanation> {
        const [name, ...options] = words.split(' ');
        const search = ['--seeds', '1000', '--fail-fast', '--jobs', '1', '--cpus', '4', '--json', ...options];
        const { stdout, stderr, exitCode } = await faultlineIn(
          cwd,
          'exec',
          ...search,
          '--',
          './program',
          ...args(name!),
        );
        expect(exitCode, stderr).toBe(1);
        const folder = join(cwd, dirname(JSON.parse(stdout).findings[0].output));
        // On a busy machine, the time that `exec` allows may not be enough.
        const later = stderr.includes('ended early')
          ? await faultlineIn(cwd, 'shrink', folder, '--budget', '1h')
          : undefined;
        return { cause: readCause(folder), text: later?.stdout ?? stderr };
      }

      function markedLines(words: string, mark = ''): number[] {
        const pattern = new RegExp(`\\S.*(?://|#).* ${words.split(' ')[0]}\\b${mark}`);
        const lines = readFileSync(join(cwd, source), 'utf8').split('\n');
        return lines.flatMap((line, index) => (pattern.test(line) ? [index + 1] : []));
      }

      test.each(races)(
        'exec explains the race "%s" with its planted lines, and with no others',
        async (words) => {
          const { cause, text } = await explain(words);
          const lines = cause?.kind === 'race' ? cause.steps.map(({ stack }) => stack[0]?.line) : [];
          expect(lines, text).toEqual(expect.arrayContaining(markedLines(words, '!')));
          expect(markedLines(words), text).toEqual(expect.arrayContaining(lines));
          expect(text).toMatch(/^Race between .* on .*:$[^]*^Proof: /m);
          expect(text).not.toMatch(/Timing|secret/);
        },
      );

      test.each(timeouts)(
        'exec reports the correct program "%s" as a matter of timing, with the line of its timer',
        async (words) => {
          const { cause, text } = await explain(words);
          expect([cause?.kind === 'timing' && cause.timer.stack[0]?.line], text).toEqual(
            markedLines(words, '!'),
          );
          expect(text).not.toMatch(/Race between|The failure needs/);
        },
      );

      if (tool === 'go')
        test('a test that sleeps for 10 ms to await its workers fails only with --slow-threads', async () => {
          const search = [
            'exec',
            '--seeds',
            '60',
            '--cpus',
            '4',
            '--jobs',
            '1',
            '--fail-fast',
            '--no-shrink',
          ];
          const exitCodeWith = async (...options: string[]) =>
            (await faultlineIn(cwd, ...search, ...options, '--', './program', ...args('Nap'))).exitCode;
          expect([await exitCodeWith(), await exitCodeWith('--slow-threads')]).toEqual([0, 1]);
        });

      if (tool === 'go')
        test('a test that compares two clock readings gets no race with a bystander', async () => {
          const { cause, text } = await explain('Elapsed --slow-threads');
          expect(cause, text).toBeUndefined();
          expect(text).toMatch(/was held for \S+ ms in \S+TestElapsed /);
        });

      if (tool === 'go')
        test('a test whose deadline passes before its timer is set gets no race on its channel', async () => {
          const { cause, text } = await explain('Expired --slow-threads');
          expect(cause?.kind, text).not.toBe('race');
          expect(text).toMatch(/was held for|^Timing: /m);
        });

      if (source !== 'races.c') return;

      test('--allow-timing passes a sleep that is too short, but not a race that follows a sleep', async () => {
        const exec = (name: string, seeds: string) =>
          faultlineIn(
            cwd,
            'exec',
            '--seeds',
            seeds,
            '--jobs',
            '1',
            '--fail-fast',
            '--no-shrink',
            '--slow-threads',
            '--allow-timing',
            '--',
            './program',
            name,
          );
        const timing = await exec('sleep', '20');
        expect([timing.exitCode, timing.stdout]).toEqual([
          0,
          expect.stringMatching(/known, in .*: timing: .* sleep_and_check/),
        ]);
        const race = await exec('sleeper', '1000');
        expect([race.exitCode, race.stdout]).toEqual([1, expect.not.stringContaining('timing:')]);
      });

      test.each(['always', 'chance'])(
        'exec names no cause for the failure "%s", which the race beside it does not affect',
        async (words) => {
          const { cause, text } = await explain(words);
          expect(cause, text).toBeUndefined();
          expect(text).toMatch(/every other schedule|No two operations/);
        },
      );
    },
  );
}
