import { expect, test } from 'vitest';
import { busyLoopReason } from './shared.ts';

test.each([
  ['redis-server', '7.0.15', 'io-threads=2', true],
  ['redis-server', '7.0.15', 'io-threads=1', false],
  ['redis-server', '8.0.0', 'io-threads=2', false],
  ['valkey-server', '8.0.1', 'io-threads=2', true],
  ['valkey-server', '8.0.1', '', false],
])(
  'busy-waiting is reported only for Valkey and Redis before 8 with several I/O threads (%s %s with `%s`: %s)',
  (executable, version, settings, spins) => {
    expect(busyLoopReason({ settings }, version, executable) !== undefined).toBe(spins);
  },
);
