/** A run in lockstep replays exactly in another checkout and environment. */
import { execFile } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const { available } = await lockstepAvailability();
const CLI_PATH = join(import.meta.dirname, '../../../../dist/harness/cli/main.js');
const SECRET = 'a-token-that-no-file-may-hold';

/** The server's first line of output enters the hash. */
const SERVER_SOURCE = `
console.log(__filename, process.env.LANG, process.env.TZ, process.env.INHERITED, process.env.ONLY_ON_LAPTOP);
console.log(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, JSON.stringify([process.env.PWD, process.env.OLDPWD]));
const values = new Map();
require('node:http').createServer(async (request, response) => {
  if (request.method === 'PUT') values.set(request.url, await require('node:stream/consumers').text(request));
  response.statusCode = request.method === 'PUT' ? 204 : values.has(request.url) ? 200 : 404;
  response.end(request.method === 'GET' ? values.get(request.url) : undefined);
}).listen(8080);`;
const PLAN = `
system:
  nodes: 1
  command: ${process.execPath} server.cjs
  client:
    http: 8080
    get: { do: 'GET /{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /{key}', body: '{value}', ok: 204 }
host: lockstep
workload: { name: kv, clients: 2, rate: 20/s }
time: 1s
require: { okOps: 5 }`;

async function faultline(cwd: string, env: Record<string, string>, ...args: string[]): Promise<string> {
  const options = { cwd, env: { PATH: process.env['PATH'], INHERITED: 'inherited', ...env } };
  return (await promisify(execFile)(process.execPath, [CLI_PATH, ...args], options)).stdout;
}

test.runIf(available)(
  'a run replays exactly after its project and its folder have moved',
  { tags: ['deep'] },
  async () => {
    const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-moved-')));
    onTestFinished(() => rmSync(scratch, { recursive: true }));
    const ci = join(scratch, 'ci/work');
    const laptop = join(scratch, 'laptop');
    const artifact = join(scratch, 'artifact');
    mkdirSync(ci, { recursive: true });
    writeFileSync(join(ci, 'server.cjs'), SERVER_SOURCE);
    writeFileSync(join(ci, 'plan.yaml'), PLAN);
    await faultline(ci, { LANG: 'C', TZ: 'Asia/Tokyo', TOKEN: SECRET }, 'run', 'plan.yaml', '--seed', '1');
    const recorded = realpathSync(join(ci, 'results/latest'));
    const read = (file: string): string => readFileSync(join(recorded, file), 'utf8');
    expect(read('nodes/n1/output.log')).toContain(`${ci}/server.cjs C.UTF-8 Asia/Tokyo inherited undefined`);
    expect(read('plan.yaml')).not.toContain(scratch);
    expect(read('surroundings.json') + read('lockstep.json')).not.toContain(SECRET);

    cpSync(recorded, artifact, { recursive: true });
    renameSync(ci, laptop);
    rmSync(join(scratch, 'ci'), { recursive: true });
    const env = { LANG: 'de_DE.UTF-8', LC_ALL: 'C', ONLY_ON_LAPTOP: '1' };
    expect(await faultline(laptop, env, 'replay', artifact)).toContain('identical, byte for byte');
    // The latest run is now that replay.
    expect(await faultline(scratch, env, 'replay', 'laptop/results/latest')).toContain(
      'identical, byte for byte',
    );
    await expect(faultline(laptop, { INHERITED: 'changed' }, 'replay', artifact)).rejects.toMatchObject({
      stdout: expect.stringMatching(/not exact[^]*variables differ.*: INHERITED, TOKEN\n/),
    });
  },
);
