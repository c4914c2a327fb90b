/** The settings of a plan as factors. Removing one restores its default. */
import type { OptionValues, SystemTraits } from '../../../systems/contract.ts';
import { isSqlSystem } from '../../../systems/programs/sql/system.ts';
import { formatDuration, formatShare } from '../../plan/fields/units.ts';
import { isSimulator } from '../../hosts/registry.ts';
import type { Plan } from '../../plan/index.ts';
import { STATEMENT_OPTIONS } from './statement-factors.ts';
import type { Factor } from './target.ts';

const PROBABILITY_FIELDS = ['loss', 'duplicate', 'reorder'] as const;

export function settingFactors(system: SystemTraits, plan: Plan): readonly Factor<Plan>[] {
  const setting = (text: string, defaultText: string, remove: (basePlan: Plan) => Plan): Factor<Plan> => ({
    kind: 'setting',
    id: `setting: ${text}`,
    name: defaultText === '' ? text : `${text} instead of ${defaultText}`,
    remove,
  });
  const withOptions = (basePlan: Plan, options: OptionValues): Plan => ({
    ...basePlan,
    system: { ...basePlan.system, options: { ...basePlan.system.options, ...options } },
  });
  const bugs = plan.system.bugs.map((bug) =>
    setting(`the seeded bug ${bug}`, '', (basePlan) => ({
      ...basePlan,
      system: { ...basePlan.system, bugs: basePlan.system.bugs.filter((other) => other !== bug) },
    })),
  );
  const options = Object.entries(system.options ?? {}).flatMap(([name, spec]) => {
    const value = plan.system.options[name] ?? spec.default;
    if (value === spec.default || (isSqlSystem(system) && STATEMENT_OPTIONS.includes(name))) return [];
    const text = (optionValue: typeof value): string =>
      spec.kind === 'duration' ? formatDuration(Number(optionValue)) : String(optionValue);
    return setting(`${name}=${text(value)}`, text(spec.default), (basePlan) =>
      withOptions(basePlan, { [name]: spec.default }),
    );
  });
  const field = isSimulator(plan.host) ? 'sim' : 'network';
  const chances = PROBABILITY_FIELDS.filter((chance) => (plan[field]?.[chance] ?? 0) > 0).map((chance) =>
    setting(`${field}.${chance}=${formatShare(plan[field]![chance]!)}`, '0', (basePlan) => ({
      ...basePlan,
      [field]: { ...basePlan[field], [chance]: 0 },
    })),
  );
  return [...bugs, ...options, ...chances];
}
