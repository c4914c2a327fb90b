/** Implements `faultline go-test`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import { splitPattern, type GoEngine } from '../../go-test/engine.ts';
import { openPackage } from '../../go-test/go-package.ts';
import { KeptFailures, type Recurrence } from '../../go-test/kept-failures.ts';
import { openEngine } from '../../go-test/open-engine.ts';
import { FailureGroups } from '../../go-test/failure-groups.ts';
import { GoTestError } from '../../go-test/toolchain.ts';
import type { TestCase } from '../../seeds/engine.ts';
import { plural } from '../../words/text.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interruption.ts';
import { besideJson, stderr, stdout } from '../output.ts';
import { runCampaign } from '../shared/seed-campaign.ts';
import { repeatCommand, type SeedDefaults, type SeedOptions } from '../shared/seed-options.ts';
import { failureText, summaryLines, type Summary } from './summary.ts';

export interface GoTestOptions extends SeedOptions {
  readonly run?: string;
  readonly seeds: number;
  /** Whether to print the output of every test. */
  readonly showsOutput: boolean;
}

export async function goTest(
  path: string,
  options: GoTestOptions,
  defaults: SeedDefaults,
): Promise<ExitCode> {
  const output = besideJson(options.json);
  const scratch = mkdtempSync(join(tmpdir(), 'faultline-go-test-'));
  const interrupt = interruption((line) => stderr.line(line));
  let engine: GoEngine | undefined;
  try {
    const goPackage = await openPackage(path, scratch, interrupt.signal);
    output.line(`compiling ${path} with ${goPackage.toolchain.version}`);
    const { run: pattern = '', jobs } = options;
    engine = await openEngine(goPackage, { pattern, jobs, settings: options, scratch }, output.line);
    if (engine.tests.length === 0)
      throw new GoTestError(
        pattern === '' ? `${path} has no tests` : `no test in ${path} matches ${pattern}`,
      );
    const name = relative(goPackage.root, goPackage.folder) || basename(goPackage.folder);
    const kept = new KeptFailures(join(options.out, 'go-test', name), engine.build);
    const repeat = ({ test, seed }: TestCase): string =>
      repeatCommand(
        ['go-test', path, '--run', `^${test}$${splitPattern(pattern)[1]}`],
        seed,
        options,
        defaults,
      );
    const summary = { package: path, ...(await runAll(engine, kept, repeat, options, interrupt.signal)) };
    output.lines(summaryLines(summary));
    if (options.json === true) stdout.json(summary);
    return summary.failed > 0 ? EXIT.violated : summary.interrupted ? EXIT.interrupted : EXIT.met;
  } catch (error) {
    if (interrupt.signal.aborted) return EXIT.interrupted;
    if (!(error instanceof GoTestError)) throw error;
    stderr.block(`faultline: ${error.message}`);
    return EXIT.usage;
  } finally {
    await engine?.close();
    interrupt.dispose();
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function runAll(
  engine: GoEngine,
  kept: KeptFailures,
  repeat: (testCase: TestCase) => string,
  options: GoTestOptions,
  signal: AbortSignal,
): Promise<Omit<Summary, 'package'>> {
  const { seed: firstSeed = 1, seeds, jobs } = options;
  const output = besideJson(options.json);
  const groups = new FailureGroups();
  const earlierFailures: (TestCase & { now: Recurrence })[] = [];
  output.line(
    `running ${plural(engine.tests.length, 'test')} with ${plural(seeds, 'seed')}, ${jobs} at a time`,
  );
  const campaign = await runCampaign(engine, options, {
    unit: 'run',
    signal,
    onRun(run, _counts, print) {
      const newFailure = groups.add(run);
      const { test, seed } = run;
      const now = kept.recurrence(run);
      if (now !== undefined) earlierFailures.push({ test, seed, now });
      if (run.status !== 'passed') kept.keep(run);
      if (options.showsOutput) print(run.output);
      else if (newFailure !== undefined) print(`seed ${seed} fails ${test}: ${failureText(newFailure)}`);
    },
  });

  const { runs, failed, omitted, interrupted, virtualMs, elapsedMs } = campaign;
  const failures = groups.sorted.map((group) => {
    const first = { test: group.test, seed: group.seeds[0]! };
    return { ...group, output: kept.outputFile(first), repeat: repeat(first) };
  });
  return {
    engine: engine.name,
    tests: engine.tests,
    firstSeed,
    seeds,
    runs,
    failed,
    skipped: omitted,
    interrupted,
    virtualMs: Math.round(virtualMs),
    elapsedMs,
    failures,
    earlierFailures,
  };
}
