/**
 * What went wrong in the harness itself, in one line that says what and what to do, and the exit code for it.
 * Nothing heavy is imported here: it must also work where a command can't be loaded.
 */
import { relative } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import type { RunEvent } from '../runner/events.ts';
import { placeOf } from './place.ts';
import { printableLine } from '../words/printable.ts';
import { shellWord } from '../words/shell-words.ts';
import { EXIT, type ExitCode } from './exit-codes.ts';

export interface Failure {
  /** One line. */
  readonly line: string;
  readonly exit: ExitCode;
}

const NO_SPACE = ['ENOSPC', 'EDQUOT'];
const NO_PLACE = ['EACCES', 'EROFS', 'EPERM', 'ENOENT', 'ENOTDIR', 'EISDIR', 'ENXIO', 'EIO', 'ESTALE'];
const NO_HANDLES = ['EMFILE', 'ENFILE'];
/** Fewer than any system gives by itself. */
const FEW_HANDLES = 256;
const NO_PROCESS = ['EAGAIN', 'ENOMEM'];
const FRAMES = 4;

let folder: string | undefined;

/** Listens as `onEvent` does; a failure from now on says where the run's folder is, which keeps what it has. */
export function rememberingFolder(onEvent: (event: RunEvent) => void): (event: RunEvent) => void {
  return (event) => {
    if (event.kind === 'started') folder = relative(process.cwd(), event.folder) || '.';
    onEvent(event);
  };
}

/** `Unprepared`: the user's plan names what can't be used. Everything else is the harness's. */
export function failureOf(error: unknown): Failure {
  if (error instanceof Error && (error.name === 'Unprepared' || error.name === 'ModelError')) {
    return { line: `faultline: ${inOneLine(error.message)}`, exit: EXIT.usage };
  }
  const kept = folder === undefined ? '' : `; what was recorded stays: faultline check ${shellWord(folder)}`;
  return { line: `faultline: ${explained(error)}${kept}`, exit: EXIT.harness };
}

function explained(error: unknown): string {
  if (!(error instanceof Error)) return `a failure of its own: ${inOneLine(String(error))}; please report it`;
  const { code, syscall, path } = systemError(error) ?? {};
  const said = inOneLine(error.message);
  if (code === undefined) return ofOurs(error);
  if (NO_SPACE.includes(code)) {
    return `no space left for results: ${said}; free some space, or choose another place with --out`;
  }
  // Node takes a package whose package.json it could not open for one that is not there.
  if (NO_HANDLES.includes(code) || (code === 'ERR_MODULE_NOT_FOUND' && fileLimit() < FEW_HANDLES)) {
    return `too many files are open: ${said}; allow more with "ulimit -n 4096" and try again`;
  }
  if (code === 'ERR_WORKER_OUT_OF_MEMORY') {
    return `out of memory: ${said}; give Node more with NODE_OPTIONS=--max-old-space-size=${moreMemory()}, or ask for less`;
  }
  if (code === 'ERR_WORKER_INIT_FAILED' || (syscall?.startsWith('spawn') && NO_PROCESS.includes(code))) {
    return `no further process or thread could be started: ${said}; end others, or allow more with "ulimit -u"`;
  }
  if (code === 'ERR_MODULE_NOT_FOUND') {
    return `this installation is not whole: ${said}; install it again ("npm ci" in a checkout)`;
  }
  if (syscall === 'uv_cwd')
    return 'the folder that this was started in is gone; go to another one and try again';
  if (syscall === undefined || path === undefined) return ofOurs(error);
  if (NO_PLACE.includes(code)) {
    return `a file or folder can't be used: ${said}; choose another place, for run folders with --out`;
  }
  return ofOurs(error);
}

/** How many files this process may have open. */
function fileLimit(): number {
  const { userLimits } = process.report.getReport() as {
    readonly userLimits?: { readonly open_files?: { readonly soft: number | 'unlimited' } };
  };
  const soft = userLimits?.open_files?.soft;
  return typeof soft === 'number' ? soft : Infinity;
}

/** MB. */
function moreMemory(): number {
  return Math.max(8192, Math.ceil((2 * getHeapStatistics().heap_size_limit) / 2 ** 30) * 1024);
}

/** A node that does not start has said why; anything else is for us to mend, and its place goes with it. */
function ofOurs(error: Error): string {
  const said = inOneLine(error.message);
  if (/^\S+ ended at its start: /.test(said)) {
    return `${said}; see node.log and output.log in the run's folder nodes/${said.split(' ')[0]}`;
  }
  const frames = placesOf(error.stack ?? '');
  const at = frames.length === 0 ? '' : ` (${frames.join(' < ')})`;
  return `a fault of its own, please report this line: ${error.name}: ${said}${at}`;
}

/** The first line of a message that holds a stack, with the place that threw; any other as one line. */
function inOneLine(text: string): string {
  const [place] = placesOf(text);
  if (place === undefined) return printableLine(text.trim().replace(/\s*\n\s*/g, '; '));
  const said = text.slice(0, text.search(/\n\s+at /)).trim();
  return `${printableLine(said.replace(/\s*\n\s*/g, '; '))} (${place})`;
}

/** `harness/runner/load.js:12:5`, the innermost first; Node's own places are left out. */
function placesOf(stack: string): readonly string[] {
  const places = [
    ...stack.matchAll(/^\s+at (?:.*\()?(?:file:\/\/)?((?:\/|[A-Za-z]:\\)[^()\n]+):(\d+):(\d+)\)?$/gm),
  ];
  return places
    .slice(0, FRAMES)
    .map(([, file, line, column]) => printableLine(placeOf(file!, Number(line), Number(column))));
}

/** The operating system's or Node's, perhaps wrapped. */
function systemError(error: unknown): NodeJS.ErrnoException | undefined {
  for (let at = error; at instanceof Error; at = at.cause) {
    if ('code' in at && typeof at.code === 'string') return at as NodeJS.ErrnoException;
  }
  return undefined;
}
