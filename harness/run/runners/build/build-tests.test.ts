import { execa } from 'execa';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { keepSeed } from '../../command/saved-command.ts';
import { buildOf, listedOutside } from './build-store.ts';
import { buildTests, needsBuildStep } from './build-tests.ts';
import { THIS_PROCESS } from '../../../../platform/os/process-mark.ts';
import { holdsInheritedValue } from './inherited-values.ts';
import { Secrets } from '../../../secrets/secrets.ts';

const SECRET = 'made-up-value-5190';
let project: string;
let results: string;

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'faultline-runners-'));
  results = join(project, 'results');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(project, { recursive: true });
});

function write(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text, { mode: 0o755 });
  }
}

const build = async (...argv: string[]) =>
  (await buildTests(argv, results, new AbortController().signal)).argv;
const run = ([shell, script]: readonly string[]) => execa(shell!, [script!], { reject: false, all: true });

function textOfResults(): string {
  return readdirSync(results, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('\n');
}

test.each([
  ['go test ./...', true],
  ['go -C shop test', true],
  ['env CI_JOB_ID=1 go test', true],
  ['cargo +nightly --color never t', true],
  ['cargo nextest run', true],
  ['cargo nextest list', false],
  ['go vet', false],
  ['env A=1', false],
  ['make test', false],
])('whether `%s` has a build step is %s', (command, expected) => {
  expect(needsBuildStep(command.split(' '))).toBe(expected);
});

describe.runIf(process.platform === 'linux')('a build', () => {
  /** Stands in for Go: it "compiles" by copying the file `source`, starts the recorder, and deletes the program. */
  const TOOL = `#!/bin/sh
[ "$1" = test ] || exit 0
cd "$(dirname "$0")" && cp source shop.test
export PATH=/tool/bin:$PATH ADDED='a b'
eval "$3" ./shop.test
rm shop.test
grep -rs "$TOKEN" results > seen-during-build; true`;

  function buildSource(text: string): Promise<readonly string[]> {
    write({ go: TOOL, source: `#!/bin/sh\n${text}\n` });
    return build(join(project, 'go'), 'test');
  }

  /** Gives the builds of this process to one that has ended. */
  function endProcess(): void {
    const uses = join(results, 'uses');
    for (const name of readdirSync(uses))
      renameSync(join(uses, name), join(uses, name.replace(THIS_PROCESS, `${THIS_PROCESS}0`)));
  }

  beforeEach(() => {
    vi.stubEnv('TOKEN', SECRET);
    vi.stubEnv('XDG_CACHE_HOME', join(project, 'cache'));
  });

  test(
    'has the same command for the same sources, and keeps its programs when they change',
    { tags: ['deep'] },
    async () => {
      const first = await buildSource('echo one');
      const second = await buildSource('echo two');
      expect(second).not.toEqual(first);
      expect(await buildSource('echo one')).toEqual(first);
      expect((await run(first)).stdout).toMatch(/one$/);
      expect((await run(second)).stdout).toMatch(/two$/);
    },
  );

  test(
    'is removed by a later one, unless a recording or a live process uses it',
    { tags: ['deep'] },
    async () => {
      const recorded = await buildSource('echo one');
      const command = { argv: recorded, cwd: project, seed: 1, settings: { timeout: 1, limit: 1 } };
      keepSeed(mkdtempSync(join(project, 'draft-')), join(project, 'seed-1'), command, {
        surroundings: { save: () => undefined },
        secrets: new Secrets(),
      });
      const unused = await buildSource(`echo ${SECRET}`);
      const unusedPrograms = readFileSync(join(dirname(unused[1]!), 'outside.txt'), 'utf8');
      expect(existsSync(unusedPrograms)).toBe(true);
      endProcess();
      const running = await buildSource('echo three');
      await buildSource('echo four');
      expect([recorded, unused, running].map(([, script]) => existsSync(script!))).toEqual([
        true,
        false,
        true,
      ]);
      expect(existsSync(unusedPrograms)).toBe(false);
    },
  );

  test(
    'gives a program the variables of the tool, and never writes inherited ones into the results',
    { tags: ['deep'] },
    async () => {
      const command = await buildSource('echo "$ADDED $TOKEN $PATH"');
      expect((await run(command)).stdout).toContain(`a b ${SECRET} /tool/bin:${process.env['PATH']}`);
      expect(readFileSync(join(project, 'seen-during-build'), 'utf8')).toBe('');
      expect(textOfResults()).not.toContain(SECRET);
      expect(textOfResults()).not.toContain(process.env['PATH']);
    },
  );

  test(
    'is kept outside the results if a program holds an inherited value, and is restored if it is lost',
    { tags: ['deep'] },
    async () => {
      const command = await buildSource(`echo ${SECRET}`);
      expect(textOfResults()).not.toContain(SECRET);
      rmSync(join(project, 'cache'), { recursive: true });
      expect(listedOutside(buildOf(command)!).some((path) => !existsSync(path))).toBe(true);
      expect(await buildSource(`echo ${SECRET}`)).toEqual(command);
      expect(listedOutside(buildOf(command)!).some((path) => !existsSync(path))).toBe(false);
      expect((await run(command)).stdout).toContain(SECRET);
    },
  );
});

test.runIf(isInstalled('cargo'))(
  'the programs of a crate get the variables of its configuration and build script, and its examples are judged as by rustdoc',
  { tags: ['deep'] },
  async () => {
    const minorVersion = Number((await execa('cargo', ['--version'])).stdout.split('.')[1]);
    vi.stubEnv('TOKEN', SECRET);
    vi.stubEnv('CARGO_TARGET_DIR', join(project, 'target'));
    write({
      'Cargo.toml': '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n',
      'config.toml': '[env]\nSTORE = "memory"\n',
      'build.rs': 'fn main() { println!("cargo:rustc-env=PART={}", &env!("TOKEN")[5..]); }',
      'src/lib.rs': `/// \`\`\`should_panic
/// assert!(std::env::var("CALM").is_ok());
/// \`\`\`
pub fn share() {}
#[test]
fn variables() {
    assert_eq!(std::env::var("STORE").unwrap(), "memory");
    assert_eq!(std::env::var("PART").unwrap(), env!("PART"));
}`,
    });
    const files = ['--manifest-path', join(project, 'Cargo.toml'), '--config', join(project, 'config.toml')];
    const command = await build('cargo', 'test', '--offline', ...files);
    expect(await run(command)).toMatchObject({ exitCode: 0, all: expect.stringContaining('1 passed') });
    expect(textOfResults()).not.toContain(SECRET.slice(5));
    vi.stubEnv('CALM', '1');
    // Before 1.89, Cargo does not pass examples to a runner, so they run during the build.
    if (minorVersion < 89)
      await expect(build('cargo', 'test', '--offline', ...files)).rejects.toThrow('failed');
    else
      expect(await run(command)).toMatchObject({
        exitCode: 101,
        all: expect.stringContaining('did not panic'),
      });
  },
);

test.runIf(isInstalled('go')).for([
  ['an embedded file outside Git', ':', false],
  ['an embedded file that Git does not track', 'git init -q; git add go.mod *.go', false],
  ['a source that Git does not track', 'git init -q; git add go.mod shop_test.go settings', false],
  ['only tracked files', 'git init -q; git add .', true],
] as const)(
  'whether a Go program with %s is among the results',
  { tags: ['deep'] },
  async ([, setup, isPublic]) => {
    vi.stubEnv('GOCACHE', (await execa('go', ['env', 'GOCACHE'])).stdout);
    vi.stubEnv('XDG_CACHE_HOME', join(project, 'cache'));
    write({
      'go.mod': 'module shop\ngo 1.20\n',
      settings: SECRET,
      'local.go': 'package shop\nvar port = 1',
      'shop_test.go': `package shop
import (_ "embed"; "testing")
//go:embed settings
var settings string
func TestA(t *testing.T) { t.Log(settings, port) }`,
    });
    await execa('sh', ['-ec', setup], { cwd: project });
    // Any value of a variable that the program holds by chance would keep it out of the results too.
    for (const name of Object.keys(process.env))
      if (!/^(PATH|HOME|GOCACHE|XDG_CACHE_HOME)$/.test(name)) vi.stubEnv(name, undefined);
    await build('go', '-C', project, 'test');
    expect(textOfResults().includes(SECRET)).toBe(isPublic);
  },
);

test.each([
  ['TOKEN', 'q7w8e9', true],
  ['TOKEN', 'q7w8e', false],
  ['TOKEN', '/q7w8e9', true],
  ['TOKEN', '/dev/null', false],
  ['GITHUB_JOB', 'q7w8e9', false],
])('a program with the value of %s=%s is private: %s', (name, value, isPrivate) => {
  vi.stubEnv(name, value);
  expect([value, ''].map((text) => holdsInheritedValue(Buffer.from(text)))).toEqual([isPrivate, false]);
});

test.runIf(process.platform === 'linux').each([
  [1, 'the build failed'],
  [0, 'no tests to run'],
])('a tool that starts no program and exits with %i is reported: %s', async (code, message) => {
  write({ go: `#!/bin/sh\nexit ${code}` });
  await expect(build(join(project, 'go'), 'test')).rejects.toThrow(message);
});
