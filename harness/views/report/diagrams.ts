/** Draws message diagrams for the operations most relevant to a violation, for the HTML report. */
import { formatValue } from '../../../history/notation.ts';
import { drawTrace } from '../../judge/explain/messages/diagram.ts';
import { findMessageLog } from '../../judge/explain/messages/recorded.ts';
import { traceOperation, type TracedOperation } from '../../judge/explain/messages/trace.ts';
import { formatRunTime } from '../../../platform/text/text.ts';
import type { Diagram } from '../page/data.ts';
import { ownTextOf } from '../../plan/experiment-kind.ts';

const WIDTH = 130;

/** Returns no diagrams if the run recorded no messages for these operations. */
export async function diagramsOf(
  history: string,
  operations: readonly TracedOperation[],
): Promise<readonly Diagram[]> {
  const file = findMessageLog(history);
  if (file === undefined) return [];
  const diagrams: Diagram[] = [];
  for (const operation of operations) {
    const trace = await traceOperation(file, operation);
    if (trace === undefined) continue;
    diagrams.push({ title: titleOf(operation), lines: drawTrace(trace, WIDTH) });
  }
  return diagrams;
}

/** Formats a diagram's title, such as `op 18, process 0, add 4, 2.251 s: ok`. */
export function titleOf({ invocation, completion }: TracedOperation): string {
  const { index, process, f, key, value, time } = invocation;
  const parts = [f, key, value === undefined || value === null ? undefined : formatValue(value)];
  const description = ownTextOf(invocation) ?? parts.filter((part) => part !== undefined).join(' ');
  const node = completion?.node === undefined ? '' : ` by ${completion.node}`;
  return `op ${index}, process ${process}, ${description}, ${formatRunTime(time / 1e6)}: ${completion?.type ?? 'never ended'}${node}`;
}
