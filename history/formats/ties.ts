/**
 * Orders ops with equal timestamps. Such operations may have overlapped, so invocations go first and completions last,
 * which avoids inventing a real-time order.
 */
import type { Op, ProcessId } from '../op.ts';

export interface TiedRow<Row> {
  readonly row: Row;
  /** Whether the invocation is placed before its client's previous completion, and so needs its own process. */
  readonly needsOwnProcess: boolean;
}

/** `open` holds the clients with a pending operation, and is updated in place. */
export function orderTiedRows<Row extends { readonly op: Pick<Op, 'process' | 'type'> }>(
  rows: readonly Row[],
  open: Set<ProcessId>,
): readonly TiedRow<Row>[] {
  const lines = new Map<ProcessId, Row[]>();
  for (const row of rows) {
    const line = lines.get(row.op.process);
    if (line === undefined) lines.set(row.op.process, [row]);
    else line.push(row);
  }
  const first: Row[] = [];
  const last: Row[] = [];
  /** The ops of clients that completed one operation and invoked another. */
  const both: (readonly Row[])[] = [];
  for (const [process, line] of lines) {
    const ops = alternateOps(line, open.has(process));
    if (ops.at(-1)!.op.type === 'invoke') open.add(process);
    else open.delete(process);
    if (ops.some(({ op }, at) => at > 0 && op.type === 'invoke')) both.push(ops);
    else for (const row of ops) (row.op.type === 'invoke' ? first : last).push(row);
  }
  const inSameProcess = (row: Row): TiedRow<Row> => ({ row, needsOwnProcess: false });
  if (both.length <= 1) return [...first, ...both.flat(), ...last].map(inSameProcess);
  const invocations = both.flatMap((ops) =>
    ops.flatMap((row, at) => (row.op.type === 'invoke' ? [{ row, needsOwnProcess: at > 0 }] : [])),
  );
  const ended = both.flatMap((ops) => ops.filter(({ op }) => op.type !== 'invoke'));
  return [...first.map(inSameProcess), ...invocations, ...[...ended, ...last].map(inSameProcess)];
}

/** Interleaves a client's invocations and completions, since a client runs one operation at a time. */
function alternateOps<Row extends { readonly op: Pick<Op, 'type'> }>(
  line: readonly Row[],
  isOpen: boolean,
): readonly Row[] {
  const invokes = line.filter(({ op }) => op.type === 'invoke');
  const others = line.filter(({ op }) => op.type !== 'invoke');
  const ops: Row[] = [];
  let invoked = 0;
  let ended = 0;
  for (let wantsInvoke = !isOpen; ops.length < line.length; wantsInvoke = !wantsInvoke) {
    const next = wantsInvoke ? invokes[invoked++] : others[ended++];
    if (next !== undefined) ops.push(next);
  }
  return ops;
}
