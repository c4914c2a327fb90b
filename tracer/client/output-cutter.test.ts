/** @module-tag deep */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { OutputCutter } from './output-cutter.ts';

const PART = 8192;

async function cut(text: string) {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-output-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'output');
  writeFileSync(file, text);
  return { isComplete: new OutputCutter(file, PART).close(), text: readFileSync(file, 'utf8') };
}

describe('long output', () => {
  test('output within the limit is unchanged', async () => {
    const text = 'é'.repeat(PART);
    expect(await cut(text)).toEqual({ isComplete: true, text });
  });

  test('a crash and a result survive at any position', async () => {
    const evidence = 'panic: boom\n\ngoroutine 1 [running]:\nmain.f()\n--- PASS: TestA (0.00s)\n';
    for (let at = 0; at < 10_000; at += 137) {
      const { text, isComplete } = await cut(
        `first\n${'noise\n'.repeat(at)}${evidence}${'noise\n'.repeat(10_000 - at)}last`,
      );
      expect(isComplete).toBe(true);
      expect(text).toMatch(/^first\n[^]*bytes of output were cut here[^]*last$/);
      expect(text).toContain(evidence);
      expect(text.length).toBeLessThan(3 * PART);
    }
  });

  test('results that do not fit are reported as lost', async () => {
    const results = Array.from({ length: 10_000 }, (_, index) => `ok ${index}\n`);
    expect(await cut(results.join(''))).toMatchObject({ isComplete: false });
  });
});
