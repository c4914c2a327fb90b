/** Explains an element that an answer contains although no operation can have put it there. */
import { mayTakeEffect, type ObservedOperation } from './operation.ts';
import {
  formatInvocationTime,
  describeFailedWithEffect,
  describeOperation,
  type ViolationText,
} from './phrases.ts';
import { displayValue } from './value.ts';

interface OriginWording {
  /** The past participle for the operation, such as `added` or `enqueued`. */
  readonly verb: string;
  /** The noun for the operation, as in the violation's name `early NOUN`. */
  readonly noun: string;
  /** Returns the explanation for an element that no operation tried to add. */
  explainNeverAdded(): ViolationText;
}

/** `attempts` are all operations that tried to add the element. Returns undefined if one of them explains `failingOperation`. */
export function explainImpossibleOrigin(
  attempts: readonly ObservedOperation[],
  failingOperation: ObservedOperation,
  { verb, noun, explainNeverAdded }: OriginWording,
): ViolationText | undefined {
  const inTime = attempts.filter(({ op }) => op < failingOperation.end);
  if (inTime.some(mayTakeEffect)) return undefined;
  const failed = inTime[0];
  const lateAttempt = attempts.find(mayTakeEffect);
  if (failed !== undefined) {
    const element = displayValue(failed.value);
    const lead =
      attempts.length === 1
        ? `The only operation that would have ${verb} ${element}`
        : `No ${failed.f} of ${element} had succeeded by then. The first`;
    return { pattern: 'dirty read', sentences: describeFailedWithEffect(failed, lead) };
  }
  if (lateAttempt === undefined) return explainNeverAdded();
  return {
    pattern: `early ${noun}`,
    sentences: [
      `${displayValue(lateAttempt.value)} was ${verb} only after this operation had completed, by ${describeOperation(lateAttempt)}${formatInvocationTime(lateAttempt)}.`,
    ],
  };
}
