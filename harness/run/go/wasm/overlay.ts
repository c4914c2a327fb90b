/** Patches Go's standard library through `go build -overlay`, so that the Go installation is not modified. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { templateFolder } from '../../../../platform/node/templates.ts';
import { GoTestError, type Toolchain } from '../toolchain.ts';

const NEWEST_TESTED_GO_VERSION = 'go1.26.3';

/** A file below `GOROOT/src`, a pattern that must occur in it, and the replacement. */
export type SourcePatch = readonly [file: string, pattern: RegExp, replacement: string];

export interface PatchSet {
  readonly patches: readonly SourcePatch[];
  /** Maps new files below `GOROOT/src` to their names in `templates/go-test`. */
  readonly addedFiles: { readonly [file: string]: string };
}

/** Inserts code at the start of a function, on the same line so that stack traces keep their line numbers. */
export const insertAtFunctionStart = (file: string, name: string, code: string): SourcePatch => [
  file,
  new RegExp(`^func ${name}\\(.*\\{$`, 'm'),
  `$& ${code};`,
];

/** Writes the patched files to `scratch` and returns the path of the overlay that lists them. */
export function writeOverlay(
  sets: readonly PatchSet[],
  { root, version }: Pick<Toolchain, 'root' | 'version'>,
  scratch: string,
): string {
  const texts = new Map<string, string>();
  for (const [file, pattern, replacement] of sets.flatMap(({ patches }) => patches)) {
    const path = join(root, 'src', file);
    const text = texts.get(path) ?? (existsSync(path) ? readFileSync(path, 'utf8') : '');
    if (text === '' || !pattern.test(text)) {
      throw new GoTestError(
        `${version} is not supported, because its ${file} has changed. ` +
          `Set GOTOOLCHAIN=${NEWEST_TESTED_GO_VERSION} to make go download and use a supported version.`,
      );
    }
    texts.set(path, text.replace(pattern, replacement));
  }
  for (const [file, name] of sets.flatMap(({ addedFiles }) => Object.entries(addedFiles)))
    texts.set(join(root, 'src', file), readFileSync(join(templateFolder('go-test'), name), 'utf8'));
  const replaced = [...texts].map(([path, text], index) => {
    const copy = join(scratch, `overlay-${index}${extname(path)}`);
    writeFileSync(copy, text);
    return [path, copy];
  });
  const overlay = join(scratch, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replaced) }));
  return overlay;
}
