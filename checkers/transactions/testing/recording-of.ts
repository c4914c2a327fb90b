import type { Op } from '../../../history/op.ts';
import { FAILED, Recording, UNKNOWN } from '../recording.ts';

/** Each transaction is a process and its steps, such as `0 r:x:1 w:y:2`, and ends before the next begins. One with `!` has failed. */
export function recordingOf(text: string): Recording {
  const recording = new Recording();
  for (const [index, transaction] of text.split('; ').entries()) {
    const [process = '', ...words] = transaction.split(' ');
    const steps = words
      .map((word) => word.split(':'))
      .map(([f = '', key = '', value]) => [f, key, value === undefined ? null : Number(value)]);
    const one = recording.begin(parseInt(process), 2 * index, steps);
    if (process.endsWith('!')) recording.recordUncommitted(one, 2 * index + 1, FAILED);
    else recording.recordCommit(one, 2 * index + 1, steps);
  }
  return recording;
}

/** Every transaction of `ops` must have a completion. */
export function recordingOfOps(ops: readonly Op[]): Recording {
  const recording = new Recording();
  const open = new Map<Op['process'], number>();
  for (const { process, index, type, value } of ops) {
    if (type === 'invoke') open.set(process, recording.begin(Number(process), index, value));
    else if (type === 'ok') recording.recordCommit(open.get(process)!, index, value);
    else recording.recordUncommitted(open.get(process)!, index, type === 'fail' ? FAILED : UNKNOWN);
  }
  return recording;
}
