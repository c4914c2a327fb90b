/** Loads a rule that a plan takes from a module: a function, or an invariant like those of the JavaScript systems. */
import { resolve } from 'node:path';
import type { MakeInvariant } from '../../checkers/invariants/breaches.ts';
import { FunctionRule, type StatusFunction } from '../../checkers/invariants/status/function-rule.ts';
import { withBigintFacts, type GroupRule } from '../../checkers/invariants/status/observation.ts';
import type { Invariant, NodeSample } from '../../systems/contract.ts';
import { systems } from '../../systems/index.ts';
import { ownProperty } from '../plan/fields/diagnostic.ts';
import { SetupError } from '../../platform/node/setup-error.ts';
import { importUserModule, loadSystem } from '../hosts/system.ts';
import { userError } from '../plan/system/user-code.ts';

export function isUserModule(module: string): boolean {
  return !Object.hasOwn(systems, module);
}

/** Rejects with `SetupError` if the module cannot be loaded or lacks the rule. */
export async function loadRuleFromModule(
  name: string,
  module: string,
  folder: string,
): Promise<() => GroupRule> {
  const exported: { readonly [name: string]: unknown } = isUserModule(module)
    ? await importUserModule(resolve(folder, module), 'invariant')
    : { system: await loadSystem(module) };
  const listed = [
    exported['invariants'] ?? ownProperty(exported['system'], 'invariants') ?? [],
  ].flat() as MakeInvariant[];
  const names = invariantNames(listed, module);
  if (names.includes(name)) return () => asGroupRule(listed[names.indexOf(name)]!());
  const identifier = name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
  const check = exported[identifier] ?? exported[name] ?? exported['default'];
  if (typeof check === 'function')
    return () => new FunctionRule(check as StatusFunction, `the function in ${module} accepts every status`);
  const others = [...Object.keys(exported).filter((key) => typeof exported[key] === 'function'), ...names];
  throw new SetupError(
    `${module} has no function \`${identifier}\` and no invariant \`${name}\`; it has ${others.join(', ') || 'none'}`,
  );
}

/** The invariant gets bigints where its type promises numbers, but only for integers that a number would round. */
function asGroupRule(invariant: Invariant): GroupRule {
  return {
    about: invariant.about,
    get compared() {
      return invariant.compared;
    },
    observe: (observation) => invariant.observe(withBigintFacts(observation) as NodeSample),
  };
}

function invariantNames(invariants: readonly MakeInvariant[], module: string): readonly string[] {
  try {
    return invariants.map((make) => make().name);
  } catch (error) {
    throw userError(`\`invariants\` of ${module}, which must list functions that make an invariant,`, error);
  }
}
