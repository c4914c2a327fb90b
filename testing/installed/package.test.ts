/** Tests the contents of the packed package: its size, its entry points and its types. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../harness/hosts/programs/lockstep/support.ts';
import type * as Built from '../../platform/node/built.ts';
import { installPackage, repositoryRoot } from './testing/install.ts';

const canTrace = (await lockstepAvailability()).available;

describe('the installed package', { tags: ['deep'] }, () => {
  let project: string;
  let installed: string;
  let files: string[];

  beforeAll(async () => {
    await execa('npm', ['run', '--silent', 'build:types'], { cwd: repositoryRoot });
    project = await installPackage();
    installed = join(project, 'node_modules', 'faultline');
    files = readdirSync(installed, { recursive: true, encoding: 'utf8' }).filter((file) =>
      statSync(join(installed, file)).isFile(),
    );
  });
  afterAll(() => rmSync(project, { recursive: true, force: true }));

  const read = (file: string): string => readFileSync(join(installed, file), 'utf8');
  const run = (args: string[], env = {}) =>
    execa(process.execPath, args, { cwd: project, reject: false, all: true, env });

  /** Returns the matches of `pattern` in the package's code, each with the URL of its file. */
  const inCode = (pattern: RegExp) =>
    files
      .filter((file) => /^dist.*\.js$/.test(file))
      .flatMap((file) =>
        [...read(file).matchAll(pattern)].map((match) => ({
          match,
          url: pathToFileURL(join(installed, file)),
        })),
      );

  test('the package has fewer than 800 files and less than 12.5 MB', () => {
    expect(files.length).toBeLessThan(800);
    expect(files.reduce((sum, file) => sum + statSync(join(installed, file)).size, 0)).toBeLessThan(12.5e6);
  });

  test('no package that an installation fetches has an install script', () => {
    const { packages } = JSON.parse(readFileSync(join(repositoryRoot, 'package-lock.json'), 'utf8')) as {
      packages: Record<string, { dev?: true; hasInstallScript?: true }>;
    };
    const withScripts = Object.entries(packages).filter(
      ([, { dev, hasInstallScript }]) => hasInstallScript && !dev,
    );
    expect(withScripts.map(([name]) => name)).toEqual([]);
  });

  test('the package does not contain the path of the checkout that built it', () => {
    expect(files.filter((file) => read(file).includes(`${repositoryRoot}/dist`))).toEqual([]);
  });

  test('the package contains every file that its code imports', () => {
    const imports = inCode(
      /(?:^import |^(?:import|export) .* from |\bimport\()["'](\.\.?\/[^"']+\.js)["']/gm,
    );
    expect(imports.length).toBeGreaterThan(100);
    const missing = imports.filter(({ match, url }) => !existsSync(new URL(match[1]!, url)));
    expect(missing.map(({ match }) => match[1])).toEqual([]);
  });

  test('the package contains every child process and worker thread that its code starts', async () => {
    const built = pathToFileURL(join(installed, 'dist/platform/node/built.js')).href;
    const locators = (await import(built)) as typeof Built;
    const calls = inCode(
      /\b(builtModule|compiledFile)(?:\$\d+)?\(new URL\("([^"]+)", [\w.]+\)\.href, ([^)]+)\)/g,
    );
    expect(calls.length).toBeGreaterThan(15);
    const missing = calls.filter(({ match: [, locator, caller, argument], url }) => {
      const name = /^"(.*)"$/.exec(argument!)?.[1];
      const locate = locators[locator as 'builtModule' | 'compiledFile'];
      return name === undefined || !existsSync(locate(new URL(caller!, url).href, name));
    });
    expect(missing.map(({ match }) => match[0])).toEqual([]);
  });

  test('the package contains every file that its code locates with a relative URL', () => {
    const urls = inCode(
      /new URL\("([^"]+)", new URL\("(\.\.\/(?!\.\.\/node_modules)[^"]+)", [\w.]+\)\.href\)/g,
    );
    const missing = urls.filter(({ match, url }) => !existsSync(new URL(match[1]!, new URL(match[2]!, url))));
    expect(missing.map(({ match }) => match[0])).toEqual([]);
  });

  test.each([['check', 'history.jsonl'], ...(canTrace ? [['exec', '--seeds=2', 'true']] : [])])(
    '`%s` creates its code cache on first use, and replaces a damaged one',
    async (...args) => {
      const ops = ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f: 'write', value: 1 }));
      writeFileSync(join(project, 'history.jsonl'), ops.join('\n'));
      const cacheAfterRun = async (): Promise<string> => {
        const main = join(installed, 'dist/harness/cli/main.js');
        const { exitCode, all } = await run([main, ...args], { XDG_CACHE_HOME: project });
        expect(exitCode, all).toBe(0);
        const folder = join(project, 'faultline', 'code');
        return join(
          folder,
          readdirSync(folder).find((name) => name.startsWith(args[0]!))!,
        );
      };
      const cache = await cacheAfterRun();
      const { ino, size } = statSync(cache);
      expect(statSync(await cacheAfterRun()).ino).toBe(ino);
      writeFileSync(cache, readFileSync(cache).subarray(0, size / 2));
      expect(statSync(await cacheAfterRun()).size).toBeGreaterThan(0.9 * size);
    },
  );

  test.runIf(canTrace)('a failing seed is reported if the cache folder cannot be created', async () => {
    const main = join(installed, 'dist/harness/cli/main.js');
    writeFileSync(join(project, 'input.txt'), 'text');
    const { exitCode, stdout } = await execa(process.execPath, [main, 'exec', 'grep', 'other', 'input.txt'], {
      cwd: project,
      env: { XDG_CACHE_HOME: '/proc/cache' },
      reject: false,
      timeout: 120_000,
      killSignal: 'SIGKILL',
    });
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('FAILED seed')]);
  });

  async function typeErrors(include: string, overrides = {}): Promise<string> {
    const compilerOptions = {
      strict: true,
      module: 'nodenext',
      target: 'es2023',
      noEmit: true,
      ...overrides,
    };
    writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: [include] }));
    return (await run([join(repositoryRoot, 'node_modules/@typescript/native/bin/tsc'), '-p', '.'])).all;
  }

  test("the package's types accept correct code and reject incorrect code", async () => {
    writeFileSync(
      join(project, 'typed.ts'),
      `import { expect } from 'vitest';
import 'faultline/vitest';
import { assertLinearizable, ILLEGAL, runPlan, type Node, type RunVerdict, type System } from 'faultline';
import { checkOperations, type Model } from 'faultline/porcupine';
const history = [{ process: 1, type: 'invoke', f: 'read' }] as const;
export const system = { name: 'x' } satisfies Partial<System>;
export const status: ReturnType<Node['status']>['role'] = 'leader';
await expect(history).toBeLinearizable('register', { timeout: 1000 });
await assertLinearizable(history, 'register');
const { verdict } = await runPlan('plan.yaml', { host: 'sim' });
export const word: RunVerdict['verdict'] = verdict.verdict;
const model: Model<number, string, number> = { name: 'never', init: () => 0, step: () => ILLEGAL };
checkOperations(model, []);
// @ts-expect-error: no such verdict
export const wrong: RunVerdict['verdict'] = 'fine';
// @ts-expect-error: no such type of op
await assertLinearizable([{ process: 1, type: 'done', f: 'read' }], 'register');
// @ts-expect-error: no such option
await expect(history).toBeLinearizable('register', { timout: 1 });
`,
    );
    expect(await typeErrors('typed.ts', { types: [], skipLibCheck: true })).toBe('');
  });

  test("the package's declaration files compile without errors", async () => {
    writeFileSync(join(project, 'all.ts'), "import 'faultline';\nimport 'faultline/porcupine';\n");
    const typeRoots = [join(repositoryRoot, 'node_modules/@types')];
    expect(await typeErrors('all.ts', { types: ['node'], typeRoots })).toBe('');
  });

  test("the package's types accept the system from `faultline init`, and reject a wrong call and an unknown bug", async () => {
    cpSync(join(installed, 'templates/primary-kv/system'), join(project, 'system'), { recursive: true });
    const typeRoots = [join(repositoryRoot, 'node_modules/@types')];
    const check = () => typeErrors('system/index.ts', { types: ['node'], typeRoots, skipLibCheck: true });
    expect(await check()).toBe('');

    const file = join(project, 'system', 'index.ts');
    const mistaken = readFileSync(file, 'utf8')
      .replace('replicate, from, writes', 'replicate, writes, from')
      .replace("includes('ack-before-sync')", "includes('ack')");
    writeFileSync(file, mistaken);
    expect(await check()).toMatch(/index\.ts\(\d+,\d+\).*index\.ts\(\d+,\d+\).*'"ack"'/s);
  });
});
