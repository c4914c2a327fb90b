/** Holds in the tracer, on programs that are compiled here. */
import { describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../../harness/hosts/programs/lockstep/support.ts';
import { enableTracerReuse } from '../../index.ts';
import { trace } from '../testing/trace.ts';
import { holdText } from './hold-text.ts';
import { readHolds } from './hold.ts';
import { buildFixtures, isInstalled } from './testing/compile.ts';

const canRun = (await lockstepAvailability()).available && isInstalled('cc');
const SEEDS = Array.from({ length: 25 }, (_, index) => index + 1);
const CLEAN_EXIT = { kind: 'exited', code: 0 };

function withWarmTracer(work: () => Promise<void>): Promise<void> {
  const close = enableTracerReuse();
  return work().finally(close);
}

describe.runIf(canRun)('holds', { tags: ['deep'] }, () => {
  test.each([
    ['threads', 'cc -O2 -s -pthread -o workers workers.c counter.c'],
    ['threads', 'cc -O2 -s -static -pthread -o workers workers.c counter.c 2>&1'],
    ['forks', 'cc -O2 -s -no-pie -pthread -o workers workers.c counter.c'],
    ['clones', 'cc -O2 -pthread -o workers workers.c counter.c'],
    ['programs', 'cc -O0 -pthread -o workers workers.c counter.c'],
    [
      'dlopen',
      'cc -O2 -s -pthread -o workers workers.c -ldl && cc -O2 -s -shared -fPIC -o libcounter.so counter.c',
    ],
  ])(
    'holds expose a lost update between %s, and the recorded delays reproduce the run (%s)',
    (mode, command) =>
      withWarmTracer(async () => {
        const cwd = await buildFixtures(command);
        const run = (seed: number, holds?: object) => trace(['./workers', mode], { cwd, seed, holds });
        for (let seed = 1; ; seed++) {
          expect(seed, 'a seed fails').toBeLessThan(200);
          const runWithHolds = await run(seed, {});
          if (runWithHolds.output === '') continue;
          const list = readHolds(runWithHolds.folder)!.held.map(({ hold }) => hold);
          expect(runWithHolds.output).toMatch(/^error: the counter is \d\n$/);
          expect((await run(seed, { list })).hash).toBe(runWithHolds.hash);
          expect((await run(seed)).end).toEqual(CLEAN_EXIT);
          return;
        }
      }),
  );

  test('a spurious wakeup fails a wait under `if` but not one in a loop, repeats, and is named by its line', () =>
    withWarmTracer(async () => {
      const cwd = await buildFixtures(
        ...['if', 'while'].map((check) => `cc -g -pthread -DCHECK=${check} -o ${check} wakeup.c`),
      );
      for (let seed = 1; ; seed++) {
        expect(seed, 'a seed fails').toBeLessThan(200);
        expect((await trace(['./while'], { cwd, seed, holds: {} })).end).toEqual(CLEAN_EXIT);
        const run = await trace(['./if'], { cwd, seed, holds: {} });
        if (run.end.kind === 'exited' && run.end.code === 0) continue;
        const list = readHolds(run.folder)!.held.map(({ hold }) => hold);
        const again = await trace(['./if'], { cwd, seed, holds: { list, locates: true } });
        expect(again.hash).toBe(run.hash);
        expect(readHolds(again.folder)!.held.map(holdText).join()).toContain(
          'woke up spuriously from a wait on a condition variable in main (wakeup.c:22)',
        );
        return;
      }
    }));

  test("holds in the C library of a static program are named by the program's lines, from a separate debug file", () =>
    withWarmTracer(async () => {
      const cwd = await buildFixtures(
        'cc -g -O2 -static -pthread -o correct correct.c',
        'objcopy --only-keep-debug correct correct.debug && objcopy -g --add-gnu-debuglink=correct.debug correct',
      );
      const holds = { only: ['*pthread_mutex_*lock*'], locates: true };
      const files = new Set<string | undefined>();
      for (const seed of SEEDS.slice(0, 6))
        for (const { hold, location } of readHolds(
          (await trace(['./correct', 'mutex'], { cwd, seed, holds })).folder,
        )!.held)
          if (typeof hold.at === 'number') files.add(location?.file);
      expect([...files]).toEqual([expect.stringMatching(/correct\.c$/)]);
    }));

  test.each(['mutex', 'spin-lock', 'timeout', 'signals'])(
    'holds do not make the correct program "%s" fail, are reproducible, and stay within their limits',
    (name) =>
      withWarmTracer(async () => {
        const cwd = await buildFixtures('cc -O2 -pthread -o correct correct.c');
        let count = 0;
        for (const seed of name === 'spin-lock' ? SEEDS.slice(0, 8) : SEEDS) {
          const runWithHolds = await trace(['./correct', name], { cwd, seed, holds: {} });
          const list = readHolds(runWithHolds.folder)!.held.map(({ hold }) => hold);
          const listed = await trace(['./correct', name], { cwd, seed, holds: { list } });
          expect([seed, runWithHolds.end, listed.hash], runWithHolds.output).toEqual([
            seed,
            CLEAN_EXIT,
            runWithHolds.hash,
          ]);
          expect(list.length).toBeLessThanOrEqual(400);
          expect(runWithHolds.virtualMs).toBeLessThan(550);
          count += list.length;
        }
        expect(count).toBeGreaterThan(10);
      }),
  );

  test('breakpoints do not change a run in which no thread is delayed', () =>
    withWarmTracer(async () => {
      const cwd = await buildFixtures('cc -O2 -pthread -o correct correct.c');
      for (const seed of SEEDS.slice(0, 10)) {
        const dry = await trace(['./correct', 'signals'], { cwd, seed, holds: { isDry: true } });
        expect(dry.hash).toBe((await trace(['./correct', 'signals'], { cwd, seed })).hash);
      }
    }));
});
