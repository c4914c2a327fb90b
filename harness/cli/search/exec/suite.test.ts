/** The search of a suite, test by test. In the fixture, `TestClose` needs `TestOpen`, and one race breaks two other tests. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import type { SearchedTest } from '../../../campaign/report/searched-tests.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const GO_TEST = ['--', 'go', 'test', '-vet=off'];

function copyShop(): string {
  const cwd = mkdtempSync(join(tmpdir(), 'faultline-suite-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  cpSync(join(import.meta.dirname, 'fixtures', 'shop'), cwd, { recursive: true });
  return cwd;
}

const searchesOf = (json: string): object =>
  Object.fromEntries(JSON.parse(json).tests.map(({ only = 'all', search }: SearchedTest) => [only, search]));

describe.runIf((await lockstepAvailability()).available)('exec on a suite', { tags: ['deep'] }, () => {
  test.runIf(isInstalled('go'))(
    'passes a test that needs its predecessor, and applies the files of a whole run',
    async () => {
      const cwd = copyShop();
      const { stdout, exitCode } = await faultlineIn(
        cwd,
        'exec',
        '--seeds',
        '2',
        '--no-holds',
        '--skip',
        'TestCrowd',
        '--json',
        ...GO_TEST,
      );
      expect(searchesOf(stdout)).toEqual({
        TestOpen: 'quiet',
        TestClose: 'needs others',
        TestPair: 'full',
        all: 'full',
      });
      expect([exitCode, readFileSync(join(cwd, 'state'), 'utf8')]).toEqual([0, 'closed']);
    },
  );

  test.runIf(isInstalled('go'))(
    'prints a command that repeats the failure of a test that ran alone',
    async () => {
      const cwd = copyShop();
      const command = [...GO_TEST, '-run', 'Close|Pair'];
      const found = await faultlineIn(cwd, 'exec', '--seeds', '2', '--no-holds', '--no-shrink', ...command);
      expect(found.stdout).toMatch(/to reproduce: .* replay \S*seed-1-TestClose/);
      const again = await faultlineIn(
        cwd,
        'exec',
        '--only',
        'TestClose',
        '--seed',
        '1',
        '--no-holds',
        ...command,
      );
      expect(again.stdout).toMatch(/the shop is not open[^]*the same [\d,]+ steps/);
      expect([found.exitCode, again.stdout.includes('TestPair')]).toEqual([1, false]);
    },
  );

  test.runIf(isInstalled('go'))(
    'explains a failure of the whole suite on its test alone, and prints a command that repeats that run',
    async () => {
      const cwd = mkdtempSync(join(tmpdir(), 'faultline-suite-'));
      onTestFinished(() => rmSync(cwd, { recursive: true }));
      cpSync(new URL('../../../diagnose/cause/fixtures/go', import.meta.url), cwd, { recursive: true });
      // A short search does not divide so many tests.
      const others = Array.from({ length: 9 }, (_, nth) => `func TestOther${nth}(t *testing.T) {}\n`);
      writeFileSync(join(cwd, 'others_test.go'), `package races\nimport "testing"\n${others.join('')}`);
      const command = [...GO_TEST, '-run', 'Lazy|Other'];
      const exec = async (...options: string[]) =>
        JSON.parse((await faultlineIn(cwd, 'exec', '--json', '--jobs', '1', ...options, ...command)).stdout);
      const whole = await exec('--seeds', '1000', '--no-split', '--fail-fast', '--no-shrink');
      const { failures, findings } = await exec(
        '--seed',
        String(whole.failures[0].seed),
        '--seeds',
        '2',
        '--fail-fast',
      );
      const alone = failures.at(-1);
      expect(alone).toMatchObject({ only: 'TestLazy', cause: { kind: 'race' } });
      const options = /exec (.*) -- go/.exec(alone.repeat)![1]!.split(' ');
      expect((await exec(...options)).failures).toMatchObject([{ hash: alone.hash }]);
      expect(findings[0].repeat).toMatch(/exec (?!.*--holds-from)/);
    },
  );

  test.runIf(isInstalled('go'))(
    'reports a race that breaks two tests once, and its page starts with their failures and that cause',
    async () => {
      const cwd = copyShop();
      const search = ['--seeds', '100', '--cpus', '4', ...GO_TEST, '-run', 'Pair|Crowd'];
      const { stdout } = await faultlineIn(cwd, 'exec', ...search);
      const cause = /2 failures have one cause, (the race in .*shop\.go:\d+\))/.exec(stdout)?.[1];
      expect(cause, stdout).toBeDefined();
      const page = await faultlineIn(cwd, 'report', /report (\S+) --open/.exec(stdout)![1]!);
      const [overview] = /<section id="findings">.*?<\/section>/s.exec(
        readFileSync(join(cwd, page.stdout), 'utf8'),
      )!;
      for (const text of ['>Runs<', 'TestPair failed: both got the item', 'TestCrowd failed', cause])
        expect(overview).toContain(text);
    },
  );

  test('tells the tests of Node.js that wait from those that do not', async () => {
    const cwd = copyShop();
    const source = `import { describe, it } from 'node:test';
      it('adds 1 + 1', () => {});
      describe('timers', () => { it('waits', (_, done) => void setTimeout(done, 5)); });`;
    writeFileSync(join(cwd, 'a.test.mjs'), source);
    const { stdout } = await faultlineIn(
      cwd,
      'exec',
      '--seeds',
      '8',
      '--no-holds',
      '--json',
      '--',
      'node',
      '--test',
    );
    expect(searchesOf(stdout)).toEqual({
      'a.test.mjs:adds 1 + 1': 'quiet',
      'a.test.mjs:waits': 'full',
      all: 'full',
    });
  });
});
