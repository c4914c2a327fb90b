/**
 * Notices a runner that a script has started, and that has failed before it printed anything that identifies it. It has
 * not reached its last test, so a known finding for its end must not pass the run.
 */
import { z } from 'zod';
import { tryParseJson } from '../../../history/json.ts';
import { hasSetting } from './formats/command-line.ts';
import { CONFIGURATION_FILES } from './formats/vitest.ts';
import type { TestRunner } from './runner.ts';
import { runnerOf } from './runners.ts';
import type { Sources } from './sources.ts';

const programsSchema = z.array(z.object({ name: z.string(), hasExited: z.boolean() }));
const FILES_WITH_REPORTERS = [
  'package.json',
  ...CONFIGURATION_FILES,
  ...['js', 'cjs', 'mjs', 'ts', 'json'].map((extension) => `jest.config.${extension}`),
];

/** `listed` is the tracer's list of the programs that did not succeed, and `seen` has the runners that the output shows. */
export function hasSilentRunner(
  listed: string | undefined,
  seen: ReadonlySet<TestRunner>,
  sources: Sources,
): boolean {
  const programs = programsSchema.safeParse(tryParseJson(listed ?? '')).data ?? [];
  return programs.some(({ name, hasExited }) => {
    const runner = runnerOf(['python', '-m', name]);
    if (runner === undefined || seen.has(runner)) return false;
    // A runner that has exited may also have reported all of its tests in a format that is not read.
    const mayUseOtherFormat = (): boolean =>
      runner.mayPrintNoTotals?.(sources.argv) === true ||
      hasSetting(/reporter/, sources.argv, FILES_WITH_REPORTERS);
    return (
      !hasExited ||
      sources.ask(`${runner.name} may use another format`, () => String(mayUseOtherFormat())) === 'false'
    );
  });
}
