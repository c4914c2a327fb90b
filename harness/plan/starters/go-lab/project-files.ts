/** Collects the Go files of a project: `main.go`, and every package that it imports, from the labs or the template. */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix, relative, resolve, sep } from 'node:path';
import { withoutRequirements } from './go-mod.ts';
import { templateFolder } from '../../../../platform/node/templates.ts';
import { extractDeclarations, importsOf, mapImports } from './go-source.ts';
import { goFiles, isTestHelper, type GoFile, type Layout } from './layout.ts';
import { mainFile } from './main-file.ts';

/** The packages that come from a template, and the template of each. */
const TEMPLATE_PACKAGES: { readonly [name: string]: string | undefined } = {
  faultline: 'go-lab',
  labrpc: 'go-lab',
  tester1: 'go-lab',
  kvtest1: 'go-lab',
  raftkv: 'go-lab-from',
};
const TEMPLATE_MODULE = '6.5840';
/** Go compiles code without a `go.mod` as this version of the language. */
const GOPATH_LANGUAGE_VERSION = '1.21';

/**
 * Returns the project's file contents by relative path. The course's test files are left out, except for the
 * declarations listed in `needed`. Each entry of `needed` is `DIRECTORY NAME`, where `*` matches any directory.
 */
export function projectFiles(layout: Layout, needed: ReadonlySet<string>): Map<string, string> {
  const { root, moduleRoot = root, prefix } = layout;
  const rootPath = relative(moduleRoot, root).split(sep).join('/');
  const moduleName = rootPath === '' ? prefix : prefix.slice(0, -rootPath.length - 1);
  const files = new Map(moduleFiles(layout));
  const visited = new Set<string>();
  let needsOtherModules = false;

  function add(path: string, source: string): void {
    files.set(path, source);
    for (const { path: imported } of importsOf(source)) {
      if (imported.startsWith(`${moduleName}/`)) addPackage(imported.slice(moduleName.length + 1));
      else needsOtherModules ||= !isStandardLibraryImport(imported, files.get('go.mod')!);
    }
  }

  function addPackage(path: string): void {
    if (visited.has(path)) return;
    visited.add(path);
    const name = posix.relative(`/${rootPath}`, `/${path}`);
    const supplied = readTemplatePackageFiles(name, prefix);
    const names = new Set(
      [...needed].flatMap((entry) =>
        [path, '*'].includes(entry.split(' ')[0]!) ? [entry.split(' ')[1]!] : [],
      ),
    );
    for (const file of supplied) add(`${path}/${file.name}`, file.source);
    for (const file of goFiles(join(moduleRoot, path))) {
      const source =
        layout.moduleRoot === undefined ? rewriteToModuleImports(file.source, path, layout) : file.source;
      // Always use the lab's own persister, because its methods differ between years and students add to them.
      const isKept = file.name === 'persister.go' || (supplied.length === 0 && !isTestHelper(file));
      const keptSource = isKept ? source : extractDeclarations(source, names);
      if (keptSource !== undefined)
        add(`${path}/${isKept ? file.name : file.name.replace(/\.go$/, '_helpers.go')}`, keptSource);
    }
  }

  add('main.go', mainFile(layout));
  if (!needsOtherModules) files.set('go.mod', withoutRequirements(files.get('go.mod')!));
  return files;
}

/** Paths of the standard library have no dot in their first element. A local module may have none either. */
function isStandardLibraryImport(path: string, goMod: string): boolean {
  const [first = ''] = path.split('/');
  const required = [...goMod.matchAll(/([^\s/]+)\S*[ \t]+v\d/g)].map(([, name]) => name);
  return !first.includes('.') && !required.includes(first);
}

function readTemplatePackageFiles(name: string, prefix: string): readonly GoFile[] {
  const template = TEMPLATE_PACKAGES[name];
  if (template === undefined) return [];
  return goFiles(join(templateFolder(template), name)).map((file) => ({
    ...file,
    source: file.source.replaceAll(`"${TEMPLATE_MODULE}/`, `"${prefix}/`),
  }));
}

/** Keeps the lab's `go.mod`, whose Go version determines the semantics of loop variables. */
function moduleFiles({ moduleRoot, prefix }: Layout): [string, string][] {
  if (moduleRoot === undefined) return [['go.mod', `module ${prefix}\n\ngo ${GOPATH_LANGUAGE_VERSION}\n`]];
  const absolute = (_: string, path: string): string => `=> ${JSON.stringify(resolve(moduleRoot, path))}`;
  return ['go.mod', 'go.sum']
    .filter((name) => existsSync(join(moduleRoot, name)))
    .map((name) => [
      name,
      readFileSync(join(moduleRoot, name), 'utf8').replace(/=> (\.\.?\/\S*)/g, absolute),
    ]);
}

/** Rewrites `../labrpc` and `labrpc`, as labs without a `go.mod` import their packages. */
function rewriteToModuleImports(source: string, from: string, { root, prefix }: Layout): string {
  return mapImports(source, (path) => {
    if (path.startsWith('.')) return `${prefix}/${posix.join(from, path)}`;
    return goFiles(join(root, path)).length > 0 ? `${prefix}/${path}` : path;
  });
}
