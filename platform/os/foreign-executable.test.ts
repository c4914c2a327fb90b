import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { foreignTargetOf } from './foreign-executable.ts';

const elf = (machine: string): string => `7f454c460201${'00'.repeat(12)}${machine}00`;
const isArm = process.arch === 'arm64';

test.each([
  ['cffaedfe0c000001', 'macOS'],
  ['cafebabe00000002', 'macOS'],
  [elf('3e'), isArm ? 'x86-64' : undefined],
  [elf('b7'), isArm ? undefined : 'arm64'],
  [elf('f3'), 'another processor'],
  [Buffer.from('#!/bin/sh\n').toString('hex'), undefined],
  ['', undefined],
])('a file that starts with %s is for %s', (start, target) => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-foreign-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'program'), Buffer.from(start, 'hex'));
  expect(foreignTargetOf(join(folder, 'program'))).toBe(target);
});
