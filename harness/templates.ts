/** Locates the package's templates: starter projects, shell completion scripts and the scheduler of `go-test`. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Returns a directory in `templates/`, whether running from source or from `dist`. */
export function templateFolder(name: string): string {
  const found = ['../templates', '../../templates']
    .map((up) => fileURLToPath(new URL(`${up}/${name}`, import.meta.url)))
    .find((folder) => existsSync(folder));
  if (found === undefined) throw new Error(`this installation of Faultline has no templates/${name}`);
  return found;
}
