/** Explains why a versioned register cannot have had the version that a result claims. */
import { isList } from '../../../../history/json.ts';
import { plural } from '../../../../history/wording.ts';
import type { ViolationInput } from '../object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeProcess, type ViolationText } from '../phrases.ts';

export function explainVersion({ failingOperation, operations }: ViolationInput): ViolationText | undefined {
  const version = versionOf(failingOperation);
  if (version === undefined) return undefined;
  const others = operations.filter(({ op }) => op !== failingOperation.op && op < failingOperation.end);
  const updates = others.filter((one) => one.f !== 'read' && mayTakeEffect(one));
  const isUpdate = failingOperation.f !== 'read';

  const twin = updates.find((one) => versionOf(one) === version);
  if (isUpdate && twin)
    return {
      pattern: 'duplicate version',
      sentences: [`The update of ${describeProcess(twin)} made version ${version} too.`],
    };

  const found = version - Number(isUpdate);
  const newer = lastCompleted(
    others.filter((one) => isBefore(one, failingOperation) && (versionOf(one) ?? -Infinity) > found),
  );
  if (newer)
    return {
      pattern: isUpdate ? 'stale update' : 'stale read',
      sentences: [`Version ${versionOf(newer)} had already been returned to ${describeProcess(newer)}.`],
    };

  if (found <= updates.length) return undefined;
  return {
    pattern: 'skipped version',
    sentences: [
      `Each update raises the version by one, from 0, and at most ${plural(updates.length, 'update')} can have come before.`,
    ],
  };
}

function versionOf({ outcome, result }: ObservedOperation): number | undefined {
  return outcome === 'ok' && isList(result) && typeof result[0] === 'number' ? result[0] : undefined;
}
