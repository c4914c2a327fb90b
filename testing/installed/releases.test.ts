/**
 * Tests that the options, exports, plans, run folders, JSON outputs and starter project of each release still work.
 * Each archive in `releases/` was written by that release, with `.ci/record-release.mjs`.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { faultlineIn } from '../../harness/cli/testing/in-process.ts';
import { repositoryRoot } from './testing/install.ts';

interface Release {
  readonly options: { readonly [command: string]: readonly string[] };
  readonly outputs: readonly { readonly command: string; readonly status: number; readonly json: unknown }[];
  readonly exports: { readonly [module: string]: readonly string[] };
}

const ARCHIVES = join(import.meta.dirname, 'releases');
/** The releases before 0.5.0. */
const WITHOUT_REORDERED_RUNS = /^(0ed1718|2b485cb|38764f3|7b3803c|b13cc49|fd25c0d|fd3857b)/;

/** Returns the paths of all fields, such as `checks[].verdict`. The `details` of a check are not covered, nor are the names of a campaign's traits, which its seeds decide. */
function listFieldPaths(value: unknown, path = ''): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item) => listFieldPaths(item, `${path}[]`));
  if (typeof value !== 'object' || value === null || /\.(details|with|firstSeen)$/.test(path)) return [];
  return Object.entries(value).flatMap(([name, field]) => [
    `${path}.${name}`,
    ...listFieldPaths(field, `${path}.${name}`),
  ]);
}

describe.each(readdirSync(ARCHIVES))('release %s', { tags: ['deep'] }, (archive) => {
  let folder: string;
  let release: Release;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-release-'));
    await execa('tar', ['-xzf', join(ARCHIVES, archive), '-C', folder]);
    release = JSON.parse(readFileSync(join(folder, 'release.json'), 'utf8')) as Release;
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(repositoryRoot, join(folder, 'node_modules', 'faultline'), 'dir');
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  async function outputOf(command: string, expected = 0): Promise<string> {
    const { exitCode, stdout, stderr } = await faultlineIn(folder, ...command.split(' '));
    expect(exitCode, `faultline ${command.slice(0, 100)}\n${stdout.slice(-2000)}${stderr}`).toBe(expected);
    return stdout;
  }

  test('every command still has the options that it had in an earlier release', async () => {
    expect(Object.keys(release.options)).toContain('run');
    for (const [command, options] of Object.entries(release.options)) {
      const helpOptions = (await outputOf(`${command} --help`)).match(/--[\w-]+/g);
      expect(
        options.filter((option) => !helpOptions?.includes(option)),
        command,
      ).toEqual([]);
    }
  });

  test('every export of an earlier release still exists', async () => {
    for (const [module, names] of Object.entries(release.exports)) {
      const script = `console.log(Object.keys(await import('${module}')).join(' '))`;
      const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', script], {
        cwd: folder,
      });
      expect(stdout.split(' ')).toEqual(expect.arrayContaining([...names]));
    }
  });

  test('every built-in plan of an earlier release is still valid', async () => {
    const plans = readdirSync(join(folder, 'plans'), { recursive: true, encoding: 'utf8' });
    const paths = plans.filter((file) => file.endsWith('.yaml')).map((file) => `plans/${file}`);
    expect(paths.length).toBeGreaterThan(20);
    await outputOf(`validate ${paths.join(' ')}`);
  });

  test('every JSON output still has the fields and the exit code that it had in an earlier release', async () => {
    expect(release.outputs.length).toBeGreaterThan(3);
    for (const { command, status, json } of release.outputs) {
      const stdout = await outputOf(`${command} --json`, status);
      const fields = new Set(listFieldPaths(JSON.parse(/^.*[}\]]\n/.exec(stdout)?.[0] ?? stdout)));
      expect(
        [...new Set(listFieldPaths(json))].filter((field) => !fields.has(field)),
        command,
      ).toEqual([]);
    }
  });

  test.each(['valid', 'violation', 'shrunk'])(
    'the run folder %s of an earlier release can be reported and replayed',
    async (run) => {
      await outputOf(`report runs/${run}`);
      expect(existsSync(join(folder, 'runs', run, 'report.html'))).toBe(true);
      expect(await outputOf(`replay runs/${run} --out results`)).toMatch(
        run === 'valid' ? /\bVALID/ : /INVALID/,
      );
    },
  );

  test.each(WITHOUT_REORDERED_RUNS.test(archive) ? [] : ['reordered-gfs', 'reordered-primary-backup'])(
    'the finding %s replays exactly, and so does the folder of its replay',
    async (run) => {
      for (const path of [`runs/${run}`, 'results/latest'])
        expect(await outputOf(`replay ${path} --out results`)).toMatch(/INVALID[^]*identical, byte for byte/);
      expect(await outputOf(`run runs/${run}/plan.yaml --out results`)).toMatch(/INVALID/);
    },
  );

  test('the project from `faultline init` passes, and its seeded bug is found', async () => {
    expect(await outputOf('run demo/plan.yaml --host sim --seed 1 --time 8s --out results')).toMatch(
      /\bVALID/,
    );
    expect(await outputOf('run demo/bug.yaml --host sim --out results')).toMatch(/INVALID, as expected/);
  });
});
