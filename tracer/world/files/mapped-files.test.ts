import { closeSync, ftruncateSync, mkdtempSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Files } from '../../../platform/disk/files.ts';
import { MappedFiles } from './mapped-files.ts';

test('a mapped file keeps its contents when it grows within its last page', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-mapped-'));
  const handle = openSync(join(folder, 'journal'), 'w+');
  onTestFinished(() => {
    closeSync(handle);
    rmSync(folder, { recursive: true });
  });
  writeSync(handle, 'header');
  const write = (fd: number, at: number, bytes: Buffer): number => writeSync(fd, bytes, 0, bytes.length, at);
  const mapped = new MappedFiles({ open: () => handle, write } as unknown as Files);
  mapped.add(1);
  mapped.changeRange(1, { from: 8, to: Infinity }, () => ftruncateSync(handle, 8));
  expect(readFileSync(join(folder, 'journal'), 'utf8')).toBe('header\0\0');
});
