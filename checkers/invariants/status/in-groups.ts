/** Turns a rule into an invariant that compares only the nodes of one replica group. */
import type { Broken, Invariant, NodeSample } from '../../../systems/contract.ts';
import { observationOf, type Observation, type GroupRule } from './observation.ts';

export interface GroupedRule {
  readonly name: string;
  readonly createRule: () => GroupRule;
  /** Returns undefined if the observation names no group, although it should. */
  readonly groupOf: (observation: Observation) => string | undefined;
  /** True if the plan did not ask for the rule. */
  readonly isDefault: boolean;
  /** True if a correct system may break the rule. A breach then only steers a search, and helps to explain a violation. */
  readonly isHint?: boolean;
}

/** All rules get the same sample in turn. */
let latest: { readonly sample?: NodeSample; readonly observation?: Observation | undefined } = {};

export class PerGroupInvariant implements Invariant {
  readonly name: string;
  readonly about: string;
  readonly isDefault: boolean;
  isHint: boolean;
  readonly #rule: GroupedRule;
  readonly #groups = new Map<string, GroupRule>();

  constructor(rule: GroupedRule) {
    this.name = rule.name;
    this.about = rule.createRule().about;
    this.isDefault = rule.isDefault;
    this.isHint = rule.isHint ?? false;
    this.#rule = rule;
  }

  observe(sample: NodeSample): Broken | undefined {
    if (latest.sample !== sample) latest = { sample, observation: observationOf(sample) };
    const { observation } = latest;
    const group = observation && this.#rule.groupOf(observation);
    if (observation === undefined || group === undefined) return undefined;
    return this.#groups.getOrInsertComputed(group, () => this.#rule.createRule()).observe(observation);
  }

  /** Returns why the rule was tested in no group, or undefined if it was. */
  missingEvidence(): string | undefined {
    const lacks = [...this.#groups.values()].map(
      (rule) =>
        rule.missingEvidence?.() ??
        (rule.compared === 0 ? 'no two nodes reported comparable statuses' : undefined),
    );
    return lacks.includes(undefined)
      ? undefined
      : (lacks[0] ?? 'no node reported a status of a replica group');
  }
}

export const isHint = (invariant: Invariant): boolean =>
  invariant instanceof PerGroupInvariant && invariant.isHint;
