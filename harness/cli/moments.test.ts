/** Faults at exact moments of a real program, through the built command. */
import { describe, expect, test } from 'vitest';
import { worksInSandbox } from '../../platform/sandbox/testing/sandbox.ts';
import { smallStore } from './testing/small-store.ts';

const canMount = worksInSandbox('[ -c /dev/fuse ]; exec 3<>/dev/fuse');
const SINGLE_FAULT_TIMING = { for: '100ms', every: '1h' };

describe.runIf(canMount)('a fault triggered by a file operation', { tags: ['deep'] }, () => {
  test('a crash with a file-operation trigger lands between two specific system calls, also in a replay', async () => {
    const nemesis = [
      { fault: 'crash', on: { after: 'remove', file: 'set', nth: 2 }, ...SINGLE_FAULT_TIMING },
    ];
    const faultline = smallStore({ isBuggy: true, plan: { nemesis } });
    const { stdout, all } = await faultline('run', 'plan.yaml', '--out', 'out');
    expect(stdout, all).toContain('crash n1 (after remove set on n1)');
    expect(stdout).toContain('2 acknowledged elements are lost');
    expect((await faultline('replay', 'out/latest', '--out', 'again')).stdout).toContain('elements are lost');
  });

  test('explore --moments finds a bug that needs a crash between two system calls, without a hint', async () => {
    const faultline = smallStore({ isBuggy: true, plan: { time: '1500ms', checks: ['set'] } });
    const options = ['--moments', '--loses', 'nothing', '--no-shrink', '--host', 'netns', '--jobs', '2'];
    const { stdout, all, exitCode } = await faultline('explore', 'plan.yaml', ...options);
    expect(exitCode, all).toBe(1);
    expect(stdout).toMatch(/seed \d+: before rename set\.tmp to set/);
    expect(stdout).toContain('lost element');
  });

  test('a power loss reports the file changes that it undid', async () => {
    const nemesis = [
      { fault: 'power-loss', loses: 'folders', on: { after: 'reply', nth: 3 }, ...SINGLE_FAULT_TIMING },
    ];
    const { stdout, all } = await smallStore({ plan: { nemesis, seed: 1 } })('run', 'plan.yaml');
    expect(stdout.replaceAll(/\s+/g, ' '), all).toMatch(
      /undid what was not synced: .*rename set\.tmp to set/,
    );
  });

  test('other faults can start on a node that is stopped at a fault trigger, and a trigger that never fires is reported', async () => {
    const nemesis = [
      { fault: 'pause', on: { before: 'sync' }, ...SINGLE_FAULT_TIMING },
      { fault: 'clock', mode: 'bump', offset: '5s', on: { before: 'write', nth: 4 }, ...SINGLE_FAULT_TIMING },
      { fault: 'crash', on: { before: 'remove' }, ...SINGLE_FAULT_TIMING },
    ];
    const { stdout, all, exitCode } = await smallStore({ plan: { nemesis } })('run', 'plan.yaml');
    const text = stdout.replaceAll(/\s+/g, ' ');
    expect(exitCode, all).toBe(2);
    expect(text).toMatch(/nemesis-2 never injected a fault: the moment "before remove" never came(?!, and)/);
    expect(text).toMatch(/these moments came: .*rename set\.tmp to set \(\d+×\)/);
  });
});
