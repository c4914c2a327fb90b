/** The words for claims about logs, sets and queues. */
import type { Json } from '../../../../history/op.ts';
import { joinWithAnd } from '../../../../history/wording.ts';
import { formatTimes as times } from '../phrases.ts';
import { displayValue as show } from '../value.ts';
import type { Words } from './words.ts';

const list = (first: readonly Json[], count: number): string => joinWithAnd(first.map(show), Infinity, count);

export const COLLECTION_WORDS = {
  'appended less': ({ value, count, appends, isBound }) =>
    `The result contains ${show(value)} ${times(count)}, but it had been appended ${isBound ? 'at most ' : ''}${times(appends)}.`,
  'missed append': ({ by }, { name, acknowledged }) =>
    `The result does not include ${name(by)}, ${acknowledged(by)}.`,
  delayed: ({ value }) =>
    `A later read ${value === undefined ? 'contains it' : `has ${show(value)} again`}, so it was delayed, not lost.`,
  'appended later': ({ by, other }, { find, name }) =>
    `${show(find(by).value)} precedes ${show(find(other).value)}, but was appended after it: ${name(other)} completed before ${name(by)} began.`,
  'other piece': ({ value, seen, by }, { who }) =>
    `At the position where this read has ${show(value)}, ${who(by)} read ${show(seen)}. Appends never change earlier content, so both reads cannot be right.`,
  'piece read before': ({ seen, by }, { who }) =>
    `${show(seen)} had already been read by ${who(by)}, which completed before this read began. Appended content is never removed.`,
  'same offset': ({ by }, { failing, who }) =>
    `Offset ${show(failing.result)} was also returned to ${who(by)}.`,
  'higher offset': ({ by }, { find, who }) =>
    `Offset ${show(find(by).result)} had been returned to ${who(by)} before this append began, and offsets must increase.`,
  'offset read': ({ by }, { failing, who }) =>
    `There was already an entry at offset ${show(failing.result)}: ${who(by)} had read it before this append began.`,
  'entries before'({ count, isGap }, { failing }) {
    const entries = count === 1 ? '1 entry' : `${count} entries`;
    return isGap
      ? `At most ${entries} can precede it, so offset ${show(failing.result)} leaves a gap.`
      : `At least ${entries} came before it, so its offset cannot be ${show(failing.result)}.`;
  },

  'no list': () => 'The result is not a list of elements.',
  'repeated element': ({ value, count }) =>
    `The result contains ${show(value)} ${times(count)}, but a set cannot contain duplicates.`,
  'last update'({ by }, { find, name, acknowledged }) {
    const { f, value } = find(by);
    const [verb, since] =
      f === 'add' ? ['added', 'no operation removed it'] : ['removed', 'was not added again'];
    return `${show(value)} had been ${verb} by ${name(by)}, ${acknowledged(by)}, and ${since} in between.`;
  },
  'all missing': ({ first, count }) => `In total, the result lacks ${list(first, count)}.`,
  'seen in set': ({ value, by }, { who }) =>
    `${show(value)} had been seen in the set by ${who(by)}, and no operation removed it in between.`,
  incomparable: ({ value, seen, by }, { who }) =>
    `The result contains ${show(value)} without ${show(seen)}, but ${who(by)} read ${show(seen)} without ${show(value)}. Nothing was removed, so whichever read came second must have both.`,
  'against update'({ by, other }, { find, name }) {
    const state = (op: number): string =>
      `${(find(op).f === 'add') === (op === other) ? 'has' : 'lacks'} ${show(find(op).value)}`;
    return other === undefined
      ? `The result ${state(by)}, in spite of ${name(by)}.`
      : `The result ${state(other)}, as after ${name(other)}. But it ${state(by)}, although ${name(by)} had completed before that began.`;
  },
  'no order of part': ({ part, among, count }, { name }) =>
    `No order of the operations on ${part} allows this result${count === 0 ? '' : ` together with ${joinWithAnd(among.map(name), Infinity, count)}`}.`,
  'at most once': ({ by }, { name }) =>
    `The outcome of ${name(by)} is unknown, but it can take effect only once.`,

  'taken before': ({ value, verb, by, takes, puts, isBound }, { who }) =>
    `${show(value)} had already been returned${takes === 1 ? '' : ` ${times(takes)}, including`} to ${who(by)}. It was ${verb} ${isBound ? 'at most ' : ''}${times(puts)} by then.`,
  'still inside'({ verb, by, puts, takes }, { find, name, acknowledged }) {
    const left =
      takes === 0
        ? 'not been removed'
        : `been ${verb} at least ${times(puts)} and removed at most ${times(takes)}`;
    return `The collection was not empty: ${name(by)} was ${acknowledged(by)}, and ${show(find(by).value)} had ${left}.`;
  },
  'all inside': ({ first, count }) => `It held at least ${list(first, count)}.`,
  ahead({ order, by, puts, takes }, { failing, find, name, acknowledged }) {
    const it = show(failing.result);
    const often = `at least ${times(puts)}`;
    const removed = `had been removed at most ${times(takes)}`;
    const [ifUntaken, ifTaken] = {
      fifo: [
        `had been enqueued before ${it} was, by ${name(by)}, and was still in the queue`,
        `had been enqueued ${often} before ${it} was, and ${removed}`,
      ],
      lifo: [
        `had been pushed after ${it}, by ${name(by)}, and was still above it`,
        `had been pushed ${often} after ${it}, and ${removed}`,
      ],
      least: [
        `is smaller and was in the queue: ${name(by)} was ${acknowledged(by)}, and it had not been removed`,
        `is smaller and was in the queue: it had been enqueued ${often}, and ${removed}`,
      ],
    }[order];
    return `${show(find(by).value)} ${takes === 0 ? ifUntaken : ifTaken}.`;
  },
} satisfies Partial<Words>;
