/**
 * Compares the tracer with Linux. Each program must print the same natively and traced, and two traced runs must have
 * the same hash. `fixtures/NAME.c` exercises the calls of `NAME.ts`, also with invalid arguments.
 */
import { execFile, spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdtempSync, readdirSync, readFileSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { faultlineIn } from '../../harness/cli/testing/in-process.ts';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';

const execute = promisify(execFile);
const { available } = await lockstepAvailability();
const FIXTURES = join(import.meta.dirname, 'fixtures');
const CLI_PATH = join(import.meta.dirname, '../../dist/harness/cli/main.js');
/** The types of ext4 and XFS, whose rules for O_DIRECT the tracer follows. */
const FILE_SYSTEM_TYPES = [0xef53, 0x58465342];
const RUN_AS_NOBODY = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];

const commandSucceeds = (...[program, ...args]: readonly string[]): boolean =>
  spawnSync(program!, args).status === 0;
const isRoot = process.getuid?.() === 0;
const canSwitchUser = isRoot && commandSucceeds(...RUN_AS_NOBODY, process.execPath, CLI_PATH, '--version');

interface Program {
  /** Builds the program in its folder, which holds a copy of `fixtures`. */
  readonly build?: readonly string[];
  readonly run: readonly string[];
}

/** The last argument of `run` is a new folder in `/tmp`. Traced, it is in memory, like the data folder of a node. */
async function expectSameBehavior({ build, run }: Program, user: readonly string[] = []): Promise<void> {
  const folder = mkdtempSync('/tmp/faultline-differential-');
  const work = `${folder}-work`;
  const clean = (...paths: string[]): void => void spawnSync('rm', ['-rf', ...paths]);
  onTestFinished(() => clean(folder, work));
  cpSync(FIXTURES, folder, { recursive: true });
  chmodSync(folder, 0o777);
  if (build !== undefined) await execute(build[0]!, build.slice(1), { cwd: folder });

  const command = ['sh', '-c', '"$@" >output 2>&1 </dev/null', 'sh', ...run, work];
  const outputFile = join(folder, 'output');
  const runAsUser = (...words: string[]): Promise<{ stdout: string }> => {
    const [program, ...args] = [...user, ...words];
    return execute(program!, args, { cwd: folder }).catch((error: unknown) => error as { stdout: string });
  };
  const runTraced = async (): Promise<{ failures: unknown; hashes: unknown }> => {
    clean(work, outputFile, join(folder, 'results'));
    const args = ['exec', '--seed', '1', '--json', '--', ...command];
    const { stdout } = await (user.length === 0
      ? faultlineIn(folder, ...args)
      : runAsUser(process.execPath, CLI_PATH, ...args));
    const { failures, hashes } = JSON.parse(stdout) as { failures: unknown; hashes: unknown };
    return { failures, hashes };
  };

  await runAsUser(...command);
  const nativeOutput = readFileSync(outputFile, 'utf8');
  expect(nativeOutput, 'natively').toMatch(/^done\n$/m);

  const first = await runTraced();
  expect(readFileSync(outputFile, 'utf8')).toBe(nativeOutput);
  expect(first).toEqual({ failures: [], hashes: { 1: expect.any(String) } });

  expect(await runTraced(), 'the second run').toEqual(first);
  expect(readFileSync(outputFile, 'utf8'), 'the second run').toBe(nativeOutput);
}

describe.runIf(available)('a traced program behaves as on Linux, and repeats', { tags: ['deep'] }, () => {
  const names = readdirSync(FIXTURES).flatMap((file) => /^(.+)\.c$/.exec(file)?.[1] ?? []);

  // Sanitizers do not work with the address randomization of some kernels, so `setarch` turns it off.
  const probe = (name: string): Program => {
    const flags = name === 'ptrace' ? ['-fsanitize=address'] : [];
    return {
      build: ['cc', '-w', '-pthread', ...flags, '-o', 'probe', `${name}.c`],
      run: ['setarch', '-R', './probe'],
    };
  };

  describe.for(['root', 'an ordinary user'])('as %s', (user) => {
    test.for(names)('traced and native output are equal for the calls of %s.ts', async (name, { skip }) => {
      const switches = isRoot && user !== 'root';
      skip(!commandSucceeds('cc', '--version'), 'needs cc');
      skip(user === 'root' && !isRoot, 'needs root');
      skip(switches && !canSwitchUser, 'needs a checkout that other users can read');
      skip(
        name === 'direct' && !FILE_SYSTEM_TYPES.includes(statfsSync('/tmp').type),
        'needs /tmp on ext4 or XFS',
      );
      await expectSameBehavior(probe(name), switches ? RUN_AS_NOBODY : []);
    });
  });

  const sanitized = (sanitizer: string): Program => ({
    build: ['c++', '-pthread', `-fsanitize=${sanitizer}`, '-o', 'probe', 'runtimes/sanitized.cc'],
    run: ['setarch', '-R', './probe'],
  });

  test.for<readonly [string, Program]>([
    ['Go', { build: ['go', 'build', '-o', 'probe', 'runtimes/echo.go'], run: ['./probe'] }],
    ['Rust', { build: ['rustc', '--edition=2021', '-o', 'probe', 'runtimes/echo.rs'], run: ['./probe'] }],
    ['Python', { run: ['python3', '-B', 'runtimes/echo.py'] }],
    ['Node.js', { run: [process.execPath, 'runtimes/echo.mjs'] }],
    ['Java', { build: ['javac', '-d', '.', 'runtimes/Echo.java'], run: ['java', '-cp', '.', 'Echo'] }],
    ['make', { build: ['make', '--version'], run: ['sh', 'runtimes/rebuild.sh'] }],
    ['AddressSanitizer and UndefinedBehaviorSanitizer', sanitized('address,undefined')],
    ['ThreadSanitizer', sanitized('thread')],
  ])('a program that uses %s behaves as on Linux when traced', async ([, program], { skip }) => {
    const [tool] = program.build ?? program.run;
    skip(!commandSucceeds('sh', '-c', 'command -v "$0"', tool!), `needs ${tool}`);
    await expectSameBehavior(program);
  });

  test.for(['-shared-libgcc', '-static'])(
    'a traced program that uses std::random_device is deterministic when linked with %s',
    async (flag, { skip }) => {
      skip(!commandSucceeds('c++', '--version'), 'needs c++');
      await expectSameBehavior({
        build: ['c++', flag, '-o', 'probe', 'runtimes/random.cc'],
        run: ['./probe'],
      });
    },
  );

  test('each form of RDRAND and RDSEED follows the seed, in an executable, a library and a child', async ({
    skip,
  }) => {
    skip(!readFileSync('/proc/cpuinfo', 'utf8').includes(' rdseed'), 'needs a processor with RDSEED');
    const source = 'runtimes/random-forms.c';
    await expectSameBehavior({
      build: ['sh', '-c', `cc -shared -fPIC -s -o library.so ${source} && cc -o probe ${source} -ldl`],
      run: ['./probe'],
    });
  });
});
