/** Classifies the error of an operation by its text, which is all that a history records of it. */

/** The request or the answer did not arrive, or the client could not use the answer. */
const NO_ANSWER = [
  /time.?out|timed.?out|deadline|no.(answer|response)|not.sent|cancel|abort|interrupt/i,
  /\bE(CONN|PIPE|HOST|NET|ADDR|AI_|NOTFOUND)|connect|socket|network|unreachable|closed|reset|broken pipe|\bEOF\b|fetch failed/i,
  /^the client program|^this client|^the plan has|^the response is longer/,
];

/** The node cannot serve the request now, or another node must. */
const TEMPORARY_ERRORS = [
  /\bstatus (30\d|40[1389]|42[139]|50[234])\b|^(HTTP )?(Error )?(429|50[234])\b/i,
  /leader|primary|master|standby|quorum|majority|elect|redirect|moved|wrong.?(node|shard|group|server|owner)|not.(the.)?owner|routing|\bstale/i,
  /unavailable|not.available|not.ready|not.yet|for now|temporar|try.?again|retry|later|busy|overload|too.many|throttl|rate.limit/i,
  /loading|starting|initiali[sz]|recover|catching.up|syncing|shut.?(ting.)?down|clusterdown|in.?progress|pending|migrat|rebalanc/i,
  /conflict|deadlock|(?<![a-z])lock|serializ|rolled back|token|auth|permission|does not know the outcome|ReadPreference/i,
  // SQLSTATEs of connections, conflicts, resources and operator intervention; a Galera node that is not ready; Redis.
  /^((08|40|53|55|57)[\dA-Z]{3}|ER_UNKNOWN_COM_ERROR|ASK)\b/,
];

/** An error is `definite` if nothing in it suggests that the same request could succeed later or elsewhere. */
export function errorKind(error: string | undefined): 'no answer' | 'temporary' | 'definite' {
  if (error === undefined || NO_ANSWER.some((pattern) => pattern.test(error))) return 'no answer';
  return TEMPORARY_ERRORS.some((pattern) => pattern.test(error)) ? 'temporary' : 'definite';
}

/** Returns whether an error says that the data, or the table or stream that held it, does not exist. */
export function reportsAbsence(error: string | undefined): boolean {
  return (
    errorKind(error) === 'definite' &&
    /^status (404|410)\b|not.?found|no.?such|does(n.t| not) exist/i.test(error ?? '')
  );
}
