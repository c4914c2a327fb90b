/** From the command line to the findings, with a runner that writes a structured report inside a seed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { faultlineIn } from '../../testing/in-process.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const canRun = (await lockstepAvailability()).available;

test.runIf(canRun)(
  'a known failure does not hide another assertion with the same message',
  { tags: ['deep'] },
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultline-runners-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const execWith = (body: string, ...options: string[]) => {
      const imports = "import assert from 'node:assert';\nimport test from 'node:test';";
      writeFileSync(join(cwd, 'shop.mjs'), `${imports}\ntest('total', () => {\n${body}\n});\n`);
      // This reporter's output is not read, because it goes to a file.
      const command = [
        'node',
        '--test',
        '--test-reporter=dot',
        '--test-reporter-destination=/dev/null',
        'shop.mjs',
      ];
      return faultlineIn(cwd, 'exec', '--no-holds', '--known', 'known.yaml', ...options, '--', ...command);
    };
    const listed = await execWith('assert.strictEqual(1, 2);', '--update-known');
    expect(listed.stdout).toContain('shop.mjs:4: total failed: Expected values to be strictly equal');
    expect((await execWith('assert.strictEqual(3, 4);\nassert.strictEqual(1, 2);')).exitCode).toBe(1);
  },
);
