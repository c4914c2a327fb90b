import { describe, expect, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import { createMapReduceOutputChecker } from './mapreduce-output.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';

const SPEC: Json = { kind: 'word-count', reducers: 2, splits: 1, seed: 1, size: 9 };

interface TestPart {
  readonly [field: string]: Json;
}
const PART_0 = { partition: 0, length: 4, crc: 11, text: 'a\t1\n' };
const PART_1 = { partition: 1, length: 8, crc: 22, text: 'b\t2\nc\t1\n' };
const COUNTERS = { lines: 2, pairs: 4, keys: 3, out: 3 };

/** Returns the correct result of the job, unless other parts or counters are given. */
function createJobResult(parts: readonly TestPart[] = [PART_0, PART_1], counters: Json = COUNTERS): Json {
  return { parts, counters };
}

/** Returns the result without the output text, as `run` reports it. */
function resultWithoutText(parts: readonly TestPart[] = [PART_0, PART_1], counters: Json = COUNTERS): Json {
  return createJobResult(
    parts.map((part) => Object.fromEntries(Object.entries(part).filter(([field]) => field !== 'text'))),
    counters,
  );
}

type Line = readonly [process: number | string, type: Op['type'], f: string, value?: Json, key?: string];

function history(...lines: readonly Line[]): Op[] {
  return lines.map(([process, type, f, value, key = 'k1'], index) => ({
    index,
    time: index * 1e6,
    process,
    type,
    f,
    ...(typeof process === 'number' && { key }),
    ...(value !== undefined && { value }),
  }));
}

const FINAL_READS_MARK: Line = ['runner', 'info', 'final-reads'];

/** Returns a history with one run, one read of its output, and the sequential reference run. */
function validHistory({
  run = resultWithoutText(),
  output = createJobResult(),
  sequential = createJobResult(),
}: { run?: Json; output?: Json; sequential?: Json } = {}): Op[] {
  return history(
    [0, 'invoke', 'run', SPEC],
    [0, 'ok', 'run', run],
    FINAL_READS_MARK,
    [0, 'invoke', 'sequential', SPEC],
    [0, 'ok', 'sequential', sequential],
    [1, 'invoke', 'output'],
    [1, 'ok', 'output', output],
  );
}

const verdictOf = (ops: readonly Op[]) => runCheckerOnHistory(createMapReduceOutputChecker(), ops);
const overridePartitionFields = (part: TestPart, change: TestPart): TestPart => ({ ...part, ...change });

test('a MapReduce history is valid if every result equals that of the sequential run', () => {
  expect(verdictOf(validHistory())).toMatchObject({ verdict: 'valid' });
});

describe('one change to a valid history is reported as a violation', () => {
  test.each<[string, Parameters<typeof validHistory>[0], string]>([
    [
      'an extra word in the output',
      { output: createJobResult([PART_0, overridePartitionFields(PART_1, { text: 'b\t3\nc\t1\n' })]) },
      'output: partition 1, line 1: "b\\t3" instead of "b\\t2"',
    ],
    [
      'an output that ends early',
      { output: createJobResult([PART_0, overridePartitionFields(PART_1, { text: 'b\t2\n' })]) },
      'output: partition 1, line 2: the end instead of "c\\t1"',
    ],
    [
      'an output with extra lines',
      { output: createJobResult([overridePartitionFields(PART_0, { text: 'a\t1\nx\t1\n' }), PART_1]) },
      'output: partition 0, line 2: "x\\t1" instead of the end',
    ],
    [
      'a missing final newline',
      { output: createJobResult([overridePartitionFields(PART_0, { text: 'a\t1' }), PART_1]) },
      'output: partition 0, line 2: an unfinished line instead of the end',
    ],
    ['a missing partition', { output: createJobResult([PART_0]) }, 'output: lacks partition 1'],
    [
      'a duplicate partition',
      { output: createJobResult([PART_0, PART_1, PART_1]) },
      'output: has partition 1 2 times',
    ],
    [
      'a partition number out of range',
      { output: createJobResult([PART_0, PART_1, overridePartitionFields(PART_0, { partition: 2 })]) },
      'output: has partition 2, but there are only 2 partitions',
    ],
    [
      "a wrong checksum in the run's result",
      { run: resultWithoutText([PART_0, overridePartitionFields(PART_1, { crc: 23 })]) },
      'run: partition 1 has 8 bytes with checksum 23, the sequential run’s 8 bytes with checksum 22',
    ],
    [
      "a wrong length in the run's result",
      { run: resultWithoutText([overridePartitionFields(PART_0, { length: 5 }), PART_1]) },
      'run: partition 0 has 5 bytes with checksum 11, the sequential run’s 4 bytes with checksum 11',
    ],
    [
      "a duplicate partition in the run's result",
      { run: resultWithoutText([PART_0, PART_0, PART_1]) },
      'run: has partition 0 2 times',
    ],
    [
      'lines counted twice',
      { run: resultWithoutText(undefined, { ...COUNTERS, lines: 4 }) },
      'run: counted 4 lines, the sequential run 2',
    ],
    [
      'pairs',
      { output: createJobResult(undefined, { ...COUNTERS, pairs: 5 }) },
      'output: counted 5 pairs, the sequential run 4',
    ],
    [
      'keys',
      { output: createJobResult(undefined, { ...COUNTERS, keys: 2 }) },
      'output: counted 2 keys, the sequential run 3',
    ],
    [
      'a wrong count of output lines',
      { output: createJobResult(undefined, { ...COUNTERS, out: 2 }) },
      'output: counted 2 out, the sequential run 3',
    ],
    ['failed', { run: { failed: 'boom' } }, 'run: failed, though the sequential run does not: boom'],
    [
      'an output of a job that should fail',
      { sequential: { failed: 'boom' } },
      'output: has an output, though the job fails: boom',
    ],
    ['gone', { output: null }, 'is missing after it completed'],
  ])('a wrong MapReduce job result is invalid: %s', (_, change, summary) => {
    const { verdict, summary: found } = verdictOf(validHistory(change));
    expect({ verdict, found }).toEqual({
      verdict: 'invalid',
      found: expect.stringContaining(summary) as string,
    });
  });

  test("a wrong read of a MapReduce job's output is invalid, although later reads are correct", () => {
    const wrongResult = createJobResult([PART_0, overridePartitionFields(PART_1, { text: 'b\t2\n' })]);
    const [run, answered, ...rest] = validHistory();
    const outputHistory = history([2, 'invoke', 'output'], [2, 'ok', 'output', wrongResult]);
    const ops = [run!, answered!, ...outputHistory, ...rest].map((op, index) => ({
      ...op,
      index,
      time: index,
    }));
    expect(verdictOf(ops)).toMatchObject({ verdict: 'invalid' });
  });
});

describe('allowed histories', () => {
  test.each<[string, Op[]]>([
    [
      'a job that fails in every run, with any message',
      validHistory({ run: { failed: 'one' }, output: { failed: 'two' }, sequential: { failed: 'three' } }),
    ],
    [
      'a run of unknown outcome that left no output',
      history(
        [0, 'invoke', 'run', SPEC],
        [0, 'info', 'run', SPEC],
        FINAL_READS_MARK,
        [1, 'invoke', 'output'],
        [1, 'ok', 'output', null],
      ),
    ],
    [
      'a run of unknown outcome that left an output',
      history(
        [0, 'invoke', 'run', SPEC],
        [0, 'info', 'run', SPEC],
        FINAL_READS_MARK,
        [1, 'invoke', 'sequential', SPEC],
        [1, 'ok', 'sequential', createJobResult()],
        [1, 'invoke', 'output'],
        [1, 'ok', 'output', createJobResult()],
      ),
    ],
    [
      'an output that appears while a client reads it',
      history(
        [1, 'invoke', 'output'],
        [0, 'invoke', 'run', SPEC],
        [0, 'ok', 'run', resultWithoutText()],
        [1, 'ok', 'output', null],
        FINAL_READS_MARK,
        [2, 'invoke', 'sequential', SPEC],
        [2, 'ok', 'sequential', createJobResult()],
        [2, 'invoke', 'output'],
        [2, 'ok', 'output', createJobResult()],
      ),
    ],
    ['a large output that is reported only by checksums', validHistory({ output: resultWithoutText() })],
  ])('a MapReduce history is valid with %s', (_, ops) => {
    expect(verdictOf(ops)).toMatchObject({ verdict: 'valid' });
  });
});

describe('impossible histories', () => {
  test('a MapReduce output that was read before its job was submitted is invalid', () => {
    const ops = history(
      [1, 'invoke', 'output'],
      [1, 'ok', 'output', createJobResult()],
      [0, 'invoke', 'run', SPEC],
      [0, 'ok', 'run', resultWithoutText()],
    );
    expect(verdictOf(ops)).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringContaining('had an output before it was submitted') as string,
    });
  });

  test('a MapReduce history is invalid if a rejected job has an output', () => {
    const ops = history(
      [0, 'invoke', 'run', SPEC],
      [0, 'fail', 'run', SPEC],
      [1, 'invoke', 'output'],
      [1, 'ok', 'output', createJobResult()],
    );
    expect(verdictOf(ops)).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringContaining('every submission was rejected') as string,
    });
  });
});

describe('inconclusive histories', () => {
  test.each<[string, Op[], string]>([
    [
      'no sequential run',
      validHistory().filter(({ f }) => f !== 'sequential'),
      'the result of the sequential run is unknown',
    ],
    [
      'the sequential run of another job',
      validHistory().map((op) =>
        op.f === 'sequential' && op.type === 'invoke' ? { ...op, value: { kind: 'grep' } } : op,
      ),
      'the result of the sequential run is unknown',
    ],
    [
      'no final read',
      validHistory().filter(({ f }) => f !== 'output'),
      'the output was not read after the last run',
    ],
    ['a malformed result', validHistory({ run: 'yes' }), 'expected the result of a job'],
    ['nothing', [], 'no operation to check'],
  ])('a MapReduce history is unknown with %s', (_, ops, summary) => {
    expect(verdictOf(ops)).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining(summary) as string,
    });
  });

  test('a MapReduce history in which two jobs have the same ID gives unknown', () => {
    const ops = validHistory();
    const other = history([3, 'invoke', 'run', { kind: 'grep' }], [3, 'fail', 'run', { kind: 'grep' }]);
    const combinedHistory = [...other, ...ops].map((op, index) => ({ ...op, index, time: index }));
    expect(verdictOf(combinedHistory)).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('several jobs were submitted') as string,
    });
  });
});
