/**
 * Converts a history to events for the online checker, in the order in which clients saw outcomes or timed out. The
 * package under test may lack the online checker, which `findOnlineChecker` detects.
 */
import { kv, type Model, type Verdict } from 'porcupine-ts';
import { OperationPairing, type Input, type Output } from '../../checkers/linearizable/operations.ts';
import { isClientOp, type Op, type ProcessId } from '../../history/op.ts';

export type OnlineEvent =
  | { readonly kind: 'call'; readonly id: number; readonly process: ProcessId; readonly input: Input }
  | { readonly kind: 'return'; readonly id: number; readonly output: Output }
  | { readonly kind: 'unknown' | 'fail'; readonly id: number };

interface OnlineChecker {
  push(event: OnlineEvent): unknown;
  verdict(): { readonly verdict: Verdict };
}

type OnlineCheckerFactory = (model: Model) => OnlineChecker;

export function findOnlineChecker(
  exported: Readonly<Record<string, unknown>>,
): OnlineCheckerFactory | undefined {
  const make = exported['online'];
  return isCheckerFactory(make) ? make : undefined;
}

function isCheckerFactory(value: unknown): value is OnlineCheckerFactory {
  return typeof value === 'function';
}

/** Event ids are invocation indexes, as in `OperationPairing`, which also supplies the outputs. */
export function toOnlineEvents(history: readonly Op[]): OnlineEvent[] {
  const pairing = new OperationPairing(kv() as Model);
  for (const op of history) pairing.push(op);
  const operations = pairing.finish().recording.partitions.flatMap(({ operations }) => operations);
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  const open = new Map<ProcessId, number>();
  return history.filter(isClientOp).map((op): OnlineEvent => {
    if (op.type === 'invoke') {
      open.set(op.process, op.index);
      const { f, key, value } = op;
      const knownInput = byId.get(op.index)?.input;
      const input = knownInput ?? {
        f,
        ...(key !== undefined && { key }),
        ...(value !== undefined && { value }),
      };
      return { kind: 'call', id: op.index, process: op.process, input };
    }
    const id = open.get(op.process)!;
    if (op.type === 'info') return { kind: 'unknown', id };
    const output = byId.get(id)?.output;
    return output === undefined ? { kind: 'fail', id } : { kind: 'return', id, output };
  });
}

/** Pushes all events, then requests the verdict. Also returns the checker, so that its memory can be measured. */
export function pushAll(
  make: OnlineCheckerFactory,
  model: Model,
  events: readonly OnlineEvent[],
): { readonly checker: OnlineChecker; readonly verdict: Verdict } {
  const checker = make(model);
  for (const event of events) checker.push(event);
  return { checker, verdict: checker.verdict().verdict };
}
