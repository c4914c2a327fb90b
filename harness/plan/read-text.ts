/** Reads the text of a plan file, in any encoding that editors write. */
import { existsSync, fstatSync, closeSync, openSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { findClosestWord } from '../../platform/text/nearest.ts';
import { decodeText, TextEncodingError } from '../../platform/node/text-file.ts';
import { planNames } from './catalogue/plan-names.ts';
import type { PlanProblem } from './problem.ts';
import { MAX_CHARS, toLineAndColumn } from './source.ts';

/** Link depth at which a cycle is assumed. */
const MAX_LINK_DEPTH = 8;
/** The first and the last line of a plan that was copied from Markdown. Neither can be YAML. Their line breaks stay, for the line numbers. */
const MARKDOWN_FENCES = /^`{3,}[ \w]*(?=\n)|(?<=\n)`{3,}(?=\s*$)/g;

/** `links` is the number of link files (see `parseLinkTarget`) that may still be followed. */
export function readText(
  file: string,
  links = MAX_LINK_DEPTH,
): { readonly text: string } | { readonly problem: PlanProblem } {
  const problem = (message: string, rest: Partial<PlanProblem> = {}): { readonly problem: PlanProblem } => ({
    problem: { file, line: undefined, column: undefined, path: '', message, ...rest },
  });
  let bytes: Buffer;
  try {
    const fd = openSync(file, 'r');
    try {
      const stat = fstatSync(fd);
      if (stat.isDirectory()) return problem('this is a directory', { expected: 'a YAML file' });
      if (stat.isCharacterDevice()) return problem('this is a device', { expected: 'a YAML file' });
      // Reject an oversized file before reading it. A character takes at most four bytes.
      if (stat.size > 4 * MAX_CHARS)
        return problem(`a plan has at most ${MAX_CHARS} characters; this file has ${stat.size} bytes`);
      bytes = readFileSync(fd);
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return problem('file not found', missingFileHint(file));
    return problem(code === 'EACCES' ? 'permission denied' : `cannot read the file: ${message}`);
  }
  try {
    const text = decodeText(bytes, file).replaceAll(MARKDOWN_FENCES, '');
    const linked = links > 0 ? parseLinkTarget(text, file) : undefined;
    return linked === undefined ? { text } : readText(linked, links - 1);
  } catch (error) {
    if (!(error instanceof TextEncodingError)) throw error;
    const { reason, text, offset, hint } = error;
    return problem(reason, { ...toLineAndColumn(text, { start: offset, end: offset + 1 }), hint });
  }
}

/**
 * Returns the target if the file contains only the path of another plan, which is how Git checks out symbolic links on
 * Windows.
 */
function parseLinkTarget(text: string, file: string): string | undefined {
  const path = text.trim();
  if (!/^[^\s:#{}[\]]+\.ya?ml$/i.test(path)) return undefined;
  const linked = join(dirname(file), path);
  return existsSync(linked) && statSync(linked).isFile() ? linked : undefined;
}

function missingFileHint(file: string): { hint: string } {
  const shipped = planNames().map(({ name }) => name);
  const name = file.replace(/^(\.\/)?plans\/|\.ya?ml$/gi, '');
  if (shipped.includes(name)) {
    return { hint: `\`${name}\` is a built-in plan: faultline run ${name}` };
  }
  const found = findClosestWord(basename(file), siblingYamlFiles(file));
  const suggestion = found === undefined ? findClosestWord(name, shipped) : join(dirname(file), found);
  return {
    hint:
      suggestion === undefined
        ? '`faultline list plans` shows the built-in plans'
        : `did you mean \`${suggestion}\`?`,
  };
}

function siblingYamlFiles(file: string): readonly string[] {
  try {
    return readdirSync(dirname(file)).filter((name) => /\.ya?ml$/i.test(name));
  } catch {
    return []; // the directory does not exist either
  }
}
