/** The words for claims about the origin of a value, and about registers and texts. */
import { describeFailedWithEffect, formatInvocationTime, typeHint } from '../phrases.ts';
import { displayValue as show } from '../value.ts';
import type { Words } from './words.ts';

export const VALUE_WORDS = {
  'no order': () => 'No order of the operations that respects real time produces this result.',
  'never written'({ value, verb, otherKey }) {
    if (verb === 'appended') return `No operation ever appended ${show(value)} to it.`;
    if (verb !== 'written') return `${show(value)} was never ${verb}.`;
    const elsewhere = otherKey === undefined ? '' : `; it was written to key ${show(otherKey)}`;
    return `No operation ever ${value === null ? 'cleared the value' : `wrote ${show(value)} to it`}${elsewhere}.`;
  },
  'other type': ({ value, written }) => typeHint(value, written),
  'may be initial': () => [], // The narrator gives it as advice.
  'written late': ({ value, verb, by }, { name, find }) =>
    `${show(value)} was ${verb} only after this operation had completed, by ${name(by)}${formatInvocationTime(find(by))}.`,
  'write failed'({ value, verb, by, isOnly }, { find }) {
    const lead = isOnly
      ? `The only operation that would have ${verb} ${verb === 'written' ? 'it' : show(value)}`
      : verb === 'written'
        ? 'Every attempt to write it before this answer failed. The first'
        : `No ${find(by).f} of ${show(value)} had succeeded by then. The first`;
    return describeFailedWithEffect(find(by), lead);
  },
  'returned twice': ({ by }, { failing, who }) => `${show(failing.result)} was also returned to ${who(by)}.`,

  overwritten({ value, by, when }, { name, acknowledged }) {
    const relation = when === 'at the latest' ? ', at the latest by' : ` ${when}`;
    const lead =
      value === null
        ? 'A value had already been written by'
        : `${show(value)} had been overwritten${relation}`;
    return `${lead} ${name(by)}, ${acknowledged(by)}.`;
  },
  'written earlier': ({ value, by }) => `That write began after ${show(value)} had been written (op ${by}).`,
  'missing at the end': () =>
    'The write is also missing from every read after all faults were healed: it was acknowledged, and is lost.',
  'not read again': ({ node = 'a node' }) =>
    `No later read returned that write: it is lost, or the read was answered before ${node} had recovered.`,
  superseded({ value, seen, by, writes }, { who }) {
    const it = show(value);
    const other = show(seen);
    const order =
      writes === 'earlier'
        ? `had already been read, and it was written after ${it}, so no later operation can see ${it}`
        : writes > 0
          ? `was read after ${writes === 1 ? 'the only write' : 'every write'} of ${it} had completed, so no later operation can see ${it}`
          : value === null
            ? 'had already been read, and no operation removed it, so no later operation can find the key empty'
            : `had already been read, and no operation wrote ${it} again, so no later operation can see it`;
    return [`${other} ${order}.`, `${other} was seen by ${who(by)}, before this operation began.`];
  },
  'settled otherwise': ({ value, seen, by, hasTwoWrites }, { who }) => [
    `${show(seen)} was read after ${hasTwoWrites ? 'both' : 'all earlier'} writes had completed, so no later operation can see ${show(value)}.`,
    `${show(seen)} was seen by ${who(by)}, before this operation began.`,
    'No write was in progress between the two reads.',
  ],
  'ruled out': ({ value, by }, { name }) => [
    `Before this operation began, ${name(by)} had found another value than ${show(value)}.`,
    `No write of ${show(value)} could take effect after that, so no later operation can see it.`,
  ],
  replaced: ({ value, by }, { name, acknowledged }) =>
    `${show(value)} was stored only once, and had been replaced by ${name(by)}, ${acknowledged(by)}.`,
  'replaced twice': ({ value, by, register }, { name }) =>
    register === undefined
      ? `${show(value)} was also found by ${name(by)}. It was stored only once, and the first of the two operations replaced it, so one update is lost.`
      : `It read ${show(value)} from ${show(register)} and replaced it, and so did ${name(by)}. That value was stored only once, so one update is lost.`,
  'two orders'({ values, among }, { find }) {
    const [a, b, c, d] = among.map(
      (op, at) => `process ${find(op).process} saw ${show(values[at]!)} (op ${op})`,
    );
    return `Two contradictory orders were seen: ${a} before ${b}, and ${c} before ${d}. Neither value was written more than once.`;
  },
  lifetime: ({ value, by, other }, { name }) =>
    `${show(value)} was written only once, so it must have been the current value from the end of ${name(by)} to the beginning of ${name(other)}.`,
  'lifetime within'({ value, by, other }, { name, find }) {
    const period =
      find(by).end < other
        ? `from the end of ${name(by)} to the beginning of ${name(other)}`
        : by === other
          ? `during ${name(by)}`
          : `at some moment between the beginning of ${name(other)} and the end of ${name(by)}`;
    return `But ${show(value)}, also written only once, must have been the current value within that period: ${period}.`;
  },
  'was expected': ({ value, by }, { name, acknowledged }) =>
    by === undefined
      ? `The value was ${show(value)}: that is the initial value, and no other value had been written.`
      : `The value was ${show(value)} after ${name(by)}, ${acknowledged(by)}, and no other write was in progress after that.`,
  'unchanged since read': ({ value, by, isText }, { who }) =>
    `${show(value)} had been read by ${who(by)}, and no ${isText ? 'operation that could change it' : 'write of another value'} was in progress after that.`,
  'read missed': ({ by }, { name }) =>
    `If the compare-and-set is right, that read missed ${name(by)}, which had completed.`,

  'built from': ({ value }) => `That value was built by appending to ${show(value)}.`,
  'unwritten text': ({ known, rest }) =>
    `${known === '' ? show(rest) : `${show(known)} is followed by ${show(rest)}, which`} does not start with any string that was written.`,
  'last change'({ by }, { find, name, acknowledged }) {
    const { f, value } = find(by);
    const left =
      f === 'delete'
        ? 'key was then absent'
        : `value ${f === 'append' ? 'then ended with' : 'was then'} ${show(value)}`;
    return `The last change was ${name(by)}, ${acknowledged(by)}; the ${left}.`;
  },
  'last overwrite': ({ by }, { find, name, acknowledged }) =>
    `The last overwrite was ${name(by)}, ${acknowledged(by)}, so the value must start with ${show(find(by).value)}.`,

  'of register': ({ value, register }) => `It read ${show(value)} from ${show(register)}.`,
  'own write': ({ value, register, written }) =>
    `The transaction wrote ${show(written)} to ${show(register)}, and then read ${show(value)} from it.`,
  intermediate: () => 'Each transaction that wrote this value there replaced it before it ended.',
  fractured: ({ by, seen, missed, value }, { name }) =>
    `It saw only part of ${name(by)}, which wrote ${show(seen[1])} to ${show(seen[0])} and ${show(missed[1])} to ${show(missed[0])}: from ${show(missed[0])} it read an older value (${show(value)}).`,
} satisfies Partial<Words>;
