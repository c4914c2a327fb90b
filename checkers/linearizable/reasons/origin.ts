/** Detects a value or element that a result has although no operation can have put it there. */
import type { Json } from '../../../history/op.ts';
import { differsOnlyInType } from '../../identity.ts';
import { mayTakeEffect, type ObservedOperation } from '../../observed.ts';
import { argument, type Argument, type Claim, type Verb } from './reason.ts';

/** `attempts` are the other operations that tried to put `value` there. `written` returns the values that may have been put there. */
export function impossibleOrigin(
  value: Json,
  verb: Verb,
  attempts: readonly ObservedOperation[],
  failing: ObservedOperation,
  written: () => readonly Json[],
): Argument | undefined {
  const noun = verb === 'written' || verb === 'appended' ? 'value' : 'element';
  const inTime = attempts.filter(({ op }) => op < failing.end);
  if (inTime.some(mayTakeEffect)) return undefined;

  const isOnly = attempts.length === 1;
  if (inTime[0]) return argument('dirty read', { is: 'write failed', value, verb, by: inTime[0].op, isOnly });
  const late = attempts.find(mayTakeEffect);
  if (late) return argument(`early ${noun}`, { is: 'written late', value, verb, by: late.op });
  const twin = written().find((one) => differsOnlyInType(one, value));
  const hint: Claim | false = twin !== undefined && { is: 'other type', value, written: twin };
  return argument(`phantom ${noun}`, { is: 'never written', value, verb }, hint);
}
