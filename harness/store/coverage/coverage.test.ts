/** Code coverage from the tracer to the report, on programs that are compiled here. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  enableTracerReuse,
  readCoverage,
  type CoverageOptions,
  type RunCoverage,
} from '../../../tracer/index.ts';
import { buildFixtures, isInstalled } from '../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { trace } from '../../../tracer/client/testing/trace.ts';
import { COVERAGE_FILE_NAMES, saveCodeCoverage, saveMergedCodeCoverage } from './code-files.ts';
import type { CodeReport } from './code-report.ts';
import { MAX_SEEDS_PER_FUNCTION, ReachedCode } from './reached-code.ts';

const canRun = (await lockstepAvailability()).available && isInstalled('cc');

async function runWithCoverage(
  cwd: string,
  argv: readonly string[],
  coverage: CoverageOptions,
): Promise<RunCoverage> {
  return readCoverage((await trace(argv, { cwd, coverage })).folder)!;
}

async function reportOf(cwd: string, argv: readonly string[], folder = 'report'): Promise<CodeReport> {
  const reachedCode = new ReachedCode();
  reachedCode.add(await runWithCoverage(cwd, argv, reachedCode.nextCoverageOptions()));
  return saveCodeCoverage(reachedCode, () => join(cwd, folder))!;
}

/** Returns the comments of the lines of `paths.c` that have run. */
function marksOf(cwd: string, { folder }: CodeReport): string[] {
  const source = readFileSync(join(cwd, 'paths.c'), 'utf8').split('\n');
  const lines = readFileSync(join(folder, COVERAGE_FILE_NAMES.lcov), 'utf8').matchAll(/^DA:(\d+),1$/gm);
  return [...lines].flatMap(([, line]) => /; \/\/ (\w+)$/.exec(source[Number(line) - 1]!)?.[1] ?? []).sort();
}

test("a campaign's code coverage stops recording a basic block after its first hit, and a function after many seeds enter it", () => {
  const reachedCode = new ReachedCode();
  const functions = [{ address: 10, time: 0, isOwn: true }];
  const run = [{ id: 'a', path: '/a', blocks: [30, 10, 20], times: [0, 0, 0], functions }];
  expect([reachedCode.add(run), reachedCode.add(run)]).toEqual([3, 0]);
  expect(reachedCode.nextCoverageOptions().skipped).toEqual({ a: [20, 30] });
  for (let seed = 0; seed < MAX_SEEDS_PER_FUNCTION; seed++) reachedCode.add(run);
  expect([
    reachedCode.countSeedsEnteringFunction('a', 10),
    reachedCode.nextCoverageOptions().skipped,
  ]).toEqual([MAX_SEEDS_PER_FUNCTION, { a: [10, 20, 30] }]);
});

describe.runIf(canRun)('coverage', { tags: ['deep'] }, () => {
  test('coverage lists the functions of all processes with the time of their first entry, except those of the shell', async () => {
    const cwd = await buildFixtures('cc -O2 -o paths paths.c');
    const entered = async (from?: number): Promise<unknown> => {
      const run = await runWithCoverage(cwd, ['sh', '-c', './paths fork sleep sleep'], {
        level: 'functions',
        from,
      });
      const functions = run.flatMap((binary) => binary.functions).filter(({ isOwn }) => isOwn);
      return functions.flatMap(({ name, time }) =>
        name === undefined ? [] : `${name} ${Math.round(time / 1000)}`,
      );
    };
    expect(await entered()).toEqual(['main 0', 'in_child 0', 'after_sleep 2']);
    expect(await entered(3000)).toEqual(['after_sleep 4']);
  });

  test("a run's code coverage records only the basic blocks that earlier runs have not reached", async () => {
    const cwd = await buildFixtures('cc -O2 -s -o paths paths.c');
    const reachedCode = new ReachedCode();
    const gains: (readonly [recorded: number, gained: number])[] = [];
    for (const argument of ['help', 'help', 'index']) {
      const run = await runWithCoverage(cwd, ['./paths', argument], reachedCode.nextCoverageOptions());
      gains.push([run[0]!.blocks.length - run[0]!.functions.length, reachedCode.add(run)]);
    }
    const [, repeated, [recorded, gained] = [0, 0]] = gains;
    expect([repeated, recorded]).toEqual([[0, 0], gained]);
    expect(gained).toBeGreaterThan(0);
  });

  test.each(['-O0 -g', '-O2 -g', '-O2 -gdwarf-4 -gz'])(
    'coverage marks exactly the lines that ran, and counts an inlined function as entered, with %s',
    async (flags) => {
      const cwd = await buildFixtures(`cc ${flags} -o paths paths.c`);
      const report = await reportOf(cwd, ['./paths', 'greet', 'fork', 'index']);
      expect(marksOf(cwd, report)).toEqual(['fork', 'fork', 'greet', 'greet', 'index']);
      expect(report.packages.flatMap(({ neverEntered }) => neverEntered)).toEqual(['after_sleep']);
    },
  );

  test("the merged coverage of shards is their union, and is omitted if one shard's file is missing", async () => {
    const cwd = await buildFixtures('cc -O2 -g -o paths paths.c');
    const shards = [
      await reportOf(cwd, ['./paths', 'sleep'], '1'),
      await reportOf(cwd, ['./paths', 'join'], '2'),
    ];
    const merged = saveMergedCodeCoverage(shards, () => join(cwd, 'merged'))!;
    expect(marksOf(cwd, merged)).toEqual(['join', 'sleep', 'sleep']);
    rmSync(join(shards[0]!.folder, COVERAGE_FILE_NAMES.blocks));
    expect(saveMergedCodeCoverage(shards, () => join(cwd, 'partial'))).toBeUndefined();
  });

  test('recording coverage does not change the execution hash of a run with holds and signals', async () => {
    const cwd = await buildFixtures('cc -O2 -pthread -o correct correct.c');
    const close = enableTracerReuse();
    try {
      for (let seed = 1; seed <= 6; seed++) {
        const run = (coverage?: CoverageOptions) =>
          trace(['./correct', 'signals'], { cwd, seed, holds: {}, coverage });
        expect((await run({ level: 'blocks' })).hash).toBe((await run()).hash);
      }
    } finally {
      await close();
    }
  });

  test.runIf(isInstalled('go'))(
    "the coverage of a stripped Go program has its own packages and lines, but not the runtime's",
    async () => {
      const cwd = join(await buildFixtures('cd go && go test -c -ldflags=-s ./ticket'), 'go');
      const report = await reportOf(cwd, ['./ticket.test', '-test.run', 'NoSuchTest']);
      expect(report.packages.map(({ name }) => name).sort()).toEqual(['example.com/tickets/ticket', 'main']);
      expect(report.packages.flatMap(({ neverEntered }) => neverEntered)).toContain('ticket.TestLastTicket');
      expect(readFileSync(join(report.folder, COVERAGE_FILE_NAMES.lcov), 'utf8')).toMatch(
        /ticket_test\.go\n[^]*^DA:16,0$/m,
      );
    },
  );

  test.runIf(isInstalled('go'))(
    'a line of Go whose arguments were only loaded early does not count as run',
    async () => {
      const cwd = await buildFixtures('go build -o reload reload.go');
      const lcov = readFileSync(
        join((await reportOf(cwd, ['./reload'])).folder, COVERAGE_FILE_NAMES.lcov),
        'utf8',
      );
      expect(lcov.match(/^DA:(?:1[679]|20),.*/gm)).toEqual(['DA:16,1', 'DA:17,1', 'DA:19,1', 'DA:20,0']);
    },
  );
});
