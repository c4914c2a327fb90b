/** Finds the files that `docker compose up` uses when no file is named. */
import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { resolveComposeVariables } from './config.ts';

// Both lists are in Compose's order of preference.
const MAIN_FILE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDE_FILE_NAMES = ['compose', 'docker-compose'].flatMap((stem) => [
  `${stem}.override.yml`,
  `${stem}.override.yaml`,
]);

export function findMainFile(folder: string): string | undefined {
  return MAIN_FILE_NAMES.map((name) => join(folder, name)).find(existsSync);
}

/** Returns the file that Compose would apply on top of `file`, if there is one. Their names need not match. */
export function findOverrideFile(file: string): string | undefined {
  if (!MAIN_FILE_NAMES.includes(basename(file))) return undefined;
  return OVERRIDE_FILE_NAMES.map((name) => join(dirname(file), name)).find(existsSync);
}

/** Returns the files that `COMPOSE_FILE` lists, if it starts with `file`, or else `file` and its override. */
export function defaultFilesFor(file: string): readonly string[] {
  const variables = resolveComposeVariables([file], ['COMPOSE_FILE', 'COMPOSE_PATH_SEPARATOR']);
  const names = variables['COMPOSE_FILE']?.split(variables['COMPOSE_PATH_SEPARATOR'] || delimiter) ?? [];
  const listed = names.map((name) => resolve(dirname(file), name));
  return listed[0] === file ? listed : [file, findOverrideFile(file) ?? []].flat();
}
