/** Compares the model with what Linux 6.12 left on the disk of an emulated machine, with default mount options. */
import { expect, test } from 'vitest';
import { FILE_SYSTEMS } from './commits.ts';
import { lossAt } from './loss.ts';
import { allStops, historyOf, stateText } from './testing/script.ts';

const REPLACE = 'create t; write t 0 n; fsync t; rename t a';

/** Returns the states that a power loss after the last operation leaves on a file system, or on any. */
function statesAtEnd(files: string, script: string, name?: (typeof FILE_SYSTEMS)[number]): readonly string[] {
  const history = historyOf(files, script);
  const stops = allStops(history, history.end).filter(
    (stop) => name === undefined || lossAt(history, stop).fileSystems.includes(name),
  );
  return [...new Set(stops.map((stop) => stateText(history, stop)))].sort();
}

test.each<[files: string, script: string, ext4: string, xfs?: string, btrfs?: string]>([
  ['a=o', 'create t; write t 0 n; rename t a; fsync .', 'a=n', 'a=', 'a='],
  ['', 'create t; write t 0 n; rename t a; fsync .', 'a='],
  ['a=o', 'truncate a 0; sync; write a 0 n', 'a='],
  ['in=o', 'create out; write out 0 n; remove in; fsync .', 'out='],
  ['a=o', 'write a 1 xyz; create b; fsync b', 'a=o__z b=', 'a=o__z b=', 'a=o b='],
  ['', 'create d/; create d/a; write d/a 0 n; fsync d/a', 'd/a=n'],
  ['a=o', REPLACE, 'a=o t=n'],
  ['a=o b=o', `${REPLACE}; fsync b`, 'a=o b=o t=n'],
  ['a=o d/', `${REPLACE}; fsync d`, 'a=n', 'a=o t=n', 'a=o t=n'],
  ['a=o b=o', `${REPLACE}; write b 0 x; fdatasync b`, 'a=o b=x t=n', 'a=n b=x', 'a=n b=x'],
  ['a=o', `${REPLACE}; create b; fsync b`, 'a=n b='],
  ['d/ e/ d/a=o', 'rename d/a d/b; create e/c; fsync e/c', 'd/b=o e/c=', 'd/b=o e/c=', 'd/a=o e/c='],
  ['d/ e/ e/a=o', 'create d/b; remove e/a; fsync e', 'd/b=', 'd/b=', ''],
])(
  'from "%s", "%s" can leave what each file system was seen to leave',
  (files, script, ext4, xfs = ext4, btrfs = ext4) => {
    const seen = { ext4, XFS: xfs, btrfs };
    for (const name of FILE_SYSTEMS) expect(statesAtEnd(files, script, name), name).toContain(seen[name]);
  },
);

test.each<[files: string, script: string, states: string[], name?: (typeof FILE_SYSTEMS)[number]]>([
  ['a=o', REPLACE, ['a=n', 'a=o t=n']],
  ['a=o', `${REPLACE}; fsync .`, ['a=n']],
  ['a=o', `${REPLACE}; create b; fsync b`, ['a=n b=']],
  ['a=o d/', `${REPLACE}; create d/b; fsync d/b`, ['a=n d/b=']],
  ['a=o b=o d/', `${REPLACE}; fsync d; write b 0 x; fdatasync b`, ['a=n b=x']],
  ['', 'create d/; create d/e/; create d/e/a; write d/e/a 0 n; fsync d/e/a', ['d/e/a=n']],
  ['in=o', 'create out; write out 0 n; fsync out; remove in', ['in=o out=n', 'out=n']],
  ['d/ e/', 'create d/a; create e/b', ['', 'd/a=', 'd/a= e/b=']],
  ['a=o', 'rename a b; create a', ['a= b=o', 'a=o', 'b=o']],
  ['a=o', 'write a 1 x', ['a=o', 'a=ox']],
  ['a=o', 'write a 0 x; fsync a fails; fsync a', ['a=o', 'a=x']],
  ['a=o', 'write a 0 x; fsync a fails; write a 0 x; fsync a', ['a=x']],
  ['a=o', 'create t; write t 0 n; rename t a; fsync .', ['a=n'], 'ext4'],
  ['a=o d/', `${REPLACE}; fsync d`, ['a=n'], 'ext4'],
  ['a=o b=o', `${REPLACE}; write b 0 x; fdatasync b`, ['a=n b=x'], 'XFS'],
  ['d/ e/ e/a=o', 'create d/b; remove e/a; fsync e', ['d/b='], 'XFS'],
  ['a=o', 'write a 1 xy', ['a=o', 'a=ox', 'a=oxy'], 'btrfs'],
])('from "%s", "%s" leaves nothing but %j', (files, script, states, name) => {
  expect(statesAtEnd(files, script, name)).toEqual(states);
});
