/** Explains a violation found by a check that lists the breaches of its rules. */
import { firstBreachOf } from '../../../../checkers/proofs.ts';
import { entryOfCheck } from '../../../../checkers/catalogue.ts';
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import { formatCompletionTime, formatInvocationTime } from '../phrases.ts';
import { capitalize, type ViolationExplainer } from './topic.ts';

const RULE_TEXTS: { readonly [kind: string]: string } = {
  'position went back': 'A write that is invoked after another was acknowledged must get a higher position.',
  'position reused': 'Each write must get a unique position.',
  'conflicting event': 'Writers and all watchers must agree on the change at each position.',
  'phantom event': 'Every event must come from a write that was invoked earlier and did not fail.',
  'event before the start': 'A stream must deliver no change below the position from which it was opened.',
  'event out of order': 'Positions in a stream must increase.',
  'duplicate event': 'A stream must deliver each change once.',
  'missed event': 'A stream must deliver every change up to the position that it has reached.',
  'progress past a gap':
    'A stream must deliver every change up to the position of a progress notice before that notice.',
  'partial batch': 'The changes of one position must arrive together.',
  'wrong end of stream':
    'A stream may end with a trimmed-history error only if a trim has removed positions that it needs.',
  'duplicate token': 'Each lease must get a unique token.',
  'token went back': 'An acquire that is invoked after another was acknowledged must get a higher token.',
  'two holders':
    'A lease must last for its time to live after the request that acquired or renewed it, unless it is released.',
  'stale renewal': 'A lease must not be renewed after another holder has acquired its lock.',
  'lock without a lease': 'An acquire must fail if its lease ended while it waited for the lock.',
  'lost update':
    'A holder cannot know that its lease has ended, so a resource is safe only if it refuses old tokens.',
  'stale read':
    'A read must show every write that was acknowledged before it began, or a write that is not older.',
  'lost element': 'A read must contain every element that was acknowledged before it began.',
  'dirty read': 'A write that failed must have no effect.',
  'phantom value': 'Every value must come from a write that began before the read ended.',
  'phantom element': 'Every element must come from a write that began before it was returned.',
  'lost message': 'A queue must deliver a message again until a consumer acknowledges it.',
  'redelivery after ack': 'Once an ack has succeeded, the queue must not deliver its message again.',
};

const STALENESS_RULE = 'A read may miss an acknowledged write only for as long as `staleness` allows.';

const OUTCOME_PHRASES = {
  ok: 'was answered',
  refused: 'failed',
  mismatch: 'failed',
  unknown: 'ended with an unknown outcome',
};

export const ruleViolationExplainer: ViolationExplainer = (check, citedOperations) => {
  const { kind, what, age } = firstBreachOf(check);
  const requirement = `The check \`${check.checker}\` requires: ${entryOfCheck(check.checker)?.summary}.`;
  return {
    pattern: kind,
    sentences: [
      `${/^h\d/.test(what) ? what : capitalize(what)}.`,
      ...citedOperations.map(describeWithOrigin),
      age === undefined ? (RULE_TEXTS[kind] ?? requirement) : STALENESS_RULE,
    ],
    citedOperations,
    isLoss: kind === 'lost element' || kind === 'lost message',
  };
};

function describeWithOrigin(operation: ObservedOperation): string {
  const { op, process, f, key, outcome, node } = operation;
  const ended = `${OUTCOME_PHRASES[outcome]}${node === undefined ? '' : ` on ${node}`}${formatCompletionTime(operation)}`;
  return `Op ${op} is process ${process}'s ${f}${key === undefined ? '' : ` of ${key}`}${formatInvocationTime(operation)}; it ${ended}.`;
}
