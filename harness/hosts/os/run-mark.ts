/**
 * Environment variable set by a harness whose nodes may start their own sessions. When the supervisor ends, it kills
 * every process with the same value and every descendant of a registered group.
 */
export const RUN_MARK = 'FAULTLINE_RUN';
