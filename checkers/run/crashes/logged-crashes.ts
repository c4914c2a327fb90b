/** Reads from the nodes' output the crashes of threads and child processes, and the function in which a node crashed. */
import { stripVTControlCharacters } from 'node:util';
import { CRASH_FORMATS, NODE_EXCEPTION } from './crash-formats.ts';
import { crashingFunction, raisingFunction } from './crashing-function.ts';
import { isFatalSignal, namingFieldsOf } from './ending.ts';
import { EXCEPTION_LINE, type Exit } from './exits.ts';
import { CONTEXT_LINES, findCrashReports, type CrashReport } from './crash-reports.ts';
import { isRemovalNotice, NODE_LOG, extractOutputLine, type LogLines } from './log-lines.ts';

const MIN_PREFIX_LENGTH = 20;
const COMPARED_LENGTH = 100;
/** The most lines that Python prints for one frame. */
const PYTHON_FRAME_LINES = 10;

export interface LoggedCrash extends CrashReport {
  readonly node: string;
  readonly file: string;
}

export interface LoggedCrashes {
  readonly crashes: readonly LoggedCrash[];
  /** The nodes whose output exceeded its size limit or could not be read. */
  readonly nodesWithIncompleteOutput: readonly string[];
}

export function loggedCrashesIn(logs: () => Iterable<LogLines>): LoggedCrashes {
  const crashes: LoggedCrash[] = [];
  const withOutput = new Set<string>();
  const incomplete = new Set<string>();
  const search = ({ node, file, lines }: LogLines): void => {
    function* output(): Generator<string> {
      try {
        for (const line of lines) {
          if (isRemovalNotice(line)) incomplete.add(node);
          yield outputLineOf(file, line);
        }
      } catch {
        incomplete.add(node);
      }
    }
    for (const report of findCrashReports(output(), [...CRASH_FORMATS, NODE_EXCEPTION]))
      crashes.push({ ...report, node, file });
  };
  for (const log of logs())
    if (log.file !== NODE_LOG) {
      withOutput.add(log.node);
      search(log);
    }
  // `node.log` only repeats a complete `output.log`. A Maelstrom node has no other log.
  for (const log of logs())
    if (log.file === NODE_LOG && (!withOutput.has(log.node) || incomplete.has(log.node))) search(log);
  return { crashes, nodesWithIncompleteOutput: [...incomplete] };
}

/** Returns the function of the stack in an exit's reason, or else of the stack next to its cause in the node's output. */
export function functionOfExit(exit: Exit, logs: (() => Iterable<LogLines>) | undefined): string | undefined {
  const { node, reason } = exit;
  const [error = '', ...stack] = reason.split('\n');
  const ending = namingFieldsOf({ ...exit, reason: error });
  const { cause } = ending;
  if (cause === undefined || logs === undefined) return crashingFunction(error, stack);
  // An exception does not end in such a signal, so the program had handled it.
  if (isFatalSignal(ending) && EXCEPTION_LINE.test(cause)) return undefined;
  for (const log of logs()) {
    const name = log.node === node ? functionNextTo(cause, log) : undefined;
    if (name !== undefined) return name;
  }
  return undefined;
}

/** Uses the last occurrence of `cause`, because the program may have handled earlier ones. */
function functionNextTo(cause: string, { file, lines }: LogLines): string | undefined {
  let recent: string[] = [];
  let found: { readonly preceding: readonly string[]; readonly following: string[] } | undefined;
  try {
    for (const raw of lines) {
      const line = stripVTControlCharacters(outputLineOf(file, raw));
      const start = line.trim().slice(0, COMPARED_LENGTH);
      // A cause may be shortened, or joined with its next line.
      const isCause = cause === start || (start.length >= MIN_PREFIX_LENGTH && cause.startsWith(start));
      if (isCause && !/^\s/.test(line)) found = { preceding: recent, following: [] };
      else if (found !== undefined && found.following.length < CONTEXT_LINES) found.following.push(line);
      recent = [...recent.slice(-PYTHON_FRAME_LINES), line];
    }
  } catch {
    return undefined;
  }
  return found && (raisingFunction(cause, found.preceding) ?? crashingFunction(cause, found.following));
}

function outputLineOf(file: string, line: string): string {
  const text = file === NODE_LOG ? extractOutputLine(line) : line;
  // A record of a JavaScript node is data, not output.
  return file === NODE_LOG && text.startsWith('{"time":') ? '' : text;
}
