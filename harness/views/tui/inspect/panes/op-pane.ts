/**
 * The inspector pane for one op: its fields, its matching invocation or completion, active faults, messages and logs.
 */
import { formatValue } from '../../../../../history/notation.ts';
import { formatMilliseconds } from '../../../../../platform/text/text.ts';
import { isClientOp, type Op } from '../../../../../history/op.ts';
import { drawTrace } from '../../../../judge/explain/messages/diagram.ts';
import { findMessageLog } from '../../../../judge/explain/messages/recorded.ts';
import { traceOperation, type MessageTrace } from '../../../../judge/explain/messages/trace.ts';
import { line, span, wrapText, type Line } from '../../spans.ts';
import { findCounterpart, MAX_SEARCHED_ROWS } from '../history/counterpart.ts';
import { momentText } from '../op-lines.ts';
import type { Run } from '../run.ts';
import { TextPane } from './text-pane.ts';
import { TRACE_LINE_STYLES } from '../way-styles.ts';
import { faultsStartingAt, windowsAt } from '../windows.ts';
import { ownTextOf } from '../../../../plan/experiment-kind.ts';

/** The margin around the op for log lines, in ns. */
const LOG_MARGIN_NS = 50e6;
/** The maximum number of characters to show of a value. */
const MAX_TEXT_LENGTH = 20_000;

/** Creates the pane for the op in row `at`. Calls `changed` when more data has loaded. */
export function opPane(run: Run, at: number, changed: () => void): TextPane {
  const [row] = run.history.rows(at, 1);
  if (row === undefined) return new TextPane(() => [line('No op is selected.')]);
  if (row.kind === 'broken') {
    return new TextPane((width) => [
      line(`Line ${at} is not a valid op: ${row.problem}`, 'bad'),
      [],
      ...wrapText(row.text, width),
    ]);
  }
  const { op } = row;
  const other =
    isClientOp(op) || /^nemesis/.test(String(op.process)) ? findCounterpart(run.history, op, at) : undefined;
  const ownText = op.type === 'invoke' ? ownTextOf(other ?? op, op) : ownTextOf(op, other);
  const logs = logLines(run, op, other);
  const renderMessages = isClientOp(op) ? messageRenderer(run, op, other, changed) : () => [];
  return new TextPane((width) => [
    line(`op ${op.index}`, 'title'),
    ...(ownText === undefined ? [] : wrapText(`  ${ownText}`, width, 'bold')),
    ...fieldLines(op, width),
    [],
    ...counterpartLines(op, other, width),
    ...renderMessages(width),
    ...faultLines(run, op, width),
    ...logs(width),
  ]);
}

function fieldLines(op: Op, width: number): readonly Line[] {
  const { index: _, time, ...rest } = op;
  const fields = { time: momentText(time), ...rest };
  return Object.entries(fields).flatMap(([name, value]) => {
    const text = typeof value === 'string' ? value : formatValue(value);
    const cut =
      text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}… (${text.length} characters)` : text;
    return wrapText(cut, Math.max(10, width - 11)).map((part, row): Line => [
      span(`  ${(row === 0 ? name : '').padEnd(9)}`, 'dim'),
      ...part,
    ]);
  });
}

function counterpartLines(op: Op, other: Op | undefined, width: number): readonly Line[] {
  if (other === undefined) {
    if (op.type !== 'invoke') return [];
    return [line(`No completion in the next ${MAX_SEARCHED_ROWS} entries.`, 'unsure'), []];
  }
  const latencyText = formatMilliseconds(Math.abs(other.time - op.time) / 1e6);
  const title =
    op.type === 'invoke'
      ? `${other.type} after ${latencyText}: op ${other.index}`
      : `invoked ${latencyText} before: op ${other.index}`;
  return [line(title, 'bold'), ...fieldLines(other, width), []];
}

function faultLines(run: Run, op: Op, width: number): readonly Line[] {
  const on = windowsAt(run.windows, op.time);
  if (on.length === 0) {
    const starting = faultsStartingAt(run.windows, op.time).map(({ number, name }) => `#${number} ${name}`);
    if (starting.length === 0) return [line('No fault was active.', 'dim'), []];
    return [line(`Starting, and possibly active: ${starting.join(', ')}`, 'bold'), []];
  }
  return [
    line(`${on.length === 1 ? 'A fault was' : `${on.length} faults were`} active:`, 'bold'),
    ...on.flatMap(({ number, name, about, from, until }) =>
      wrapText(
        `#${number} ${name} ${about}, ${momentText(from)} to ${until === Infinity ? 'the end' : momentText(until)}`,
        Math.max(10, width - 4),
        'fault',
      ).map((part): Line => [span('  '), ...part]),
    ),
    [],
  ];
}

/** Loads the operation's messages once and returns a renderer for them. Renders nothing if the run has no messages. */
function messageRenderer(
  run: Run,
  op: Op,
  other: Op | undefined,
  changed: () => void,
): (width: number) => readonly Line[] {
  const [invocation, completion] = op.type === 'invoke' ? [op, other] : [other, op];
  const file = findMessageLog(run.history.file);
  if (file === undefined || invocation === undefined) return () => [];
  let trace: MessageTrace | 'reading' | undefined = 'reading';
  void traceOperation(file, { invocation, completion })
    .catch(() => undefined)
    .then((found) => {
      trace = found;
      changed();
    });
  return (width) => {
    if (trace === 'reading') return [line('Loading messages …', 'dim'), []];
    if (trace === undefined) return [line('No messages of this op were stored.', 'dim'), []];
    return [
      line('Its messages:', 'bold'),
      ...drawTrace(trace, width).map(({ text, kind }) => line(text, TRACE_LINE_STYLES[kind])),
      [],
    ];
  };
}

/** Loads the log lines around the operation once and returns a renderer for them. */
function logLines(run: Run, op: Op, other: Op | undefined): (width: number) => readonly Line[] {
  const from = Math.min(op.time, other?.time ?? op.time) - LOG_MARGIN_NS;
  const until = Math.max(op.time, other?.time ?? op.time) + LOG_MARGIN_NS;
  const node = op.node ?? other?.node;
  const all = Object.entries(run.logs(from, until));
  const logs = node === undefined ? all : all.filter(([name]) => name === node);
  const margin = formatMilliseconds(LOG_MARGIN_NS / 1e6);
  return (width) => {
    if (run.folder === undefined) return [];
    if (logs.every(([, lines]) => lines.length === 0))
      return [
        line(
          `${node ?? 'No node'} logged ${node === undefined ? 'anything' : 'nothing'} from ${margin} before to ${margin} after.`,
          'dim',
        ),
      ];
    return logs.flatMap(([name, lines]) => [
      line(`${name} logged, from ${margin} before to ${margin} after:`, 'bold'),
      ...lines.flatMap(({ time, text }) =>
        wrapText(text, Math.max(10, width - 16)).map((part, row): Line => [
          span(`  ${(row === 0 ? momentText(time * 1e6) : '').padStart(12)}  `, 'dim'),
          ...part,
        ]),
      ),
      [],
    ]);
  };
}
