import { expect, test } from 'vitest';
import { packCodeMap } from '../../../tracer/client/coverage/code-map.ts';
import { codeSummary } from './code-report.ts';
import { coveredBinary } from './covered-functions.ts';
import { ReachedCode } from './reached-code.ts';

const mapped = (name: string, file: string, address: number, size: number, callees: number[] = []) => ({
  name,
  package: file,
  isOwn: !file.startsWith('vendor/'),
  blocks: Array.from({ length: size }, (_, nth) => address + nth),
  callees,
});
const functions = [
  mapped('read_settings', 'settings.c', 100, 9, [200]),
  mapped('bind_directory', 'settings.c', 200, 90),
  mapped('catch_up', 'vendor/log.c', 300, 4, [400]),
  mapped('send_snapshot', 'vendor/transfer.c', 400, 4, [500]),
  mapped('streamSnapshotChunk', 'vendor/transfer.c', 500, 4),
];
const map = packCodeMap({ functions, files: [] }).toString('base64');

/** Each seed enters `read_settings` at 100 ms and `catch_up` at 300 ms. The result passes through a shard's file. */
function summaryAfter(firstFaults: readonly number[]) {
  const shard = new ReachedCode();
  const merged = new ReachedCode();
  const blocks = [100, 300];
  const entered = blocks.map((address) => ({ address, time: address, isOwn: true }));
  for (const time of firstFaults)
    shard.add([{ id: 'a', path: 'a', map, blocks, times: blocks, functions: entered }], time);
  merged.add(shard.toSavedCode());
  return codeSummary([coveredBinary(merged.binaries.get('a')!)!]);
}

test('unreached code that fault code calls comes first and gets advice, even if it is small and vendored', () => {
  const { packages, topics } = summaryAfter([0, 200]);
  expect(packages[0]!.name).toBe('vendor/transfer.c');
  expect(topics).toMatchObject([
    { name: 'sending snapshots', neverEntered: ['send_snapshot', 'streamSnapshotChunk'] },
  ]);
});

test('a function that one seed entered before any fault is not fault code', () => {
  const { packages, topics } = summaryAfter([200, 400]);
  expect([packages[0]!.name, topics]).toEqual(['settings.c', []]);
});
