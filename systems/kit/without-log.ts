/** `NodeStatus.details` that hide the fields of a replicated log, for a node that has none. */
export const WITHOUT_LOG = { term: null, leader: null, logEnd: null, commit: null, applied: null } as const;
