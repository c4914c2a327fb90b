/** Runs a command under the tracer for a test. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { OUTPUT_FILE, runInLockstep, type CommandOptions } from '../command.ts';
import type { TracerSummary } from '../protocol.ts';

export async function trace(
  argv: readonly string[],
  options: Partial<CommandOptions> = {},
): Promise<TracerSummary & { readonly output: string; readonly folder: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-tracer-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const summary = await runInLockstep(argv, { seed: 1, folder, ...options });
  const output = readFileSync(join(folder, OUTPUT_FILE), 'utf8');
  expect(summary, output).toBeDefined();
  return { ...summary!, output, folder };
}
