/** Small projects in temporary folders, for tests that simulate them through the command line. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect } from 'vitest';
import { temporaryFolder } from '../../../../../testing/temporary-folder.ts';

const root = fileURLToPath(new URL('../../../../..', import.meta.url));
const parent = temporaryFolder('sim-programs');
mkdirSync(join(parent, 'node_modules'));
symlinkSync(root, join(parent, 'node_modules/faultline'));
for (const name of ['bcrypt', 'pino'])
  symlinkSync(join(root, 'node_modules', name), join(parent, 'node_modules', name));

/** The folder of that package. As a development dependency, it would make an installation of Faultline from Git compile it. */
export const BETTER_SQLITE3 = process.env['BETTER_SQLITE3'];
if (BETTER_SQLITE3 !== undefined) symlinkSync(BETTER_SQLITE3, join(parent, 'node_modules/better-sqlite3'));

const SERVE = `exports.serve = ({ add, read, status }) => require('node:http').createServer(async ({ method, url }, response) => {
  const [, key, value] = url.split('/');
  const result = key === 'status' ? status() : method === 'POST' ? await add(key, Number(value)) : await read(key);
  response.end(JSON.stringify(result ?? {}));
}).listen(8080);`;
export const PLAN = `system:
  nodes: 1
  command: node server.mjs
  cwd: .
  client: { http: 8080, add: { do: 'POST /{key}/{value}', ok: 200 }, read: { do: 'GET /{key}', ok: { 200: json } } }
workload: { name: set, clients: 3, rate: 20/s, keys: 2 }
time: 2s
seed: 1`;

/** A server that keeps its lists in a file. `save` gets their text. */
export const storeWith = (save: string, top = ''): string => `import fs from 'node:fs';
import { serve } from './serve.cjs';
const syncFolder = () => fs.fsyncSync(fs.openSync('.', 'r'));
const lists = fs.existsSync('db.json') ? JSON.parse(fs.readFileSync('db.json', 'utf8')) : {};
const save = (text) => { ${save} };
const server = serve({ read: (key) => lists[key] ?? [], add: (key, value) => ((lists[key] ??= []).push(value), save(JSON.stringify(lists))) });
${top}`;
export const IN_PLACE = "fs.writeFileSync('db.json', text, { flush: true }); syncFolder();";
export const ATOMIC =
  "fs.writeFileSync('db.tmp', text, { flush: true }); fs.renameSync('db.tmp', 'db.json'); syncFolder();";

export function project(files: Record<string, string>) {
  const folder = mkdtempSync(join(parent, 'project-'));
  for (const [name, text] of Object.entries({ 'serve.cjs': SERVE, 'plan.yaml': PLAN, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }

  const env: Record<string, string> = { NO_COLOR: '1' };
  const faultline = async (...args: string[]) => {
    const main = join(root, 'dist/harness/cli/main.js');
    const { exitCode, all } = await execaNode(main, args, {
      cwd: folder,
      reject: false,
      all: true,
      nodeOptions: [],
      env,
    });
    return { exitCode, output: all };
  };
  const settings = (set: string[]): string[] => [
    'plan.yaml',
    '--host=sim',
    ...set.map((one) => `--set=${one}`),
  ];
  return {
    folder,
    env,
    faultline,
    run: (...set: string[]) => faultline('run', ...settings(set)),
    explore: (...args: string[]) => faultline('explore', ...settings([]), '--seed=1', '--jobs=1', ...args),
    log: (node = 'n1') => readFileSync(join(folder, 'results/latest/nodes', node, 'node.log'), 'utf8'),
  };
}

export const ended = (exitCode: number, output: RegExp) => ({
  exitCode,
  output: expect.stringMatching(output),
});
export const PASSED = ended(0, /^VALID| 0 violations/m);
/** Passed without a warning. */
export const QUIET = ended(0, /^(?![^]*\n *! )/);

/** Runs a CommonJS script in Node.js and on a simulated node, and returns the lines that each has printed. It may use `await`. */
export async function outputsOf(
  script: string,
  env: Record<string, string> = {},
  args: readonly string[] = [],
) {
  const files = {
    'script.cjs': `module.exports = (async () => { ${script}\n})();`,
    'main.cjs': "require('./script.cjs').then(() => import('./server.mjs'));",
    'server.mjs': storeWith(ATOMIC),
  };
  const { run, folder } = project(files);
  const command = JSON.stringify(['node', 'main.cjs', ...args]);
  expect(await run(`system.command=${command}`, `system.env=${JSON.stringify(env)}`, 'time=300ms')).toEqual(
    QUIET,
  );

  const simulated = readFileSync(join(folder, 'results/latest/nodes/n1/output.log'), 'utf8')
    .trimEnd()
    .split('\n');
  const leftFiles = readdirSync(folder).filter(
    (name) => !(name in files) && !/^(serve|plan|results)/.test(name),
  );
  const { stdout } = await execaNode('script.cjs', args, { cwd: folder, env, nodeOptions: [] });
  return { simulated, real: stdout.split('\n'), leftFiles };
}
