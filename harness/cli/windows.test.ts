/** What works on Windows, which a preloaded script imitates: the name of the platform, and no symbolic links. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';

const MAIN = join(import.meta.dirname, '../../dist/harness/cli/main.js');
const WINDOWS = `
  Object.defineProperty(process, 'platform', { value: 'win32' });
  const fs = require('node:fs'), link = fs.symlinkSync;
  fs.symlinkSync = (target, path, type) => {
    if (type !== process.env.ALLOWED_LINK) throw Object.assign(new Error('EPERM'), { code: 'EPERM', syscall: 'symlink' });
    link(target, path);
  };
  require('node:module').syncBuiltinESMExports();`;
const RUN =
  'run raft-kv --time 2s --set nemesis=[] --set system.nodes=3 --set workload.rate=30/s --set require.okOps=1';

test(
  'simulation, checking and reports work, and real processes are refused',
  { tags: ['deep'] },
  async () => {
    const cwd = temporaryFolder('windows');
    writeFileSync(join(cwd, 'windows.cjs'), WINDOWS);
    const onWindows = async (words: string, link = 'junction') => {
      const options = { cwd, reject: false, all: true, env: { ALLOWED_LINK: link } } as const;
      const { exitCode, all } = await execa(
        process.execPath,
        ['-r', './windows.cjs', MAIN, ...words.split(' ')],
        options,
      );
      return `${exitCode} ${all}`;
    };
    // A run from another machine.
    await execa(process.execPath, [MAIN, ...RUN.split(' ')], { cwd, reject: false });
    expect(await onWindows('report')).toMatch(/^0 /);
    expect(await onWindows('check results/latest')).toContain('linearizable');
    expect(await onWindows(`${RUN} --host sim --seed 4711`)).toMatch(/^0 /);
    expect(await onWindows('inspect results/latest --json')).toMatch(/^0 .*4711/s);
    expect(await onWindows(`${RUN} --host sim --seed 1`, 'none')).toMatch(/^0 /);
    expect(await onWindows(`${RUN} --host process`)).toMatch(/^254 .*WSL 2, or --host sim/s);
  },
);
