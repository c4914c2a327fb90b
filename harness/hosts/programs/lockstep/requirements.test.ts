import { expect, test } from 'vitest';
import { arm64 } from '../../../../tracer/arch/arm64/index.ts';
import { x86_64 } from '../../../../tracer/arch/x86-64/index.ts';
import { failedTrial, unmetRequirement, type Machine } from './requirements.ts';
import { diagnose, lockstepAvailability } from './support.ts';

const MACHINE: Machine = {
  processor: 'arm64',
  release: '6.12.5-linuxkit',
  pageBytes: () => 16_384,
  hasFeature: () => true,
};

test.each<[string, Partial<Machine>]>([
  ['Linux 6.12 or later on arm64, and this is 6.8.0-45-generic', { release: '6.8.0-45-generic' }],
  ['Linux 6.12 or later on arm64, and this is 5.15.1', { release: '5.15.1' }],
  ['(LSE)', { hasFeature: (name) => name !== 'atomics' }],
  ['this kernel has 64 KiB', { pageBytes: () => 65_536 }],
  ['this is riscv64', { processor: 'riscv64' }],
])('a machine is refused with "%s"', (reason, changes) => {
  expect(unmetRequirement({ ...MACHINE, ...changes }, arm64)?.reason).toContain(reason);
});

test('newer kernels are accepted, and on x86-64 older ones are tried', () => {
  for (const release of [MACHINE.release, '7.0-rc1'])
    expect(unmetRequirement({ ...MACHINE, release }, arm64)).toBeUndefined();
  expect(unmetRequirement({ ...MACHINE, processor: 'x64', release: '4.18.0' }, x86_64)).toBeUndefined();
});

test.each([
  ['breakpoints do not stop a program', 'a', 0, 0],
  ['2 of 9 single steps failed', 'a', 9, 7],
  ['a replay differed from its recording', 'b', 9, 9],
])('a trial reports that %s', (failure, hash, hits, steps) => {
  expect(failedTrial({ hash: 'a' }, { hash, breakpointTrial: { sites: 50, hits, steps } })).toBe(failure);
});

test.runIf((await lockstepAvailability()).available)(
  'the trials pass on this machine',
  { tags: ['deep'] },
  async () => {
    expect(await diagnose()).toMatchObject({ state: 'ok', found: expect.stringContaining('a single step') });
  },
);
