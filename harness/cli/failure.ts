/**
 * Converts an unexpected error to a one-line message with advice, and an exit code. This module has no heavy imports,
 * so that it works even if a command fails to load.
 */
import { getHeapStatistics } from 'node:v8';
import { needsNodeMessage, otherRuntime } from '../../platform/node/runtime.ts';
import { formatPath } from '../../platform/text/paths.ts';
import type { RunEvent } from '../run/plan/events.ts';
import { userErrorText } from '../../platform/node/user-error.ts';
import { sourceLocationOf } from './place.ts';
import { splitExcerpt } from '../../platform/text/log-excerpt.ts';
import { printableLine } from '../../platform/text/printable.ts';
import { shellWord } from '../../platform/text/shell-words.ts';
import { EXIT, type ExitCode } from './exit-codes.ts';
import { NodeStartError } from '../../platform/node/setup-error.ts';
import { StorageError } from '../store/storage-error.ts';

export interface Failure {
  /** The message to print: one line, which the end of a log may follow. */
  readonly line: string;
  readonly exit: ExitCode;
}

const DISK_FULL_CODES = ['ENOSPC', 'EDQUOT'];
const UNWRITABLE_CODES = [
  'EACCES',
  'EROFS',
  'EPERM',
  'ENOENT',
  'ENOTDIR',
  'EEXIST',
  'EISDIR',
  'ENXIO',
  'EIO',
  'ESTALE',
];
const FILE_LIMIT_CODES = ['EMFILE', 'ENFILE'];
/** A file descriptor limit below this is lower than any operating system's default. */
const LOW_FILE_LIMIT = 256;
const SPAWN_FAILURE_CODES = ['EAGAIN', 'ENOMEM'];
const MAX_STACK_FRAMES = 4;

let currentRunFolder: string | undefined;

/**
 * Wraps an event listener to remember the run folder, so that a later error message can point to the partial results.
 */
export function addRunFolderTracking(onEvent: (event: RunEvent) => void): (event: RunEvent) => void {
  return (event) => {
    if (event.kind === 'started') currentRunFolder = formatPath(event.folder);
    onEvent(event);
  };
}

/** An error in the user's plan or code is a usage error. Any other is a failure of the harness. */
export function classifyError(error: unknown): Failure {
  const usersError = userErrorText(error);
  if (usersError !== undefined) {
    const { summary, excerpt } = splitExcerpt(usersError);
    return { line: `faultline: ${toSingleLine(summary)}${excerpt}`, exit: EXIT.usage };
  }
  if (otherRuntime && findSystemError(error)?.syscall === undefined)
    return {
      line: `faultline: ${needsNodeMessage('this command')}; start it with "npx faultline"`,
      exit: EXIT.harness,
    };

  // Such a message says where the run is.
  if (findSystemError(error)?.code === StorageError.code)
    return { line: `faultline: ${toSingleLine((error as Error).message)}`, exit: EXIT.harness };

  const recheckHint =
    currentRunFolder === undefined
      ? ''
      : `; to check what was recorded: faultline check ${shellWord(currentRunFolder)}`;
  return { line: `faultline: ${explainError(error)}${recheckHint}`, exit: EXIT.harness };
}

function explainError(error: unknown): string {
  if (!(error instanceof Error)) return `internal error: ${toSingleLine(String(error))}; please report it`;
  const { code, syscall, path } = findSystemError(error) ?? {};
  const errorMessage = toSingleLine(error.message);
  if (code === undefined) return describeUnexpectedError(error);
  if (DISK_FULL_CODES.includes(code)) {
    return `no space left for results: ${errorMessage}; free some space, or choose another place with --out`;
  }
  // Node reports a package as missing if it runs out of file descriptors while opening its package.json.
  const isPackageUnopened = code === 'ERR_MODULE_NOT_FOUND' && fileLimit() < LOW_FILE_LIMIT;
  // A thread that cannot start has the system's code only at the end of its message.
  const cause = code === 'ERR_WORKER_INIT_FAILED' ? errorMessage.split(' ').at(-1)! : code;
  if (FILE_LIMIT_CODES.includes(cause) || isPackageUnopened) {
    return `too many files are open: ${errorMessage}; allow more with "ulimit -n 4096" and try again`;
  }
  if (code === 'ERR_WORKER_OUT_OF_MEMORY') {
    return `out of memory: ${errorMessage}; raise the limit with NODE_OPTIONS=--max-old-space-size=${suggestedHeapMb()}, or use a smaller input`;
  }
  if (
    code === 'ERR_WORKER_INIT_FAILED' ||
    (syscall?.startsWith('spawn') && SPAWN_FAILURE_CODES.includes(code))
  ) {
    return `cannot start another process or thread: ${errorMessage}; stop other programs, or raise the limit with "ulimit -u"`;
  }
  if (code === 'ERR_MODULE_NOT_FOUND') {
    return `this installation is incomplete: ${errorMessage}; reinstall it ("npm ci" in a checkout)`;
  }
  if (syscall === 'uv_cwd')
    return 'the working directory no longer exists; change to another one and try again';
  if (syscall === undefined || path === undefined) return describeUnexpectedError(error);
  if (UNWRITABLE_CODES.includes(code)) {
    return `cannot use a file or folder: ${errorMessage}; choose another path (--out for run folders)`;
  }
  return describeUnexpectedError(error);
}

/** Returns the soft limit on open files. */
function fileLimit(): number {
  const { userLimits } = process.report.getReport() as {
    readonly userLimits?: { readonly open_files?: { readonly soft: number | 'unlimited' } };
  };
  const soft = userLimits?.open_files?.soft;
  return typeof soft === 'number' ? soft : Infinity;
}

/** Returns a heap size in MB to suggest after running out of memory. */
function suggestedHeapMb(): number {
  return Math.max(8192, Math.ceil((2 * getHeapStatistics().heap_size_limit) / 2 ** 30) * 1024);
}

/** Points to the logs if a node failed to start. Reports any other error as a bug, with its stack frames. */
function describeUnexpectedError(error: Error): string {
  const errorMessage = toSingleLine(error.message);
  if (error instanceof NodeStartError) {
    return `${errorMessage}; see node.log and output.log in the run's folder nodes/${error.node}`;
  }
  const frames = stackLocationsOf(error.stack ?? '');
  const at = frames.length === 0 ? '' : ` (${frames.join(' < ')})`;
  return `internal error, please report this line: ${error.name}: ${errorMessage}${at}`;
}

/** Joins a message into one line. An embedded stack trace is reduced to its top frame. */
function toSingleLine(text: string): string {
  const [place] = stackLocationsOf(text);
  if (place === undefined) return printableLine(text.trim().replace(/\s*\n\s*/g, '; '));
  const errorMessage = text.slice(0, text.search(/\n\s+at /)).trim();
  return `${printableLine(errorMessage.replace(/\s*\n\s*/g, '; '))} (${place})`;
}

/** Returns stack locations such as `harness/run/plan/load/load.js:12:5`, innermost first, without Node's internal frames. */
function stackLocationsOf(stack: string): readonly string[] {
  const places = [
    ...stack.matchAll(/^\s+at (?:.*\()?(?:file:\/\/)?((?:\/|[A-Za-z]:\\)[^()\n]+):(\d+):(\d+)\)?$/gm),
  ];
  return places
    .slice(0, MAX_STACK_FRAMES)
    .map(([, file, line, column]) => printableLine(sourceLocationOf(file!, Number(line), Number(column))));
}

/** Returns the first error in the `cause` chain that has a `code`. */
function findSystemError(error: unknown): NodeJS.ErrnoException | undefined {
  for (let at = error; at instanceof Error; at = at.cause) {
    if ('code' in at && typeof at.code === 'string') return at as NodeJS.ErrnoException;
  }
  return undefined;
}
