/** The words for claims about counters, versions and locks. */
import { isBefore } from '../../../../checkers/observed.ts';
import { plural } from '../../../../history/wording.ts';
import { formatTimes as times } from '../phrases.ts';
import { describeType, displayValue as show } from '../value.ts';
import type { Words } from './words.ts';

export const COUNT_WORDS = {
  'no number'(_, { failing: { result } }) {
    const isNumeral = typeof result === 'string' && result.trim() !== '' && Number.isFinite(Number(result));
    return `A counter holds a number, but ${result === null ? 'nothing' : describeType(result)} was read${isNumeral ? `: the client must return ${result.trim()}` : ''}.`;
  },
  range({ start, low, high, certain, total, open }, { failing: { f, result } }) {
    const range = low === high ? low : `between ${low} and ${high}`;
    if (f !== 'read')
      return `The counter was ${range} before this ${f}, so ${show(result)} is neither its old nor its new value.`;
    const before =
      certain === 0
        ? 'no addition had completed when the read began'
        : `the additions before the read began total ${total}`;
    const more = `, and ${open === 1 ? 'one more change' : `${open} more changes`} may have taken effect before it ended`;
    return `The counter could only have been ${range}: ${start === 0 ? '' : `it started at ${start}; `}${before}${open === 0 ? '' : more}.`;
  },
  bound({ by, start, certain, total, isOfProof }, { failing, name, who }) {
    const origin =
      by === undefined
        ? `The counter started at ${start}`
        : failing.f === 'read'
          ? `${start} had been read before this operation began, by ${who(by)}`
          : `Before it began, ${name(by)} had returned ${start}`;
    const since = `, and the ${isOfProof ? 'proof' : 'history'} has ${plural(certain, 'change')} ${by === undefined ? 'before the read' : 'between the two'}, with a total of ${total}`;
    return `${origin}${certain === 0 ? '' : since}.`;
  },
  slack({ slack, limit, hasOthers }, { failing }) {
    const [verb, side] = Number(failing.result) < limit ? ['lowered', 'at least'] : ['raised', 'at most'];
    const other = hasOthers ? 'other ' : '';
    const rest =
      slack === 0
        ? `No ${other}change can have ${verb} it since then`
        : `The ${other}changes since then can have ${verb} it by at most ${Math.abs(slack)}`;
    return `${rest}, so the result had to be ${side} ${limit}.`;
  },
  'same count': ({ by }, { failing, name }) =>
    `${show(failing.result)} was also returned to ${name(by)}, but each of the two must change the counter.`,
  'skipped count': ({ by, needed, reached }, { failing, find, name }) =>
    `The counter skipped a value: ${by === failing.op ? 'that result' : `the result ${show(find(by).result)} of ${name(by)}`} needs it to reach ${needed} first, but the changes bring it only to ${reached}.`,
  'earlier counts'({ start, total, unanswered, unansweredTotal }) {
    const unknown = `, and ${plural(unanswered, 'change')} without a result can add ${unansweredTotal}`;
    return `It started at ${start}, and the changes that returned an earlier value total ${total}${unanswered === 0 ? '' : unknown}. Every other change returned a later value, or began too late.`;
  },
  'lost amount': ({ amount }) =>
    `After all faults were healed, the counter was still ${amount} below the total of its acknowledged changes, so an addition is lost.`,

  'same version': ({ version, by }, { who }) => `The update of ${who(by)} made version ${version} too.`,
  'newer version': ({ version, by }, { who }) =>
    `Version ${version} had already been returned to ${who(by)}.`,
  'few updates': ({ count }) =>
    `Each update raises the version by one, from 0, and at most ${plural(count, 'update')} can have come before.`,
  'higher revision': ({ by, created }, { who }) =>
    `Before this request began, ${who(by)} had already seen revision ${created}.`,
  'same revision': ({ by, revision }, { who }) =>
    `The write of ${who(by)} also created revision ${revision}, but each write creates its own.`,
  'key changed': ({ by, key, had, created, revision }, { who }) =>
    `The result has ${key} as of revision ${had}, but ${who(by)} changed that key at revision ${created}, and the read is of revision ${revision}.`,
  'key missing': ({ by, key, created, revision }, { who }) =>
    `The result lacks ${key}, which ${who(by)} wrote at revision ${created}. No request can have deleted it by revision ${revision}.`,

  held({ by, lock }, { failing, find, name, acknowledged }) {
    const since =
      lock === 'plain'
        ? 'no release was in progress after that'
        : `process ${find(by).process} had not released it${lock === 'reentrant' ? ' as often as it had acquired it' : ''}`;
    return `${isBefore(find(by), failing) ? 'The lock was held' : 'Another process also got the lock'}: ${name(by)} was ${acknowledged(by)}, and ${since}.`;
  },
  free: ({ by }, { name, acknowledged }) =>
    `The lock was free: ${name(by)} was ${acknowledged(by)}, and no acquire was in progress after that.`,
  'lock counts': ({ acquires, releases }, { failing }) =>
    failing.f === 'acquire'
      ? `Including this operation, the lock had been acquired ${times(acquires)}, and ${releases === 0 ? 'never released' : `released at most ${times(releases)}`}.`
      : `Including this operation, the lock had been released ${times(releases)}, and ${acquires === 0 ? 'no operation had acquired it' : `acquired at most ${times(acquires)}`}.`,
  'own lock counts': ({ acquires, releases }, { failing: { process } }) =>
    acquires === 0
      ? `Process ${process} had never acquired the lock.`
      : `Process ${process} did not hold the lock: it had acquired it ${times(acquires)} and released it ${times(releases)} before.`,
  holder: ({ by, of }, { who }) =>
    `${of === 'lock' ? 'The lock had been' : 'The previous permit was'} acquired by ${who(by)}.`,
  'higher token': ({ by }, { find, who }) =>
    `Token ${show(find(by).result)} had already been returned to ${who(by)}, and tokens must increase.`,
  'permits held': ({ count, permits }) =>
    `Including this operation, at least ${count} permits were held, but the semaphore has only ${permits}.`,
  'permits back': ({ count, acquired }) =>
    `Including this operation, the number of permits released was ${count}, but the number acquired was at most ${acquired}.`,
} satisfies Partial<Words>;
