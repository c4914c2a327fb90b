/** The failed assertions that a program reported through an Antithesis SDK. */
import { detailsOf } from '../../../checkers/details.ts';
import { AssertionsChecker } from '../../../checkers/run/assertions.ts';
import { anomalyKindFromOutput } from '../../../checkers/run/crashes/log-template.ts';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ASSERTIONS_FILE } from '../../../tracer/index.ts';
import { readLogLines } from '../../judge/logs.ts';
import type { SeedFinding } from './engine.ts';

/** `lines` is the SDK's output. */
export function assertionFindings(lines: Iterable<string>): readonly SeedFinding[] {
  const check = new AssertionsChecker([{ node: '', file: ASSERTIONS_FILE, lines }]).finish();
  return detailsOf([check], 'assertions')!.failed.map(({ message, location }) => ({
    checker: 'assertions',
    kind: anomalyKindFromOutput(`an assertion failed: ${message}`),
    summary: `an assertion failed: ${message}`,
    ...(location !== null && { place: location }),
  }));
}

/** `folder` is that of a run under the tracer. */
export function readAssertionFindings(folder: string): readonly SeedFinding[] {
  const file = join(folder, ASSERTIONS_FILE);
  return existsSync(file) ? assertionFindings(readLogLines(folder, file)) : [];
}
