/** Decides whether a fault may have added or removed a member, which ends what a cluster promises about that node. */

/** Plans name their actions freely, so only these are taken to leave the members alone. */
const MAINTENANCE_ACTION =
  /snapshot|compact|defrag|vacuum|checkpoint|backup|flush|rewrite|reload|transfer|step.?down|move.?leader|elect/i;
const MEMBERSHIP_WORD = /member|remove|leave|join|wipe|restore/i;

/** `action` is the name of the action, for the fault `do`. */
export function mayChangeMembers(fault: string, action: unknown): boolean {
  if (fault !== 'do') return MEMBERSHIP_WORD.test(fault);
  return typeof action !== 'string' || !MAINTENANCE_ACTION.test(action) || MEMBERSHIP_WORD.test(action);
}
