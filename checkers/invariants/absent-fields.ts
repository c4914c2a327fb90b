/** Finds the fields that an invariant reads but that no status contains. Such an invariant passes without checking anything. */
import type { Invariant, NodeSample } from '../../systems/contract.ts';
import { ModuleRule } from './consensus/module-rules.ts';
import { PerGroupInvariant } from './status/in-groups.ts';

/** Matches a property access on `status` or `facts` in source text, and captures the variable and the property. */
const FIELD_ACCESS = /\b(status|facts)(?=\??\.([\w$]+))/g;

export class AbsentFields {
  #absent: readonly (readonly [owner: string, name: string])[];

  constructor(invariant: Invariant) {
    const isRule = invariant instanceof ModuleRule || invariant instanceof PerGroupInvariant;
    const source = isRule
      ? ''
      : String(Reflect.get(invariant, 'observe')).replaceAll(/\/\/.*|\/\*[^]*?\*\//g, '');
    const accesses = [...source.matchAll(FIELD_ACCESS)].map(([, owner, name]) => [owner!, name!] as const);
    this.#absent = /\bfacts\b/.test(source) ? [['status', 'facts'], ...accesses] : accesses;
  }

  /** The first field that no status has contained so far, such as `status.facts` or `facts.holder`. */
  get first(): string | undefined {
    return this.#absent[0]?.join('.');
  }

  observe({ status }: NodeSample): void {
    if (status === undefined || this.#absent.length === 0) return;
    this.#absent = this.#absent.filter(
      ([owner, name]) => !(name in Object(owner === 'facts' ? status.facts : status)),
    );
  }
}
