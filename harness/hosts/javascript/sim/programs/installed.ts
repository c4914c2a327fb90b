/** Finds a project's `package.json` and its installed scripts, as npm does. */
import { closeSync, existsSync, openSync, readFileSync, readSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';

export interface Manifest {
  readonly path: string;
  readonly fields: {
    readonly name?: string;
    readonly version?: string;
    readonly config?: object;
    readonly engines?: object;
    readonly workspaces?: unknown;
    readonly scripts?: { readonly [name: string]: unknown };
    readonly bin?: string | { readonly [name: string]: string };
  };
}

export interface Script {
  /** The words of its first line, such as `node`. */
  readonly interpreter: readonly string[];
  readonly path: string;
}

const HEAD_BYTES = 8192;
const INTERPRETER = /^#! *(?:\S*\/env +(?:-S +)?)?((?:\w+=\S* +)*(?:\S*\/)?(?:node|nodejs|tsx)(?: .*)?)\r?$/m;
/** pnpm, and npm on Windows, install a shell script in place of a link. */
const SHIM_TARGET = /^\s*(?:exec )?node +"\$basedir\/([^"]+)" "\$@"/m;

export function findManifest(folder: string): Manifest | undefined {
  const path = ancestorsOf(folder)
    .map((one) => join(one, 'package.json'))
    .find(existsSync);
  return path === undefined ? undefined : readManifest(path);
}

/** Looks for a name in each `node_modules/.bin` and then in PATH. Returns undefined unless it finds a script for Node.js. */
export function findScript(program: string, folder: string): Script | undefined {
  const folders = /[\\/]/.test(program)
    ? [folder]
    : [
        ...ancestorsOf(folder).map((one) => join(one, 'node_modules/.bin')),
        ...(process.env['PATH'] ?? '').split(delimiter),
      ];
  const path = folders.map((one) => resolve(one, program)).find(existsSync);
  return path === undefined ? undefined : readScript(path);
}

/** Finds what `npx NAME[@VERSION]` runs if that names the project itself, or an installed package of that version. */
export function findScriptOfPackage(specifier: string, folder: string): Script | undefined {
  const [, name = '', wanted] = /^(@?[^@]+)(?:@(.+))?$/.exec(specifier) ?? [];
  const own = findManifest(folder);
  const ownFile = own && scriptsOf(own)[specifier];
  if (ownFile !== undefined) return readScript(resolve(dirname(own!.path), ownFile));

  const manifest = ancestorsOf(folder)
    .map((one) => readManifest(join(one, 'node_modules', name, 'package.json')))
    .find((one) => one !== undefined);
  if (manifest === undefined || (wanted && !`${manifest.fields.version}.`.startsWith(`${wanted}.`)))
    return undefined;

  const scripts = scriptsOf(manifest);
  const files = [...new Set(Object.values(scripts))];
  const file = scripts[withoutScope(name)] ?? (files.length === 1 ? files[0] : undefined);
  return file === undefined ? undefined : readScript(resolve(dirname(manifest.path), file));
}

const withoutScope = (name: string): string => name.replace(/^@.*\//, '');

export function scriptsOf({ fields: { name = '', bin = {} } }: Manifest): {
  readonly [name: string]: string;
} {
  return typeof bin === 'string' ? { [withoutScope(name)]: bin } : bin;
}

function readScript(path: string): Script | undefined {
  const head = readHead(path);
  if (!head.startsWith('#!')) return undefined;

  const interpreter = INTERPRETER.exec(head.split('\n')[0]!)?.[1];
  if (interpreter !== undefined) return { interpreter: interpreter.trim().split(/ +/), path };
  const target = SHIM_TARGET.exec(head)?.[1];
  return target === undefined ? undefined : { interpreter: ['node'], path: resolve(dirname(path), target) };
}

function readHead(path: string): string {
  let file: number | undefined;
  try {
    const bytes = Buffer.alloc(HEAD_BYTES);
    return bytes.toString('utf8', 0, readSync((file = openSync(path, 'r')), bytes));
  } catch {
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

export function readManifest(path: string): Manifest | undefined {
  try {
    return { path, fields: { ...(JSON.parse(readFileSync(path, 'utf8').trim()) as object) } };
  } catch {
    return undefined;
  }
}

/** Begins with the folder itself. */
export function ancestorsOf(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))];
}
