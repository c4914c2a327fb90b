/**
 * Resolves plan arguments to files. An argument can be a path, a directory, the name of a plan in `plans/` or the name
 * of a built-in plan.
 */
import { readdirSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { ownProperty } from '../fields/diagnostic.ts';
import { basePlanFiles, readRawSections } from '../load.ts';
import { shippedPlans } from './bug-plans.ts';
import { planNames, YAML_EXTENSION, findYamlFiles } from './plan-names.ts';
import { readText } from '../read-text.ts';
import { parseYaml, documentToPlainData } from '../source.ts';

const PLAN_EXTENSIONS = ['.yaml', '.yml'];
const PLANS_FOLDER = 'plans';
/** A YAML file counts as a plan only if it has one of these fields. */
const IDENTIFYING_FIELDS = ['system', 'workload', 'nemesis', 'extends'];

/**
 * Returns the plan files for the arguments in `planArguments`. Without arguments, returns the first of `defaultNames` (names without
 * an extension) that exists, or else the plans in `plans/`. An argument that matches nothing is returned unchanged, so
 * that `loadPlan` reports the error.
 */
export function findPlans(
  planArguments: readonly string[],
  defaultNames: readonly string[],
): readonly string[] {
  if (planArguments.length > 0) return planArguments.flatMap((one) => resolvePlanArgument(one));
  const found = defaultNames.flatMap((name) => findWithExtension(name) ?? []).slice(0, 1);
  return found.length > 0 || fileTypeAt(PLANS_FOLDER) !== 'folder' ? found : findPlansInFolder(PLANS_FOLDER);
}

/** Returns the subfolders whose plans are not among `found`, which `findPlans` returned for these arguments. */
export function subfoldersLeftOut(
  planArguments: readonly string[],
  found: readonly string[],
): readonly string[] {
  const isDefault = planArguments.length === 0 && found.some((file) => dirname(file) === PLANS_FOLDER);
  const folders = (isDefault ? [PLANS_FOLDER] : planArguments).filter((one) => fileTypeAt(one) === 'folder');
  const used = new Set(
    [...found, ...(folders.length > 0 ? found.flatMap(basePlanFiles) : [])].map((file) => resolve(file)),
  );
  return folders
    .flatMap((folder) => listVisibleEntries(folder).map((entry) => join(folder, entry)))
    .filter((path) => fileTypeAt(path) === 'folder')
    .filter((folder) => findYamlFiles(folder).some((file) => !used.has(resolve(file)) && isPlan(file)));
}

/**
 * Returns the built-in exploration plan (swarm) of a built-in program, unless `name` also names a plan of the user's.
 */
export function findBuiltInSwarmPlan(name: string): string | undefined {
  const isUsers =
    fileTypeAt(name) === 'file' ||
    (findWithExtension(name) ?? findWithExtension(join(PLANS_FOLDER, name))) !== undefined;
  const all = isUsers ? [] : planNames();
  // If a built-in plan has exactly this name, the name keeps referring to that plan and not to a swarm.
  return all.some((plan) => plan.name === name)
    ? undefined
    : all.find((plan) => plan.name === `explore/${name}`)?.file;
}

/** Returns the argument that selects a plan file: the name of a built-in plan, unless a plan of the user's hides it. */
export function planArgumentFor(file: string): string {
  const folder = shippedPlans();
  if (folder === undefined) return file;
  const name = relative(folder, file).replace(YAML_EXTENSION, '').replaceAll(sep, '/');
  const isBuiltIn = !name.startsWith('..') && !isAbsolute(name);
  return isBuiltIn && resolve(resolvePlanArgument(name)[0]!) === resolve(file) ? name : file;
}

function resolvePlanArgument(planArgument: string): readonly string[] {
  const kind = fileTypeAt(planArgument);
  if (kind === 'folder') {
    const found = findPlansInFolder(planArgument);
    if (found.length > 0) return found;
  }
  if (kind === 'file' || YAML_EXTENSION.test(planArgument)) return [planArgument];
  return [
    findWithExtension(planArgument) ??
      findWithExtension(join(PLANS_FOLDER, planArgument)) ??
      shippedPlan(planArgument) ??
      planArgument,
  ];
}

/**
 * Finds a built-in plan by its full name, or by its last path segment if that is unique. Plans in the folders `explore`
 * and `violations` match only if no other plan does.
 */
function shippedPlan(name: string): string | undefined {
  const all = planNames();
  const exact = all.find((plan) => plan.name === name);
  const suffixMatches = all.filter((plan) => plan.name.endsWith(`/${name}`));
  const besideSwarms = suffixMatches.filter((plan) => !plan.name.startsWith('explore/'));
  const besideViolations = besideSwarms.filter((plan) => !plan.name.includes('/violations/'));
  return (exact ?? [suffixMatches, besideSwarms, besideViolations].find((plans) => plans.length === 1)?.[0])
    ?.file;
}

/** Returns the plans directly in `folder`, or those in its subdirectories if there are none. */
function findPlansInFolder(folder: string): readonly string[] {
  const files = listVisibleEntries(folder).filter((entry) => fileTypeAt(join(folder, entry)) === 'file');
  const plans = files
    .map((name) => join(folder, name))
    .filter((file) => YAML_EXTENSION.test(file) && isPlan(file));
  return withoutBaseFiles(plans.length > 0 ? plans : findYamlFiles(folder).filter(isPlan));
}

/** Omits the files that others extend and that are not complete plans themselves. */
function withoutBaseFiles(files: readonly string[]): readonly string[] {
  const bases = new Set(files.flatMap(basePlanFiles).map((file) => resolve(file)));
  const isComplete = (file: string): boolean =>
    [readRawSections(file, {}).system, readRawSections(file, {}).workload].every(Boolean);
  return files.filter((file) => !bases.has(resolve(file)) || isComplete(file));
}

/** An unreadable file or invalid YAML counts as a plan, so that the error is reported. */
function isPlan(file: string): boolean {
  const read = readText(file);
  if ('problem' in read) return true;
  const { doc } = parseYaml(read.text);
  const content = doc === undefined ? undefined : documentToPlainData(doc);
  if (content === undefined || !('data' in content)) return true;
  return IDENTIFYING_FIELDS.some((field) => ownProperty(content.data, field) !== undefined);
}

function findWithExtension(path: string): string | undefined {
  return PLAN_EXTENSIONS.map((ending) => path + ending).find((file) => fileTypeAt(file) === 'file');
}

function fileTypeAt(path: string): 'file' | 'folder' | undefined {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return undefined;
  return stat.isDirectory() ? 'folder' : 'file';
}

function listVisibleEntries(folder: string): readonly string[] {
  return readdirSync(folder)
    .filter((name) => !name.startsWith('.'))
    .sort();
}
