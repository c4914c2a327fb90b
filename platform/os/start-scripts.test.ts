import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { isScriptBusy } from './start-scripts.ts';

/** It ends with its input, which it shares with the launcher. */
const SERVER = `require('net').createServer().listen(0, '127.0.0.1', () => console.log(String(process.pid)));
process.stdin.on('end', process.exit).resume();`;
const LAUNCHER = `require('child_process').spawn(process.execPath, ['server.cjs'], { stdio: 'inherit' });`;

const SCRIPTS = [
  'start.cjs',
  'bin/start.cjs',
  'bin/start',
  'node_modules/tool/cli.js',
  'yarn/bin/yarn.js',
  '.venv/bin/tool',
];

test.runIf(process.platform === 'linux').each([
  [['node', 'start.cjs'], true],
  [['node', 'bin/start.cjs'], true],
  [['node', './bin/start'], true],
  [['node', '-r', './bin/env.cjs', 'start.cjs'], true],
  [['node', '-e', LAUNCHER], true],
  [['node', 'node_modules/tool/cli.js', 'start.cjs'], false],
  [['node', 'yarn/bin/yarn.js', 'dev'], false],
  [['node', '.venv/bin/tool', 'start.cjs'], false],
  // This is how npm runs a script.
  [['sh', '-c', 'trap : EXIT; node server.cjs'], false],
])('%j with a server as its child may be a setup: %s', async ([program, ...args], isBusy) => {
  const cwd = temporaryFolder('start-scripts');
  const files = [['server.cjs', SERVER], ['bin/env.cjs', ''], ...SCRIPTS.map((file) => [file, LAUNCHER])];
  for (const [file, text] of files as [string, string][]) {
    mkdirSync(join(cwd, dirname(file)), { recursive: true });
    writeFileSync(join(cwd, file), text);
  }

  const launcher = spawn(program!, args, { cwd });
  const closed = once(launcher, 'close');
  onTestFinished(async () => {
    launcher.stdin.end();
    await closed;
  });
  const server = Number(await once(launcher.stdout, 'data'));

  expect(isScriptBusy([launcher.pid!, server], 1)).toBe(isBusy);
});
