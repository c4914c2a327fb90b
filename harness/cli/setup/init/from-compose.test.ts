import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { composeProgram } from '../../../plan/system/compose/config.ts';
import { resolvedLogin } from '../../../plan/system/compose/login.ts';
import { readProject } from '../../../plan/system/compose/project.ts';
import { readOrUndefined } from '../../../plan/system/compose/settings.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const composeFileOf = (text: string): string => `services: { ${text} }\n`;

function createTempProject(files: { readonly [name: string]: string | Buffer }): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-init-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

async function initAndReadTargets(folder: string, ...args: readonly string[]): Promise<unknown> {
  const { stdout, stderr } = await faultlineIn(folder, 'init', '--json', ...args);
  return stderr || (JSON.parse(stdout) as { readonly targets: unknown }).targets;
}

describe.skipIf(readOrUndefined(composeProgram) === undefined)('with Compose', { tags: ['deep'] }, () => {
  const A = composeFileOf('a: { image: etcd }');
  const B = composeFileOf('b: { image: etcd }');
  const PROFILES = composeFileOf('a: { image: etcd, profiles: [one] }, b: { image: etcd, profiles: [two] }');

  test.each<[string, Record<string, string>, string, unknown]>([
    [
      'an override of another name',
      { 'docker-compose.yml': A, 'compose.override.yaml': B },
      '--from .',
      ['a', 'b'],
    ],
    ['two files', { 'x.yaml': A, 'y.tmpl': B }, '--from x.yaml --from y.tmpl', ['a', 'b']],
    [
      'COMPOSE_FILE',
      { 'x.yaml': A, 'y.yaml': B, '.env': 'COMPOSE_FILE=x.yaml:y.yaml' },
      '--from x.yaml',
      ['a', 'b'],
    ],
    ['a profile', { 'x.yaml': PROFILES }, '--from x.yaml --profile two', ['b']],
    ['a service', { 'x.yaml': PROFILES }, '--from x.yaml --service a', ['a']],
    [
      'only profiles',
      { 'x.yaml': PROFILES },
      '--from x.yaml',
      expect.stringContaining('--profile (one, two)'),
    ],
    [
      'an unset variable',
      { 'x.yaml': composeFileOf("a: { image: '${NONE}' }") },
      '--from x.yaml',
      expect.stringContaining('NONE is not set'),
    ],
  ])(
    'init with %s finds the services that Compose would run, or says why not',
    async (_, files, args, targets) => {
      expect(await initAndReadTargets(createTempProject(files), ...args.split(' '))).toEqual(targets);
    },
  );

  const ENV = '# a comment\nPART=b\nexport PASSWORD="a ${PART} \\$c" # another\n';
  test.each([
    ['UTF-8', Buffer.from(ENV)],
    ['UTF-16', Buffer.from(`\ufeff${ENV.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['CR line ends', Buffer.from(ENV.replaceAll('\n', '\r'))],
    ['a Latin-1 comment', Buffer.from(`# caf\xe9\n${ENV}`, 'latin1')],
  ])('a .env file with %s supplies secrets and logins', (_, bytes) => {
    const db =
      'db: { image: postgres, environment: { POSTGRES_PASSWORD_FILE: /run/secrets/key }, secrets: [key] }';
    const folder = createTempProject({
      '.env': bytes,
      'x.yaml': `${composeFileOf(db)}secrets: { key: { environment: PASSWORD } }`,
    });
    const choice = { compose: join(folder, 'x.yaml') };
    expect(readProject(choice).services[0]!.mounts).toMatchObject([{ text: 'a b $c' }]);
    const login = { password: '${db:POSTGRES_PASSWORD}', token: '${PASSWORD}' };
    expect(resolvedLogin(login, choice)).toEqual({ password: 'a b $c', token: 'a b $c' });
  });

  test('for an unknown server, init writes a valid plan and a client module that refuses to run until it is completed', async () => {
    const folder = createTempProject({ 'x.yaml': composeFileOf('a: { image: own, expose: [7000] }') });
    expect((await faultlineIn(folder, 'init', '--from', 'x.yaml')).stdout).toContain(
      'edit the client module',
    );
    expect((await faultlineIn(folder, 'validate', 'faultline.yaml')).exitCode).toBe(0);
    expect(readFileSync(join(folder, 'faultline-client.mjs'), 'utf8')).toMatch(/^throw new Error\("fill in/m);
  });

  test('init writes nothing if the system under test is refused', async () => {
    const folder = createTempProject({
      'x.yaml': composeFileOf('a: { image: etcd, privileged: true }, b: { image: nginx }'),
    });
    expect(await initAndReadTargets(folder, '--from', 'x.yaml')).toContain(
      'the system under test (a) cannot run',
    );
    expect(readdirSync(folder)).toEqual(['x.yaml']);
  });
});
