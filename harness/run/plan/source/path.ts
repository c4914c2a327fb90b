/** Lists the functions that ran for a request, and chooses which to omit if they are too many. */
import { joinWithAnd } from '../../../../history/wording.ts';
import { describeFrame } from '../../../../platform/node/busy-stack.ts';
import type { SourceFrame, SourceStack } from './stepper.ts';
import type { Work } from './work.ts';

const MAX_IN_PATH = 6;

export interface Step {
  readonly stack: SourceStack;
}

/** Returns the first step of each function. */
export function firstSteps(steps: readonly Step[]): readonly Step[] {
  const seen = new Set<SourceFrame['owner']>();
  return steps.filter(({ stack }) => !seen.has(stack[0]!.owner) && seen.add(stack[0]!.owner));
}

/** Tells the functions that all requests ran. With a single kind of operation, that says nothing about a function. */
export function commonFunctions(
  requests: readonly Pick<Work, 'invocation' | 'steps'>[],
): (frame: SourceFrame) => boolean {
  const served = requests.filter(({ steps }) => steps.length > 0);
  const owners = served.map(({ steps }) => new Set(steps.map(({ stack }) => stack[0]!.owner)));
  const hasSeveralKinds = new Set(served.map(({ invocation }) => invocation?.f)).size > 1;
  return ({ owner }) => hasSeveralKinds && owners.every((ran) => ran.has(owner));
}

/**
 * Takes the result of `firstSteps`. A long path loses the functions that all requests ran, and then its outer ones. A stack has no
 * callers after an `await`, so a function counts as outer if it has called another of the path, and otherwise if it began earlier.
 */
export function listPath(entered: readonly Step[], isCommon: (frame: SourceFrame) => boolean): string {
  const frames = entered.map(({ stack }) => stack[0]!);
  const callers = new Set(entered.flatMap(({ stack }) => stack.slice(1).map(({ owner }) => owner)));
  const worth = (frame: SourceFrame): number =>
    (isCommon(frame) || frame.name === '' ? 0 : 2) + (callers.has(frame.owner) ? 0 : 1);

  const ranked = frames.toSorted((a, b) => worth(a) - worth(b));
  const telling = ranked.filter((frame) => worth(frame) >= 2);
  const kept =
    frames.length <= MAX_IN_PATH ? frames : (telling.length > 0 ? telling : ranked).slice(-MAX_IN_PATH);

  const texts = frames.filter((frame) => kept.includes(frame)).map(describeFrame);
  return joinWithAnd(kept.length < frames.length ? [...texts, `${frames.length - kept.length} more`] : texts);
}
