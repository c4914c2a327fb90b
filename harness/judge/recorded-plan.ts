/**
 * Reads the plan of a recorded run. User modules that the plan names are not loaded, because a history may be untrusted
 * and loading would execute arbitrary code. The run's recorded verdict is reported instead.
 */
import { chosenInvariants } from '../../checkers/invariants/choices.ts';
import type { SystemInvariants } from '../../checkers/invariants/invariants.ts';
import { loadSystem } from '../hosts/system.ts';
import { isSystemPath, systemDisplayPath } from '../hosts/system-path.ts';
import { catalogueWithoutModules, loadPlan, type Plan } from '../plan/index.ts';
import { readVerdict } from '../store/read-verdict.ts';
import { programInvariants } from './program-invariants.ts';

export { isSystemPath };

/** `problem` is one line. */
export async function readPlan(
  file: string,
): Promise<{ readonly plan: Plan } | { readonly problem: string }> {
  const loaded = loadPlan(file, { set: [] }, await catalogueWithoutModules(file));
  if ('plan' in loaded) return loaded;

  const { line, path, message } = loaded.problems[0]!;
  const more = loaded.problems.length - 1;
  const place = [line === undefined ? '' : `line ${line}`, path].filter((part) => part !== '').join(', ');
  return { problem: `${place === '' ? '' : `${place}: `}${message}${more > 0 ? `, and ${more} more` : ''}` };
}

/** Returns the invariants of the system that the plan names. */
export async function loadRecordedInvariants(plan: Plan, verdictFile: string): Promise<SystemInvariants> {
  const { name } = plan.system;
  const ofProgram = await programInvariants(plan, (module) =>
    whyNotCheckedAgain('invariants', module, verdictFile),
  );
  if (ofProgram !== undefined) return ofProgram;
  if (!isSystemPath(name)) {
    const invariants = chosenInvariants((await loadSystem(name)).invariants, plan.system.invariants);
    return {
      system: name,
      invariants,
      isOptional: plan.require.comparisons === false,
    };
  }
  const read = readVerdict(verdictFile);
  const hasHeld =
    'verdict' in read &&
    read.verdict.checks.some(({ checker, verdict }) => checker === 'invariants' && verdict === 'valid');
  return {
    system: systemDisplayPath(name),
    isOptional: hasHeld && (plan.require.comparisons === false || plan.require.comparisons === 'own'),
    invariants: [],
    loadProblem: whyNotCheckedAgain('invariants', name, verdictFile),
  };
}

/** Returns a message that says why `check` cannot be repeated without loading the user's module `name`. */
export function whyNotCheckedAgain(check: string, name: string, verdictFile: string): string {
  const read = readVerdict(verdictFile);
  const found = 'verdict' in read ? read.verdict.checks.find(({ checker }) => checker === check) : undefined;
  const pronoun = check === 'invariants' ? 'them' : 'it';
  const verdictText =
    found === undefined
      ? `has no verdict on ${pronoun}`
      : `found ${pronoun} ${found.verdict}: ${found.summary}`;
  return `not checked again, because the plan’s module ${systemDisplayPath(name)} was not loaded; the run ${verdictText}`;
}
