/** Tests the inputs of `faultline report`, and `--open` with a fake browser that records its arguments. */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { faultlineIn } from '../../testing/in-process.ts';

const HISTORY = `{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n`;

let folder: string;
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-report-')));
  writeFileSync(join(folder, 'h.edn'), HISTORY);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

test('--open passes the report to the browser', async () => {
  const browser = join(folder, 'browser');
  writeFileSync(browser, '#!/bin/sh\necho "$1" >given.txt\n', { mode: 0o755 });
  vi.stubEnv('BROWSER', browser);
  const { exitCode, stdout, stderr } = await faultlineIn(folder, 'report', 'h.edn', '--open');
  expect([exitCode, stdout], stderr).toEqual([0, 'report.html']);
  const readBrowserArgument = (): string => readFileSync(join(folder, 'given.txt'), 'utf8');
  await vi.waitFor(
    () => expect(readBrowserArgument()).toBe(`${pathToFileURL(join(folder, 'report.html')).href}\n`),
    {
      timeout: 60_000,
    },
  );
});

test('without a browser, the report is written and advice is printed', async () => {
  vi.stubEnv('BROWSER', join(folder, 'none'));
  const { exitCode, stdout, stderr } = await faultlineIn(folder, 'report', 'h.edn', '--open');
  expect([exitCode, stdout]).toEqual([0, 'report.html']);
  expect(stderr).toContain('open the file yourself, or name one: BROWSER=');
});

test.each(['h.edn', 'history.jsonl', '.'])(
  '%s is checked if no run has left a verdict beside it',
  async (path) => {
    const ops = ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f: 'write', value: 1 }));
    writeFileSync(join(folder, 'history.jsonl'), `${ops.join('\n')}\n`);
    const { exitCode, stdout, stderr } = await faultlineIn(folder, 'report', path);
    expect([exitCode, stdout], stderr).toEqual([0, 'report.html']);
  },
);

test.runIf(process.platform === 'linux')(
  '`report` and `inspect` judge a history from a pipe',
  { tags: ['deep'] },
  async () => {
    const cli = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
    const script =
      'f() { "$0" "$1" "${@:2}"; }; f "$1" report <(cat h.edn); f "$1" inspect <(cat h.edn); cat h.edn | f "$1" inspect -';
    const { stdout } = await execa('bash', ['-ec', script, process.execPath, cli], { cwd: folder });
    expect(stdout.match(/report\.html|✓ VALID/g)).toEqual(['report.html', '✓ VALID', '✓ VALID']);
  },
);
