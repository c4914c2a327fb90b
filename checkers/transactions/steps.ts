/**
 * Parses the steps of a transaction in the notation of Elle, Maelstrom and Jepsen: `[["append","x",1],["r","x",null]]`
 * on lists, `[["w","x",1],["r","x",null]]` on registers. Names from EDN are keywords, and any value may be a key.
 */
import { formatValue } from '../../history/notation.ts';
import { isList } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';

/** The transactions cannot be checked. The message names the op and the reason. */
export class MalformedTransactionError extends Error {}

/** `[function, key, value]`. Read in place without copying, because there are millions of steps. */
export type RawStep = readonly Json[];

export function parseRawSteps(op: number, value: Json | undefined): readonly RawStep[] {
  if (!isList(value))
    throw new MalformedTransactionError(`op ${op}: expected a list of steps, such as [["r","x",null]]`);
  // The cast is unchecked here, because `parseStepFunction` validates each step.
  return value as readonly RawStep[];
}

export function parseStepFunction(op: number, step: RawStep): 'read' | 'append' | 'write' {
  if (!isList(step) || step.length < 2) {
    throw new MalformedTransactionError(
      `op ${op}: expected a step [function, key, value], but found ${JSON.stringify(step)}`,
    );
  }
  const name = tokenText(step[0]!);
  switch (name) {
    case 'r':
    case 'read':
    case 'get':
      return 'read';
    case 'append':
      return 'append';
    case 'w':
    case 'write':
    case 'put':
    case 'set':
      if (step.length > 2) return 'write';
      throw new MalformedTransactionError(`op ${op}: the write to ${keyOf(step)} has no value`);
    default:
      throw new MalformedTransactionError(
        `op ${op}: expected steps r with append (lists) or w (registers), but found ${name}`,
      );
  }
}

export function keyOf(step: RawStep): string {
  return tokenText(step[1]!);
}

function tokenText(value: Json): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return String(value);
  if (typeof value === 'object' && value !== null && '#keyword' in value) return String(value['#keyword']);
  return formatValue(value);
}
