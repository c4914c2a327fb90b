import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { copyTree } from './copy-tree.ts';

test('copying a tree preserves contents, modes, links and holes', () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'faultline-copy-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const from = join(root, 'from');
  const to = join(root, 'to');
  fs.mkdirSync(join(from, 'wal'), { recursive: true, mode: 0o700 });
  const log = Buffer.alloc((8 << 20) + 5);
  log.write('entry', 3 << 20);
  fs.writeFileSync(join(from, 'wal/log'), log, { mode: 0o600 });
  fs.symlinkSync('wal/log', join(from, 'current'));

  copyTree(from, to);

  expect(fs.readFileSync(join(to, 'current')).equals(log)).toBe(true);
  expect(fs.readlinkSync(join(to, 'current'))).toBe('wal/log');
  expect([to, join(to, 'wal/log')].map((path) => fs.statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
  expect(fs.statSync(join(to, 'wal/log')).blocks * 512).toBeLessThan(2 << 20);
});
