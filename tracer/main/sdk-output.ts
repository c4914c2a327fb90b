/**
 * Collects what the processes of a command report through an Antithesis SDK. They all inherit the same path, and an SDK
 * truncates the file when it starts, so each opening gets a new file.
 */
import { appendFileSync, copyFileSync, lstatSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { ASSERTIONS_FILE, TEST_REPORT_FILE, TRACER_FOLDER } from '../client/protocol.ts';

/** The same in every run, because the environment affects a program's memory. */
export const SDK_OUTPUT_PATH = join(TRACER_FOLDER, ASSERTIONS_FILE);
export const SDK_VARIABLES = { ANTITHESIS_SDK_LOCAL_OUTPUT: SDK_OUTPUT_PATH };

/** Call before a program creates `SDK_OUTPUT_PATH`. A program that has the file open keeps writing to it. */
export function setSdkOutputAside(privateFolder: string): void {
  const path = join(privateFolder, ASSERTIONS_FILE);
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat?.isFile() === true) renameSync(path, `${path}.${String(stat.ino).padStart(16, '0')}`);
}

/** Joins the files in the run's folder. Call after all programs have ended. */
export function saveSdkOutput(privateFolder: string, folder: string): void {
  setSdkOutputAside(privateFolder);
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
