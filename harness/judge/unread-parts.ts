/** Withholds a verdict that a part of the file, which was not read, could overturn. */
import type { Model } from 'porcupine-ts';
import { detailsOf } from '../../checkers/details.ts';
import { isRealTime } from '../../checkers/transactions/levels.ts';
import { isUserModel } from '../../checkers/user-model/user-model.ts';
import type { FileFacts } from '../../history/formats/facts.ts';
import { shellWord } from '../../history/shell-word.ts';
import { joinWithAnd } from '../../history/wording.ts';
import type { JudgeResult } from './options.ts';
import { asUndecided } from './undecided.ts';

const EFFECTS = {
  time: 'a clock, but the order of the lines was used',
  result: 'a result, but no result was used for its operation',
} as const;

/** `facts` is undefined for the history of a run, whose last line is cut off only if the run was killed. */
export function withUnreadParts(
  judged: JudgeResult,
  facts: FileFacts | undefined,
  model: Model | undefined,
): JudgeResult {
  if (facts === undefined) return judged;

  const ofModel = new Set(isUserModel(model) ? model.absentFields.ofInputs : []);
  const checks = facts.hasOnlyCompletions ? judged.checks.map(withoutRealTime) : judged.checks;
  const noted = {
    ...judged,
    checks,
    changes: [...judged.changes, ...facts.describe(ofModel)],
    origins: facts.origins,
  };
  const suspects = facts.suspects.filter(({ name }) => !ofModel.has(name));
  const role = suspects[0]?.role;
  if (role !== undefined) {
    const names = suspects.filter((one) => one.role === role).map(({ name }) => name);
    const option = (meaning: string): string =>
      `--fields ${shellWord(names.map((name) => `${meaning}=${name}`).join(','))}`;
    return asUndecided(
      noted,
      `${joinWithAnd(names)} may be ${EFFECTS[role]}; pass ${option(role)}, or else ${option('ignore')}`,
    );
  }
  if (judged.torn === undefined || judged.verdict !== 'valid') return noted;
  return asUndecided(
    noted,
    `the file ends inside line ${judged.torn.line}, so a violation may be missing; copy the whole history again, or remove that line if nothing followed it`,
  );
}

/** The order between the clients of a list of completions is made up, so it cannot show that a stronger level holds. */
function withoutRealTime<Check extends JudgeResult['checks'][number]>(check: Check): Check {
  const details = detailsOf([check], 'transactions');
  if (details?.holds.some(isRealTime) !== true) return check;
  const summary = check.summary.replace(/, even [^;]*/, '');
  return { ...check, summary, details: { ...details, holds: [details.level] } };
}
