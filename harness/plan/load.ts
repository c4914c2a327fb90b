/** Plans from files. */
import { existsSync, fstatSync, closeSync, openSync, readFileSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Catalogue } from './catalogue.ts';
import { absoluteSystem, isSystemPath } from '../hosts/system.ts';
import { planNames } from './plan-names.ts';
import { own } from './mistake.ts';
import { nearest } from './nearest.ts';
import { applyOverrides, type Overrides } from './overrides.ts';
import type { PlanProblem } from './problem.ts';
import { resolvePlan, type Resolved } from './resolve.ts';
import { MAX_CHARS, parseYaml, position, toData } from './source.ts';

/** More are a circle. */
const MAX_LINKS = 8;

/** A plan's file; or its text, with the file that it would be, from where its paths are taken. */
export type PlanSource = string | { readonly text: string; readonly file: string };

/** Reads, changes and checks a plan. Never throws for what is in the file, or because there is none. */
export function loadPlan(file: string, overrides: Overrides, catalogue: Catalogue): Resolved {
  const read = readText(file);
  return 'text' in read ? resolvePlan(read.text, file, overrides, catalogue) : { problems: [read.problem] };
}

/** A part of a plan as it is written; undefined where it can't be read: `loadPlan` says why. */
export function partIn(source: PlanSource, part: 'system' | 'workload', overrides: Overrides): unknown {
  const read = typeof source === 'string' ? readText(source) : source;
  const doc = 'text' in read ? parseYaml(read.text).doc : undefined;
  if (doc === undefined || doc.contents === null) return undefined;
  applyOverrides(doc, overrides);
  const content = toData(doc);
  return 'data' in content ? own(content.data, part) : undefined;
}

/** The absolute path of the module that a plan names there; undefined where it names none. */
export function modulePathIn(
  source: PlanSource,
  part: 'system' | 'workload',
  overrides: Overrides,
): string | undefined {
  const file = typeof source === 'string' ? source : source.file;
  const name = own(partIn(source, part, overrides), 'name');
  return typeof name === 'string' && isSystemPath(name) ? absoluteSystem(name, dirname(file)) : undefined;
}

/** `links`: how many files that only name another one are followed. */
function readText(
  file: string,
  links = MAX_LINKS,
): { readonly text: string } | { readonly problem: PlanProblem } {
  const problem = (message: string, rest: Partial<PlanProblem> = {}): { readonly problem: PlanProblem } => ({
    problem: { file, line: undefined, column: undefined, path: '', message, ...rest },
  });
  let bytes: Buffer;
  try {
    const fd = openSync(file, 'r');
    try {
      const stat = fstatSync(fd);
      if (stat.isDirectory()) return problem('this is a folder', { expected: 'a YAML file' });
      if (stat.isCharacterDevice()) return problem('this is a device', { expected: 'a YAML file' });
      // A character takes four bytes at most.
      if (stat.size > 4 * MAX_CHARS)
        return problem(`a plan has at most ${MAX_CHARS} characters; this file has ${stat.size} bytes`);
      bytes = readFileSync(fd);
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return problem('there is no such file', hintOfFile(file));
    return problem(
      code === 'EACCES' ? 'no permission to read this file' : `this file cannot be read: ${message}`,
    );
  }
  const encoding = encodingOf(bytes);
  try {
    // YAML allows a lone CR as a line break, but the parser does not.
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes).replace(/\r(?!\n)/g, '\n');
    const linked = links > 0 ? linkIn(text, file) : undefined;
    return linked === undefined ? { text } : readText(linked, links - 1);
  } catch {
    const text = new TextDecoder(encoding).decode(bytes);
    const start = Math.max(0, text.indexOf('\ufffd'));
    const hint = 'save the file as UTF-8';
    return problem('this is not text in UTF-8', { ...position(text, { start, end: start + 1 }), hint });
  }
}

/** Windows' editors save in UTF-16 too, and mark it mostly; if not, each letter has a zero beside it. */
function encodingOf(bytes: Buffer): string {
  const [first, second] = bytes;
  if ((first === 0xff && second === 0xfe) || (second === 0 && bytes[3] === 0)) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || (first === 0 && bytes[2] === 0) ? 'utf-16be' : 'utf-8';
}

/**
 * The plan that a symbolic link names, where the link became a file that holds only the path, as Git leaves
 * it on Windows.
 */
function linkIn(text: string, file: string): string | undefined {
  const path = text.trim();
  if (!/^[^\s:#{}[\]]+\.ya?ml$/i.test(path)) return undefined;
  const linked = join(dirname(file), path);
  return existsSync(linked) ? linked : undefined;
}

function hintOfFile(file: string): { hint: string } {
  const shipped = planNames().map(({ name }) => name);
  const name = file.replace(/^(\.\/)?plans\/|\.ya?ml$/gi, '');
  if (shipped.includes(name)) {
    return { hint: `\`${name}\` is the name of a plan that ships with Faultline: faultline run ${name}` };
  }
  const found = nearest(basename(file), yamlBeside(file));
  const meant = found === undefined ? nearest(name, shipped) : join(dirname(file), found);
  return {
    hint: meant === undefined ? 'faultline list plans names those that ship' : `did you mean \`${meant}\`?`,
  };
}

function yamlBeside(file: string): readonly string[] {
  try {
    return readdirSync(dirname(file)).filter((name) => /\.ya?ml$/i.test(name));
  } catch {
    return []; // no folder either
  }
}
