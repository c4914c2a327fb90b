import { expect, test } from 'vitest';
import { busyLoopReason } from './shared.ts';

test.each([
  ['redis-server', '7.0.15', 'io-threads=2', true],
  ['redis-server', '7.0.15', 'io-threads=1', false],
  ['redis-server', '8.0.0', 'io-threads=2', false],
  ['valkey-server', '8.0.1', 'io-threads=2', true],
  ['valkey-server', '8.0.1', '', false],
])(
  '%s %s with the settings `%s` is recognized as busy-waiting in its I/O threads: %s',
  (executable, version, settings, spins) => {
    expect(busyLoopReason({ settings }, version, executable) !== undefined).toBe(spins);
  },
);
