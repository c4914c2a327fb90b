/** `faultline go-test PACKAGE`: runs a Go package's tests with many seeds, in virtual time. */
import { Command } from 'commander';
import { availableParallelism } from 'node:os';
import { addSeedOptions, type SeedDefaults } from '../../options/seed-options.ts';
import type { GoTestOptions } from './go-test.ts';

const DEFAULT_SEEDS = 100;
/**
 * Default option values. The timeout exceeds the two minutes that MIT 6.5840 allows a test, because the course checks
 * that limit only when a test ends.
 */
const DEFAULTS: SeedDefaults = { jobs: availableParallelism(), timeout: 180_000, limit: 5000 };

export function goTestCommand(): Command {
  const command = new Command('go-test')
    .description("run a Go package's tests, such as an MIT 6.5840 lab's, with many seeds in virtual time")
    .argument('[package]', 'directory of the package', '.')
    .option('--run <pattern>', 'run only the tests that match this regular expression, as in "go test -run"');
  return addSeedOptions(command, DEFAULTS, {
    seed: "first seed; without --seeds or --for, run only this seed and print the tests' output",
    seeds: `number of seeds per test; without --for, defaults to ${DEFAULT_SEEDS}, or 1 with --seed`,
    jobs: 'number of tests to run at a time',
    timeout: 'virtual time limit per test',
    limit: 'CPU time for which a goroutine may run without blocking',
    holds: 'run the tests natively, and hold threads at instructions that the seed picks; needs Linux',
  })
    .addHelpText(
      'after',
      `
Compiles the tests unchanged to WebAssembly and runs each test once per seed. The seed determines random
numbers and the order of goroutines, so a failure repeats exactly, even after you add prints. Requires Go 1.22
or later. Goroutines switch only where they block, unless you pass --holds; also run "go test -race".

Examples:
  faultline go-test src/raft --seeds 20
  faultline go-test ./cache --holds                                       # find races between threads
  faultline go-test src/raft1 --run 3C --seeds 1000
  faultline go-test src/raft1 --run TestFigure8Unreliable3C --seed 417    # repeat one seed
  faultline go-test src/raft --for 1h --from results                      # continue last night's seeds
  faultline go-test src/raft --known known.yaml --reporter junit=junit.xml

Exit codes: 0 no finding, or only known ones; 1 a new finding; 2 every test was skipped or left out of the
build, or too many runs were unknown; 130 interrupted; 254 invalid arguments or the package does not
compile; 255 internal error.`,
    )
    .action(async (path: string, options: GoTestOptions) => {
      const { goTest } = await import('./go-test.ts');
      process.exitCode = await goTest(path, options, { ...DEFAULTS, seeds: DEFAULT_SEEDS });
    });
}
