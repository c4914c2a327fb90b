/** What `replay` says when the program is not the one that was recorded. */
import { relative } from 'node:path';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { ChangedInput } from '../../store/inputs.ts';
import { isWithin } from '../../store/project.ts';
import type { Observation } from '../../diagnose/why/subject.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';

const MAX_SHOWN_CHANGES = 8;
const SUGGESTED_RUNS = 20;

export interface ReplayComparison {
  readonly changed: readonly ChangedInput[];
  /** The recording's first finding, and whether the replay has it. */
  readonly finding: { readonly signature: string; readonly outcome: Observation['outcome'] } | null;
}

export function buildReplayComparison(
  changedInputs: readonly ChangedInput[],
  [finding]: readonly Finding[],
  outcomeOf: (finding: Finding) => Observation['outcome'],
): ReplayComparison {
  return {
    changed: changedInputs,
    finding: finding ? { signature: signatureOf(finding), outcome: outcomeOf(finding) } : null,
  };
}

export function changedInputLines(changedInputs: readonly ChangedInput[]): readonly string[] {
  if (changedInputs.length === 0) return [];
  const lines = changedInputs.slice(0, MAX_SHOWN_CHANGES).map(({ path, kind, recorded, now }) => {
    const displayPath = isWithin(path, process.cwd()) ? relative(process.cwd(), path) : path;
    return printableLine(
      `  ${kind} ${displayPath}: sha256 ${recorded.slice(0, 12)}, now ${now.slice(0, 12)}`,
    );
  });
  const omissionLines =
    changedInputs.length > MAX_SHOWN_CHANGES
      ? [`  and ${formatWithCommas(changedInputs.length - MAX_SHOWN_CHANGES)} more`]
      : [];
  return ['These inputs have changed since the recording:', ...lines, ...omissionLines];
}

/** For a replay that is not identical. `changedInputs` are the changes that were shown before it. */
export function comparisonResultLines(
  { changed, finding }: ReplayComparison,
  changedInputs: readonly ChangedInput[],
  command: readonly string[],
): readonly string[] {
  const furtherLines = changedInputLines(
    changed.filter(({ path }) => !changedInputs.some((input) => input.path === path)),
  );
  const cause = changed.length === 0 ? [] : ['The program has changed, so this is not the recorded run.'];
  if (finding === null) return [...furtherLines, ...cause];
  const signature = printableLine(finding.signature);
  const nearby = `faultline replay ${command.map(shellWord).join(' ')} --nearby ${SUGGESTED_RUNS}`;
  const outcome = {
    failed: [`The finding is still there: ${signature}`],
    passed: [
      `The finding is gone in this run: ${signature}`,
      `One passing schedule proves little. To try nearby seeds: ${nearby}`,
    ],
    undecided: [
      `This run was unknown or had another finding, so it does not show whether this one is gone: ${signature}`,
      `To try nearby seeds: ${nearby}`,
    ],
  }[finding.outcome];
  return [...furtherLines, ...cause, ...outcome];
}
