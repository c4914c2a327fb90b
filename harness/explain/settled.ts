/** Explains an impossible read of a string by the last operation that could have changed it, or by an earlier read. */
import type { Json } from '../../history/op.ts';
import type { Subject } from './about.ts';
import { isBefore, latest, mayCount, type Act } from './act.ts';
import { since, who, whose, type Finding } from './say.ts';
import { isSame, shown } from './value.ts';
import { seenBy } from './versions.ts';

/** `changes` are all operations that may have changed the string. `resets` are those that replace the whole string. */
export function settledIn(
  saw: Json,
  { last, acts }: Subject,
  changes: readonly Act[],
  resets: readonly Act[],
): Finding | undefined {
  return (
    seenSince(saw, last, acts, changes) ??
    leftByLast(saw, last, latest(settled(changes, last))) ??
    begunByLast(saw, last, latest(settled(resets, last)))
  );
}

/** Returns the successful operations that began after all others in `all` had ended, and ended before `last` began. */
function settled(all: readonly Act[], last: Act): readonly Act[] {
  const some = all.filter((act) => act !== last && mayCount(act) && act.op < last.end);
  return some.filter(
    (act) =>
      act.outcome === 'ok' && isBefore(act, last) && some.every((one) => one === act || isBefore(one, act)),
  );
}

function seenSince(saw: Json, last: Act, acts: readonly Act[], changes: readonly Act[]): Finding | undefined {
  const other = acts.findLast((act) => {
    const seen = isBefore(act, last) && act.f !== 'cas' ? seenBy(act) : undefined;
    return (
      seen !== undefined &&
      !isSame(seen, saw) &&
      changes.every((one) => !mayCount(one) || isBefore(one, act) || one.op > last.end)
    );
  });
  if (other === undefined) return undefined;
  const sentence = `${shown(seenBy(other)!)} had been read by ${who(other)}, and no operation that could change it was in progress after that.`;
  return { pattern: 'stale read', sentences: [sentence] };
}

function leftByLast(saw: Json, last: Act, change: Act | undefined): Finding | undefined {
  if (change === undefined || change.f === 'cas') return undefined;
  const { f, value } = change;
  const isLeft =
    f === 'append' && typeof value === 'string'
      ? typeof saw === 'string' && saw.endsWith(value)
      : isSame(saw, f === 'delete' ? null : value);
  if (isLeft) return undefined;
  const left =
    f === 'append'
      ? `the value then ended with ${shown(value)}`
      : f === 'delete'
        ? 'the key was then absent'
        : `the value was then ${shown(value)}`;
  return {
    pattern: 'stale read',
    sentences: [`The last change was ${whose(change)}, ${since(change, last)}; ${left}.`],
  };
}

function begunByLast(saw: Json, last: Act, reset: Act | undefined): Finding | undefined {
  if (reset?.f !== 'put' || typeof reset.value !== 'string') return undefined;
  if (typeof saw === 'string' && saw.startsWith(reset.value)) return undefined;
  const sentence = `The last overwrite was ${whose(reset)}, ${since(reset, last)}, so the value must start with ${shown(reset.value)}.`;
  return { pattern: 'stale read', sentences: [sentence] };
}
