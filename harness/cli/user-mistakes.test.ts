/** Tests that an error in a user's client or probe ends the run as a usage error, with the error's own message. */
import { describe, expect, test } from 'vitest';
import { checkSandboxSupport } from '../../platform/sandbox/support.ts';
import { smallStore } from './testing/small-store.ts';

const { isSupported } = await checkSandboxSupport();

describe.skipIf(!isSupported)('a run ends with exit code 254', { tags: ['deep'] }, () => {
  test.each([
    [
      'throws in a timer',
      "setTimeout(() => { throw new RangeError('too late') })",
      /threw RangeError: too late/,
    ],
    ['leaves a rejection unhandled', "Promise.reject(new Error('ignored'))", /threw Error: ignored/],
    ['calls process.exit', 'process.exit(3)', /called process\.exit\(3\)/],
    ['calls process.exit in a timer', 'setTimeout(() => process.exit(0))', /called process\.exit\(0\)/],
  ])('a run exits with 254 if a client module %s', async (_, statement, message) => {
    const faultline = smallStore({
      system: { client: { module: './mine.mjs', operations: ['add', 'read'] } },
      plan: { time: '10m' },
      files: { 'mine.mjs': `export const read = () => [];\nexport function add() { ${statement} }` },
    });
    const { exitCode, stderr, all } = await faultline('run', 'plan.yaml');
    expect(exitCode, all).toBe(254);
    expect(stderr).toMatch(message);
    expect(stderr).toMatch(/client module [^]*mine\.mjs:2/);
  });

  test.each(['no-such-status-tool', './no-such-script.sh'])(
    'a run exits with 254 if the status command %s is missing',
    async (name) => {
      const faultline = smallStore({ system: { status: { command: `${name} {ip}`, role: 'role' } } });
      const { exitCode, stderr, all } = await faultline('run', 'plan.yaml');
      expect(exitCode, all).toBe(254);
      expect(stderr).toContain(name.replace('./', ''));
    },
  );
});
