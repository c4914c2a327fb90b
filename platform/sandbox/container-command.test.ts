import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { packagePath } from '../node/built.ts';
import { containerCommand, type Invocation } from './container-command.ts';

const PROJECT = "/Users/o'neil/my app";
const MAIN = 'dist/harness/cli/main.js';

/** Returns the arguments that a shell passes to `docker run`. The image is the arguments of `docker build`. */
function dockerArguments(
  args: readonly string[],
  files: readonly string[],
  changes?: Partial<Invocation>,
): string[] {
  const command = containerCommand({
    platform: 'darwin',
    args,
    cwd: `${PROJECT}/server`,
    installation: `${PROJECT}/node_modules/faultline/`,
    isTerminal: false,
    variables: [],
    exists: (path) => files.some((file) => path === `${PROJECT}/${file}`),
    ...changes,
  });
  const docker = `docker() { if [ "$1" = build ]; then echo "$*"; else printf '%s\\0' "$@"; fi; }`;
  return execFileSync('sh', ['-c', `${docker}; ${command}`], { encoding: 'utf8' })
    .split('\0')
    .slice(0, -1);
}

test("the container gets the whole repository at its own path, and the user's arguments unchanged", () => {
  const args = ['exec', '--', 'go', 'test', '-run', 'A|B\\d$', '$(id) "x"', '', './...'];
  expect(dockerArguments(args, ['.git'])).toEqual([
    ...['run', '--rm', '--init', '-v', `${PROJECT}:${PROJECT}`, '-v', 'faultline-cache:/root/.cache'],
    ...['-w', `${PROJECT}/server`],
    `build -q --build-arg TOOLCHAIN=golang:1 ${PROJECT}/node_modules/faultline/templates/container`,
    ...['node', `${PROJECT}/node_modules/faultline/${MAIN}`, ...args],
  ]);
});

test.each([
  ['exec -- make test', 'Cargo.toml', 'TOOLCHAIN=rust:1'],
  ['replay', 'server/go.mod', 'TOOLCHAIN=golang:1'],
  ['explore etcd', 'go.mod', 'PACKAGES=etcd-server'],
])('"%s" beside %s gets %s', (command, file, buildArgument) => {
  expect(dockerArguments(command.split(' '), [file]).join(' ')).toContain(`--build-arg ${buildArgument} `);
});

test.each([
  ['/Users/me/node_modules/.pnpm/faultline@1/node_modules/faultline', '/Users/me/node_modules'],
  ['/Users/me/checkout/', '/Users/me/checkout'],
])('an installation at %s is mounted with its dependencies', (installation, mounted) => {
  expect(dockerArguments(['doctor'], [], { installation })).toContain(`${mounted}:${mounted}:ro`);
});

test.each([
  ['exec --out ../../outside -- true', ["/Users/o'neil/outside"]],
  [
    'exec --out=/data/new --reporter junit=/data/reports/new/junit.xml -- true',
    ['/data/new', '/data/reports'],
  ],
  ['replay /data/reports/seed-5', ['/data/reports']],
  ['exec --out ../results --only /Test/ -- /data/reports/program', []],
  ['run plan.yaml --bin /usr/local/bin/etcd', []],
])('"%s" also mounts %j', (command, folders) => {
  const existing = [`${PROJECT}/.git`, '/data', '/data/reports', '/usr/local/bin'];
  const args = dockerArguments(command.split(' '), [], { exists: (path) => existing.includes(path) });
  expect(args.filter((_, index) => args[index - 1] === '-v').slice(1, -1)).toEqual(
    folders.map((folder) => `${folder}:${folder}`),
  );
});

test('on Windows, paths are translated and words are quoted for PowerShell', () => {
  const command = containerCommand({
    platform: 'win32',
    args: ['exec', '--out=D:\\out', '--', '.\\bin\\tests', '-test.run', "it's\\d", 'it’s'],
    cwd: 'C:\\app',
    installation: 'C:\\app\\node_modules\\faultline\\',
    isTerminal: true,
    variables: ['FAULTLINE_DATE'],
    exists: () => false,
  });
  expect(command).toBe(
    String.raw`docker run --rm --init -it -v C:\app:/C/app -v D:\out:/D/out -v faultline-cache:/root/.cache -e FAULTLINE_DATE -w /C/app ` +
      String.raw`"$(docker build -q C:\app\node_modules\faultline\templates\container)" ` +
      String.raw`node /C/app/node_modules/faultline/${MAIN} exec '--out=/D/out' '--' ./bin/tests '-test.run' 'it''s\d' 'it’’s'`,
  );
});

test('the image installs the version of Koffi that the package depends on', () => {
  const { optionalDependencies } = JSON.parse(readFileSync(packagePath('package.json'), 'utf8'));
  const version = /koffi-linux-.*@(.*)"/.exec(
    readFileSync(packagePath('templates/container/Dockerfile'), 'utf8'),
  )?.[1];
  expect(optionalDependencies).toMatchObject({
    '@koromix/koffi-linux-arm64': version,
    '@koromix/koffi-linux-x64': version,
  });
});
