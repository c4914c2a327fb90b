/** The input of the JUnit and GitHub reporters. A test case is a run, a finding, or a campaign as a whole. */
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';

/**
 * Only `met` counts as passed. Two statuses count as neither passed nor failed: `allowed`, for a known finding or an
 * unknown verdict that the plan accepts, and `left out`, for a repetition that was skipped, as for lack of time.
 */
export type RunStatus = 'met' | 'allowed' | 'violated' | 'unknown' | 'failed' | 'not run' | 'left out';

/** Self-contained description of a failure. */
export interface FailureSummary {
  /** Summaries of the checks that did not pass, and the explanation of the violation. */
  readonly reasons: readonly string[];
  /** The operations or the output that prove the violation, as plain text. */
  readonly proof: readonly string[];
  /** Commands that reproduce the failure. */
  readonly commands: readonly string[];
  readonly folder: string | undefined;
}

export interface TestCase {
  /** The plan file, package or command that was tested, as the user gave it. Cases with one `file` form a suite. */
  readonly file: string;
  /** Where an annotation belongs, if not at `file`. Null if there is no such file, as for a command. */
  readonly source?: { readonly file: string; readonly line: number } | null;
  readonly suite: string;
  readonly name: string;
  readonly status: RunStatus;
  /** A one-line result. */
  readonly headline: string;
  readonly caveats?: readonly string[];
  readonly failure: FailureSummary;
  /** Wall time. */
  readonly seconds: number;
  readonly seed?: number | undefined;
  readonly ops?: number | undefined;
}

export const NO_FAILURE: FailureSummary = { reasons: [], proof: [], commands: [], folder: undefined };

export function isFailingStatus(runStatus: RunStatus): boolean {
  return runStatus !== 'met' && runStatus !== 'allowed' && runStatus !== 'left out';
}

/** Returns the test case of a finding. It is named by its signature, so that a CI server can track it across runs. */
export function testCaseForFinding(
  finding: Finding,
  {
    isKnown,
    failure,
    ...place
  }: Pick<TestCase, 'file' | 'suite' | 'seed'> & {
    readonly isKnown: boolean;
    readonly failure: FailureSummary;
  },
): TestCase {
  return {
    ...place,
    name: signatureOf(finding),
    status: isKnown ? 'allowed' : 'violated',
    headline: `${isKnown ? 'known: ' : ''}${finding.checker}: ${finding.summary}`,
    failure,
    seconds: 0,
  };
}

/** Returns the test case of a command that has no result. */
export function testCaseForError(command: string, headline: string): TestCase {
  const name = `faultline ${command}`;
  return {
    file: name,
    source: null,
    suite: name,
    name,
    status: 'failed',
    headline,
    failure: { ...NO_FAILURE, reasons: [headline] },
    seconds: 0,
  };
}

export function failureLines({ reasons, proof, commands, folder }: FailureSummary): readonly string[] {
  return [
    ...reasons,
    ...(proof.length > 0 ? ['', ...proof, ''] : []),
    ...commands.map((command) => `to run again: ${command}`),
    ...(folder === undefined ? [] : [`everything: ${folder}`]),
  ];
}
