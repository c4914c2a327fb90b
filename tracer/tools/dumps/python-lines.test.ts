import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { isInstalled } from '../../client/holds/testing/compile.ts';
import { lineAt } from './python-lines.ts';

const SCRIPT = `
import json, shutil, sys
codes = [f.__code__ for f in (shutil.copyfile, shutil.move, shutil.which) if sys.version_info >= (3, 11)]
print(json.dumps([[list(c.co_linetable), c.co_firstlineno, list(c.co_lines())] for c in codes]))`;

test.runIf(isInstalled('python3'))('each instruction has the line that Python gives it', ({ skip }) => {
  const codes = JSON.parse(execFileSync('python3', ['-c', SCRIPT], { encoding: 'utf8' })) as [
    number[],
    number,
    [number, number, number | null][],
  ][];
  skip(codes.length === 0, 'needs Python 3.11');
  for (const [table, first, ranges] of codes)
    expect(ranges.map(([start]) => lineAt(Uint8Array.from(table), first, start) ?? null)).toEqual(
      ranges.map(([, , line]) => line),
    );
});
