/**
 * Names the files of traced processes as the run knows them. The kernel reports a program that a command has built by its
 * path in the store of the view, which differs in every run. A tracer serves one run at a time.
 */
export interface FileNames {
  shown(real: string): string;
  real(shown: string): string;
}

let names: FileNames | undefined;

/** Call at the start of each run. */
export function useFileNames(ofRun: FileNames | undefined): void {
  names = ofRun;
}

export const hasFileNames = (): boolean => names !== undefined;
export const shownName = (real: string): string => names?.shown(real) ?? real;
export const realName = (shown: string): string => names?.real(shown) ?? shown;

/** Translates the paths in the text of `/proc/PID/maps`. */
export function withShownNames(maps: string): string {
  return names === undefined ? maps : maps.replace(/(?<= )\/.*$/gm, shownName);
}
