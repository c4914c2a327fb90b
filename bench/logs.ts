/**
 * `npm run bench -- logs CHECKOUT`: times the checker on the etcd and key-value histories in a checkout of Porcupine.
 * Measures warm checks of the verdict only, excluding parsing.
 */
import { Command } from 'commander';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { checkRecording, register, type Model, type Recording } from 'porcupine-ts';
import { createModelByName } from '../checkers/linearizable/models.ts';
import { OperationPairing } from '../checkers/linearizable/operations.ts';
import { readOps } from '../history/reader.ts';
import { median } from './check/measure.ts';

const WARM_UP_ROUNDS = 40;
const ROUNDS = 41;

await new Command('npm run bench -- logs')
  .argument('<checkout>', 'a checkout of Porcupine')
  .action(runBenchmark)
  .parseAsync();

async function runBenchmark(checkout: string): Promise<void> {
  const logs = join(checkout, 'test_data', 'jepsen');
  await measureFiles(
    'etcd',
    filesEndingIn(logs, '.log').map((file) => readRecording(join(logs, file), register() as Model)),
  );
  const stores = join(checkout, 'test_data', 'kv');
  // The store's keys start as empty strings.
  const store = createModelByName('kv', { initial: '' })!;
  for (const file of filesEndingIn(stores, '.txt'))
    await measureFiles(file, [readRecording(join(stores, file), store)]);
}

function filesEndingIn(folder: string, end: string): readonly string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(end))
    .sort();
}

async function readRecording(file: string, model: Model): Promise<Recording<unknown, never, never>> {
  const pairing = new OperationPairing(model);
  await readOps(file, (op) => pairing.push(op));
  return pairing.finish().recording as Recording<unknown, never, never>;
}

/** Prints the sum of the files' median times, and how many are valid. Interleaves the files to warm them equally. */
async function measureFiles(
  name: string,
  loading: readonly ReturnType<typeof readRecording>[],
): Promise<void> {
  const recordings = await Promise.all(loading);
  const times = recordings.map((): number[] => []);
  const verdicts: string[] = [];
  for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
    recordings.forEach((recording, i) => {
      const start = performance.now();
      verdicts[i] = checkRecording(recording, { longest: false, exhaustive: false }).verdict;
      if (round >= WARM_UP_ROUNDS) times[i]!.push(performance.now() - start);
    });
  }
  const sum = times.reduce((before, samples) => before + median(samples), 0);
  const valid = verdicts.filter((verdict) => verdict === 'valid').length;
  console.log(`${name.padEnd(12)} ${recordings.length} files, ${valid} valid: ${sum.toFixed(2)} ms`);
}
