/**
 * End-to-end tests of a project from `init --program`: run, inject faults and check. No server process may be left
 * running.
 */
import { execa, execaNode } from 'execa';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { checkSandboxSupport } from '../../platform/sandbox/support.ts';

const cliPath = fileURLToPath(new URL('../../dist/harness/cli/main.js', import.meta.url));
const { isSupported } = await checkSandboxSupport();

let folder: string;
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-program-'));
  await execa(process.execPath, [cliPath, 'init', 'mine', '--program'], { cwd: folder });
});
afterEach(() => rmSync(folder, { recursive: true }));

const run = (...args: string[]) =>
  execa(process.execPath, [cliPath, 'run', ...args], {
    cwd: join(folder, 'mine'),
    reject: false,
    env: { NO_COLOR: '1' },
  });

describe.skipIf(!isSupported)('a server in Python', () => {
  test('the Python example server is valid, and its seeded bug is found', { tags: ['deep'] }, async () => {
    const valid = await run('plan.yaml', '--time', '5s', '--set', 'require.okOps=20');
    expect(valid.stdout, valid.stderr).toContain('VALID, as expected');
    expect(valid.stdout).toContain('3 nodes on host netns');
    const bug = await run('bug.yaml');
    expect(bug.stdout, bug.stderr).toContain('INVALID, as expected');
  });

  test.each(['netns', 'proxies'])(
    'a killed harness leaves nothing behind on host %s',
    { tags: ['deep'] },
    async (host) => {
      const temporary = join(folder, 'tmp');
      mkdirSync(temporary);
      const harness = execaNode(cliPath, ['run', 'plan.yaml', '--host', host], {
        cwd: join(folder, 'mine'),
        env: { TMPDIR: temporary },
        reject: false,
        ipc: false,
        nodeOptions: [],
      });
      // Lists the server's processes, which have this test's folder in their command line.
      const theirs = (): readonly string[] =>
        readdirSync('/proc').filter((pid) => {
          try {
            return (
              /^\d+$/.test(pid) &&
              readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('server.py\0--node') &&
              readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(folder)
            );
          } catch {
            return false;
          }
        });
      await vi.waitFor(() => expect(theirs().length).toBeGreaterThanOrEqual(3), {
        timeout: 60_000,
        interval: 50,
      });
      harness.kill('SIGKILL');
      await harness;
      const left = (): readonly string[] => [...theirs(), ...readdirSync(temporary)];
      await expect.poll(left).toEqual([]);
    },
  );

  test(
    'without namespaces, a program runs behind proxies with the reason, and a fault that they lack is rejected there',
    { tags: ['deep'] },
    async () => {
      const refused =
        'echo 0 >/proc/sys/user/max_user_namespaces; exec setpriv --bounding-set=-all --inh-caps=-all "$@"';
      const runUnshared = (...args: string[]) =>
        execa('unshare', ['--map-root-user', 'sh', '-c', refused, 'sh', process.execPath, cliPath, ...args], {
          cwd: join(folder, 'mine'),
          reject: false,
          env: { NO_COLOR: '1' },
        });
      const valid = await runUnshared('run', 'plan.yaml', '--time', '8s', '--set', 'require.okOps=20');
      expect(valid.stdout, valid.stderr).toContain('3 nodes on host proxies');
      expect(valid.stdout).toContain('VALID, as expected');
      expect(valid.stderr).toMatch(/using host proxies: netns is not available: .*not permitted/);
      const disk = await runUnshared(
        'validate',
        'plan.yaml',
        '--host=proxies',
        '--set',
        'nemesis=[{ fault: disk, every: 5s, for: 1s }]',
      );
      expect(disk.stderr).toContain('host `proxies` does not support fault `disk`');
    },
  );

  test('a run whose server cannot start reports the reason', { tags: ['deep'] }, async () => {
    const failed = await run('plan.yaml', '--set', 'system.command=python3 server.py --nonsense');
    expect(failed.exitCode).toBe(254);
    expect(failed.stderr).toMatch(/n\d failed to start: it exited with code 2: server.py: error: /);
    expect(failed.stderr).toContain('the following arguments are required');
  });
});
