/** The settings of an SQL client, and the part of a catalogue that they select. */
import { createHash } from 'node:crypto';
import {
  FORM_GROUPS,
  ISOLATION_LEVELS,
  type Catalogue,
  type Form,
  type Forms,
  type FormGroup,
  type Statement,
  type StepName,
} from './catalogue.ts';
import type { Login } from './dialect.ts';
import type { StoreStatements } from './operations.ts';

type FormStatements = Statement | readonly Statement[];

/**
 * Statements that a plan defines. Each step has a list of forms; `begin` and `commit` have the statements of one form.
 */
export type PlanStatements = {
  readonly [step in StepName]?: readonly FormStatements[] | undefined;
} & {
  readonly schema?: readonly string[] | undefined;
  readonly session?: readonly string[] | undefined;
  readonly begin?: readonly string[] | undefined;
  readonly commit?: readonly string[] | undefined;
};

/**
 * A plan's changes to a catalogue. Top-level statements replace the built-in forms; statements under `more` are added.
 */
export interface CatalogueChanges extends PlanStatements {
  readonly more?: PlanStatements | undefined;
  readonly store?: Partial<StoreStatements> | undefined;
}

export interface Settings {
  readonly login: Login;
  /** The isolation level, as SQL spells it. */
  readonly isolation: string;
  /** `basic`, `all`, or names of forms separated by commas. */
  readonly statements: string;
  /** If not 0, the seed of a random subset of `statements`. */
  readonly subset: number;
  readonly tables: number;
  /** The longest pause before a step, ms. */
  readonly pause: number;
  /** Which node answers reads. If undefined, all nodes are equal and each client uses its home node. */
  readonly reads: 'primary' | 'standby' | 'any' | undefined;
  /** Milliseconds after which the client cancels a statement and then trusts its result; 0 for never. */
  readonly cancelAfter: number;
  /** Statements for each new connection, in addition to the catalogue's. */
  readonly session: readonly string[];
  /** A statement that makes the session's reads wait for all earlier commits, if any node may lag. */
  readonly catchUp?: string;
  /** Names of forms that the system does not support. */
  readonly without?: readonly string[];
  readonly changes: CatalogueChanges;
}

/** The name of every form that a plan defines. */
export const PLAN_FORM_NAME = 'plan';

export function parseStatementNames(statements: string): readonly string[] {
  if (statements === 'basic' || statements === 'all') return [];
  return statements.split(/[\s,]+/).filter((name) => name !== '');
}

export function formNames({ forms }: Catalogue): readonly string[] {
  return [...new Set(FORM_GROUPS.flatMap((group) => forms[group].map(({ name }) => name)))];
}

/** Returns the catalogue with the plan's changes, and only the forms that the settings select. */
export function selectForms(catalogue: Catalogue, settings: Settings): Catalogue {
  const { changes } = settings;
  const { more = {} } = changes;
  const formsOf = (group: FormGroup): readonly Form[] => {
    if (group === 'table') return changes.schema === undefined ? chosenForms(catalogue, group, settings) : [];
    if (group === 'setting' || group === 'maintenance') return chosenForms(catalogue, group, settings);
    const written = (givenStatements: PlanStatements): readonly Form[] => {
      const forms =
        group === 'begin' || group === 'commit'
          ? givenStatements[group] && [givenStatements[group]]
          : givenStatements[group];
      return (forms ?? []).map((send) => ({ name: PLAN_FORM_NAME, send: [send].flat() }));
    };
    const shipped = chosenForms(catalogue, group, settings).filter(
      ({ begin }) => begin === undefined || changes.begin === undefined,
    );
    return [...(changes[group] === undefined ? shipped : written(changes)), ...written(more)];
  };
  return {
    ...catalogue,
    schema: changes.schema ?? catalogue.schema,
    session: [...catalogue.session, ...(changes.session ?? []), ...settings.session, ...(more.session ?? [])],
    store: { ...catalogue.store, ...changes.store },
    forms: Object.fromEntries(FORM_GROUPS.map((group) => [group, formsOf(group)])) as Forms,
  };
}

function chosenForms({ forms }: Catalogue, group: FormGroup, settings: Settings): readonly Form[] {
  const { statements, subset, isolation, without = [] } = settings;
  const names = parseStatementNames(statements);
  const namedForms = forms[group].filter(({ name }) => names.includes(name));
  const isAll = statements === 'all' || (group === 'maintenance' && namedForms.length === 0);
  const candidates = (isAll ? forms[group] : namedForms).filter(
    ({ name, from = isolation }) =>
      !without.includes(name) && ISOLATION_LEVELS.indexOf(isolation) >= ISOLATION_LEVELS.indexOf(from),
  );
  const basic = forms[group][0]!;
  const keptForms = subset === 0 ? candidates : sampleSubset(candidates, `${subset} ${group}`);
  // Keep the basic form if no form is left, or if every remaining `begin` or `commit` form is a special case.
  const needsBasic =
    keptForms.length === 0 || (['begin', 'commit'].includes(group) && keptForms.every(hasRestrictions));
  return needsBasic ? [basic, ...keptForms] : keptForms;
}

function hasRestrictions({ only, aborts, weight }: Form): boolean {
  return only !== undefined || aborts === true || weight !== undefined;
}

/**
 * A small subset gives each combination of forms enough transactions for a rare race. A large one finds the bugs of a
 * single form in few seeds.
 */
function sampleSubset(forms: readonly Form[], seed: string): readonly Form[] {
  const rank = (name: string): number => createHash('sha1').update(`${seed} ${name}`).digest().readUInt32BE();
  const sizes = [1, 2, 4, Math.ceil(forms.length / 2), forms.length, forms.length];
  const size = sizes[rank('size') % sizes.length];
  const ranks = new Map(forms.map((form) => [form, rank(form.name)]));
  return forms.toSorted((a, b) => ranks.get(a)! - ranks.get(b)!).slice(0, size);
}
