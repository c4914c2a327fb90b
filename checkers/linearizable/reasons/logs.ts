/** Finds why a log cannot have returned an offset or contained the entries that were read. */
import { isList } from '../../../history/json.ts';
import { isBefore, lastCompleted, mayPrecede, type ObservedOperation } from '../../observed.ts';
import { argument, type Argument, type Subject } from './reason.ts';
import { ofSequence, type Sequence } from './sequences.ts';

export function ofLog({ failing, operations }: Subject): Argument | undefined {
  const appends = operations.filter(({ f }) => f === 'append');
  if (failing.f !== 'append')
    return ofSequence({ failing, operations, appends, resets: [], positionOf: offsetOf, sequenceReadBy });
  const offset = offsetOf(failing);
  if (offset === undefined) return undefined;

  const others = appends.filter((one) => mayPrecede(one, failing));
  const twin = others.find((one) => offsetOf(one) === offset);
  if (twin) return argument('offset given twice', { is: 'same offset', by: twin.op });
  const completed = others.filter((one) => isBefore(one, failing));
  const higher = lastCompleted(completed.filter((one) => (offsetOf(one) ?? -1) > offset));
  if (higher) return argument('offset went back', { is: 'higher offset', by: higher.op });

  const isGap = offset > others.length;
  if (isGap || offset < completed.length)
    return argument('wrong offset', {
      is: 'entries before',
      count: (isGap ? others : completed).length,
      isGap,
    });

  const read = lastCompleted(
    operations.filter((one) => {
      const { pieces = [], from = 0 } = sequenceReadBy(one) ?? {};
      return isBefore(one, failing) && pieces.length > 0 && from + pieces.length > offset;
    }),
  );
  return read && argument('offset went back', { is: 'offset read', by: read.op });
}

function sequenceReadBy({ f, outcome, value, result }: ObservedOperation): Sequence | undefined {
  if (f !== 'read' || outcome !== 'ok') return undefined;
  return { pieces: isList(result) ? result : [], from: typeof value === 'number' ? value : 0 };
}

/** Returns the offset that an append returned. A result that equals the appended value is not treated as an offset. */
function offsetOf({ outcome, value, result }: ObservedOperation): number | undefined {
  return outcome === 'ok' && typeof result === 'number' && value !== result ? result : undefined;
}
