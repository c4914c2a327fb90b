/**
 * Validates the plan's checks against the workload's operations and model and the system's invariants. A check that
 * does not apply would make every run `unknown`.
 */
import {
  CHECKER_NAMES,
  checksWith,
  checkersByName,
  unsupportedFunctions,
} from '../../../checkers/catalogue.ts';
import type { SystemEntry, WorkloadEntry } from '../fields/catalogue.ts';
import { formatAlternatives, ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';
import { offersCopies, operationsInvokedBy } from '../catalogue/offered.ts';
import type { CheckName } from '../plan.ts';

export function validateChecksField(
  checks: unknown,
  workload: unknown,
  { functions, hasModel, check: ownCheck }: WorkloadEntry,
  system: SystemEntry | undefined,
): Diagnostic[] {
  if (!Array.isArray(checks)) return [];
  const invoked = operationsInvokedBy(workload, functions);
  const unfit = (check: CheckName): Pick<Diagnostic, 'message' | 'hint'> | undefined => {
    const words = checkersByName[check].functions;
    if (check === 'invariants' && system?.hasInvariants === false) {
      const message = `check ${inBackticks(check)} does not apply: this system has no invariants`;
      return {
        message,
        hint: system.isProgram
          ? 'give `status` a role, `term` and `commit`, or declare rules in `system.invariants`'
          : '`faultline list invariants` shows the built-in ones; a custom system has its own in the member `invariants`',
      };
    }
    if (check === 'settled-state' && system?.hasStateRules !== true)
      return {
        message: `check ${inBackticks(check)} needs a rule with \`sql\`, \`command\` or \`http\` in \`system.invariants\``,
      };
    if (check === 'replicas' && system !== undefined && !offersCopies(system))
      return {
        message: `check ${inBackticks(check)} needs a client that can read each node's own copy`,
        hint: 'give the client the operation `local`',
      };
    if (check === 'workload' && ownCheck === undefined)
      return {
        message: `check ${inBackticks(check)} does not apply: this workload has no \`check\` function`,
      };
    if (words === undefined && !hasModel)
      return { message: `check ${inBackticks(check)} needs a model, and this workload has none` };
    const unknown = unsupportedFunctions(check, invoked);
    if (unknown.length === 0 || !Array.isArray(words)) return undefined;
    const message = `check ${inBackticks(check)} does not support this workload's ${unknown.map(inBackticks).join(', ')}`;
    return { message, hint: `the check supports ${words.map(inBackticks).join(', ')}` };
  };
  const nameOf = (check: unknown): unknown =>
    ownProperty(check, 'transactions') === undefined ? check : 'transactions';
  const fitting = CHECKER_NAMES.filter((check) => unfit(check) === undefined);
  return checks.flatMap((rawCheck: unknown, index) => {
    const check = CHECKER_NAMES.find((knownName) => knownName === nameOf(rawCheck));
    const problem = check && unfit(check);
    return problem
      ? [{ path: ['checks', index], at: 'value', expected: formatAlternatives(fitting), ...problem }]
      : [];
  });
}

/** Rejects fields that no check would use. */
export function checkOptionsOfChecks(data: unknown, workload: WorkloadEntry | undefined): Diagnostic[] {
  const checks = ownProperty(data, 'checks') ?? workload?.checks;
  if (!Array.isArray(checks)) return [];
  const fields = new Set(CHECKER_NAMES.flatMap((check) => checkersByName[check].traits.fields ?? []));
  return [...fields].flatMap((field): Diagnostic[] => {
    const users = checksWith((traits) => traits.fields?.includes(field));
    if (ownProperty(data, field) === undefined || users.some((check) => checks.includes(check))) return [];
    const message = `${inBackticks(field)} applies only to the check${users.length > 1 ? 's' : ''} ${users.map(inBackticks).join(' and ')}`;
    const hint =
      field === 'staleness' ? 'add one of them to `checks`' : `use the workload ${inBackticks(users[0]!)}`;
    return [{ path: [field], at: 'name', message, hint }];
  });
}

/** Rejects a plan in which `isolation` and `{ transactions: … }` name different levels. */
export function checkLevels(data: unknown): Diagnostic[] {
  const checks = ownProperty(data, 'checks');
  const requestedLevels = (Array.isArray(checks) ? checks : []).map((check: unknown) =>
    ownProperty(check, 'transactions'),
  );
  const first = ownProperty(data, 'isolation') ?? requestedLevels.find((level) => level !== undefined);
  return requestedLevels.flatMap((level, index): Diagnostic[] => {
    if (level === undefined || level === first) return [];
    const message = `the isolation level is already set to ${inBackticks(String(first))} elsewhere in this plan`;
    return [
      { path: ['checks', index, 'transactions'], at: 'value', message, hint: 'set the level only once' },
    ];
  });
}
