import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { KEPT_OUTPUT_BYTES } from '../../../tracer/index.ts';
import { followOutput } from './output-file.ts';

test.for([
  [false, KEPT_OUTPUT_BYTES + 1000],
  [true, KEPT_OUTPUT_BYTES],
] as const)(
  'if being interrupted is %s, %i bytes of a long output are shown',
  ([isInterrupted, expected]) => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-output-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'output');
    writeFileSync(file, '');
    truncateSync(file, KEPT_OUTPUT_BYTES + 1000);
    let shown = 0;
    followOutput(file, (text) => (shown += text.length), isInterrupted ? AbortSignal.abort() : undefined)();
    expect(shown).toBe(expected);
  },
);
