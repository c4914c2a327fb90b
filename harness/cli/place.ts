/** Formats source locations for internal error messages. */
import { readFileSync } from 'node:fs';

/** Matches the comment that marks the start of a module in a bundle. */
const MODULE_COMMENT = /^\/\/ ?(?:#region )?dist\/(\S+\.js)$/;

/** Returns a location such as `harness/run/plan/load/load.js:12:5`. For a bundle, also names the original module. */
export function sourceLocationOf(file: string, line: number, column: number): string {
  const short = `${file.replace(/^.*\/dist\//, '')}:${line}:${column}`;
  if (!short.startsWith('bundled/')) return short;
  const module = findModuleAtLine(file, line);
  return module === undefined ? short : `${module} at ${short}`;
}

function findModuleAtLine(bundle: string, line: number): string | undefined {
  let lines: readonly string[];
  try {
    lines = readFileSync(bundle, 'utf8').split('\n').slice(0, line);
  } catch {
    return undefined; // a read error must not hide the error being reported
  }
  return MODULE_COMMENT.exec(lines.findLast((text) => MODULE_COMMENT.test(text)) ?? '')?.[1];
}
