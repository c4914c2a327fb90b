/** @module-tag deep */
import { execaSync } from 'execa';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createFixtureFolder, needsGo } from '../../../run/go/testing/go.ts';
import { shellWords } from '../../../../platform/text/shell-words.ts';
import { faultlineIn } from '../../testing/in-process.ts';
import type { Summary } from '../../../views/terminal/campaign/go-test-lines.ts';

async function runGoTest(
  folder: string,
  ...args: string[]
): Promise<Summary & { exitCode: number; text: string }> {
  const { exitCode, stdout, stderr } = await faultlineIn(folder, 'go-test', ...args, '--json');
  expect(stdout, stderr).not.toBe('');
  return { ...(JSON.parse(stdout) as Summary), exitCode, text: stderr };
}

function editFile(file: string, change: (text: string) => string): void {
  writeFileSync(file, change(readFileSync(file, 'utf8')));
}

afterEach(() => void vi.unstubAllEnvs());

test('go-test rejects a directory without tests, and names the packages that have tests', async () => {
  const { exitCode, stderr } = await faultlineIn(createFixtureFolder('lab'), 'go-test', 'lab');
  expect([exitCode, stderr]).toEqual([
    254,
    'faultline: lab has no _test.go files; packages with tests: lab/raft',
  ]);
});

test('go-test reports a missing Go installation', async () => {
  vi.stubEnv('PATH', '');
  const { exitCode, stderr } = await faultlineIn(createFixtureFolder('lab'), 'go-test', 'lab/raft');
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('go is not on the PATH')]);
});

describe('with Go', () => {
  beforeEach(needsGo);

  test('go-test runs tests with busy loops, signal handlers and files, and does not modify the package', async () => {
    const folder = createFixtureFolder('cases');
    const summary = await runGoTest(folder, 'cases', '--run', 'TestPass', '--seeds', '3');
    expect(summary).toMatchObject({ exitCode: 0, runs: 12, failures: [] });
    expect(readdirSync(join(folder, 'cases'), { recursive: true }).sort()).toEqual([
      'cases_test.go',
      'go.mod',
      'gob_test.go',
    ]);
    expect(readdirSync(join(folder, 'results/go-test/cases'))).toEqual([basename(summary.campaign!)]);
  });

  test('the patched encoding/gob gives the same bytes and errors as the original', async () => {
    const folder = createFixtureFolder('cases');
    const lines = (output: string): string[] => output.match(/^gob: .*/gm) ?? [];
    const native = execaSync('go', ['test', '-vet=off', '-v', '-run', 'TestGob'], {
      cwd: join(folder, 'cases'),
    });
    const { exitCode, text } = await runGoTest(folder, 'cases', '--run', 'TestGob', '--seed', '1');
    expect(lines(native.stdout)).toHaveLength(30);
    expect([exitCode, lines(text)]).toEqual([0, lines(native.stdout)]);
  });

  test('go-test reports each kind of failure with its own message', async () => {
    const pattern = 'Panic|Fatal|Deadlock|Recursion';
    const { exitCode, failures } = await runGoTest(
      createFixtureFolder('cases'),
      'cases',
      '--run',
      pattern,
      '--seeds',
      '2',
    );
    expect(exitCode).toBe(1);
    expect(failures.map(({ test, seeds, message }) => [test, seeds, message])).toEqual([
      ['TestFailDeadlock', [1, 2], expect.stringContaining('did not finish within 3m0s of virtual time')],
      ['TestFailFatal', [1, 2], expect.stringMatching(/^apply error: index \d+$/)],
      ['TestFailPanic', [1, 2], 'panic: assignment to entry in nil map'],
      ['TestFailRecursion', [1, 2], 'fatal error: stack overflow'],
    ]);
  });

  test('go-test names a goroutine that never blocks, and does not run its test again', async () => {
    const folder = createFixtureFolder('cases');
    const summary = await runGoTest(folder, 'cases', '--run', 'Hang', '--limit', '1s', '--jobs', '1');
    const lines = readFileSync(join(folder, 'cases/cases_test.go'), 'utf8').split('\n');
    const place = `cases_test.go:${lines.indexOf('\tfor !ready {')}`;
    expect(summary).toMatchObject({ exitCode: 1, runs: 1, skipped: 99, failures: [{ place }] });
    expect(readFileSync(join(folder, summary.failures[0]!.output), 'utf8')).toContain('before the loop');
  });

  test('a failing go-test seed keeps its goroutine schedule after print statements are added', async () => {
    const folder = createFixtureFolder('cases');
    const args = ['cases', '--run', 'Sometimes', '--seeds', '8'];
    const before = await runGoTest(folder, ...args);
    const [{ seeds, output, repeat }] = before.failures as [Summary['failures'][number]];
    expect(seeds.length).toBeLessThan(8);
    expect(existsSync(join(folder, output.replace('.log', '-files/evidence.txt')))).toBe(true);

    // The allocation forces garbage collections that the first runs did not have.
    const print =
      'log.Printf("%v %v %d", time.Now(), map[int]int{1: 2, 3: 4}, len(append([]byte{}, make([]byte, 1e5)...)))';
    editFile(join(folder, 'cases/cases_test.go'), (text) => text.replace('// PRINT', print));
    const one = await runGoTest(folder, ...shellWords(repeat)!.slice(2));
    expect(one.text).toContain('map[1:2 3:4]');
    expect(one.text).toContain('still fails, with the same message and the same schedule');
    const after = await runGoTest(folder, ...args);
    expect(after.failures).toEqual(before.failures.map((one) => ({ ...one, folder: expect.any(String) })));
    expect(after.virtualMs).toBe(before.virtualMs);

    editFile(join(folder, 'cases/cases_test.go'), (text) => text.replace('sum%3 != 0', 'false'));
    expect((await runGoTest(folder, ...shellWords(repeat)!.slice(2))).text).toContain('no longer fails');
  });

  test('go-test reports compile errors and test patterns that match nothing as usage errors', async () => {
    const folder = createFixtureFolder('cases');
    const emptyResult = await faultlineIn(folder, 'go-test', 'cases', '--run', 'Nothing');
    expect([emptyResult.exitCode, emptyResult.stderr]).toEqual([
      254,
      'faultline: no test in cases matches Nothing',
    ]);
    editFile(join(folder, 'cases/cases_test.go'), (text) => `${text}var _ = missing\n`);
    const broken = await faultlineIn(folder, 'go-test', 'cases');
    expect([broken.exitCode, broken.stderr]).toEqual([254, expect.stringContaining('undefined: missing')]);
  });

  test.each(['../helper', 'helper'])(
    'go-test runs a course lab that has no go.mod and imports "%s"',
    async (path) => {
      const folder = createFixtureFolder();
      for (const name of ['helper', 'raft']) mkdirSync(join(folder, 'src', name), { recursive: true });
      writeFileSync(join(folder, 'src/helper/helper.go'), 'package helper\nfunc Run() {}\n');
      const source = `package raft\nimport "testing"\nimport "${path}"\nfunc TestA(*testing.T) { helper.Run() }\n`;
      writeFileSync(join(folder, 'src/raft/a_test.go'), source);
      expect(await runGoTest(folder, 'src/raft', '--seeds', '1')).toMatchObject({ exitCode: 0, runs: 1 });
    },
  );

  test('go-test needs a module that go.mod requires only if the tests import it', async () => {
    const folder = createFixtureFolder();
    const files = {
      'go.mod': 'module lab\ngo 1.21\nrequire (\n\tunused.invalid/x v1.0.0\n)\n',
      'a_test.go': 'package lab\nimport "testing"\nfunc TestA(*testing.T) {}\n',
      'helper/go.mod': 'module helper.invalid/h\n',
      'helper/h.go': 'package h\n',
    };
    mkdirSync(join(folder, 'helper'));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    expect(await runGoTest(folder, '.', '--seeds', '1')).toMatchObject({ exitCode: 0, runs: 1 });
    const local = 'require helper.invalid/h v1.0.0\nreplace helper.invalid/h => ./helper\n';
    writeFileSync(join(folder, 'go.mod'), `module lab\ngo 1.21\n${local}`);
    writeFileSync(join(folder, 'b_test.go'), 'package lab\nimport _ "helper.invalid/h"\n');
    expect(await runGoTest(folder, '.', '--seeds', '1')).toMatchObject({ exitCode: 0, runs: 1 });
  });

  test.runIf(process.platform === 'linux' && process.arch === 'x64')(
    'under go-test, a test that starts processes finds its data as regular files',
    async () => {
      const folder = createFixtureFolder();
      const source = `package lab
        import ("os/exec"; "testing")
        func TestFind(t *testing.T) {
          out, _ := exec.Command("sh", "-c", "cat $(find ../data -type f)").Output()
          if string(out) != "text" { t.Fatalf("read %q", out) }
        }`;
      for (const name of ['lab', 'data']) mkdirSync(join(folder, name));
      const files = { 'go.mod': 'module lab\n', 'data/input.txt': 'text', 'lab/a_test.go': source };
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
      expect(await runGoTest(folder, 'lab', '--seeds', '1')).toMatchObject({ exitCode: 0, runs: 1 });
    },
  );

  /** Returns a package with the given files, each of which holds only imports and functions. */
  function packageWith(files: Record<string, string>): string {
    const folder = createFixtureFolder();
    writeFileSync(join(folder, 'go.mod'), 'module lab\n');
    for (const [name, text] of Object.entries(files))
      writeFileSync(
        join(folder, name),
        text.replace(/^(\/\/go:build .*\n\n)?/, '$1package lab\nimport "testing"\n'),
      );
    return folder;
  }

  test('go-test does not count tests that skip themselves or end the process as passed', async () => {
    const folder = packageWith({
      'a_test.go': `import "os"
        func TestSkips(t *testing.T) { t.Skip("later") }
        func TestExits(t *testing.T) { t.Error("lost"); os.Exit(0) }
        func TestParent(t *testing.T) { t.Run("child", func(*testing.T) {}) }`,
      'slow_test.go': '//go:build slow\n\nfunc TestSlow(t *testing.T) { t.Fail() }',
    });
    const run = (pattern: string) => runGoTest(folder, '.', '--seeds', '2', '--run', pattern);
    expect(await run('')).toMatchObject({
      exitCode: 1,
      passed: 2,
      failures: [{ test: 'TestExits' }],
      skippedTests: [{ test: 'TestSkips', runs: 2, reason: 'later' }],
      leftOut: ['slow_test.go'],
    });
    for (const pattern of ['Skips', 'Parent/other', 'Slow'])
      expect(await run(pattern), pattern).toMatchObject({
        exitCode: 2,
        text: expect.stringContaining('UNKNOWN'),
      });
  });

  test.runIf(process.platform === 'linux' && process.arch === 'x64')(
    'a test in a Linux-only file runs natively instead of in WebAssembly',
    async () => {
      const folder = packageWith({ 'a_linux_test.go': 'func TestLinux(t *testing.T) { t.Fatal("lost") }' });
      expect(await runGoTest(folder, '.', '--seeds', '1')).toMatchObject({
        exitCode: 1,
        engine: 'exec',
        failures: [{ message: 'lost' }],
      });
    },
  );

  test('go-test passes a correct Raft implementation', async () => {
    expect(await runGoTest(createFixtureFolder('lab'), 'lab/raft', '--seeds', '10')).toMatchObject({
      runs: 30,
      failures: [],
    });
  });

  test.each(['vote-ignores-log', 'follower-forgets-entries', 'stale-append-truncates'])(
    'go-test finds the seeded bug %s, and reproduces it from its seed',
    async (bug) => {
      vi.stubEnv('RAFT_BUG', bug);
      const folder = createFixtureFolder('lab');
      const { exitCode, failures } = await runGoTest(folder, 'lab/raft', '--fail-fast');
      expect(exitCode).toBe(1);
      const { output, repeat } = failures[0]!;
      const first = readFileSync(join(folder, output), 'utf8');
      rmSync(join(folder, 'results'), { recursive: true });
      expect((await runGoTest(folder, ...shellWords(repeat)!.slice(2))).exitCode).toBe(1);
      expect(readFileSync(join(folder, output), 'utf8')).toBe(first);
    },
  );
});
