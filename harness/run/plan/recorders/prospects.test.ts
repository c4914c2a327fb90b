import { expect, test } from 'vitest';
import { createOpFromEntry, type Entry } from '../../../../history/recorder.ts';
import { Prospects } from './prospects.ts';

const ok = (f: string): Entry => ({ process: 0, type: 'ok', f });
const failed = (f: string, error = 'status 400'): Entry => ({ process: 1, type: 'fail', f, error });
const fault = (f: string, type: 'ok' | 'info' = 'ok'): Entry[] => [
  { process: 'nemesis-0', type: 'invoke', f },
  { process: 'nemesis-0', type, f },
];
const failedRejoin = [...fault('rejoin.start'), ...fault('rejoin.stop', 'info')];

test.each([
  ['one function always fails', [], [ok('put'), failed('get')], true, { reported: 2 }],
  ['that function has succeeded once', [ok('get')], [ok('put'), failed('get')], true, {}],
  ['nothing succeeds', [], [failed('get')], true, { reported: 2 }],
  ['a partition is active', fault('partition.start'), [ok('get'), failed('put')], true, { reported: 2 }],
  ['a comparison always mismatches', [], [ok('put'), failed('cas', 'mismatch')], true, {}],
  ['a node could not rejoin', failedRejoin, [ok('put')], false, { hopeless: 0 }],
  ['a fault was not healed, but a stall could still be proven', failedRejoin, [ok('put')], true, {}],
])('the second at which a run is reported and given up if %s', (_, first, repeated, isUp, expected) => {
  const seen: { reported?: number; hopeless?: number } = {};
  let tenths = 0;
  const prospects = new Prospects({
    areAllNodesUp: () => isUp,
    onFailing: () => void (seen.reported = tenths / 10),
    onHopeless: () => void (seen.hopeless ??= tenths / 10),
  });
  for (; tenths < 300; tenths++)
    for (const entry of [...(tenths === 0 ? first : []), ...repeated])
      prospects.push(createOpFromEntry(0, tenths * 1e8, entry));
  expect(seen).toEqual(expected);
});
