/** The sequential baseline, run as `sequential.js INPUT REDUCERS FILE...`. Prints its results as JSON. */
import { closeSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { encode, checksumOf } from '../../systems/mapreduce/files.ts';
import { sequentialRun } from '../../systems/mapreduce/jobs/sequential.ts';
import { parseSpec } from '../../systems/mapreduce/jobs/spec.ts';

const [input = '', reducers, ...files] = process.argv.slice(2);
const jobSpec = parseSpec({ kind: 'word-count', reducers: Number(reducers), files }, '');
if (typeof jobSpec === 'string') throw new Error(jobSpec);
const startTime = performance.now();
const { output } = sequentialRun(jobSpec, (file) => readFileSync(join(input, file), 'utf8'));
const outputPartitions = output.map((text, partition) => {
  const bytes = encode(text);
  const file = openSync(join(input, `output-${partition}`), 'w');
  writeSync(file, bytes);
  fsyncSync(file);
  closeSync(file);
  return { partition, ...checksumOf(bytes) };
});
const elapsedMs = performance.now() - startTime;
const { user, system } = process.cpuUsage();
console.log(
  JSON.stringify({
    ms: elapsedMs,
    processor: (user + system) / 1000,
    output: JSON.stringify(outputPartitions),
  }),
);
