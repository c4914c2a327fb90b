/**
 * `run.json` records the format version of a run folder, the build of Faultline and the location of its system. It is written first, so even a
 * run without a verdict has one.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { getOwnProperty } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { SetupError } from '../../platform/node/setup-error.ts';
import { FORMAT_VERSION } from './format.ts';
import { isSafeFile } from './run-files.ts';
import { storeJson } from './writer/files.ts';

export const METADATA_FILE = 'run.json';
const MODULE_EXTENSIONS = ['', '.js', '.mjs', '.ts'];

type Variables = { readonly [name: string]: Json };

interface RunMetadata {
  readonly format: number;
  /** The version, with the digest of the build. */
  readonly faultline: string | undefined;
  /** Path of the user's system module, if any, relative to the run folder and to the working directory. */
  readonly module: { readonly fromFolder: string; readonly fromProject: string } | undefined;
  /** In real time: the time 0 of the history, in ms since 1970. */
  readonly timeOrigin: number | undefined;
  /** See `read-variables.ts`. */
  readonly variables: Variables | undefined;
}

export function metadataText(faultline: string, module: RunMetadata['module']): string {
  return `${JSON.stringify({ format: FORMAT_VERSION, faultline, module }, null, 2)}\n`;
}

export const recordTimeOrigin = (folder: string, timeOrigin: number): void =>
  addMetadata(folder, { timeOrigin });

export const recordVariables = (folder: string, variables: Variables): void =>
  addMetadata(folder, { variables });

export const recordModule = (folder: string, module: RunMetadata['module']): void =>
  addMetadata(folder, { module });

export const recordedVariablesOf = (folder: string): Variables => readRunMetadata(folder)?.variables ?? {};

function addMetadata(folder: string, fields: Partial<RunMetadata>): void {
  const metadata = { format: FORMAT_VERSION, ...readRunMetadata(folder), ...fields };
  storeJson(join(folder, METADATA_FILE), metadata);
}

export function recordedTimeOriginOf(folder: string): number | undefined {
  return readRunMetadata(folder)?.timeOrigin;
}

/** Returns the build of Faultline that recorded the run, if the folder says. */
export function recordedBuildOf(folder: string): string | undefined {
  return readRunMetadata(folder)?.faultline;
}

/** Throws `SetupError` if a newer Faultline wrote the run folder in a format that this one cannot read. */
export function rejectNewerFormat(folder: string): void {
  const format = readRunMetadata(folder)?.format ?? FORMAT_VERSION;
  if (format <= FORMAT_VERSION) return;
  throw new SetupError(
    `${folder} was recorded by a newer Faultline: its format is ${format}, and this one reads ${FORMAT_VERSION}; use that version or a later one`,
  );
}

/**
 * Locates the system module of a moved run folder, relative to the working directory. Returns undefined if the run has
 * no module or its recorded path still works, and `missing` if the module is in neither place.
 */
export function locateMovedModule(folder: string): string | 'missing' | undefined {
  const module = readRunMetadata(folder)?.module;
  if (module === undefined || moduleExists(resolve(folder, module.fromFolder))) return undefined;
  const localPath = resolve(module.fromProject);
  return moduleExists(localPath) ? localPath : 'missing';
}

function moduleExists(path: string): boolean {
  return MODULE_EXTENSIONS.some((ending) => existsSync(path + ending));
}

function readRunMetadata(folder: string): RunMetadata | undefined {
  if (!isSafeFile(folder, join(folder, METADATA_FILE))) return undefined;
  try {
    return parseRunMetadata(JSON.parse(readFileSync(join(folder, METADATA_FILE), 'utf8')) as Json);
  } catch {
    return undefined; // the file is unreadable, for example because it was truncated
  }
}

/**
 * Parses `run.json` without zod, because every `faultline check` loads this module, and loading zod takes longer than a
 * small check.
 */
function parseRunMetadata(metadata: Json): RunMetadata | undefined {
  const format = getOwnProperty(metadata, 'format');
  if (typeof format !== 'number' || !Number.isInteger(format) || format < 1) return undefined;
  const module = getOwnProperty(metadata, 'module') ?? null;
  const fromFolder = getOwnProperty(module, 'fromFolder');
  const fromProject = getOwnProperty(module, 'fromProject');
  const hasModule = typeof fromFolder === 'string' && typeof fromProject === 'string';
  const faultline = getOwnProperty(metadata, 'faultline');
  const timeOrigin = getOwnProperty(metadata, 'timeOrigin');
  const variables = getOwnProperty(metadata, 'variables');
  return {
    format,
    variables: typeof variables === 'object' && variables !== null ? (variables as Variables) : undefined,
    faultline: typeof faultline === 'string' ? faultline : undefined,
    module: hasModule ? { fromFolder, fromProject } : undefined,
    timeOrigin: typeof timeOrigin === 'number' ? timeOrigin : undefined,
  };
}
