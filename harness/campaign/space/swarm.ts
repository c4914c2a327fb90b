/**
 * Chooses the configuration of each seed from `explore.variants`, `explore.subsets` and `explore.nemesis`. The choices
 * are applied to the plan's text like `--set` options, so they can change any field, and defaults and validation follow.
 */
import { isDeepStrictEqual } from 'node:util';
import { randomStream, type Random } from '../../../nemesis/random.ts';
import { chance, pick } from '../../plan/faults/draw.ts';
import type { Catalogue, Plan } from '../../plan/index.ts';
import type { ResolveResult } from '../../plan/resolve.ts';
import { buildSpace, UnexplorableError, type SearchSpace } from './space.ts';

export interface SwarmOptions {
  readonly catalogue: Catalogue;
  readonly host: Plan['host'];
  /** Reads the plan again with more settings, each as `path=value`. */
  readonly resolve: (settings: readonly string[]) => ResolveResult;
  /** The choices of `--variant`, by dimension. */
  readonly pinnedChoices?: PinnedChoices;
  /** Set for a built-in swarm whose host lacks some of its faults. */
  readonly skipsInvalidChoices?: boolean;
  /** Returns why no host of this machine can run a configuration. Such a one is not drawn. */
  readonly whyUnrunnable?: ((plan: Plan) => string | undefined) | undefined;
  /** The paths that the user set. Choices that would change them are left out. */
  readonly fixedPaths?: readonly string[];
  /** Whether the command line sets the length of a run. */
  readonly isTimeFixed?: boolean;
}

type PinnedChoices = { readonly [dimension: string]: string };
type SpaceOrProblem = SearchSpace | { readonly problem: string };

/** Number of configurations to try for a seed. Choices of different dimensions may exclude each other. */
const MAX_ATTEMPTS = 100;
/** The prefix of the path by which a choice adds or replaces a dimension. */
const VARIANT_PATH_PREFIX = 'explore.variants.';
const MAX_CACHED_SPACES = 1000;

export function hasChoices({ explore = {} }: Plan): boolean {
  return (explore.variants ?? explore.subsets ?? explore.nemesis) !== undefined;
}

/** Returns the parameter space of a plan. Throws `UnexplorableError` if a choice never gives a valid plan. */
export function buildSwarmSpace(plan: Plan, options: SwarmOptions): SearchSpace {
  const root = spaceOf(plan, options);
  const { variants = {} } = plan.explore ?? {};
  const { pinnedChoices = {} } = options;
  checkPinnedChoices(pinnedChoices, variants);
  if (!hasChoices(plan)) return root;
  const swarm = new Swarm(plan, options);
  const allVariants: string[] = [];
  const omittedVariants: string[] = [];
  for (const [dimension, choices] of Object.entries(variants))
    for (const choice of Object.keys(choices)) {
      if ((pinnedChoices[dimension] ?? choice) !== choice) continue;
      const full = swarm.drawValidConfiguration(0, { ...pinnedChoices, [dimension]: choice }, true);
      if (!('problem' in full)) allVariants.push(`${dimension}=${choice}`);
      // An invalid choice is an error only if the user changed nothing, because the user's own settings may rule out
      // some choices.
      else if (
        Object.keys(pinnedChoices).length === 0 &&
        !options.fixedPaths?.length &&
        !options.isTimeFixed &&
        !options.skipsInvalidChoices
      )
        throw new UnexplorableError(full.problem);
      else omittedVariants.push(`${dimension}=${choice}`);
    }
  const spaceFor = (seed: number, isFull = false): SearchSpace => {
    const space = swarm.drawValidConfiguration(seed, pinnedChoices, isFull);
    if ('problem' in space) throw new UnexplorableError(space.problem);
    return space;
  };
  spaceFor(0, true);
  // With every subset complete, the resolved plans come from the cache.
  const variantsFor = (seed: number): readonly string[] => spaceFor(seed, true).variants ?? [];
  return {
    ...root,
    allVariants,
    ...(Object.keys(pinnedChoices).length === 0 && { omittedVariants }),
    configure: (source) => ({ ...spaceFor(source), source }),
    ...(allVariants.length > 0 && { variantsFor }),
  };
}

function spaceOf(plan: Plan, { catalogue, host, isTimeFixed, fixedPaths }: SwarmOptions): SearchSpace {
  return {
    ...buildSpace(plan, catalogue, host),
    ...(isTimeFixed === true && { isTimeFixed, isTimeFree: false, mayStretch: false }),
    ...(fixedPaths?.includes('onViolation') && { isOnViolationFixed: true }),
  };
}

class Swarm {
  readonly #plan: Plan;
  readonly #options: SwarmOptions;
  readonly #resolvedSpaces = new Map<string, ResolveResult>();

  constructor(plan: Plan, options: SwarmOptions) {
    this.#plan = plan;
    this.#options = options;
  }

  /**
   * Returns the first valid configuration. With `isFull`, every subset includes all its items, so that validation sees
   * every item.
   */
  drawValidConfiguration(seed: number, pinnedChoices: PinnedChoices, isFull: boolean): SpaceOrProblem {
    for (let attempt = 0; ; attempt++) {
      const random = (part: string): Random => randomStream(seed, 'explore', 'swarm', attempt, part);
      const configured = this.#drawConfiguration(random, pinnedChoices, isFull);
      if (!('problem' in configured) || attempt === MAX_ATTEMPTS) return configured;
    }
  }

  #drawConfiguration(
    random: (part: string) => Random,
    pinnedChoices: PinnedChoices,
    isFull: boolean,
  ): SpaceOrProblem {
    const settings: string[] = [];
    const chosen = new Map<string, string>();
    const variants = (): string[] => [...chosen].map((pair) => pair.join('='));
    const invalid = (reason: string): SpaceOrProblem => ({
      problem: chosen.size === 0 ? reason : `with the variants ${variants().join(' ')}: ${reason}`,
    });
    let plan = this.#plan;
    // A choice may change the dimensions after it, so the plan is resolved again after each choice.
    for (;;) {
      const next = Object.entries(plan.explore?.variants ?? {}).find(([dimension]) => !chosen.has(dimension));
      if (next === undefined) break;
      const [dimension, choices] = next;
      const choice = pinnedChoices[dimension] ?? pick(Object.keys(choices), random(`variant ${dimension}`));
      chosen.set(dimension, choice);
      if (!Object.hasOwn(choices, choice)) return invalid(`${dimension} has no choice ${choice}`);
      const changes = Object.entries(choices[choice]!);
      const overridden = changes.find(([path, value]) => this.#overridesUserSetting(path, value));
      if (overridden !== undefined)
        return invalid(`${overridden[0]} is also given with --set; use --variant instead`);
      settings.push(...changes.map(([path, value]) => formatOverride(path, value)));
      const resolved = this.#resolveSettings(settings);
      if ('problems' in resolved) return invalid(firstProblem(resolved));
      ({ plan } = resolved);
    }
    const absent = Object.keys(pinnedChoices).find((dimension) => !chosen.has(dimension));
    if (absent !== undefined) return invalid(`there is no dimension ${absent}`);
    // `explore.faults` replaces the plan's own faults, but not those that a choice asks for.
    const isChosen = settings.some((one) => one.startsWith('nemesis='));
    const ownFaultCount = isChosen && plan.explore?.faults !== undefined ? 0 : plan.nemesis.length;
    settings.push(...this.#subsetSettings(plan, isFull ? undefined : random));
    const resolved = this.#resolveSettings(settings);
    if ('problems' in resolved) return invalid(firstProblem(resolved));
    const unrunnable = isFull ? undefined : this.#options.whyUnrunnable?.(resolved.plan);
    if (unrunnable !== undefined) return invalid(unrunnable);
    const { expectedFindings, ...chosenPlan } = resolved.plan;
    const { nemesis, expect } = chosenPlan;
    const isDocumented = expect === 'invalid' && this.#plan.expect === 'valid';
    // A run must not stop at a documented finding, which would hide the others.
    const base: Plan = isDocumented
      ? { ...chosenPlan, expect: 'valid', onViolation: 'continue' }
      : resolved.plan;
    return {
      ...spaceOf({ ...base, nemesis: nemesis.slice(0, ownFaultCount) }, this.#options),
      ...(isDocumented && { documentedFindings: { expect, expectedFindings } }),
      extraFaults: nemesis.slice(ownFaultCount),
      ...(chosen.size > 0 && { variants: variants() }),
    };
  }

  /** Returns the settings for `explore.subsets` and `explore.nemesis`. Without `random`, takes every item. */
  #subsetSettings({ explore = {}, nemesis }: Plan, random: ((part: string) => Random) | undefined): string[] {
    const subsets = Object.entries(explore.subsets ?? {})
      .filter(([path]) => !this.#options.fixedPaths?.includes(path))
      .map(([path, items]) => {
        const source = random?.(`subset ${path}`);
        if (!Array.isArray(items))
          return formatOverride(path, Object.fromEntries(nonEmpty(Object.entries(items), source)));
        const keptItems = nonEmpty(items, source);
        // A system option cannot be a list, so its items are joined with commas.
        return formatOverride(path, path.startsWith('system.options.') ? keptItems.join(',') : keptItems);
      });
    const source = random?.('nemesis');
    const faults = (explore.nemesis ?? []).filter(() => source === undefined || chance(50, source));
    return [
      ...subsets,
      ...faults.map((entry, index) => formatOverride(`nemesis.${nemesis.length + index}`, entry)),
    ];
  }

  /** Returns whether a setting changes a field that the user set. */
  #overridesUserSetting(path: string, value: unknown): boolean {
    if (!this.#options.fixedPaths?.includes(path)) return false;
    const before = this.#resolveSettings([]);
    const after = this.#resolveSettings([formatOverride(path, value)]);
    return !('plan' in before && 'plan' in after && isDeepStrictEqual(before.plan, after.plan));
  }

  #resolveSettings(settings: readonly string[]): ResolveResult {
    const key = settings.join('\n');
    if (this.#resolvedSpaces.size >= MAX_CACHED_SPACES) this.#resolvedSpaces.clear();
    const resolved = this.#resolvedSpaces.getOrInsertComputed(key, () => this.#options.resolve(settings));
    return resolved;
  }
}

/** Returns each choice of a dimension as `dimension=choice`, including those of the dimensions that it adds. */
function listDimensionChoices(dimension: string, choices: unknown): readonly string[] {
  return Object.entries(choices ?? {}).flatMap(([choice, changes]: [string, unknown]) => [
    `${dimension}=${choice}`,
    ...Object.entries(changes ?? {}).flatMap(([path, value]) =>
      path.startsWith(VARIANT_PATH_PREFIX)
        ? listDimensionChoices(path.slice(VARIANT_PATH_PREFIX.length), value)
        : [],
    ),
  ]);
}

function checkPinnedChoices(
  pinnedChoices: PinnedChoices,
  variants: { readonly [dimension: string]: object },
): void {
  const all = [
    ...new Set(Object.entries(variants).flatMap(([name, choices]) => listDimensionChoices(name, choices))),
  ];
  const unknownChoice = Object.entries(pinnedChoices)
    .map((pair) => pair.join('='))
    .find((one) => !all.includes(one));
  if (unknownChoice !== undefined)
    throw new UnexplorableError(
      `--variant ${unknownChoice}: the plan has ${all.length === 0 ? 'no variants' : all.join(', ')}`,
    );
}

/** Keeps each item with a probability that itself varies, so that small and large subsets both occur. */
function nonEmpty<T>(items: readonly T[], random: Random | undefined): readonly T[] {
  if (random === undefined) return items;
  const percent = pick([20, 50, 80], random);
  const keptItems = items.filter(() => chance(percent, random));
  return keptItems.length > 0 ? keptItems : [pick(items, random)];
}

function formatOverride(path: string, value: unknown): string {
  return `${path}=${JSON.stringify(value)}`;
}

function firstProblem({ problems }: Extract<ResolveResult, { problems: unknown }>): string {
  const { path, message, expected, option } = problems[0]!;
  const location = option === undefined ? path : option.replace(/^--set /, '');
  return `${location}: ${message}${expected === undefined || message.includes(expected) ? '' : `; expected ${expected}`}`;
}
