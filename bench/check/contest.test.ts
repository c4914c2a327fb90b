import { describe, expect, test } from 'vitest';
import { runContestant } from './contest.ts';

const LIMITS = { seconds: 0.2, bytes: 1e9 };
const LOADED_EVENT = { event: 'loaded', operations: 3, ms: 1 };
const CHECKED_EVENT = {
  event: 'checked',
  phase: 'cold',
  verdict: 'valid',
  ms: 1,
  cpuMs: 1,
  baseBytes: 1,
  peakBytes: 2,
};

/** Returns a command that prints these objects as JSON lines and then runs `code`. */
function commandThatPrints(lines: readonly object[], code = ''): readonly [string, ...string[]] {
  const printStatements = lines
    .map((line) => `console.log(${JSON.stringify(JSON.stringify(line))});`)
    .join('');
  return [process.execPath, '-e', printStatements + code];
}

describe('a benchmarked program', () => {
  test("a benchmarked program's reported result is accepted", async () => {
    const performed = await runContestant(commandThatPrints([LOADED_EVENT, CHECKED_EVENT]), LIMITS);
    expect(performed).toMatchObject({
      loadedEvent: LOADED_EVENT,
      rounds: [CHECKED_EVENT],
      end: { kind: 'finished' },
    });
  });

  test(
    'a benchmarked program that exceeds the time limit is stopped, and its earlier results are kept',
    { tags: ['deep'] },
    async () => {
      const performed = await runContestant(
        commandThatPrints([LOADED_EVENT, CHECKED_EVENT], 'setInterval(() => {}, 1000)'),
        LIMITS,
      );
      expect(performed).toMatchObject({ rounds: [CHECKED_EVENT], end: { kind: 'timeout', seconds: 0.2 } });
    },
  );

  test('a benchmarked program that exceeds the memory limit is stopped', { tags: ['deep'] }, async () => {
    const grow = 'const all = []; setInterval(() => all.push(Buffer.alloc(2e7, 1)), 5)';
    const performed = await runContestant(commandThatPrints([LOADED_EVENT], grow), {
      seconds: 60,
      bytes: 3e8,
    });
    expect(performed.end).toEqual({ kind: 'memory', bytes: 3e8 });
    expect(performed.peakBytes).toBeGreaterThan(3e8);
  });

  test('a benchmarked program without a verdict counts as unfinished, with the reason', async () => {
    const unknown = { ...CHECKED_EVENT, verdict: 'unknown' };
    const ends = [unknown, { ...unknown, reason: 'no memory' }].map(async (round) => {
      return (await runContestant(commandThatPrints([LOADED_EVENT, round]), LIMITS)).end;
    });
    expect(await Promise.all(ends)).toEqual([
      { kind: 'timeout', seconds: 0.2 },
      { kind: 'undecided', reason: 'no memory' },
    ]);
  });

  test('a benchmarked program that exits with an error counts as failed, with the error line', async () => {
    const { end } = await runContestant(
      commandThatPrints([LOADED_EVENT], 'throw new TypeError("no such thing")'),
      LIMITS,
    );
    expect(end).toEqual({ kind: 'failed', message: 'ended with 1: TypeError: no such thing' });
  });

  test('a benchmarked program that does not exist counts as failed', async () => {
    expect((await runContestant(['/no/such/program'], LIMITS)).end.kind).toBe('failed');
  });
});
