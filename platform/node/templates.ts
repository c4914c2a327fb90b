/** Locates the package's templates: starter projects, shell completion scripts and the scheduler of `go-test`. */
import { existsSync } from 'node:fs';
import { packagePath } from './built.ts';

/** Returns a directory in `templates/`. */
export function templateFolder(name: string): string {
  const found = packagePath(`templates/${name}`);
  if (!existsSync(found)) throw new Error(`this installation of Faultline has no templates/${name}`);
  return found;
}
