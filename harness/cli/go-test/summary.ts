/** The result of `faultline go-test`, as JSON and as text. */
import chalk from 'chalk';
import type { GoEngine } from '../../go-test/engine.ts';
import type { Failure } from '../../go-test/failure.ts';
import type { Recurrence } from '../../go-test/kept-failures.ts';
import type { FailureGroup } from '../../go-test/failure-groups.ts';
import type { TestCase } from '../../seeds/engine.ts';
import { count, plural } from '../../words/text.ts';
import { roughDuration } from '../shared/seed-campaign.ts';

export interface Summary {
  readonly package: string;
  readonly engine: GoEngine['name'];
  readonly tests: readonly string[];
  readonly firstSeed: number;
  readonly seeds: number;
  readonly runs: number;
  readonly failed: number;
  readonly skipped: number;
  readonly interrupted: boolean;
  readonly virtualMs: number;
  readonly elapsedMs: number;
  /** `output` and `repeat` are the file and the command for the group's first seed. */
  readonly failures: readonly (FailureGroup & { readonly output: string; readonly repeat: string })[];
  /** The tests and seeds that failed before the Go code last changed, and whether each still fails. */
  readonly earlierFailures: readonly (TestCase & { readonly now: Recurrence })[];
}

const SHOWN_SEEDS = 8;

const RECURRENCES: { readonly [kind in Recurrence]: string } = {
  'same schedule': 'still fails, with the same message and the same schedule',
  'same message': 'still fails with the same message',
  'other message': 'still fails, but with a different message',
  passes: 'no longer fails. The change may only have altered the schedule, so confirm a fix with many seeds',
};

export function summaryLines(summary: Summary): readonly string[] {
  const { runs, failed, skipped, interrupted, virtualMs, elapsedMs } = summary;
  const time = `${roughDuration(virtualMs)} of virtual time in ${roughDuration(elapsedMs)}`;
  const verdict =
    failed > 0
      ? `${chalk.bold.red('FAILED')}  ${count(failed)} of ${plural(runs, 'run')}`
      : `${interrupted ? chalk.bold.yellow('INTERRUPTED') : chalk.bold.green('PASSED')}  ${plural(runs, 'run')}`;
  return [
    '',
    ...summary.failures.flatMap(groupLines),
    ...recurrenceLines(summary),
    ...(skipped > 0
      ? [`Skipped ${plural(skipped, 'run')} of tests in which a goroutine never blocked.`]
      : []),
    `${verdict}, ${time}`,
    ...(failed === 0 && !interrupted ? ['Data races are not detected; also run "go test -race".'] : []),
  ];
}

export function failureText({ message, place }: Failure): string {
  return place === undefined ? message : `${place}: ${message}`;
}

function groupLines(group: Summary['failures'][number]): readonly string[] {
  const { test, seeds, output, repeat } = group;
  const listed = [...seeds.slice(0, SHOWN_SEEDS), ...(seeds.length > SHOWN_SEEDS ? ['…'] : [])].join(', ');
  return [
    `${chalk.red('✗')} ${chalk.bold(test)} failed with ${plural(seeds.length, 'seed')}: ${listed}`,
    `    ${failureText(group)}`,
    `    output: ${output}`,
    `    repeat: ${repeat}`,
    '',
  ];
}

function recurrenceLines({ earlierFailures, seeds }: Summary): readonly string[] {
  if (earlierFailures.length === 0) return [];
  if (seeds === 1) {
    return earlierFailures.map(
      ({ test, seed, now }) =>
        `The code has changed since seed ${seed} failed ${test}. The seed ${RECURRENCES[now]}.`,
    );
  }
  const still = earlierFailures.filter(({ now }) => now !== 'passes').length;
  return [
    `Still failing: ${count(still)} of the ${plural(earlierFailures.length, 'run')} that failed before the code changed.`,
  ];
}
