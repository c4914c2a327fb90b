/**
 * Environment variable set by a harness whose nodes may start their own sessions. When the run ends, the cleanup
 * process (`supervisor.ts`) kills every process that has the same value or descends from a node's process group.
 */
export const RUN_MARKER_VARIABLE = 'FAULTLINE_RUN';
