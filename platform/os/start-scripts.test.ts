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

test.runIf(process.platform === 'linux').each([
  [['start.cjs'], true],
  [['bin/start.cjs'], true],
  [['./bin/start'], true],
  [['-r', './env.cjs', 'start.cjs'], true],
  [['-e', LAUNCHER], true],
  [['node_modules/tool/cli.js', 'start.cjs'], false],
  [['yarn/bin/yarn.js', 'dev'], false],
  [['.venv/bin/tool', 'start.cjs'], false],
])('`node %j` with a server as its child may be a setup: %s', async (args, isBusy) => {
  const cwd = temporaryFolder('start-scripts');
  const script = args[0] === '-r' ? args[2]! : args[0]!;
  mkdirSync(join(cwd, dirname(script)), { recursive: true });
  for (const [file, text] of Object.entries({ [script]: LAUNCHER, 'server.cjs': SERVER, 'env.cjs': '' }))
    writeFileSync(join(cwd, file), text);

  const launcher = spawn(process.execPath, args, { cwd });
  const closed = once(launcher, 'close');
  onTestFinished(async () => {
    launcher.stdin.end();
    await closed;
  });
  const server = Number(await once(launcher.stdout, 'data'));

  expect(isScriptBusy([launcher.pid!, server], 1)).toBe(isBusy);
});
