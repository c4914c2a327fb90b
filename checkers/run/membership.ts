/** Decides whether a fault may have added or removed a member, which ends what a cluster promises about that node. */
import { traitsOfFault } from '../../history/fault-traits.ts';
import { getOwnProperty } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import type { Caveat, Excuse } from '../caveats.ts';
import type { Fault } from './faults.ts';

/** After an action with such a name, a node that stands still is a violation even if the plan does not say what the action does. */
const MAINTENANCE_ACTION =
  /snapshot|compact|defrag|vacuum|checkpoint|backup|flush|rewrite|reload|transfer|step.?down|move.?leader|elect/i;
const MEMBERSHIP_WORD = /member|remove|leave|join|wipe|restore/i;

/** `parameters` is the value of the invocation of a `do.start`. A fault of a schedule records `ACTION on NODES` in `replay`. */
export function actionOf(parameters: Json | undefined): string {
  return String(getOwnProperty(parameters, 'run') ?? getOwnProperty(parameters, 'replay')).split(
    ' on ',
    1,
  )[0]!;
}

export function mayChangeMembers({ name, parameters }: Pick<Fault, 'name' | 'parameters'>): boolean {
  const { leaves } = traitsOfFault(name);
  if (leaves !== 'action') return leaves === 'new-member';
  const declared = getOwnProperty(parameters, 'changesMembers');
  if (typeof declared === 'boolean') return declared;
  const action = actionOf(parameters);
  return !MAINTENANCE_ACTION.test(action) || MEMBERSHIP_WORD.test(action);
}

/** Only the plan's word turns a check off. Without it, the checks run, and `undeclaredActionOf` qualifies what they find. */
export function changesMembers(fault: Pick<Fault, 'name' | 'parameters'>): boolean {
  return mayChangeMembers(fault) && !isUndeclared(fault);
}

const isUndeclared = ({ name, parameters }: Pick<Fault, 'name' | 'parameters'>): boolean =>
  traitsOfFault(name).leaves === 'action' && getOwnProperty(parameters, 'changesMembers') === undefined;

/** `start` is an op of `do.start`. */
export function undeclaredActionOf(start: Op): readonly Caveat[] {
  const fault = { name: 'do', parameters: start.value ?? null };
  const change = start.type === 'invoke' ? undeclaredChangeOf(fault) : undefined;
  return change === undefined
    ? []
    : [
        {
          check: 'recovery',
          part: actionOf(fault.parameters),
          stance: 'scope',
          cause: 'undeclared-action',
          ...change,
        },
      ];
}

/** Describes an action that may have changed the members, although the plan does not say so. */
export function undeclaredChangeOf(
  fault: Pick<Fault, 'name' | 'parameters'>,
): Pick<Excuse, 'reason' | 'remedy'> | undefined {
  if (!isUndeclared(fault) || !mayChangeMembers(fault)) return undefined;
  const action = actionOf(fault.parameters);
  return {
    reason: `the action ${action} may have removed a member`,
    remedy: `set \`system.changesMembers: { ${action}: true }\` if it does, and \`false\` if it does not`,
  };
}

/** Returns the excuse of a fault that `changesMembers`. */
export function memberChangeExcuse({ name, parameters }: Pick<Fault, 'name' | 'parameters'>): Excuse {
  const subject =
    traitsOfFault(name).leaves === 'action' ? `the action ${actionOf(parameters)}` : `\`${name}\``;
  return {
    stance: 'scope',
    cause: 'member-change',
    reason: `${subject} changes the members`,
    remedy:
      getOwnProperty(parameters, 'procedure') === undefined
        ? `run without ${subject}`
        : 'also test the system without the procedure',
  };
}
