/** Explains why a counter cannot have had the value that was read. */
import type { Json } from '../../history/op.ts';
import type { ViolationInput } from './object-context.ts';
import { isBefore, mayTakeEffect, type ObservedOperation } from './operation.ts';
import { describeProcess, type ViolationText } from './phrases.ts';
import { describeType } from './value.ts';

export function explainCounter({ last, operations, context }: ViolationInput): ViolationText | undefined {
  const read = last.result;
  if (last.f !== 'read') return explainWrongUpdateResult({ last, operations, context });
  if (typeof read !== 'number') {
    const hint =
      typeof read === 'string' && read.trim() !== '' && Number.isFinite(Number(read))
        ? `: the client must return ${read.trim()}`
        : '';
    return {
      pattern: 'no number',
      sentences: [
        `A counter holds a number, but ${read === null ? 'nothing' : describeType(read)} was read${hint}.`,
      ],
    };
  }
  const initial = typeof context.initial === 'number' ? context.initial : 0;
  const changes = operations.filter(
    (act) => counterDeltaOf(act) !== 0 && mayTakeEffect(act) && act.op < last.end,
  );
  const over = changes.filter((act) => isBefore(act, last));
  const open = changes.filter((act) => !isBefore(act, last));
  const sure = initial + sum(over);
  const [low, high] = [
    sure + sum(open.filter(isDecrement)),
    sure + sum(open.filter((act) => !isDecrement(act))),
  ];
  if (read < low || read > high)
    return explainOutOfBounds(read, [low, high], over, open, initial, context.isFaultlineRun);
  return explainCounterJump(read, last, operations, changes);
}

/** Detects an update that returned a value that the counter cannot have had, either before or after the update. */
function explainWrongUpdateResult({ last, operations, context }: ViolationInput): ViolationText | undefined {
  const { result } = last;
  if (typeof result !== 'number') return undefined;
  const changes = operations.filter((act) => act !== last && mayTakeEffect(act) && act.op < last.end);
  const open = changes.filter((act) => !isBefore(act, last));
  const sure = (typeof context.initial === 'number' ? context.initial : 0) + sum(changes) - sum(open);
  const [low, high] = [
    sure + sum(open.filter(isDecrement)),
    sure + sum(open.filter((act) => !isDecrement(act))),
  ];
  if ([result, result - counterDeltaOf(last)].some((before) => before >= low && before <= high))
    return undefined;
  const range = low === high ? `${low}` : `between ${low} and ${high}`;
  return {
    pattern: 'wrong result',
    sentences: [
      `The counter was ${range} before this ${last.f}, so ${result} is neither its old nor its new value.`,
    ],
  };
}

function explainOutOfBounds(
  read: number,
  [low, high]: readonly [number, number],
  over: readonly ObservedOperation[],
  open: readonly ObservedOperation[],
  initial: number,
  isOurs: boolean,
): ViolationText {
  const could = low === high ? `${low}` : `between ${low} and ${high}`;
  const before =
    over.length === 0
      ? 'no addition had completed when the read began'
      : `the additions before the read began total ${sum(over)}`;
  const meanwhile =
    open.length === 0
      ? ''
      : `, and ${open.length === 1 ? 'one more change' : `${open.length} more changes`} may have taken effect before it ended`;
  const start = initial === 0 ? '' : `it started at ${initial}; `;
  const from = read - (low - initial);
  return {
    pattern: read < low ? 'count too low' : 'count too high',
    sentences: [
      `The counter could only have been ${could}: ${start}${before}${meanwhile}.`,
      ...(over.length === 0 && open.length === 0 && !isOurs
        ? [`If its initial value was ${from}, pass --init ${from}.`]
        : []),
    ],
  };
}

/** Detects a change between two reads that the updates in between cannot account for. */
function explainCounterJump(
  read: number,
  last: ObservedOperation,
  acts: readonly ObservedOperation[],
  changes: readonly ObservedOperation[],
): ViolationText | undefined {
  for (const act of acts.toReversed()) {
    const before: Json = act.result;
    if (act.f !== 'read' || act.outcome !== 'ok' || !isBefore(act, last) || typeof before !== 'number')
      continue;
    const between = changes.filter((change) => change.end > act.op);
    const [low, high] = [
      before + sum(between.filter(isDecrement)),
      before + sum(between.filter((one) => !isDecrement(one))),
    ];
    if (read >= low && read <= high) continue;
    const allowed = low === high ? `only ${low}` : `only ${low} to ${high}`;
    const since =
      between.length === 0 ? 'nothing changed it after that' : `the later changes allow ${allowed}`;
    return {
      pattern: read < low ? 'count went back' : 'count jumped',
      sentences: [
        `${before} had been read before this operation began, by ${describeProcess(act)}, and ${since}.`,
      ],
    };
  }
  return undefined;
}

function counterDeltaOf({ f, value }: ObservedOperation): number {
  if (f === 'inc') return 1;
  if (f === 'dec') return -1;
  return f === 'add' && typeof value === 'number' ? value : 0;
}

const isDecrement = (act: ObservedOperation): boolean => counterDeltaOf(act) < 0;
const sum = (acts: readonly ObservedOperation[]): number =>
  acts.reduce((total, act) => total + counterDeltaOf(act), 0);
