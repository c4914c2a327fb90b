/** Reads plan files. */
import { dirname } from 'node:path';
import type { Catalogue } from '../fields/catalogue.ts';
import { own } from '../fields/diagnostic.ts';
import { absoluteSystem, isSystemPath } from '../hosts/system.ts';
import { applyBases } from './extends.ts';
import { applyOverrides, type Overrides } from './overrides.ts';
import { readText } from './read-text.ts';
import { resolvePlan, type Resolved } from './resolve.ts';
import { parseYaml, toData, type Source } from './source.ts';

/** A file path, or plan text together with the path against which its relative paths are resolved. */
export type PlanSource = string | { readonly text: string; readonly file: string };

/** Reads a plan, applies overrides and validates it. A missing or invalid file is returned as problems, not thrown. */
export function loadPlan(file: string, overrides: Overrides, catalogue: Catalogue): Resolved {
  const read = readText(file);
  return 'text' in read ? resolvePlan(read.text, file, overrides, catalogue) : { problems: [read.problem] };
}

/** Returns one unvalidated section of a plan, or undefined if the plan cannot be parsed. */
export function partIn(source: PlanSource, part: 'system' | 'workload', overrides: Overrides): unknown {
  const plan = parsed(source);
  if (plan === undefined) return undefined;
  const { doc } = plan;
  applyBases(plan);
  applyOverrides(doc, overrides);
  const content = toData(doc);
  return 'data' in content ? own(content.data, part) : undefined;
}

/** Returns the files that a plan extends, directly or not. */
export function basesOf(file: string): readonly string[] {
  const plan = parsed(file);
  return plan === undefined ? [] : applyBases(plan).sources.map((base) => base.file);
}

function parsed(source: PlanSource): Source | undefined {
  const read = typeof source === 'string' ? { ...readText(source), file: source } : source;
  if (!('text' in read)) return undefined;
  const { doc } = parseYaml(read.text);
  return doc === undefined || doc.contents === null ? undefined : { ...read, doc };
}

/** Returns the absolute path of the custom module that the section names, if any. */
export function modulePathIn(
  source: PlanSource,
  part: 'system' | 'workload',
  overrides: Overrides,
): string | undefined {
  const file = typeof source === 'string' ? source : source.file;
  const name = own(partIn(source, part, overrides), 'name');
  return typeof name === 'string' && isSystemPath(name) ? absoluteSystem(name, dirname(file)) : undefined;
}
