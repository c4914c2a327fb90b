/**
 * Tries each function that has ever succeeded on each node, and on each of its keys. One operation counts for both its node and
 * its key. A refusal or a declined condition is an answer; an error or a timeout that lasts is a failure.
 */
import { formatLogLine } from '../../../../checkers/run/crashes/log-lines.ts';
import { isPlainError, isProgrammingError } from '../../../../checkers/run/error-kind.ts';
import type { LastingFailure } from '../../../../checkers/run/lasting.ts';
import { EXPECTED_ERROR_REMEDY } from '../../../../checkers/run/operation-caveats.ts';
import { kindOf, labelOf } from '../../../../checkers/run/operation-table.ts';
import { joinWithAnd } from '../../../../history/wording.ts';
import type { Completion, Invocation, NodeId } from '../../../../systems/contract.ts';
import { MAX_GENERATE_ATTEMPTS, NOT_SENT_COMPLETION } from '../load/final-write.ts';
import { ask, repeatUntilDone, type Questions } from './questions.ts';

/** One function on one node, or on one key. */
interface Cell {
  readonly f: string;
  readonly node?: NodeId;
  readonly key?: string;
  readonly failures: Completion[];
}

const MAX_NAMED_CELLS = 6;

export async function tryEveryFunction(questions: Questions): Promise<readonly LastingFailure[]> {
  const { nodes, servingNodes } = questions;
  const open = new Set<Cell>(
    [...servingNodes.keysByFunction].flatMap(([f, keys]) => [
      ...(nodes.length === 0 && keys.size === 0 ? [{ f, failures: [] }] : []),
      ...nodes.map((node) => ({ f, node, failures: [] })),
      ...[...keys].map((key) => ({ f, key, failures: [] })),
    ]),
  );

  await repeatUntilDone(questions, async (isRetry) => {
    await tryEachOnce(questions, open, isRetry);
    return open.size === 0;
  });
  return failuresOf(
    [...open].filter(({ failures }) => failures.length > 1),
    nodes,
  );
}

/** The workload chooses the operations, because a repeated value might be rejected. It no longer offers a key that it has retired. */
async function tryEachOnce(questions: Questions, open: Set<Cell>, isRetry: boolean): Promise<void> {
  const { load, writes, patience, signal } = questions;
  const untried = new Set(open);

  for (let misses = 0; untried.size > 0 && misses < MAX_GENERATE_ATTEMPTS && !signal.aborted; misses++) {
    const invocation = writes.generator.next(load.clientProcessNumbers[0]!);
    const candidates = [...untried].filter(({ f }) => f === invocation.f);
    const ofNode = candidates.find(({ key }) => key === undefined);
    const ofKey = candidates.find(({ key }) => key !== undefined && key === invocation.key);
    if (ofNode === undefined && ofKey === undefined) {
      writes.generator.completed?.(invocation, NOT_SENT_COMPLETION);
      continue;
    }

    const completion = await ask(questions, invocation, ofNode?.node, isRetry);
    writes.generator.completed?.(invocation, completion);
    misses = 0;

    const kind = kindOf({ ...completion, f: invocation.f });
    // The failure of a chosen node says nothing about the key.
    const cells = kind === 'ok' ? [ofNode, ofKey] : [ofNode ?? ofKey];
    for (const cell of cells.filter((one) => one !== undefined)) {
      untried.delete(cell);
      if (kind === 'error' || kind === 'timeout') cell.failures.push(completion);
      else open.delete(cell);
    }
    if (kind === 'timeout' && isRetry && patience.isExhausted) return;
  }
  for (const cell of untried) if (cell.failures.length < 2) open.delete(cell);
}

/** Returns one failure for each error. */
function failuresOf(cells: readonly Cell[], nodes: readonly NodeId[]): readonly LastingFailure[] {
  // A follower leaves a function to another node, whatever it throws to say so.
  const isOfFollower = ({ f, failures }: Cell): boolean => {
    const failing = nodes.filter((node) => cells.some((cell) => cell.f === f && cell.node === node));
    const last = failures.at(-1)!;
    return isPlainError(last) && failing.includes(last.node!) && failing.length < nodes.length;
  };

  const groups = new Map<string, Cell[]>();
  for (const cell of cells) {
    const last = { ...cell.failures.at(-1)!, f: cell.f };
    const label = labelOf(kindOf(last), last.failure);
    groups.getOrInsert(label, []).push(cell);
  }

  return [...groups].map(([label, group]) => {
    const names = group.map(({ f, node, key }) => (node ? `${f} on ${node}` : key ? `${f} of ${key}` : f));
    const others = names.length - MAX_NAMED_CELLS;
    const shown = others > 0 ? [...names.slice(0, MAX_NAMED_CELLS), `${others} more`] : names;
    const last = group[0]!.failures.at(-1)!;
    const remedy = label === 'timeout' ? '' : `; ${EXPECTED_ERROR_REMEDY}`;
    return {
      kind: `lasting ${label}`,
      summary: `${joinWithAnd(shown)} still failed at the end of the run, without any fault: ${formatLogLine(last.error ?? 'no answer')}${remedy}`,
      isDefinite: isProgrammingError(last),
      ...(group.every(isOfFollower) && { mayBeRefusal: true }),
    };
  });
}

/** Tries the conditional operations whose condition is known to hold, such as the `acquire` of a lock that was released. */
export async function tryCertainOperations(questions: Questions): Promise<readonly LastingFailure[]> {
  const { writes } = questions;
  const declined = new Map<Invocation, Completion | undefined>(
    writes.generator.certain?.().map((invocation) => [invocation, undefined]),
  );

  await repeatUntilDone(questions, async (isRetry) => {
    for (const invocation of declined.keys()) {
      const completion = await ask(questions, invocation, undefined, isRetry);
      if (kindOf({ ...completion, f: invocation.f }) === 'declined') declined.set(invocation, completion);
      else declined.delete(invocation);
    }
    return declined.size === 0;
  });

  const [invocation, completion] = [...declined][0] ?? [];
  if (invocation === undefined || completion === undefined) return [];

  const { f } = invocation;
  const keys = joinWithAnd([...declined.keys()].map(({ key = '' }) => key));
  const summary = `${f} of ${keys} was still declined at the end of the run, although by the acknowledged operations it must succeed: ${formatLogLine(completion.error ?? '')}`;
  return [{ kind: `${f} stays declined`, summary }];
}
