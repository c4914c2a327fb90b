#!/usr/bin/env node
/**
 * Records what a release offers and writes, for `testing/installed/releases.test.ts`. Run it once for each release:
 *
 *   node .ci/record-release.mjs NAME [BUILT-CHECKOUT]
 */
import { execFileSync, spawnSync } from 'node:child_process';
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
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const root = join(import.meta.dirname, '..');
const [name, checkout = root] = process.argv.slice(2);
if (name === undefined) throw new Error('usage: node .ci/record-release.mjs NAME [BUILT-CHECKOUT]');
const folder = mkdtempSync(join(tmpdir(), 'faultline-release-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

function faultline(...args) {
  const main = resolve(checkout, 'dist/harness/cli/main.js');
  const options = {
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, NO_COLOR: '1' },
    maxBuffer: 2 ** 28,
  };
  return spawnSync(process.execPath, [main, ...args], options);
}

/** Runs a command that must succeed, and keeps its run folder as `runs/NAME`. */
function record(run, ...args) {
  const { status, stdout, stderr } = faultline(...args, '--out', 'results');
  if (status !== 0) throw new Error(`faultline ${args.join(' ')}: exit ${status}\n${stdout}${stderr}`);
  renameSync(realpathSync(join(folder, 'results/latest')), join(folder, 'runs', run));
}

cpSync(join(checkout, 'plans'), join(folder, 'plans'), { recursive: true, dereference: true });
// Some plans refer to the programs of the templates.
cpSync(join(checkout, 'templates'), join(folder, 'templates'), {
  recursive: true,
  filter: (path) => !/[\\/](go-[\w-]+|completion)$/.test(path),
});
faultline('init', 'demo');
rmSync(join(folder, 'demo/plan.schema.json'), { force: true });
mkdirSync(join(folder, 'runs'));
const small = ['--host', 'sim', '--seed', '1', '--set', 'require.okOps=10', '--set', 'workload.clients=20'];
const stale = ['run', 'plans/bugs/raft-kv/stale-read.yaml', ...small, '--set', 'workload.rate=50/s'];
record('valid', ...stale, '--time', '5s', '--set', 'system.bugs=[]', '--set', 'expect=valid');
record('violation', ...stale, '--set', 'workload.keys=1', '--set', 'workload.rate=300/s');
record('shrunk', 'shrink', 'runs/violation');
// These findings depend on how long a reordered message is held back.
for (const bug of ['primary-backup/replay-out-of-order', 'gfs/secondaries-unordered']) {
  record('unshrunk', 'run', `plans/bugs/${bug}.yaml`, '--host', 'sim', '--seed', '1');
  record(`reordered-${bug.split('/')[0]}`, 'shrink', 'runs/unshrunk');
  rmSync(join(folder, 'runs/unshrunk'), { recursive: true });
}

const commands = [...faultline('--help').stdout.matchAll(/^ {2}(?!help|faultline)([a-z][a-z-]*)(?: .*)?$/gm)];
const options = Object.fromEntries(
  commands.map(([, command]) => [
    command,
    [...faultline(command, '--help').stdout.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(
      ([, option]) => option,
    ),
  ]),
);
const outputs = [
  'check runs/valid',
  'check runs/violation',
  'inspect runs/violation --ops',
  'validate demo/plan.yaml',
  'list',
  'run runs/shrunk/plan.yaml --out results',
  'explore demo/explore.yaml --seed 1 --seeds 2 --jobs 1 --out results',
].flatMap((command) => {
  const { status, stdout } = faultline(...command.split(' '), '--json');
  // Older releases lack some of these commands. Some commands print one document on each line.
  if (status === 254) return [];
  return { command, status, json: JSON.parse(/^.*[}\]]\n/.exec(stdout)?.[0] ?? stdout) };
});
const exported = async (path) => Object.keys(await import(pathToFileURL(resolve(checkout, path)).href));
const manifest = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
const exports = {
  faultline: await exported(manifest.exports['.'].default),
  'faultline/porcupine': await exported(manifest.exports['./porcupine'].default),
};
const text = JSON.stringify({ options, outputs, exports });
writeFileSync(join(folder, 'release.json'), text.replaceAll(folder, '.').replaceAll(resolve(checkout), '.'));

const archive = join(root, 'testing/installed/releases', `${name}.tar.gz`);
const contents = ['release.json', 'plans', 'templates', 'demo', 'runs'];
execFileSync('tar', ['--sort=name', '--owner=0', '--group=0', '-czf', archive, '-C', folder, ...contents]);
console.log(`wrote ${archive}`);
