/** Parses and validates plan text, returning either the resolved plan or all of its errors. */
import { formatPathArgument } from '../../platform/text/paths.ts';
import { dirname, resolve } from 'node:path';
import type { Catalogue } from './fields/catalogue.ts';
import { applyBases } from './extends.ts';
import { canHoldThreads, threadHoldingHost } from './schema/holds-field.ts';
import { fillInDefaults } from './fill-in.ts';
import { isSimulableProgram, planHostOrDefault, whyUnusualHost } from './host-of.ts';
import {
  isBuiltInSwarm,
  lackedFaults,
  lackText,
  neededFaults,
  withoutLackedFaults,
} from './needed-faults.ts';
import { createSystemEntry } from './catalogue/program.ts';
import { applyFaultDefaults } from './fault-defaults.ts';
import { checkSemantics } from './validate/index.ts';
import {
  lookup,
  ownProperty,
  type Diagnostic,
  type Path,
  type SyntaxDiagnostic,
} from './fields/diagnostic.ts';
import { applyOverrides, type Overrides, type OverriddenField } from './overrides.ts';
import { withAbsolutePaths } from './paths.ts';
import type { Plan } from './plan.ts';
import type { PlanProblem } from './problem.ts';
import { DEFAULTS } from './schema/schema.ts';
import { expandComposeServices } from './catalogue/services.ts';
import { checkShape } from './shape.ts';
import { scaleFaultStarts, scaleRequiredOperations } from './shorter-time.ts';
import {
  locateField,
  MAX_CHARS,
  parseYaml,
  toLineAndColumn,
  documentToPlainData,
  type YamlSource,
} from './source.ts';
import { leadingComment } from './story.ts';
import { stringifyPlan } from './stringify.ts';
import { withRequestListDefaults } from './requests/defaults.ts';

const MAX_PROBLEMS = 500;
/** Text below this length stays within `MAX_CHARS` even after defaults and aliases are expanded. */
const SAFE_TEXT_LENGTH = MAX_CHARS / 128;

export type ResolveResult =
  | {
      readonly plan: Plan;
      /** A notice to show to the user. */
      readonly remark?: string;
      /** Why the plan has not got the usual host for its system, as a notice. */
      readonly whyHost?: string;
      /** True if no seed was given and a random one was chosen. */
      readonly isSeedDrawn?: boolean;
    }
  | { readonly problems: readonly PlanProblem[] };

/** `file` is used in error messages, to resolve relative paths, and as the default plan name. */
export function resolvePlan(
  text: string,
  file: string,
  overrides: Overrides,
  catalogue: Catalogue,
): ResolveResult {
  const inText = ({ start, end, ...words }: SyntaxDiagnostic): PlanProblem => ({
    file,
    path: '',
    ...toLineAndColumn(text, { start, end }),
    ...words,
  });
  const { doc, mistakes: syntax } = parseYaml(text);
  if (doc === undefined) return { problems: firstProblems(syntax, inText) };
  if (doc.contents === null) {
    return {
      problems: [inText({ start: 0, end: 0, message: 'the file is empty' })],
    };
  }
  // Ignore `extends` in the plan of a recorded run: that plan is complete, and must not make Faultline read other
  // files.
  const bases = catalogue.isForReading ? { sources: [], problems: [] } : applyBases({ file, text, doc });
  if (bases.problems.length > 0) return { problems: bases.problems };
  const planned = doc.get('time') ?? DEFAULTS.time;
  const { settings, mistakes: misfits } = applyOverrides(doc, overrides);
  const content = documentToPlainData(doc);
  if ('mistakes' in content) return { problems: firstProblems([...syntax, ...content.mistakes], inText) };

  const given = expandComposeServices(
    withAbsolutePaths(withRequestListDefaults(withEmptyNemesisList(content.data)), dirname(file)),
    catalogue,
  );
  const written = applyFaultDefaults(given.data, catalogue);
  const sets = (...fields: readonly string[]): boolean =>
    settings.some(({ path }) => fields.includes(String(path[0])));
  const isShortened = overrides.time !== undefined;
  const { data: scaled, remark: moved } =
    isShortened && !sets('nemesis', 'schedule') ? scaleFaultStarts(written, planned) : { data: written };
  const { data, whyHost, omission } = fitToMachine(scaled, file, catalogue);
  const shape = checkShape(data);
  const meaning = given.mistakes.length > 0 ? given.mistakes : checkSemantics(data, catalogue);
  const mistakes = firstErrorPerField([...shape.mistakes, ...meaning.filter(({ isWarning }) => !isWarning)]);
  const problems = [
    ...firstProblems(syntax, inText),
    ...misfits.map(({ path, ...words }) => ({ ...locationWithoutLine(file, path), ...words })),
    ...firstProblems(mistakes, (mistake) =>
      locateInPlan(mistake, { file, text, doc }, bases.sources, settings),
    ),
  ];
  if (problems.length > 0 || shape.plan === undefined) {
    const isOnlyHost = syntax.length + misfits.length + shape.mistakes.length + given.mistakes.length === 0;
    const sorted = sortByPosition(problems);
    return {
      problems: isOnlyHost && needsSimulator(data, catalogue) ? withSimulatorHint(sorted, file) : sorted,
    };
  }
  const plan = fillInDefaults(shape.plan, file, catalogue);
  const idle = (['holds', 'maxSteps'] as const)
    .filter((field) => Boolean(plan[field]) && !canHoldThreads(plan.host))
    .map(
      (field) => `\`${field}\` has no effect on host ${plan.host}, only for programs on ${threadHoldingHost}`,
    );
  const remark = [...given.notes, moved, omission, ...idle].filter((note) => note !== undefined).join('; ');
  const length = text.length > SAFE_TEXT_LENGTH ? stringifyPlan(plan).length : 0;
  if (length > MAX_CHARS) {
    const message = `with defaults applied, as saved in the run folder, this plan has ${length} characters; the limit is ${MAX_CHARS}`;
    return { problems: [inText({ start: 0, end: 0, message, hint: 'list fewer operations or faults' })] };
  }
  const fitting = isShortened && !sets('require') ? scaleRequiredOperations(plan, planned) : plan;
  const story = plan.require.marks?.length ? leadingComment(text) : '';
  const warnings = meaning.map(({ path, message, hint }) => `${path.join('.')}: ${message}; ${hint}`);
  return {
    plan: { ...fitting, ...(story !== '' && { story }), ...(warnings.length > 0 && { warnings }) },
    ...(shape.plan.seed === undefined && { isSeedDrawn: true }),
    ...(remark !== '' && { remark }),
    ...(whyHost !== undefined && { whyHost }),
  };
}

/** Returns whether a program's plan is valid on the host `sim`, on a machine that has no `lockstep`. */
function needsSimulator(data: unknown, catalogue: Catalogue): boolean {
  if (catalogue.hosts[threadHoldingHost]?.available !== false) return false;
  if (!isSimulableProgram(createSystemEntry(ownProperty(data, 'system'), undefined))) return false;
  return checkSemantics({ ...(data as object), host: 'sim' }, catalogue).every(({ isWarning }) => isWarning);
}

function withSimulatorHint([first, ...rest]: readonly PlanProblem[], file: string): readonly PlanProblem[] {
  const hint = `the simulator runs this plan without Linux: faultline explore ${formatPathArgument(resolve(file))} --host sim`;
  return [{ ...first!, hint }, ...rest];
}

/** Explains the choice of a host. A built-in swarm loses the faults that its host cannot inject, which `omission` names. */
function fitToMachine(
  data: unknown,
  file: string,
  { systems, hosts }: Catalogue,
): { readonly data: unknown; readonly whyHost: string | undefined; readonly omission?: string } {
  const section = ownProperty(data, 'system');
  const system = createSystemEntry(section, lookup(systems, ownProperty(section, 'name')));
  const whyHost = whyUnusualHost(data, system, hosts);
  if (system?.isProgram !== true || !isBuiltInSwarm(file)) return { data, whyHost };
  const name = String(planHostOrDefault(data, system, hosts));
  const host = lookup(hosts, name);
  const lacked = lackedFaults(neededFaults(data), host);
  if (lacked.length === 0) return { data, whyHost };
  const omission = `host ${name} ${lackText(lacked, host)}; the faults and variants that need this are left out`;
  return { data: { ...(withoutLackedFaults(data, host) as object), host: name }, whyHost, omission };
}

function locateInPlan(
  mistake: Diagnostic,
  { file, text, doc }: YamlSource,
  bases: readonly YamlSource[],
  settings: readonly OverriddenField[],
): PlanProblem {
  const { path, at, ...words } = mistake;
  const place = locateField(doc, path, at);
  if (place !== undefined) return { file, path: path.join('.'), ...toLineAndColumn(text, place), ...words };
  const option = settings.findLast(
    (setting) => pathStartsWith(setting.path, path) || pathStartsWith(path, setting.path),
  )?.option;
  // Locate an inherited field in the base file that sets it. For a missing field, locate the parent mapping.
  const written = bases.some((base) => base.doc.hasIn(path)) ? path : path.slice(0, -1);
  for (const base of option === undefined ? bases : []) {
    const inherited = base.doc.hasIn(written) ? locateField(base.doc, path, at) : undefined;
    if (inherited)
      return { file: base.file, path: path.join('.'), ...toLineAndColumn(base.text, inherited), ...words };
  }
  return { ...locationWithoutLine(file, path), ...words, ...(option !== undefined && { option }) };
}

/** Converts at most `MAX_PROBLEMS` errors, because computing source positions is slow. */
function firstProblems<T>(
  mistakes: readonly T[],
  toProblem: (mistake: T) => PlanProblem,
): readonly PlanProblem[] {
  const problems = mistakes.slice(0, MAX_PROBLEMS).map(toProblem);
  const next = mistakes[MAX_PROBLEMS];
  if (next === undefined) return problems;
  const { file, line, column } = toProblem(next);
  const message = `${mistakes.length - MAX_PROBLEMS} more errors are not listed`;
  return [...problems, { file, line, column, path: '', message }];
}

function locationWithoutLine(file: string, path: Path) {
  return { file, line: undefined, column: undefined, path: path.join('.') };
}

function pathStartsWith(path: Path, start: Path): boolean {
  return start.every((step, index) => String(step) === String(path[index]));
}

/** Keeps only the first error for each field, since later ones usually have the same cause. */
function firstErrorPerField(mistakes: readonly Diagnostic[]): Diagnostic[] {
  const seen = new Set<string>();
  return mistakes.filter(({ path }) => {
    const key = JSON.stringify(path);
    return !seen.has(key) && seen.add(key);
  });
}

/** Sorts by source position, with errors in command-line options last. */
function sortByPosition(problems: readonly PlanProblem[]): PlanProblem[] {
  const at = ({ line, column }: PlanProblem): number =>
    line === undefined ? Infinity : line * 1e6 + (column ?? 0);
  return [...problems].sort((a, b) => (at(a) === at(b) ? 0 : at(a) - at(b)));
}

/** Treats an empty `nemesis:` as `nemesis: []`, so that all items of a list can be commented out. */
function withEmptyNemesisList(data: unknown): unknown {
  const omitFields = (value: unknown, ...fields: string[]): unknown => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(
      Object.entries(value).filter(([key, inner]) => inner !== null || !fields.includes(key)),
    );
  };
  const plan = omitFields(data, 'nemesis', 'schedule');
  const system = ownProperty(plan, 'system');
  return system === undefined ? plan : { ...(plan as object), system: omitFields(system, 'bugs', 'options') };
}
