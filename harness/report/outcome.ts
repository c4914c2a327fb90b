/** Input of the multi-run reporters, with one entry per requested run. */
import { stripVTControlCharacters } from 'node:util';
import type { CheckResult } from '../../checkers/types.ts';
import type { Explanation } from '../explain/index.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { repeatsProof } from './proofs.ts';
import { proofLines } from './terminal/verdict.ts';

export interface ReportedRun {
  /** Path of the plan file, as the user gave it. */
  readonly file: string;
  readonly plan: string;
  readonly seed: number;
  /** Zero-based repetition number of the plan. */
  readonly round: number;
  readonly wasRun: boolean;
  /** The duration of the run, in seconds of wall time. */
  readonly seconds: number;
  readonly folder: string | undefined;
  readonly verdict: RunVerdict | undefined;
  /** Why there is no verdict: a harness failure, or the run was skipped. */
  readonly failure: string | undefined;
}

/**
 * Status of a run. Only `met` counts as passed. Two statuses count as neither passed nor failed: `allowed`, an unknown
 * verdict that the plan accepts, and `left out`, a repetition skipped for lack of time.
 */
export type Standing = 'met' | 'allowed' | 'violated' | 'unknown' | 'failed' | 'not run' | 'left out';

export function standingOf({ verdict, wasRun, round }: ReportedRun): Standing {
  if (!wasRun) return round === 0 ? 'not run' : 'left out';
  if (verdict === undefined) return 'failed';
  if (verdict.met) return verdict.verdict === 'unknown' ? 'allowed' : 'met';
  return verdict.verdict === 'unknown' ? 'unknown' : 'violated';
}

export function isRed(standing: Standing): boolean {
  return standing !== 'met' && standing !== 'allowed' && standing !== 'left out';
}

/** Returns a one-line result, such as `invalid, expected valid: stale read`. */
export function headlineOf(run: ReportedRun): string {
  const { verdict, failure } = run;
  if (verdict === undefined) return failure ?? 'no verdict';
  const allowed = standingOf(run) === 'allowed' ? ', which the plan allows' : '';
  const said = `${verdict.verdict}, expected ${verdict.expect}${allowed}`;
  const pattern = (verdict.explanation as Explanation | null)?.pattern;
  return pattern === undefined ? said : `${said}: ${pattern}`;
}

/** Self-contained description of a failure. */
export interface FailureSummary {
  /** Summaries of the checks that did not pass, and the explanation of the violation. */
  readonly reasons: readonly string[];
  /** The operations that prove the violation, as a plain-text table. */
  readonly proof: readonly string[];
  /** Commands that reproduce the run. */
  readonly commands: readonly string[];
  readonly folder: string | undefined;
}

export function storyOf({ verdict, failure, folder }: ReportedRun): FailureSummary {
  if (verdict === undefined) return { reasons: failure?.split('\n') ?? [], proof: [], commands: [], folder };
  const against = (verdict.checks as readonly CheckResult[]).filter((check) => check.verdict !== 'valid');
  const { explanation } = verdict;
  return {
    reasons: [
      ...against.map(({ checker, summary }) => `${checker}: ${summary}`),
      ...(explanation == null || repeatsProof(explanation, against) ? [] : explanation.sentences),
    ],
    proof: proofLines(against).map(stripVTControlCharacters),
    commands: verdict.reproduce,
    folder,
  };
}

/** Formats the failure description as lines of plain text. */
export function storyLines(run: ReportedRun): readonly string[] {
  const { reasons, proof, commands, folder } = storyOf(run);
  return [
    ...reasons,
    ...(proof.length > 0 ? ['', ...proof, ''] : []),
    ...commands.map((command) => `to reproduce: ${command}`),
    ...(folder === undefined ? [] : [`everything: ${folder}`]),
  ];
}
