/** Finds the files that `docker compose up` uses when no file is named. */
import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { variablesOf } from './config.ts';

// Both lists are in Compose's order of preference.
const MAIN_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDE_NAMES = ['compose', 'docker-compose'].flatMap((stem) => [
  `${stem}.override.yml`,
  `${stem}.override.yaml`,
]);

export function findMainFile(folder: string): string | undefined {
  return MAIN_NAMES.map((name) => join(folder, name)).find(existsSync);
}

/** Returns the file that Compose would apply on top of `file`, if there is one. Their names need not match. */
export function overrideOf(file: string): string | undefined {
  if (!MAIN_NAMES.includes(basename(file))) return undefined;
  return OVERRIDE_NAMES.map((name) => join(dirname(file), name)).find(existsSync);
}

/** Returns the files that `COMPOSE_FILE` lists, if it starts with `file`, or else `file` and its override. */
export function defaultFilesFor(file: string): readonly string[] {
  const variables = variablesOf([file], ['COMPOSE_FILE', 'COMPOSE_PATH_SEPARATOR']);
  const names = variables['COMPOSE_FILE']?.split(variables['COMPOSE_PATH_SEPARATOR'] || delimiter) ?? [];
  const listed = names.map((name) => resolve(dirname(file), name));
  return listed[0] === file ? listed : [file, overrideOf(file) ?? []].flat();
}
