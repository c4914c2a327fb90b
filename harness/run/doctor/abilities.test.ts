import { expect, test } from 'vitest';
import { summarizeAbilities } from './abilities.ts';
import type { Diagnostic } from './finding.ts';

const NAMES = ['gdb', 'engine', 'compose', 'sandbox'].concat(
  ['sim', 'process', 'stdio', 'lockstep', 'netns', 'proxies'].map((host) => `host ${host}`),
);
const machineWith = (changes: Record<string, Partial<Diagnostic>>): Diagnostic[] =>
  NAMES.map((name) => ({ name, state: 'ok', found: '', ...changes[name] }));

test('a machine on which everything works gets no advice', () => {
  expect(summarizeAbilities(machineWith({}))).toMatchObject({ cannot: [], advice: undefined });
});

test('the advice is the change that restores the tracer, if other things are missing too', () => {
  const { can, cannot, advice } = summarizeAbilities(
    machineWith({
      'host netns': { state: 'poor', hint: 'become root' },
      'host lockstep': { state: 'poor', hint: 'allow ptrace' },
    }),
  );
  expect(can).toContainEqual(expect.stringMatching(/on host proxies, without power-loss/));
  expect(cannot).toEqual([expect.stringContaining('exec'), expect.stringContaining('netns')]);
  expect(advice?.change).toBe('allow ptrace');
});

test('a host that lacks only a device is usable without the faults that need it', () => {
  const limits = [{ faults: ['disk', 'flip'], why: '', hint: 'open the device' }];
  expect(
    summarizeAbilities(machineWith({ 'host netns': { state: 'poor', isUsable: true, limits } })),
  ).toMatchObject({
    cannot: ['inject disk and flip on host netns'],
    advice: { change: 'open the device' },
  });
});
