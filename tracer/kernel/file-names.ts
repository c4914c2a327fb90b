/**
 * Names the files of traced processes as the run knows them. The kernel reports a program that a command has built by its
 * path in the store of the view, which differs in every run. A tracer serves one run at a time.
 */
export interface FileNames {
  shown(real: string): string;
  real(shown: string): string;
}

let names: FileNames | undefined;
/** The device, inode and path of each executable that a memory file stands for. */
const replacedFiles: string[] = [];
const CODE_FILE_MAPPING = /00:[\da-f]+ \d+ +\/memfd:faultline-code-(\d+) \(deleted\)$/gm;

/** Call at the start of each run. */
export function useFileNames(ofRun: FileNames | undefined): void {
  names = ofRun;
  replacedFiles.length = 0;
}

/** Returns the name for a memory file that replaces an executable. `original` is the end of its line in `/proc/PID/maps`. */
export function nameCodeFile(original: string): string {
  return `faultline-code-${replacedFiles.push(original) - 1}`;
}

/** Names those executables again in the text of `/proc/PID/maps`. */
export function withReplacedFiles(maps: string): string {
  if (!maps.includes('/memfd:faultline-code-')) return maps;
  return maps.replace(CODE_FILE_MAPPING, (text, index: string) => replacedFiles[Number(index)] ?? text);
}

export const hasFileNames = (): boolean => names !== undefined;
export const shownName = (real: string): string => names?.shown(real) ?? real;
export const realName = (shown: string): string => names?.real(shown) ?? shown;

/** Translates the paths in the text of `/proc/PID/maps`. */
export function withShownNames(maps: string): string {
  return names === undefined ? withReplacedFiles(maps) : maps.replace(/(?<= )\/.*$/gm, shownName);
}
