/** Creates a project directory from template files. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isPlanName, loadCatalogue, planJsonSchema } from '../../../plan/index.ts';
import { makeFolder } from '../../../store/make-folder.ts';
import { printError } from '../../output.ts';

/** Replaced with the project name in plans and READMEs. */
const NAME_PLACEHOLDER = 'NAME';

/** `files` maps paths in the project to template files. Returns false after printing why nothing was created. */
export async function createProject(path: string, files: ReadonlyMap<string, string>): Promise<boolean> {
  const folder = resolve(path);
  const name = basename(folder);
  const refuse = (reason: string): false => {
    printError(`${path}: ${reason}`);
    return false;
  };
  if (!isPlanName(name))
    return refuse('expected a name made of letters, digits, ".", "_" and "-", such as demo');
  if (existsSync(folder)) return refuse('already exists; choose another name');
  try {
    makeFolder(dirname(folder));
    mkdirSync(folder);
  } catch (error) {
    return refuse(`cannot be created: ${error instanceof Error ? error.message : String(error)}`);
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
  return true;
}
