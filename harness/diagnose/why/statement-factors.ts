/** The forms of SQL statements as factors. */
import type { SystemTraits } from '../../../systems/contract.ts';
import { FORM_GROUPS } from '../../../systems/programs/sql/catalogue.ts';
import { parseStatementNames, PLAN_FORM_NAME, selectForms } from '../../../systems/programs/sql/settings.ts';
import { isSqlSystem } from '../../../systems/programs/sql/system.ts';
import type { Plan } from '../../plan/index.ts';
import { minimizeFactors } from './reducers.ts';
import type { Factor, Reducer } from './target.ts';

/** The options that select the forms. */
export const STATEMENT_OPTIONS = ['statements', 'subset'];

/** Returns no reducer unless the system has the SQL client and the plan selects forms. */
export function statementReducers(system: SystemTraits, plan: Plan): readonly Reducer<Plan>[] {
  if (!isSqlSystem(system) || (plan.system.options['statements'] ?? 'basic') === 'basic') return [];
  const { dialect, settingsOf } = system.sql.client;
  const { forms } = selectForms(dialect.catalogue, settingsOf(plan.system.options));
  const maintenance = forms.maintenance.map(({ name }) => name);
  // The basic form of a step replaces the others, so it cannot be removed.
  const basic = FORM_GROUPS.flatMap((group) =>
    group === 'maintenance' ? [] : dialect.catalogue.forms[group][0]!.name,
  );
  const used = [...new Set(FORM_GROUPS.flatMap((group) => forms[group].map(({ name }) => name)))].filter(
    (name) => name !== PLAN_FORM_NAME,
  );
  const isMaintenance = (fault: { readonly fault: string; readonly run?: string }): boolean =>
    fault.run === 'maintain';
  const withoutStatement = (basePlan: Plan, name: string): Plan => {
    const { options } = basePlan.system;
    const isOriginal = STATEMENT_OPTIONS.every((option) => options[option] === plan.system.options[option]);
    const names = (isOriginal ? used : parseStatementNames(String(options['statements']))).filter(
      (other) => other !== name,
    );
    const statements = names.length === 0 ? 'basic' : names.join(', ');
    const changed = {
      ...basePlan,
      system: { ...basePlan.system, options: { ...options, statements, subset: 0 } },
    };
    // If no maintenance action is named, `maintain` would run all of them.
    if (names.some((other) => maintenance.includes(other))) return changed;
    return {
      ...changed,
      nemesis: basePlan.nemesis.filter((entry) => !isMaintenance(entry)),
      ...(basePlan.schedule && {
        schedule: basePlan.schedule.filter(({ effect }) => !isMaintenance(effect)),
      }),
    };
  };
  const factors = used
    .filter((name) => !basic.includes(name))
    .map((name): Factor<Plan> => ({
      kind: 'statement',
      id: `statement: ${name}`,
      name: `the statement form ${name}`,
      remove: (basePlan) => withoutStatement(basePlan, name),
    }));
  return [(from, attempt) => minimizeFactors(from, factors, attempt)];
}
