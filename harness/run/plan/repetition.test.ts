/** Tests that the same plan, seed and version give the same history, byte for byte, in any process. */
import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { caseCount } from '../../../testing/same-draws.ts';
import { loadCatalogue, loadPlan } from '../../plan/index.ts';
import { runPlan } from './run.ts';

const PLAN = fileURLToPath(new URL('./fixtures/everything.yaml', import.meta.url));
const FINGERPRINT_PROGRAM = fileURLToPath(
  new URL('../../../dist/bundled/testing/fingerprints.js', import.meta.url),
);

async function fingerprints(first: number, count: number, ...flags: string[]): Promise<string[]> {
  const { stdout } = await execa(process.execPath, [
    ...flags,
    FINGERPRINT_PROGRAM,
    PLAN,
    String(first),
    String(count),
  ]);
  return stdout.split('\n');
}

test(
  'each seed gives the same history in two different processes and in a run folder',
  { tags: ['deep'] },
  async () => {
    const seeds = caseCount(50);
    // The second process has other heap and JIT settings and starts at a later seed. None of that may affect a history.
    const [one, other] = await Promise.all([
      fingerprints(1, seeds),
      fingerprints(3, seeds - 2, '--max-semi-space-size=2', '--no-turbo-inlining'),
    ]);
    expect(one).toHaveLength(seeds);
    expect(other).toEqual(one.slice(2));
    // Every seed gives a different history of substantial length.
    expect(new Set(one.map((line) => line.split(' ')[1])).size).toBe(seeds);
    for (const line of one) expect(Number(line.split(' ')[2]), line).toBeGreaterThan(200);

    const resultsFolder = mkdtempSync(join(tmpdir(), 'repetition-'));
    onTestFinished(() => rmSync(resultsFolder, { recursive: true }));
    const loaded = loadPlan(PLAN, { set: [], seed: '4' }, await loadCatalogue());
    if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
    const { folder } = await runPlan(loaded.plan, {
      resultsFolder,
      signal: new AbortController().signal,
      onEvent: () => undefined,
      reproduce: () => [],
    });
    const text = readFileSync(join(folder, 'history.jsonl'));
    expect(createHash('sha256').update(text).digest('hex')).toBe(one[3]!.split(' ')[1]);
  },
);
