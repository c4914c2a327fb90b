/** Tests jobs while the coordinator and workers fail at chosen points. */
import { describe, expect, test } from 'vitest';
import type { Json } from '../contract.ts';
import type { Cluster } from '../testing/cluster.ts';
import { addModule } from './jobs/module.ts';
import {
  runUntilComplete,
  beginOperation,
  JOB,
  actualAndExpectedOutput,
  startJobs,
  runUntilMark,
} from './testing/jobs.ts';

function expectCorrectOutput(cluster: Cluster, key = 'j', job: Json = JOB): void {
  const { actual, sequential } = actualAndExpectedOutput(cluster, key, job);
  expect(sequential).not.toBeNull();
  expect(actual).toEqual(sequential);
}

const WORD_COUNT_JOB = { kind: 'word-count', reducers: 2, texts: ['a b a\n', 'b a\n'] };

test('a MapReduce job runs, and its output is returned and can be read', () => {
  const cluster = startJobs();
  const { type, value, node } = runUntilComplete(
    cluster,
    beginOperation(cluster, 'run', 'j', WORD_COUNT_JOB),
  );
  expect([type, node]).toEqual(['ok', 'n1']);
  const counters = { lines: 2, pairs: 5, keys: 2, out: 2 };
  expect(value).toMatchObject({ counters });
  const { actual } = actualAndExpectedOutput(cluster, 'j', WORD_COUNT_JOB);
  const texts = (actual as { readonly parts: readonly { readonly text: string }[] }).parts.map(
    ({ text }) => text,
  );
  expect(texts.join('').split('\n').sort()).toEqual(['', 'a\t3', 'b\t2']);
  expectCorrectOutput(cluster, 'j', WORD_COUNT_JOB);
});

test('the output of a MapReduce job that was never run is null', () => {
  const cluster = startJobs();
  expect(runUntilComplete(cluster, beginOperation(cluster, 'output', 'nobody'))).toEqual({
    type: 'ok',
    value: null,
    node: 'n1',
  });
});

test('several concurrent MapReduce jobs of every kind complete', { tags: ['deep'] }, () => {
  const cluster = startJobs();
  const kinds: Json[] = [{ kind: 'word-count' }, { kind: 'inverted-index' }, { kind: 'grep', pattern: 'ka' }];
  const jobs = kinds.map((kind) => ({ ...(JOB as object), ...(kind as object) }) as Json);
  const pending = jobs.map((job, at) => beginOperation(cluster, 'run', `j${at}`, job));
  for (const one of pending) expect(runUntilComplete(cluster, one).type).toBe('ok');
  for (const [at, job] of jobs.entries()) expectCorrectOutput(cluster, `j${at}`, job);
});

test('a MapReduce job that is submitted repeatedly runs only once', () => {
  const cluster = startJobs();
  const submissions = [beginOperation(cluster, 'run', 'j', JOB), beginOperation(cluster, 'run', 'j', JOB)];
  const first = submissions.map((one) => runUntilComplete(cluster, one).value);
  const secondResult = runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', JOB)).value;
  expect([first[1], secondResult]).toEqual([first[0], first[0]]);
  expect(cluster.marks['job-accepted']).toBe(1);
  expect(cluster.marks['reduce-done']).toBe(3);
});

test('a MapReduce job that reuses the ID of a different job is rejected', () => {
  const cluster = startJobs();
  runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', JOB));
  expect(runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', WORD_COUNT_JOB))).toMatchObject({
    type: 'fail',
    error: 'job-differs',
  });
});

test('an invalid MapReduce job is rejected', () => {
  const cluster = startJobs();
  const { type, error } = runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', { kind: 'sort' }));
  expect([type, error]).toEqual(['fail', 'bad-request']);
});

describe('a worker', () => {
  test('the map tasks of a dead worker are run again elsewhere', () => {
    const cluster = startJobs();
    const job = beginOperation(cluster, 'run', 'j', JOB);
    runUntilMark(cluster, 'map-done', 5);
    cluster.crashNow('n2', () => ({ operations: 0, tornBytes: 0 }));
    expect(runUntilComplete(cluster, job).type).toBe('ok');
    expect(cluster.marks['worker-dead']).toBe(1);
    expect(cluster.marks['map-lost']).toBeGreaterThan(0);
    expectCorrectOutput(cluster);
  });

  test('a MapReduce worker that restarts without its files reports their loss', () => {
    const cluster = startJobs();
    const job = beginOperation(cluster, 'run', 'j', JOB);
    runUntilMark(cluster, 'map-done', 6);
    for (const worker of ['n2', 'n3', 'n4']) {
      cluster.crashNow(worker, () => ({ operations: 0, tornBytes: 0 }));
      cluster.getNode(worker).start();
    }
    expect(runUntilComplete(cluster, job).type).toBe('ok');
    expect(cluster.marks['output-gone'] ?? 0).toBeGreaterThan(0);
    expectCorrectOutput(cluster);
  });

  test('the coordinator detects a worker that restarts with truncated files', () => {
    const cluster = startJobs();
    const job = beginOperation(cluster, 'run', 'j', JOB);
    runUntilMark(cluster, 'map-done', 6);
    for (const worker of ['n2', 'n3', 'n4']) {
      cluster.crashNow(worker, () => ({ operations: 0, tornBytes: 20 }));
      cluster.getNode(worker).start();
    }
    expect(runUntilComplete(cluster, job).type).toBe('ok');
    expect(cluster.marks['output-damaged']).toBeGreaterThan(0);
    expectCorrectOutput(cluster);
  });

  test('the map tasks of a worker that only the coordinator can reach are run again', () => {
    const cluster = startJobs();
    const job = beginOperation(cluster, 'run', 'j', JOB);
    runUntilMark(cluster, 'map-done', 6);
    cluster.partition(['n2'], ['n3', 'n4']);
    runUntilMark(cluster, 'map-lost', 3);
    cluster.healAll();
    expect(runUntilComplete(cluster, job).type).toBe('ok');
    expect(cluster.marks['fetch-timed-out']).toBeGreaterThan(0);
    expect(cluster.marks['worker-dead'] ?? 0).toBe(0);
    expectCorrectOutput(cluster);
  });

  test('a slow MapReduce worker gets a backup task, and its late result is ignored', () => {
    const cluster = startJobs({ options: { workerTimeout: 60_000 } });
    const job = beginOperation(cluster, 'run', 'j', JOB);
    runUntilMark(cluster, 'map-done', 6);
    runUntilMark(cluster, 'reduce-done', 1);
    cluster.getNode('n2').pause();
    expect(runUntilComplete(cluster, job).type).toBe('ok');
    expect(cluster.marks['backup']).toBeGreaterThan(0);
    cluster.getNode('n2').resume();
    cluster.queue.run(2000);
    expect(cluster.marks['reduce-done']).toBe(3);
    expectCorrectOutput(cluster);
  });

  test('a MapReduce worker deletes the files of a finished job', () => {
    const cluster = startJobs();
    runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', JOB));
    cluster.queue.run(200);
    for (const worker of ['n2', 'n3', 'n4']) expect(cluster.getNode(worker).disk.list()).toEqual([]);
  });
});

describe('the coordinator', () => {
  const loseAll = (): { operations: number; tornBytes: number } => ({ operations: 0, tornBytes: 0 });

  test.each([1, 4, 6])('a coordinator that restarts after %i map tasks keeps the completed ones', (maps) => {
    const cluster = startJobs();
    const job = beginOperation(cluster, 'run', 'j', JOB);
    runUntilMark(cluster, 'map-done', maps);
    cluster.queue.run(10); // wait until the progress is durable
    cluster.crashNow('n1', loseAll);
    cluster.queue.run(100);
    cluster.getNode('n1').start();
    expect(runUntilComplete(cluster, job).type).toBe('ok');
    expect(cluster.marks['recovered-unfinished']).toBe(1);
    // Maps whose completion was durable are not run again.
    expect(cluster.marks['map-done']).toBeLessThanOrEqual(6 + 3);
    expectCorrectOutput(cluster);
  });

  test('a MapReduce coordinator that restarts lets workers finish their running tasks', () => {
    const cluster = startJobs();
    const job = beginOperation(cluster, 'run', 'j', JOB);
    runUntilMark(cluster, 'map-done', 1);
    cluster.crashNow('n1', loseAll);
    cluster.getNode('n1').start();
    runUntilComplete(cluster, job);
    expect(cluster.marks['attempt-adopted']).toBeGreaterThan(0);
    expectCorrectOutput(cluster);
  });

  test('the coordinator remembers finished jobs after any number of restarts and checkpoints', () => {
    const cluster = startJobs({ options: { checkpointEvery: 5 } });
    for (let at = 0; at < 5; at++) {
      runUntilComplete(cluster, beginOperation(cluster, 'run', `j${at}`, JOB));
      cluster.crashNow('n1', loseAll);
      cluster.getNode('n1').start();
    }
    expect(cluster.marks['checkpoint']).toBeGreaterThan(3);
    for (let at = 0; at < 5; at++) expectCorrectOutput(cluster, `j${at}`);
    // Only the newest log is kept, plus the one that a checkpoint in progress will replace.
    cluster.queue.run(100);
    expect(
      cluster
        .getNode('n1')
        .disk.list()
        .filter((file) => file.startsWith('log-')),
    ).toHaveLength(1);
  });

  test('the MapReduce coordinator discards an incomplete last record of its log', () => {
    const cluster = startJobs();
    runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', JOB));
    cluster.getNode('n1').disk.append('log-0', new Uint8Array(30));
    cluster.crashNow('n1', () => ({ operations: 0, tornBytes: 20 }));
    cluster.getNode('n1').start();
    expect(cluster.marks['torn-tail']).toBe(1);
    expectCorrectOutput(cluster);
    cluster.crashNow('n1', loseAll);
    cluster.getNode('n1').start();
    expectCorrectOutput(cluster);
  });

  test.each(['log-0', 'out'])(
    'a MapReduce coordinator with damage in %s does not serve requests',
    (prefix) => {
      const cluster = startJobs();
      runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', JOB));
      cluster.crashNow('n1', loseAll);
      const { disk } = cluster.getNode('n1');
      const file = disk.list().find((name) => name.startsWith(prefix))!;
      disk.flipBit(file, 20, 3);
      cluster.getNode('n1').start();
      beginOperation(cluster, 'output', 'j');
      cluster.queue.run(100);
      expect(cluster.haltReason('n1')).toBe(`${file}: damaged record at byte 0`);
    },
  );

  test('the MapReduce coordinator halts if its disk fails', async () => {
    const cluster = startJobs();
    await cluster.trouble('n1', { kind: 'fail' });
    beginOperation(cluster, 'run', 'j', JOB);
    cluster.queue.run(100);
    expect(cluster.haltReason('n1')).toContain('the disk failed');
  });
});

describe('a user module', () => {
  const job: Json = { ...(JOB as object), kind: 'module' } as Json;

  test('a MapReduce job with a user module runs like a built-in job', () => {
    addModule('lengths', {
      map: (line: string, _split: number, _number: number, emit: (key: string, value: Json) => void) => {
        for (const word of line.split(' ')) emit(String(word.length), word);
      },
      reduce: (_key: string, values: readonly Json[], emit: (text: string) => void) => emit(values.join(' ')),
    });
    const cluster = startJobs({ options: { module: 'lengths' } });
    expect(runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', job)).type).toBe('ok');
    expectCorrectOutput(cluster, 'j', job);
  });

  test.each<[string, unknown]>([
    [
      'map',
      {
        map: () => {
          throw new Error('boom');
        },
        reduce: () => undefined,
      },
    ],
    [
      'reduce',
      {
        map: (line: string, _s: number, _n: number, emit: (key: string, value: Json) => void) =>
          emit(line, 1),
        reduce: () => {
          throw new Error('boom');
        },
      },
    ],
  ])('a user module that throws in %s fails its job and crashes no worker', (functionName, module) => {
    addModule(`throws in ${functionName}`, module);
    const cluster = startJobs({ options: { module: `throws in ${functionName}` } });
    expect(runUntilComplete(cluster, beginOperation(cluster, 'run', 'j', job))).toMatchObject({
      type: 'ok',
      value: { failed: 'Error: boom' },
    });
    expect(runUntilComplete(cluster, beginOperation(cluster, 'run', 'k', JOB)).type).toBe('ok');
    expectCorrectOutput(cluster, 'k');
    expect(actualAndExpectedOutput(cluster, 'j', job).sequential).toEqual({ failed: 'Error: boom' });
    // The failure is still reported after a restart.
    cluster.crashNow('n1', () => ({ operations: 0, tornBytes: 0 }));
    cluster.getNode('n1').start();
    expect(actualAndExpectedOutput(cluster, 'j', job).actual).toEqual({ failed: 'Error: boom' });
  });
});
