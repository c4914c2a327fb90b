/**
 * Decides what a failed operation says about its node. The recorded `failure` decides where it can. The words of the error count only if
 * there is none, or if it is one that programs use for anything: a plain exception, or the status 400 or 500.
 */
import { saysAbsent, saysNoAnswer, saysNotNow, saysOutcomeUnknown } from '../../history/error-words.ts';
import type { Failure } from '../../history/op.ts';

export interface Failed {
  readonly error?: string | undefined;
  readonly failure?: Failure | undefined;
}

/** An error is `definite` if nothing suggests that the same request could succeed later or elsewhere. */
export type ErrorKind = 'no answer' | 'temporary' | 'definite';

const PROGRAMMING_CLASS = '(?:Type|Range|Reference|Assertion|Syntax|URI)Error';
/** `fetch` reports a broken connection as a `TypeError` too. */
export const PROGRAMMING_ERROR = new RegExp(`\\b${PROGRAMMING_CLASS}: (?!fetch failed|terminated).*`, 's');
const IS_PROGRAMMING_CLASS = new RegExp(`^${PROGRAMMING_CLASS}$`);

const TEMPORARY_STATUS = /^(30\d|40[1389]|42[139]|50[234])$/;
const GENERIC_STATUSES = [400, 500];
const ABSENT_STATUSES = [404, 410];
const SQLSTATE = /^(?=.*\d)[\dA-Z]{5}$/;
/** The classes of connections, conflicts, resources and operator intervention. */
const TEMPORARY_SQLSTATE = /^(08|40|53|55|57)[\dA-Z]{3}\b/;

/** Histories without a `failure` have the status in the text. */
function statusOf({ error = '', failure }: Failed): number | undefined {
  if (failure?.status !== undefined) return failure.status;
  const [, status, leading] = /\bstatus (\d{3})\b|^(?:HTTP )?(?:Error )?(429|5\d\d)\b/i.exec(error) ?? [];
  return (status ?? leading) === undefined ? undefined : Number(status ?? leading);
}

export function isProgrammingError({ error = '', failure }: Failed): boolean {
  if (failure !== undefined && failure.kind !== 'error') return false;
  return IS_PROGRAMMING_CLASS.test(failure?.class ?? '') || PROGRAMMING_ERROR.test(error);
}

/** A reply that began and never ended, such as a stream of events. No timeout is long enough for it. */
export const isOpenReply = ({ error }: Failed): boolean =>
  error?.startsWith('the reply stayed open') === true;

export const OPEN_REPLY_REMEDY = 'read the same data with a request whose reply ends';

export function errorKind(failed: Failed): ErrorKind {
  const { error } = failed;
  return kindByStructure(failed) ?? (error === undefined ? 'no answer' : kindByWords(failed, error));
}

/** Returns undefined if the recorded `failure` does not tell. */
export function kindByStructure(failed: Failed): ErrorKind | undefined {
  const { kind, status, code, class: name } = failed.failure ?? {};
  if (isProgrammingError(failed)) return 'definite';
  if (status !== undefined && !GENERIC_STATUSES.includes(status))
    return TEMPORARY_STATUS.test(String(status)) ? 'temporary' : 'definite';
  if (kind === 'timeout') return 'no answer';

  if (code !== undefined && SQLSTATE.test(code))
    return TEMPORARY_SQLSTATE.test(code) ? 'temporary' : 'definite';
  if (code !== undefined && saysNoAnswer(code)) return 'no answer';
  // A refusal with a class is an exception that kept the client from sending its request.
  return (kind === 'refused' && name === undefined) || saysNotNow(code ?? '') ? 'temporary' : undefined;
}

function kindByWords(failed: Failed, error: string): ErrorKind {
  if (saysNoAnswer(error)) return 'no answer';
  const isTemporary =
    saysNotNow(error) ||
    saysOutcomeUnknown(error) ||
    TEMPORARY_STATUS.test(String(statusOf(failed))) ||
    TEMPORARY_SQLSTATE.test(error);
  return isTemporary ? 'temporary' : 'definite';
}

/** A server says 503 on purpose. Any other such status is a failure of its own, or of a server behind it. */
export const isServerError = ({ failure }: Failed): boolean =>
  failure?.status !== undefined && failure.status >= 500 && failure.status !== 503;

/** The text with which the user declares an error as expected, if it may have had an effect and so cannot be a refusal. */
const DECLARATION = /outcome unknown/i;

/**
 * Like `errorKind`, for a system of the user. Its words do not make an error expected. They are read only to tell a missing answer, and
 * only if the error has neither a status nor a class.
 */
export function declaredKind(failed: Failed): ErrorKind {
  const { error = '', failure } = failed;
  if (DECLARATION.test(error)) return 'temporary';
  if (isServerError(failed)) return 'definite';

  const kind = kindByStructure(failed);
  const isFromWords = failure?.status === undefined && !SQLSTATE.test(failure?.code ?? '');
  if (kind !== undefined) return kind === 'temporary' && isFromWords ? 'definite' : kind;
  return (failure?.status ?? failure?.class) === undefined && saysNoAnswer(error) ? 'no answer' : 'definite';
}

/** Returns whether the user's code threw an `Error` that says nothing but its text, as a follower may do instead of a refusal. */
export const isPlainError = ({ failure }: Failed): boolean =>
  failure?.kind === 'error' &&
  failure.class !== undefined &&
  (failure.status ?? failure.code) === undefined &&
  !IS_PROGRAMMING_CLASS.test(failure.class);

/** Returns whether an error says that the data, or the table or stream that held it, does not exist. */
export function reportsAbsence(failed: Failed): boolean {
  if (errorKind(failed) !== 'definite' || isProgrammingError(failed)) return false;
  return ABSENT_STATUSES.includes(statusOf(failed) ?? 0) || saysAbsent(failed.error ?? '');
}

/** Returns whether the node itself has failed. `defineSystem` names the class of a read's exception, unless it is a refusal. */
export function isInternalError(failed: Failed): boolean {
  if (errorKind(failed) !== 'definite') return false;
  return (statusOf(failed) ?? 0) >= 500 || /^\w*Error: /.test(failed.error ?? '');
}
