/** Races between threads, from the command to the sentence that names their cause. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findCampaigns } from '../../../campaign/folder/find-campaigns.ts';
import { buildFixtures, isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const canRun = (await lockstepAvailability()).available && isInstalled('cc');
const SEARCH_ARGS = ['--seeds', '300', '--fail-fast'];
const WORKERS_BUILD_COMMAND = 'cc -O2 -pthread -o workers workers.c counter.c';

describe.runIf(canRun)('faultline exec with holds', { tags: ['deep'] }, () => {
  test('exec names the source line of a lost update, and the holds left after shrinking reproduce it', async () => {
    const cwd = await buildFixtures(`${WORKERS_BUILD_COMMAND} -g`);
    const found = await faultlineIn(cwd, 'exec', ...SEARCH_ARGS, '--json', '--', './workers', 'threads');
    expect(found.stderr).toMatch(
      /Race between thread [23] and thread [23] [^]* writes .* in increment \(counter\.c:7\)/,
    );
    const [{ seed, output, shrunk }] = JSON.parse(found.stdout).failures;
    const page = await faultlineIn(cwd, 'report', findCampaigns(cwd)[0]!);
    expect(readFileSync(resolve(cwd, page.stdout), 'utf8')).toMatch(/<h3>Cause<\/h3>\s*<pre.*Race between/);

    const replayArgs = [
      'exec',
      '--seed',
      String(seed),
      '--holds-from',
      shrunk.file,
      '--',
      './workers',
      'threads',
    ];
    expect((await faultlineIn(cwd, ...replayArgs)).stdout).toMatch(
      /FAILED[^]*The run has 1 hold[^]*counter\.c:7/,
    );
    const rebuilt = await buildFixtures(`${WORKERS_BUILD_COMMAND} -DFIXED`);
    const stale = await faultlineIn(rebuilt, ...replayArgs.with(4, join(cwd, shrunk.file)));
    expect([stale.exitCode, stale.stderr]).toEqual([
      254,
      expect.stringContaining('none of the holds took place'),
    ]);
    const later = await faultlineIn(cwd, 'shrink', dirname(output));
    expect([later.exitCode, later.stdout]).toEqual([0, expect.stringContaining('counter.c:7')]);
  });

  test('exec locates a race in a stripped program by file and address, and finds none without holds (--no-holds)', async () => {
    const cwd = await buildFixtures(`${WORKERS_BUILD_COMMAND} -s`);
    const found = await faultlineIn(cwd, 'exec', ...SEARCH_ARGS, '--', './workers', 'forks');
    expect(found.stdout).toMatch(/ms at workers\+0x[\da-f]+, while (another process|other processes) ran/);
    const runWithoutHolds = await faultlineIn(
      cwd,
      'exec',
      '--seeds',
      '30',
      '--no-holds',
      '--',
      './workers',
      'forks',
    );
    expect([found.exitCode, runWithoutHolds.exitCode]).toEqual([1, 0]);
  });

  test('exec passes the program once its race is fixed', async () => {
    const cwd = await buildFixtures(`${WORKERS_BUILD_COMMAND} -DFIXED`);
    const { stdout } = await faultlineIn(cwd, 'exec', '--seeds', '60', '--', './workers', 'threads');
    expect(stdout).toMatch(/^PASSED 60 seeds.*\nfull report: .*$/);
  });

  test('exec delays threads only in the code that --holds-in names, and rejects a name that matches nothing', async () => {
    const cwd = await buildFixtures(WORKERS_BUILD_COMMAND);
    const exec = (name: string) =>
      faultlineIn(
        cwd,
        'exec',
        '--seeds',
        '40',
        '--no-shrink',
        '--holds-in',
        name,
        '--',
        './workers',
        'threads',
      );
    const inside = await exec('incr*');
    const outside = await exec('main');
    const unknown = await exec('decrement');
    expect([inside.exitCode, outside.exitCode, unknown.exitCode]).toEqual([1, 0, 254]);
    const [, folder] = /to reproduce: .* replay (\S+)/.exec(inside.stdout)!;
    expect((await faultlineIn(cwd, 'replay', folder!)).stdout).toContain('identical');
    expect(unknown.stderr).toContain('no executable, library or function matches decrement');
  });

  test.each([
    ['own-code', 'the program notices breakpoints'],
    ['counting-spin-lock', 'a thread waited for a held thread in a loop'],
  ])('exec passes the correct program "%s" without holds, and gives the reason', async (name, reason) => {
    const cwd = await buildFixtures('cc -O2 -pthread -o correct correct.c');
    const { stdout, exitCode } = await faultlineIn(
      cwd,
      'exec',
      '--seeds',
      '20',
      '--limit',
      '200ms',
      '--',
      './correct',
      name,
    );
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining(`ran without holds, because ${reason}`)]);
  });

  test.runIf(isInstalled('go'))(
    'exec builds Go tests once, and runs each package in its folder',
    async () => {
      const cwd = join(await buildFixtures(), 'go');
      const { stdout, exitCode } = await faultlineIn(
        cwd,
        'exec',
        ...SEARCH_ARGS,
        '--',
        'go',
        'test',
        './...',
      );
      expect(stdout).toMatch(
        /sold twice[^]*FAIL ticket.test in ticket[^]*Race between[^]* in .*ticket\..*\(ticket_test\.go:\d+\)/,
      );
      expect([exitCode, stdout.includes('FAIL other')]).toEqual([1, false]);

      writeFileSync(join(cwd, 'other', 'broken.go'), 'package other\nfunc {');
      const broken = await faultlineIn(cwd, 'exec', '--', 'go', 'test', './...');
      expect([broken.exitCode, broken.stderr]).toEqual([254, expect.stringContaining('broken.go:2')]);
    },
  );

  test.runIf(isInstalled('go'))('go-test finds a race when --holds is given', async () => {
    const cwd = join(await buildFixtures(), 'go');
    const { stdout, exitCode } = await faultlineIn(
      cwd,
      'go-test',
      'ticket',
      '--holds',
      '--jobs',
      '1',
      ...SEARCH_ARGS,
    );
    expect(stdout).toMatch(
      /sold twice[^]*Race between[^]* in .*ticket\..*\(ticket_test\.go:\d+\)[^]*repeat: .* --holds/,
    );
    expect(exitCode).toBe(1);
  });

  test.runIf(isInstalled('c++')).each(['-O0', '-O2'])(
    'exec locates a race at the line in a C++ lambda, not one in the standard library, with %s',
    async (level) => {
      const cwd = await buildFixtures(`c++ ${level} -g -pthread -o lambda lambda.cc`);
      const { stdout } = await faultlineIn(cwd, 'exec', ...SEARCH_ARGS, '--', './lambda');
      expect(stdout).toMatch(/Race between[^]* in a lambda of main \(lambda\.cc:1[01]\)/);
    },
  );

  test.runIf(isInstalled('cargo'))(
    'exec builds Rust tests once, and names the line of the race',
    async () => {
      const cwd = join(await buildFixtures(), 'rust');
      const { stdout } = await faultlineIn(
        cwd,
        'exec',
        ...SEARCH_ARGS,
        '--',
        'cargo',
        'test',
        '--offline',
        '--lib',
      );
      expect(stdout).toMatch(/Race between[^]* in .* \(lib\.rs:\d+\)/);
    },
  );
});

describe.runIf(canRun)('plans with holds and failpoints', { tags: ['deep'] }, () => {
  async function planned(
    flags: string,
    plan: object,
  ): Promise<(...args: string[]) => ReturnType<typeof faultlineIn>> {
    const cwd = await buildFixtures(`chmod 755 . && cc -O2 -g -pthread ${flags} -o server server.c`);
    const client = {
      http: 8080,
      get: { do: 'GET /', ok: { 200: 'text', 404: null } },
      put: { do: 'PUT /', body: '{value}', ok: 200 },
    };
    const system = { nodes: 1, command: './server {data}', client };
    const workload = { name: 'kv', clients: 4, keys: 1, rate: '200/s' };
    writeFileSync(join(cwd, 'plan.yaml'), JSON.stringify({ system, workload, time: '1s', seed: 1, ...plan }));
    return (...args) => faultlineIn(cwd, ...args);
  }

  test('explore finds a race in a server by default, and shrinks it to the line', async () => {
    const faultline = await planned('', {
      time: '2s',
      explore: { faults: [], rate: ['200/s'], keys: [1], clients: [4] },
    });
    const { stdout, stderr, exitCode } = await faultline(
      'explore',
      'plan.yaml',
      '--seeds',
      '60',
      '--jobs',
      '1',
    );
    expect(stdout, stderr).toMatch(/thread \d+ of n1 was held for [\d.]+ ms in put \(server\.c:2\d\)/);
    expect(exitCode).toBe(1);
    expect((await faultline('replay')).stdout).toContain('identical, byte for byte');
  });

  test('a power loss at the entry of a function loses the write that it would have synced', async () => {
    const nemesis = [{ fault: 'power-loss', on: { enter: 'persist', nth: 1 }, for: '10ms', every: '100ms' }];
    const faultline = await planned('-DFIXED', {
      nemesis,
      workload: { name: 'kv', clients: 1, keys: 1, rate: '50/s' },
    });
    const { stdout, exitCode } = await faultline('run', 'plan.yaml');
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('on host lockstep')]);
  });

  test('the `hold` fault delays one thread for the given duration, and the run replays exactly', async () => {
    const nemesis = [{ fault: 'hold', on: { enter: 'persist', nth: 3 }, for: '300ms', every: '1h' }];
    const faultline = await planned('-DFIXED', { nemesis });
    const { stdout, exitCode } = await faultline('run', 'plan.yaml');
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('1 fault observed')]);
    expect((await faultline('replay')).stdout).toContain('identical, byte for byte');
  });

  test('a plan is rejected if `holds.in`, which selects the code where threads are delayed, matches nothing', async () => {
    const faultline = await planned('', { holds: { in: 'libnothing' }, time: '200ms' });
    const runs = await Promise.all(
      ['1', '2', '3'].map((seed) => faultline('run', 'plan.yaml', '--seed', seed)),
    );
    expect(runs).toContainEqual(
      expect.objectContaining({ exitCode: 254, stderr: expect.stringContaining('matches libnothing') }),
    );
  });

  test('a fault trigger on an unknown function is an error that suggests similar names', async () => {
    const faultline = await planned('', { nemesis: [{ fault: 'hold', on: { enter: 'presist' } }] });
    for (const command of ['validate', 'run']) {
      const { stderr, exitCode } = await faultline(command, 'plan.yaml');
      expect([exitCode, stderr]).toEqual([
        254,
        expect.stringMatching(/no function "presist".*did you mean persist/),
      ]);
    }
  });

  test.each([
    ['the executable', 'persist', [], /ok\n?$/],
    ['a library', 'fsync', [], /ok\n?$/],
    [
      'a program that a shell starts',
      'persist',
      ['--set', 'system.command=[sh, -c, ./server]'],
      /only a run can tell/,
    ],
  ])('validate accepts a fault trigger on a function of %s', async (_, enter, options, output) => {
    const faultline = await planned('', { nemesis: [{ fault: 'hold', on: { enter } }] });
    const { stdout, stderr, exitCode } = await faultline('validate', 'plan.yaml', ...options);
    expect([exitCode, stdout], stderr).toEqual([0, expect.stringMatching(output)]);
  });

  test('explore sets no breakpoints in a server that detects changes to its own code, and reports no crash', async () => {
    // The server has one value for all keys.
    const explore = { faults: [], keys: [1] };
    const faultline = await planned('-DFIXED -DCHECKS_CODE', { time: '300ms', explore });
    const { stdout, stderr, exitCode } = await faultline(
      'explore',
      'plan.yaml',
      '--seeds',
      '2',
      '--jobs',
      '1',
    );
    expect([exitCode, stdout], stderr).toEqual([0, expect.stringContaining('notices breakpoints')]);
  });
});
