/** @module-tag deep */
import { execaNode } from 'execa';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { packagePath } from '../../../../platform/node/built.ts';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { STORE_PASSWORD, writeForgetfulStore } from '../../testing/forgetful-store.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const folder = temporaryFolder('faultline-ask-');
const faultline = (...args: string[]) => faultlineIn(folder, ...args);
const SIZE = `node -e 'fetch("http://n1:8080/size").then((reply) => reply.text()).then(console.log, () => process.exit(7))'`;

describe.runIf((await lockstepAvailability()).available)('debug --run', () => {
  beforeAll(async () => {
    writeForgetfulStore(folder, 'crash');
    const { exitCode, stdout, stderr } = await faultline('run', 'plan.yaml');
    expect(exitCode, stdout + stderr).toBe(1);
  });

  test('gives the output and the exit code of the command, and leaves the recording', async () => {
    const history = (): string => readFileSync(join(folder, 'results/latest/history.jsonl'), 'utf8');
    const before = history();
    expect(await faultline('debug', '--at', '800ms', '--run', `${SIZE}; echo note >&2; exit 3`)).toEqual({
      exitCode: 3,
      stdout: 'size=1',
      stderr: 'note',
    });
    expect(history()).toBe(before);
  });

  test('gives a pipe the bytes of the command, but no secret', async () => {
    const command = String.raw`printf 'a\r\n\033\377'; printf '%s\r\n' ${STORE_PASSWORD} >&2`;
    const { stdout, stderr } = await execaNode(
      packagePath('dist/harness/cli/main.js'),
      ['debug', '--at', '800ms', '--run', command],
      { cwd: folder, encoding: 'latin1', stripFinalNewline: false },
    );
    expect([stdout, stderr]).toEqual(['a\r\n\x1b\xff', '***\r\n']);
  });

  test('neither starts nor ends a fault while the command runs', async () => {
    expect(await faultline('debug', '--at', '800ms', '--run', `sleep 2; ${SIZE}`)).toMatchObject({
      stdout: 'size=1',
    });
    expect(await faultline('debug', '--at', '1300ms', '--run', `sleep 2; ${SIZE}`)).toMatchObject({
      exitCode: 7,
    });
  });

  test('runs on a node, by default at the failing operation', async () => {
    const { stdout, exitCode } = await faultline('debug', '--node', 'n1', '--run', `hostname; ${SIZE}`);
    expect([exitCode, stdout]).toEqual([0, 'n1\nsize=0']);
  });

  test('refuses a node or a time that the run does not have', async () => {
    for (const option of [
      ['--node', 'n9'],
      ['--at', '1h'],
    ])
      expect(await faultline('debug', ...option, '--run', 'true')).toMatchObject({ exitCode: 254 });
  });
});
