/** The guesses about a history that have other readings (`checkers/readings.ts`), each as further options of its check. */
import { applyStances, withCaveats, type OwnCaveat } from '../../../checkers/caveats.ts';
import type { Doubt } from '../../../checkers/readings.ts';
import { composeVerdicts, type Verdict } from '../../../checkers/types.ts';
import type { UnclearFailure } from '../../../history/formats/parser.ts';
import { excerpt } from '../../../history/notation.ts';
import type { Interpretation, UserOptions } from './interpretation.ts';

/** Returns undefined unless the values were taken for `[version, value]`. A register may also hold such pairs. */
export function doubtOfVersions(
  { model }: Interpretation,
  userOptions: UserOptions,
): Doubt<UserOptions> | undefined {
  if (model?.value !== 'versioned-register' || model.from !== 'history') return undefined;

  const isNamed = (userOptions.model ?? userOptions.workload) !== undefined;
  return {
    part: 'model',
    subject: 'the values are pairs',
    usualPremise: 'each is [version, value]',
    others: [
      {
        premise: 'a plain register holds them',
        relation: isNamed ? 'rival' : 'fallback',
        settings: { ignoresVersions: true },
      },
    ],
    remedy:
      'pass --model versioned-register if they have versions, and record no result for updates if they do not',
  };
}

/** Returns undefined unless the results of a counter's updates were taken for echoes, because each equals its argument. */
export function doubtOfSums({ model }: Interpretation): Doubt<UserOptions> | undefined {
  if (model?.value !== 'counter') return undefined;
  return {
    part: 'results',
    subject: 'the result of each update equals its argument',
    usualPremise: 'it only repeats that',
    others: [{ premise: 'it is the count', relation: 'stricter', settings: { model: 'atomic-counter' } }],
    remedy:
      'pass --model atomic-counter if it is the count, and otherwise leave its field out with --fields ignore=FIELD',
  };
}

export function doubtOfFailure({ status, error }: UnclearFailure): Doubt<UserOptions> {
  return {
    part: 'outcomes',
    subject: `an update has the outcome ${excerpt(status)} and the error ${excerpt(error)}`,
    usualPremise: 'such updates may have taken effect',
    others: [{ premise: 'they had none', relation: 'stricter', settings: { unclearFailures: 'fail' } }],
    remedy:
      'record the outcome as `info` if it is unknown, or as `fail` without an error if there was no effect',
  };
}

export function doubtOfLastRow(line: number): Doubt<UserOptions> {
  return {
    part: 'last line',
    subject: `the file ends in line ${line} without a newline`,
    usualPremise: 'that line is whole',
    others: [{ premise: 'its value is cut off', relation: 'fallback', settings: { isLastRowCut: true } }],
    remedy: 'add the newline if the line is whole, and otherwise copy the whole history again',
  };
}

/** A guess concerns every check, so the first reports it. */
export function withDoubts<Judged extends { readonly verdict: Verdict; readonly checks: readonly Check[] }>(
  judged: Judged,
  caveats: readonly OwnCaveat[],
): Judged {
  if (caveats.length === 0) return judged;
  const checks = applyStances(
    judged.checks.map((check, at) => (at === 0 ? withCaveats(check, caveats) : check)),
  );
  return { ...judged, verdict: composeVerdicts(checks.map(({ verdict }) => verdict)), checks };
}

type Check = Parameters<typeof withCaveats>[0] & { readonly verdict: Verdict };
