/** The inspector pane for the races of a list: the outcomes of each, and the requests of one trial. */
import type { RaceProof } from '../../../../../checkers/races/proof.ts';
import type { Op } from '../../../../../history/op.ts';
import {
  requestsOfTrial,
  requestText,
  type ShownRequest,
} from '../../../../judge/explain/races/shown-trial.ts';
import { figureLines, raceLines } from '../../race-lines.ts';
import { line, type Line } from '../../spans.ts';
import type { HistorySource } from '../history/history-source.ts';
import { TextPane } from './text-pane.ts';

/** So many rows on each side of a racer hold its trial. */
const TRIAL_ROWS = 1000;

export function racesPane(proofs: readonly RaceProof[], history: HistorySource): TextPane {
  let trials: readonly (readonly ShownRequest[])[] | undefined;
  return new TextPane((width) => {
    if (history.isComplete)
      trials ??= proofs.map((proof) => requestsOfTrial(opsAround(proof, history), proof));
    return proofs.flatMap((proof, at) => [
      ...raceLines(proof, width),
      ...trialLines(trials?.[at] ?? [], width),
      [],
    ]);
  });
}

function opsAround({ rows }: RaceProof, history: HistorySource): readonly Op[] {
  const at = history.rowOf(rows.find(({ index }) => index !== null)?.index ?? 0) ?? 0;
  return history
    .rows(Math.max(0, at - TRIAL_ROWS), 2 * TRIAL_ROWS)
    .flatMap((row) => ('op' in row ? [row.op] : []));
}

function trialLines(requests: readonly ShownRequest[], width: number): readonly Line[] {
  const rows = requests.map(
    (one) =>
      `${one.differs ? '✗' : ' '} op ${one.invocation.index}  ${one.label === '' ? '  ' : ''}${requestText(one)}`,
  );
  return rows.length === 0 ? [] : [[], line(' The requests of one such trial:'), ...figureLines(rows, width)];
}
