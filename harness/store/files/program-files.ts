/** Tells programs from data. A replay restores data, but runs a program as it is now, because that is how a fix is checked. */
import { closeSync, openSync, readSync } from 'node:fs';

const SOURCE_ENDINGS = `
  py pyi pyx pyz js mjs cjs jsx ts mts cts tsx wasm node rb pl pm t php lua tcl r jl ex exs erl beam escript sh bash zsh bats
  awk java class jar war kt scala clj groovy cs dll go rs c h cc cpp cxx hh hpp s zig swift hs ml o a so mk cmake ninja`;
const BUILD_FILES = String.raw`(GNU)?[Mm]akefile|CMakeLists\.txt|go\.(mod|sum|work)|Cargo\.(toml|lock)|package\.json|pyproject\.toml`;
const PROGRAM_PATH = new RegExp(
  String.raw`\.(${SOURCE_ENDINGS.trim().replace(/\s+/g, '|')}|so\.[\d.]+)$|/(${BUILD_FILES})$|/(node_modules|(site|dist)-packages)/`,
);
const PROGRAM_STARTS = ['#!', '\x7fELF'];

/** `file` is where the regular file at `path` can be read. */
export function isProgramFile(path: string, file: string): boolean {
  if (PROGRAM_PATH.test(path)) return true;
  try {
    const fd = openSync(file, 'r');
    const head = Buffer.alloc(4);
    readSync(fd, head);
    closeSync(fd);
    return PROGRAM_STARTS.some((start) => head.toString('latin1').startsWith(start));
  } catch {
    return false;
  }
}

/** Returns the script that a command such as `sh tests` names, whatever its name ends with. */
export function scriptOf([program = '', ...args]: readonly string[]): string | undefined {
  const isInterpreter = /(^|\/)((ba|da|z)?sh|python[\d.]*|node|perl|ruby|php|lua[\d.]*)$/.test(program);
  return isInterpreter && !args.includes('-c') ? args.find((word) => !word.startsWith('-')) : undefined;
}
