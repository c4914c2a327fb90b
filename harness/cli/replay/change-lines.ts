/** What `replay` says when the program is not the one that was recorded. */
import { relative } from 'node:path';
import { signatureOf, type Finding } from '../../findings/finding.ts';
import type { ChangedInput } from '../../store/inputs.ts';
import { isWithin } from '../../store/project.ts';
import type { Observation } from '../../why/subject.ts';
import { printableLine } from '../../words/printable.ts';
import { shellWord } from '../../words/shell-words.ts';
import { count } from '../../words/text.ts';

const MAX_SHOWN_CHANGES = 8;
const SUGGESTED_RUNS = 20;

export interface ReplayComparison {
  readonly changed: readonly ChangedInput[];
  /** The recording's first finding, and whether the replay has it. */
  readonly finding: { readonly signature: string; readonly outcome: Observation['outcome'] } | null;
}

export function comparisonOf(
  changed: readonly ChangedInput[],
  [finding]: readonly Finding[],
  outcomeOf: (finding: Finding) => Observation['outcome'],
): ReplayComparison {
  return {
    changed,
    finding: finding ? { signature: signatureOf(finding), outcome: outcomeOf(finding) } : null,
  };
}

export function changedLines(changed: readonly ChangedInput[]): readonly string[] {
  if (changed.length === 0) return [];
  const lines = changed.slice(0, MAX_SHOWN_CHANGES).map(({ path, kind, recorded, now }) => {
    const shown = isWithin(path, process.cwd()) ? relative(process.cwd(), path) : path;
    return printableLine(`  ${kind} ${shown}: sha256 ${recorded.slice(0, 12)}, now ${now.slice(0, 12)}`);
  });
  const more =
    changed.length > MAX_SHOWN_CHANGES ? [`  and ${count(changed.length - MAX_SHOWN_CHANGES)} more`] : [];
  return ['These inputs have changed since the recording:', ...lines, ...more];
}

/** For a replay that is not identical. `known` are the changes that were shown before it. */
export function comparisonResultLines(
  { changed, finding }: ReplayComparison,
  known: readonly ChangedInput[],
  command: readonly string[],
): readonly string[] {
  const further = changedLines(changed.filter(({ path }) => !known.some((input) => input.path === path)));
  const cause = changed.length === 0 ? [] : ['The program has changed, so this is not the recorded run.'];
  if (finding === null) return [...further, ...cause];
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
  return [...further, ...cause, ...outcome];
}
