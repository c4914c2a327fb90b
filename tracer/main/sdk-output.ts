/**
 * Collects what programs report through an Antithesis SDK. The processes of a command inherit the same path, as do the
 * children of a node. An SDK truncates the file when it starts, so each opening gets a new file.
 */
import {
  appendFileSync,
  constants,
  copyFileSync,
  lstatSync,
  readdirSync,
  readFileSync,
  renameSync,
} from 'node:fs';
import { join } from 'node:path';
import { ASSERTIONS_FILE, TEST_REPORT_FILE, TRACER_FOLDER } from '../client/protocol.ts';
import type { Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';

/** The same in every run, because the environment affects a program's memory. */
const SDK_OUTPUT_PATH = join(TRACER_FOLDER, ASSERTIONS_FILE);
export const SDK_VARIABLES = { ANTITHESIS_SDK_LOCAL_OUTPUT: SDK_OUTPUT_PATH };

/** The path that the harness gives to a node, outside or inside a container. */
const NODE_OUTPUT_PATH = /\/(?:\.[^/]+-|dev\/)assertions\/\d+\.jsonl$/;

const isCommandOutput = (path: string, { mounts }: World): boolean =>
  path === mounts.realPath(SDK_OUTPUT_PATH);

export const isSdkOutput = (path: string, world: World): boolean =>
  isCommandOutput(path, world) || NODE_OUTPUT_PATH.test(path);

/** Call before a program opens any file with `O_CREAT`. */
export function keepSdkOutput(path: string, flags: number, { tid }: Thread, world: World): void {
  if (isCommandOutput(path, world)) setAside(join(world.folder, ASSERTIONS_FILE));
  // The SDK for Java opens the file to append each record, and the files of a node are not joined.
  else if (NODE_OUTPUT_PATH.test(path) && (flags & constants.O_APPEND) === 0)
    setAside(`/proc/${tid}/root${path}`);
}

/** A program that has the file open keeps writing to it. */
function setAside(path: string): void {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat?.isFile() === true) renameSync(path, `${path}.${String(stat.ino).padStart(16, '0')}`);
}

/** Joins the files in the run's folder. Call after all programs have ended. */
export function saveSdkOutput(privateFolder: string, folder: string): void {
  setAside(join(privateFolder, ASSERTIONS_FILE));
  const names = readdirSync(privateFolder).filter((name) => name.startsWith(`${ASSERTIONS_FILE}.`));
  // A killed program may have cut off its last line.
  for (const name of names.sort())
    appendFileSync(
      join(folder, ASSERTIONS_FILE),
      `${readFileSync(join(privateFolder, name), 'utf8').trimEnd()}\n`,
    );
}

/** Saves the report that a test runner was asked to write. Call after all programs have ended. */
export function saveTestReport(privateFolder: string, folder: string): void {
  const path = join(privateFolder, TEST_REPORT_FILE);
  if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === true)
    copyFileSync(path, join(folder, TEST_REPORT_FILE));
}
