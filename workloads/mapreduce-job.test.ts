import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { describe, expect, test } from 'vitest';
import type { Invocation, Json } from '../systems/contract.ts';
import { parseSpec } from '../systems/mapreduce/jobs/spec.ts';
import { mapreduceJob } from './mapreduce-job.ts';
import type { Generator } from './types.ts';

function generatorOf(seed: number, keys: number, ops: { readonly [f: string]: number }): Generator {
  const generator = xoroshiro128plus(seed);
  return mapreduceJob.generator({ keys, ops }, { int: (bound) => uniformInt(generator, 0, bound - 1) });
}

const DEFAULT_WEIGHTS = mapreduceJob.functions;

function drawInvocations(generator: Generator, count: number): Invocation[] {
  return Array.from({ length: count }, () => generator.next(0));
}

describe('generated jobs', () => {
  test('the MapReduce workload generates the same jobs for the same seed, and different ones for another', () => {
    expect(drawInvocations(generatorOf(1, 20, DEFAULT_WEIGHTS), 100)).toEqual(
      drawInvocations(generatorOf(1, 20, DEFAULT_WEIGHTS), 100),
    );
    expect(drawInvocations(generatorOf(2, 20, DEFAULT_WEIGHTS), 100)).not.toEqual(
      drawInvocations(generatorOf(1, 20, DEFAULT_WEIGHTS), 100),
    );
  });

  test('generated MapReduce jobs are valid and cover every kind', () => {
    const runs = drawInvocations(generatorOf(3, 100, { run: 1 }), 200);
    const kinds = new Set<Json>();
    for (const { value } of runs) {
      expect(typeof parseSpec(value, '')).toBe('object');
      kinds.add((value as { readonly kind: Json }).kind);
    }
    expect([...kinds].sort()).toEqual(['grep', 'inverted-index', 'word-count']);
  });

  test('in the MapReduce workload, a key always names the same job, some jobs are resubmitted, and there are no more jobs than keys', () => {
    const runs = drawInvocations(generatorOf(4, 30, { run: 1, 'run-module': 1 }), 200);
    const jobs = new Map<string, string>();
    for (const { f, key, value } of runs) {
      const job = JSON.stringify([f, value]);
      expect(jobs.get(key!) ?? job).toBe(job);
      jobs.set(key!, job);
    }
    expect([...jobs.keys()]).toEqual(Array.from({ length: 30 }, (_, at) => `k${at + 1}`));
  });

  test('the MapReduce workload reads only the outputs of submitted jobs', () => {
    const submittedKeys = new Set<string>();
    for (const { f, key } of drawInvocations(generatorOf(5, 30, { run: 1, output: 1 }), 200)) {
      if (f === 'run') submittedKeys.add(key!);
      else if (submittedKeys.size > 0) expect(submittedKeys).toContain(key);
    }
  });

  test('the MapReduce workload rejects unknown functions and all-zero weights', () => {
    expect(() => generatorOf(1, 1, { cas: 1 })).toThrow('no function cas');
    expect(() => generatorOf(1, 1, { run: 0 })).toThrow('no function has a weight');
  });
});

describe('the final reads', () => {
  test('the final reads fetch the output and the sequential result of every job', () => {
    const generator = generatorOf(6, 10, { run: 1 });
    const specs = new Map(drawInvocations(generator, 50).map(({ key, value }) => [key, value]));
    expect(generator.final()).toEqual(
      [...specs].flatMap(([key, value]) => [
        { f: 'sequential', key, value },
        { f: 'output', key },
      ]),
    );
  });

  test('the final reads include the MapReduce jobs that a plan lists', () => {
    const generator = generatorOf(7, 10, DEFAULT_WEIGHTS);
    const value = { kind: 'word-count', reducers: 1, seed: 1, size: 10, splits: 1 };
    generator.listed?.({ f: 'run', key: 'k7', value });
    generator.listed?.({ f: 'output', key: 'k8' });
    expect(generator.final()).toEqual([
      { f: 'sequential', key: 'k7', value },
      { f: 'output', key: 'k7' },
    ]);
  });
});

test('the MapReduce workload sends a `run-module` operation to the client as a `run` operation', () => {
  const invocation = { f: 'run-module', key: 'k1', value: { kind: 'module' } };
  expect(mapreduceJob.toClient(invocation)).toEqual({ ...invocation, f: 'run' });
});
