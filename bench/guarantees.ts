/**
 * `npm run bench -- guarantees`: the CPU time and memory of `faultline check` with `causal` and with `linearizable`, from
 * the file to the verdict. The histories are linearizable, and have reads, writes and `cas` on 100 keys.
 */
import { execa } from 'execa';
import { createWriteStream, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { storeHistory, type StoreShape } from '../checkers/sessions/testing/histories.ts';

const MAIN = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const PRINT_USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.resourceUsage())))';

const CASES = [
  { operations: 100_000, clients: 10, errors: 0 },
  { operations: 100_000, clients: 10, errors: 0.01 },
  { operations: 100_000, clients: 100, errors: 0 },
  { operations: 1_000_000, clients: 10, errors: 0 },
  { operations: 1_000_000, clients: 10, errors: 0.01 },
];

const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
try {
  for (const shape of CASES) {
    const file = join(folder, 'history.jsonl');
    await pipeline(
      linesOf({ ...shape, keys: 100, areSets: false, repeats: false, lag: 0 }),
      createWriteStream(file),
    );

    console.log(`${shape.operations} operations, ${shape.clients} clients, ${100 * shape.errors} % timeouts`);
    for (const checker of ['linearizable', 'causal'])
      console.log(`  ${checker}: ${await measure(file, checker)}`);
  }
} finally {
  rmSync(folder, { recursive: true });
}

function* linesOf(shape: StoreShape): Generator<string> {
  for (const op of storeHistory(1, shape)) yield `${JSON.stringify(op)}\n`;
}

async function measure(file: string, checker: string): Promise<string> {
  const { stderr } = await execa(
    process.execPath,
    ['--import', PRINT_USAGE, MAIN, 'check', file, '--checker', checker],
    { lines: true },
  );
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.at(-1)!) as NodeJS.ResourceUsage;
  return `${((userCPUTime + systemCPUTime) / 1e6).toFixed(2)} s, ${Math.round(maxRSS / 1024)} MB`;
}
