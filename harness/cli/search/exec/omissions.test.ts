/** What the tracer cannot do for a command is said, not passed over. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { buildFixtures, isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { arch, SUMMARY_FILE } from '../../../../tracer/index.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const canRun = (await lockstepAvailability()).available && isInstalled('cc');

describe.runIf(canRun)('omissions', { tags: ['deep'] }, () => {
  test('a search names the program in whose threads it could place no hold, and no other', async () => {
    const cwd = await buildFixtures(
      'cc -O2 -s -pthread -o usual correct.c',
      'cc -O2 -s -pthread -fno-asynchronous-unwind-tables -fno-unwind-tables -o bare correct.c',
    );
    const options = ['--seed', '1', '--seeds', '12', '--jobs', '1', '--json'];
    const { stdout, exitCode } = await faultlineIn(
      cwd,
      'exec',
      ...options,
      '--',
      'sh',
      '-c',
      './usual mutex && ./bare mutex',
    );
    expect(exitCode).toBe(2);
    expect(stdout).toMatch(/no hold could be placed in the threads of bare,.*--no-holds/s);
  });

  test.runIf(isInstalled('ctest'))(
    '--skip with the name of no test is reported also for a single seed',
    async () => {
      const cwd = await buildFixtures();
      writeFileSync(join(cwd, 'CTestTestfile.cmake'), 'add_test(load true)\nadd_test(save true)\n');
      const { stdout, stderr } = await faultlineIn(
        cwd,
        'exec',
        '--skip',
        'lead',
        '--skip',
        'save',
        '--',
        'ctest',
      );
      expect((stdout + stderr).match(/there is no test \w+/g)).toEqual(['there is no test lead']);
    },
  );

  test('a command sees the flags of CI, and so does its replay in a shell without them', async () => {
    const cwd = await buildFixtures();
    onTestFinished(() => void vi.unstubAllEnvs());
    const script = 'echo "$GITHUB_ACTIONS/$GITHUB_RUN_ID/$GITLAB_CI"; [ -z "$GITHUB_ACTIONS" ]';
    vi.stubEnv('GITHUB_ACTIONS', 'true').stubEnv('GITHUB_RUN_ID', '4711');
    const { stdout, exitCode } = await faultlineIn(cwd, 'exec', '--seed', '1', '--', 'sh', '-c', script);
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('true//\n')]);

    vi.unstubAllEnvs().stubEnv('GITLAB_CI', 'true');
    const replayed = await faultlineIn(cwd, 'replay', / replay (\S+)/.exec(stdout)![1]!);
    expect(replayed.stdout).toMatch(/true\/\/\n[^]*identical/);
  });

  test('a recording from the other processor is refused in one sentence', async () => {
    const cwd = await buildFixtures();
    const { stdout } = await faultlineIn(
      cwd,
      'exec',
      '--seeds',
      '2',
      '--jobs',
      '1',
      '--no-shrink',
      '--json',
      '--',
      'false',
    );
    const folder = dirname(JSON.parse(stdout).findings[0].output);
    const file = join(cwd, folder, SUMMARY_FILE);
    const other = arch.name === 'arm64' ? 'x86-64' : 'arm64';
    writeFileSync(file, readFileSync(file, 'utf8').replace(`"${arch.name}"`, `"${other}"`));
    for (const command of ['replay', 'shrink', 'why', 'trace', 'debug']) {
      const { stderr, exitCode } = await faultlineIn(cwd, command, folder);
      expect(stderr.trim()).toMatch(
        new RegExp(`^.* was recorded on ${other} and cannot run again on ${arch.name};.*$`),
      );
      expect(exitCode).toBe(254);
    }
  });

  test('on macOS, a command that runs a recording again is refused with its own command for Docker', async () => {
    const cwd = await buildFixtures();
    const search = ['--seeds', '2', '--jobs', '1', '--no-shrink', '--json'];
    const { stdout } = await faultlineIn(cwd, 'exec', ...search, '--', 'false');
    const folder = dirname(JSON.parse(stdout).findings[0].output);
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
    onTestFinished(() => platform.mockRestore());
    for (const command of ['replay', 'shrink', 'why', 'trace', 'debug']) {
      const { stderr, exitCode } = await faultlineIn(cwd, command, folder);
      expect(stderr).toContain(`${folder} cannot run again here: the tracer needs Linux`);
      expect(stderr).toMatch(new RegExp(`docker run .*main\\.js ${command} ${folder}$`, 'm'));
      expect(exitCode).toBe(254);
    }
  });
});
