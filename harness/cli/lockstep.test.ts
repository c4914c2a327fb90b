/** Plans on host `lockstep`, through the built command. The probe table checks each fault. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { lockstepAvailability } from '../hosts/programs/lockstep/support.ts';
import { smallStore } from './testing/small-store.ts';

const { available } = await lockstepAvailability();
const RUN_ARGS = ['run', 'plan.yaml', '--host', 'lockstep', '--seed', '1'];
const SINGLE_FAULT_TIMING = { for: '100ms', every: '1h' };

describe.runIf(available)('host lockstep', { tags: ['deep'] }, () => {
  test('lockstep finds a bug that needs a crash between two system calls, and replays the run exactly', async () => {
    const nemesis = [
      { fault: 'pause', for: '200ms', every: '1h', after: '10ms' },
      { fault: 'crash', on: { after: 'remove', file: 'set', nth: 9 }, ...SINGLE_FAULT_TIMING },
    ];
    const faultline = smallStore({ isBuggy: true, plan: { nemesis, time: '1500ms' } });
    const { stdout, all } = await faultline(...RUN_ARGS);

    expect(stdout, all).toContain('9 acknowledged elements are lost');
    const replayed = await faultline('replay', '--out', 'a/folder/with/a/longer/path');
    expect(replayed.stdout, replayed.all).toMatch(/the same [\d,]+ steps .*\nidentical, byte for byte$/);
    expect(replayed.exitCode).toBe(0);
  });

  test('a replay is not reported as identical if the recording has no execution hash', async () => {
    const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-out-'));
    onTestFinished(() => rmSync(resultsFolder, { recursive: true }));
    const faultline = smallStore({ plan: { time: '200ms', require: { okOps: 1 } } });
    await faultline(...RUN_ARGS, '--out', resultsFolder);
    writeFileSync(join(resultsFolder, 'latest/lockstep.json'), '');
    const { stdout, all, exitCode } = await faultline('replay', join(resultsFolder, 'latest'));
    expect(stdout, all).toMatch(/the histories are the same\nOnly the histories were compared/);
    expect(exitCode).toBe(2);
  });

  test('a replay is not reported as exact if the output of a setup command differs', async () => {
    // A run records the hashes of the files that a command names, but not the contents of a folder.
    const input = mkdtempSync(join(tmpdir(), 'faultline-input-'));
    onTestFinished(() => rmSync(input, { recursive: true }));
    const faultline = smallStore({
      system: { setup: ['ls', input] },
      plan: { time: '1s', require: { okOps: 1 } },
    });
    const first = await faultline(...RUN_ARGS);
    expect(first.exitCode, first.all).toBe(0);
    writeFileSync(join(input, 'new'), '');
    const { stdout, all, exitCode } = await faultline('replay');
    expect(stdout, all).toMatch(/not exact: diverged from the recording at step [\d,]+\n +recorded: .* n1/);
    expect(stdout).not.toContain('identical');
    expect(exitCode).toBe(2);
  });

  test("a node's network device is already up, with a usable IPv6 address, when its setup command runs", async () => {
    const check =
      'ip link show eth0 | grep "state UP" && ip -6 addr show eth0 | grep fe80:: | grep -v tentative';
    const faultline = smallStore({
      system: { setup: ['sh', '-c', check] },
      plan: { time: '500ms', require: { okOps: 1 } },
    });
    const { all, exitCode } = await faultline(...RUN_ARGS);
    expect(exitCode, all).toBe(0);
  });

  test('an unsupported system call ends the run as unknown', async () => {
    const faultline = smallStore({ system: { command: ['perl', '-e', 'sleep 1; syscall 139, 3'] } });
    const { stdout, all, exitCode } = await faultline(...RUN_ARGS);
    expect(stdout.replaceAll(/\s+/g, ' '), all).toMatch(
      /n1 \(perl, thread \d+\) made the system call sysfs; .* --host netns/,
    );
    expect(exitCode).toBe(2);
  });
});
