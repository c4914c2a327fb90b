/** Creates a project directory from template files. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { isPlanName, loadCatalogue, planJsonSchema } from '../index.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { templateFolder } from '../../../platform/node/templates.ts';

/** Replaced with the project name in plans and READMEs. */
const NAME_PLACEHOLDER = 'NAME';

/** `files` maps paths in the project to template files. Throws `SetupError` if nothing was created. */
export async function createProject(path: string, files: ReadonlyMap<string, string>): Promise<void> {
  const folder = resolve(path);
  const name = basename(folder);
  const refusal = (reason: string): Error => new SetupError(`${path}: ${reason}`);
  if (!isPlanName(name))
    throw refusal('expected a name made of letters, digits, ".", "_" and "-", such as demo');
  if (existsSync(folder)) throw refusal('already exists; choose another name');
  try {
    makeFolder(dirname(folder));
    mkdirSync(folder);
  } catch (error) {
    throw refusal(`cannot be created: ${error instanceof Error ? error.message : String(error)}`);
  }
  try {
    for (const [file, template] of files) {
      const text = readFileSync(template, 'utf8');
      makeFolder(dirname(join(folder, file)));
      writeFileSync(
        join(folder, file),
        /\.(yaml|md)$/.test(file) ? text.replaceAll(NAME_PLACEHOLDER, name) : text,
      );
    }
    const schema = planJsonSchema(await loadCatalogue());
    writeFileSync(join(folder, 'plan.schema.json'), `${JSON.stringify(schema, null, 2)}\n`);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true }); // removing the directory is safe, because this command created it
    throw error;
  }
}

/** Files stored under another name, because npm would apply a `.gitignore` instead of packing it. */
const RENAMED_FILES: { readonly [name: string]: string } = { gitignore: '.gitignore' };

/** Returns all files of a folder in `templates/`, as `createProject` takes them. */
export function templateFiles(name: string): ReadonlyMap<string, string> {
  const folder = templateFolder(name);
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .sort();
  return new Map(files.map((file) => [RENAMED_FILES[file] ?? file, join(folder, file)]));
}
