/**
 * What a server meets on the hosts that run in real time: its proxy, its certificate, and the protection of the user's files.
 *
 * @module-tag deep
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { describe, expect, test } from 'vitest';
import { readOnlyWrapper } from '../../platform/sandbox/read-only.ts';
import { ended, PASSED, project } from '../hosts/javascript/sim/testing/project.ts';
import { canOverlay } from '../hosts/programs/netns/overlay.ts';

const server = (start: string, module = 'http', options = '{}'): string => `import fs from 'node:fs';
const own = (name) => import.meta.dirname + '/' + name;
${start}
const numbers = [];
(await import('node:${module}')).createServer(${options}, ({ method, url }, response) => {
  if (method === 'POST') numbers.push(Number(url.slice(1)));
  response.end(JSON.stringify(numbers));
}).listen(8080, process.argv[2]);`;

const PLAN = `system:
  nodes: 1
  command: node server.mjs {ip}
  ready: { port: 8080 }
  client: { http: 8080, add: { do: 'POST /{value}', ok: 200 }, read: { do: 'GET /', ok: { 200: json } } }
workload: { name: set, clients: 1, rate: 20/s, opTimeout: 10s }
time: 1s
settle: 10s`;

function start(files: Record<string, string>, host = 'proxies') {
  const { folder, faultline } = project({ 'plan.yaml': PLAN, ...files });
  const run = (...set: string[]) =>
    faultline('run', 'plan.yaml', `--host=${host}`, ...set.map((one) => `--set=${one}`));
  return { folder, run };
}

describe.runIf(readOnlyWrapper([]))('on proxies', () => {
  test('a node is ready when its server listens, not when its proxy does', async () => {
    const { run } = start({ 'server.mjs': server('await new Promise((done) => setTimeout(done, 3000));') });

    expect(await run()).toEqual(PASSED);
  });

  test('a file whose mode a node has changed is named', async () => {
    const { run } = start({
      'server.mjs': server("fs.chmodSync(own('server.key'), 0o400);"),
      'server.key': '',
    });

    expect(await run()).toEqual(ended(0, /the mode, owner or time of server\.key changed/));
  });

  test('a file in the data folder that misses a package is told where that folder is', async () => {
    const { run } = start({ 'server.mjs': server(''), 'node_modules/settings/index.js': '' });
    const command = 'system.command=node --require {data}/config.cjs server.mjs {ip}';

    expect(await run(command, `system.files={ config.cjs: "require('settings')" }`)).toEqual(
      ended(254, /data folder is in .*, outside your project/),
    );
  });

  test('`tls.name` may be an IP address, which the certificate must list', async () => {
    const keys = "{ key: fs.readFileSync(own('key.pem')), cert: fs.readFileSync(own('cert.pem')) }";
    const { folder, run } = start({ 'server.mjs': server('', 'https', keys) });
    const request =
      'req -x509 -newkey ed25519 -nodes -keyout key.pem -out cert.pem -subj /CN=store -addext subjectAltName=IP:127.0.0.1';
    execaSync('openssl', request.split(' '), { cwd: folder });

    expect(await run('system.tls={ ca: cert.pem, name: 127.0.0.1 }')).toEqual(PASSED);
    expect((await run('system.tls={ ca: cert.pem, name: 127.0.0.2 }', 'settle=1s')).output).toMatch(
      /ALTNAME|does not match/,
    );
  });
});

test.runIf(await canOverlay(import.meta.dirname))(
  'on netns, a node renames a folder of its copy, or is told why it cannot',
  async () => {
    const files = { 'server.mjs': server("fs.renameSync(own('cache'), own('old'));"), 'cache/entry': '' };
    const { folder, run } = start(files, 'netns');
    const { exitCode, output } = await run();

    expect(exitCode === 0 || output.includes('--share-files'), output).toBe(true);
    expect(existsSync(join(folder, 'cache/entry'))).toBe(true);
  },
);
