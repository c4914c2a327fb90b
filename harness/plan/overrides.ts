/**
 * Applies command-line overrides to the YAML document before validation, so that they are validated like any other
 * field.
 */
import { resolve } from 'node:path';
import { isAlias, isMap, isScalar, isSeq, type Document } from 'yaml';
import { inBackticks, describeFoundValue, type Path } from './fields/diagnostic.ts';
import { expandShortForms } from './short-forms.ts';
import { parseYaml, documentToPlainData } from './source.ts';

/** Raw command-line values. A later `set` entry overrides an earlier one; the other fields override `set`. */
export interface Overrides {
  /** `path=value`, the value in YAML: `system.bugs=[stale-read]`, `nemesis.0.for=1s`. */
  readonly set?: readonly string[];
  readonly seed?: string | number;
  readonly time?: string;
  readonly host?: string;
  /** Sets `system.bin`. Relative to the working directory. */
  readonly bin?: string;
}

/** The path of an overridden field and the option that set it. */
export interface OverriddenField {
  readonly option: string;
  readonly path: Path;
}

export interface OptionDiagnostic {
  readonly option: string;
  readonly path: Path;
  readonly message: string;
  readonly expected?: string;
  readonly hint?: string;
}

export interface AppliedOverrides {
  readonly settings: readonly OverriddenField[];
  readonly mistakes: readonly OptionDiagnostic[];
}

const MAX_PATH_DEPTH = 10;

/** Modifies `doc` in place. An override that cannot be applied is skipped and returned as an error. */
export function applyOverrides(
  doc: Document,
  { set = [], seed, time, host, bin }: Overrides,
): AppliedOverrides {
  const settings: OverriddenField[] = [];
  const mistakes: OptionDiagnostic[] = [];
  const apply = (option: string, path: Path, value: unknown): void => {
    const problem = setAtPath(doc, path, value);
    if (problem === undefined) settings.push({ option, path });
    else mistakes.push({ option, path, ...problem });
  };
  for (const text of set) {
    const option = `--set ${text}`;
    const split = splitSetting(text);
    if ('message' in split) mistakes.push({ option, path: [], ...split });
    else apply(option, split.path, split.value);
    expandShortForms(doc);
  }
  if (seed !== undefined) apply(`--seed ${seed}`, ['seed'], /^\d+$/.test(String(seed)) ? Number(seed) : seed);
  if (time !== undefined) apply(`--time ${time}`, ['time'], time);
  if (host !== undefined) apply(`--host ${host}`, ['host'], host);
  if (bin !== undefined) apply(`--bin ${bin}`, ['system', 'bin'], bin === '' ? bin : resolve(bin));
  return { settings, mistakes };
}

type OverrideProblem = Omit<OptionDiagnostic, 'option' | 'path'>;

function splitSetting(text: string): { readonly path: Path; readonly value: unknown } | OverrideProblem {
  const equals = text.indexOf('=');
  const expected = 'path=value, e.g. workload.rate=100/s';
  if (equals < 0) return { message: `expected ${expected}`, expected };
  const steps = text.slice(0, equals).trim().split('.');
  if (steps.some((step) => step.trim() === '')) {
    return {
      message: `expected a path such as workload.rate, found ${describeFoundValue(text.slice(0, equals))}`,
      expected,
    };
  }
  if (steps.length > MAX_PATH_DEPTH) return { message: 'the path is deeper than any plan field' };
  const value = text.slice(equals + 1);
  if (value.trim() === '') return { message: 'expected a value after the =', expected };
  const { doc, mistakes } = parseYaml(value);
  const data = doc && mistakes.length === 0 ? documentToPlainData(doc, steps) : { mistakes };
  if ('mistakes' in data) return { message: data.mistakes.map(({ message }) => message).join('; ') };
  return { path: steps, value: data.data };
}

/** Sets `value` at `path`, creating missing parents. Returns an error, or undefined on success. */
function setAtPath(doc: Document, path: Path, value: unknown): OverrideProblem | undefined {
  let parent: unknown = doc.contents;
  for (const [depth, step] of path.entries()) {
    const parentPath = inBackticks(path.slice(0, depth).join('.'));
    if (isAlias(parent)) return { message: `${parentPath} is an alias; set the anchored value instead` };
    if (!isMap(parent) && !isSeq(parent))
      return {
        message: `${parentPath} has no fields: it is ${describeFoundValue(unwrapYamlScalar(parent))}`,
      };
    const key = isSeq(parent) ? Number(step) : step;
    if (isSeq(parent) && !(/^\d+$/.test(String(step)) && Number(step) <= parent.items.length)) {
      const expected = `an index into ${parentPath}, starting at 0, or ${parent.items.length} to append`;
      return { message: `expected ${expected}, found ${describeFoundValue(step)}`, expected };
    }
    const child: unknown = parent.get(key, true);
    const remainingPath = path.slice(depth + 1);
    if (remainingPath.length === 0 || unwrapYamlScalar(child) === null) {
      const data = nestValueAtPath(remainingPath, value);
      if (data === undefined)
        return {
          message: `${inBackticks(path.slice(0, depth + 1).join('.'))} is empty; start with index 0`,
        };
      parent.set(key, doc.createNode(data));
      return undefined;
    }
    parent = child;
  }
  return undefined;
}

/** Nests `value` under `path`. Returns undefined if a new list would start at an index other than 0. */
function nestValueAtPath(path: Path, value: unknown): unknown {
  let inner = value;
  for (const step of [...path].reverse()) {
    if (/^[1-9]\d*$/.test(String(step))) return undefined;
    inner = step === '0' ? [inner] : { [step]: inner };
  }
  return inner;
}

/** Unwraps a scalar node and maps a missing node to null. Collections are returned unchanged. */
function unwrapYamlScalar(node: unknown): unknown {
  return isScalar(node) ? (node.value ?? null) : (node ?? null);
}
