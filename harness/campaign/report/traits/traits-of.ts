/**
 * A trait is something that a seed has or lacks: a fault, a pair of overlapping faults, a setting, a statement form or a
 * mark. It is named `KIND: NAME`.
 */
import { formNames, selectForms } from '../../../../systems/programs/sql/settings.ts';
import { isSqlSystem } from '../../../../systems/programs/sql/system.ts';
import type { Plan } from '../../../plan/index.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';
import type { VariationCoverage } from '../variation-coverage.ts';
import type { JudgedSeed } from '../../outcome.ts';
import type { SearchSpace } from '../../space/space.ts';
import type { Candidate } from '../../strategy.ts';

export type TraitKind = 'fault' | 'overlap' | 'action' | 'setting' | 'operation' | 'statement' | 'mark';

export type TraitExtractor = (candidate: Candidate, outcome: JudgedSeed) => readonly string[];

const traitNames = (kind: TraitKind, names: readonly string[]): string[] =>
  names.map((name) => `${kind}: ${name}`);

/** Returns the kind and the name of a trait. */
export function splitTrait(trait: string): readonly [kind: string, name: string] {
  const end = trait.indexOf(': ');
  return [trait.slice(0, end), trait.slice(end + 2)];
}

/** Returns the traits that every seed with this one has too. */
export function impliedTraits(trait: string): readonly string[] {
  const [kind, name] = splitTrait(trait);
  return kind === 'overlap' ? traitNames('fault', name.split(' with ')) : [];
}

export async function createTraitExtractor(
  space: SearchSpace,
  variationCoverage: VariationCoverage,
): Promise<TraitExtractor> {
  const formsOf = await createSqlFormExtractor(space.base);
  return ({ plan, space: { variants } }, { faults = [], marks }) => [
    ...new Set([
      ...faults.map((fault) =>
        fault.includes('+') ? `overlap: ${fault.replace('+', ' with ')}` : `fault: ${fault}`,
      ),
      ...traitNames(
        'action',
        plan.nemesis.flatMap((entry) => (entry.fault === 'do' ? String(entry.run) : [])),
      ),
      ...traitNames('setting', [
        ...variationCoverage.valuesOf(plan, variants),
        ...subsetOptionItems(plan, space),
      ]),
      ...traitNames('operation', Object.keys(plan.workload.ops ?? {})),
      ...traitNames('statement', formsOf(plan)),
      ...traitNames(
        'mark',
        Object.keys(marks).filter((mark) => marks[mark]! > 0),
      ),
    ]),
  ];
}

/** Returns the items of the options that `explore.subsets` varies, which are joined with commas. */
function subsetOptionItems({ system, explore }: Plan, { base }: SearchSpace): readonly string[] {
  const paths = Object.keys({ ...base.explore?.subsets, ...explore?.subsets });
  return Object.entries(system.options).flatMap(([name, value]) =>
    paths.includes(`system.options.${name}`)
      ? String(value)
          .split(',')
          .map((item) => `options.${name} has ${item}`)
      : [],
  );
}

/** The option `subset` of an SQL system is a seed, so only the system knows which forms a plan uses. */
async function createSqlFormExtractor(base: Plan): Promise<(plan: Plan) => readonly string[]> {
  const system = 'subset' in base.system.options ? await loadPlanSystem(base.system) : undefined;
  if (system === undefined || !isSqlSystem(system)) return () => [];
  const { dialect, settingsOf } = system.sql.client;
  return ({ system: { options } }) => formNames(selectForms(dialect.catalogue, settingsOf(options)));
}
