/** Chooses the spans of time that the page of a long run shows in full, before any event is collected. */
import { statSync } from 'node:fs';
import { DetailSpans, type Span } from '../../diagnose/trace/detail-spans.ts';
import { firstMessageTime } from '../../diagnose/trace/messages.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { PAGE_ROWS, REACH } from './abridge.ts';
import type { HistorySurvey } from './survey.ts';

/** A typical line of the message log, in bytes, and the rows for it and for the changes of state that it causes. */
const MESSAGE = { bytes: 170, rows: 1.7 } as const;
/** A run with up to this many pages of rows is collected whole, and may still fit. */
const WHOLE_PAGES = 2;
/** The changes of role for which a replay adds spans: some at the start, and some for each start and end of a fault. */
const TURNS = { first: 4, perEdge: 2 } as const;

/** Returns undefined if the whole run fits. `focus` is in ns. */
export function chooseSpans(
  folder: RunFolder,
  { faults, citedTimes, markTimes, length, end }: HistorySurvey,
  focus: number,
  isReplayed: boolean,
): DetailSpans | undefined {
  const first = firstMessageTime(folder);
  const messages = first === undefined ? 0 : statSync(folder.messages).size / MESSAGE.bytes;
  const rowsPerNs = length / Math.max(1, end) + (messages * MESSAGE.rows) / Math.max(1, end - (first ?? 0));
  if (rowsPerNs * end <= PAGE_ROWS * WHOLE_PAGES) return undefined;

  const edges = faults.flatMap(({ from, until }) => [from * 1e6, until * 1e6]);
  const centres: readonly (readonly [time: number, reach: number])[] = [
    [focus, REACH.focus],
    ...[...citedTimes.values(), ...markTimes.values()].map((time) => [time, REACH.cited] as const),
    ...edges.map((time) => [time, REACH.turn] as const),
  ];
  const turns = isReplayed ? TURNS.first + edges.length * TURNS.perEdge : 0;
  const unit =
    PAGE_ROWS / rowsPerNs / centres.reduce((sum, [, reach]) => sum + 2 * reach, turns * REACH.turn);
  const spans = centres.map(([time, reach]): Span => [time - reach * unit, time + reach * unit]);
  return new DetailSpans(spans, REACH.turn * unit, turns);
}
