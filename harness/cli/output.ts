/**
 * All CLI output goes through this module, which a lint rule enforces. Text is escaped so that it cannot control the
 * terminal or be interpreted as a command by a CI server.
 */
import { makeCommandsRunnable } from '../../platform/text/own-name.ts';
import {
  printableJson,
  printableLine,
  printableProgramOutput,
  styledLine,
} from '../../platform/text/printable.ts';

export interface Output {
  readonly isTerminal: boolean;
  /** True if the reader closed the pipe, as `head` does. */
  readonly isPipeClosed: boolean;
  line(text: string): void;
  lines(texts: readonly string[]): void;
  /** Prints multi-line text, such as a plan, a script or a list of errors. */
  block(text: string): void;
  /** Prints another program's output. Tabs are kept, and commands are not rewritten. */
  printProgramOutput(text: string): void;
  /** Writes the output of the user's own command without escaping it. Not for terminals. */
  printBytes(bytes: Uint8Array): void;
  /** Prints help text. Unlike the other methods, it never rewrites `faultline` to `npx faultline` or similar. */
  help(text: string): void;
  /** Prints JSON. Escaping does not change the parsed value. */
  json(value: unknown): void;
  /** Prints one JSON value per line. */
  jsonLines(values: readonly unknown[]): void;
  /** Prints tab-separated rows. */
  columns(rows: readonly (readonly string[])[]): void;
  /** Prints a status line that the next one overwrites. An empty string erases it. For terminals only. */
  status(text: string): void;
  /** Prints GitHub workflow commands without escaping them. See `harness/views/ci/github.ts`. */
  printWorkflowCommands(lines: readonly string[]): void;
}

/** Calls `listener` on the first write error on stdout. A closed pipe (`| head`) is not an error. */
export function onWriteError(listener: (error: Error) => void): void {
  let isTold = false;
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE' || isTold) return;
    isTold = true;
    listener(error);
  });
  process.stderr.on('error', () => undefined); // a failure of stderr cannot be reported anywhere
}

/** The stream that shows a status line, if any. Both streams usually share one terminal. */
let streamWithStatus: WritableLike | undefined;
const ERASE_LINE = '\r\u001b[K';

export const stdout = createStreamOutput(process.stdout);
export const stderr = createStreamOutput(process.stderr);

/** Returns the stream for human-readable output: stderr if stdout is reserved for JSON. */
export function humanOutput(json: boolean | undefined): Output {
  return json === true ? stderr : stdout;
}

let lastError: string | undefined;

/** Returns the last message of `printError` since the previous call. */
export function takeLastError(): string | undefined {
  const problem = lastError;
  lastError = undefined;
  return problem;
}

/** Prints a one-line error message to stderr. */
export function printError(problem: string): void {
  lastError = problem;
  stderr.line(`faultline: ${printableLine(problem)}`);
}

/** Escapes a line and rewrites any `faultline` commands in it so that they can be pasted into a shell. */
const formatLineForDisplay = (line: string): string => makeCommandsRunnable(styledLine(line));

/** The parts of a process stream that `createStreamOutput` uses. */
type WritableLike = Pick<NodeJS.WriteStream, 'write' | 'isTTY' | 'columns'> & {
  readonly destroyed?: boolean;
};

export function createStreamOutput(stream: WritableLike): Output {
  const write = (lines: readonly string[]): void => {
    if (lines.length === 0) return;
    streamWithStatus?.write(ERASE_LINE);
    streamWithStatus = undefined;
    stream.write(`${lines.join('\n')}\n`);
  };
  return {
    get isTerminal() {
      return stream.isTTY === true;
    },
    get isPipeClosed() {
      return stream.destroyed === true;
    },
    line: (text) => write([formatLineForDisplay(text)]),
    lines: (texts) => write(texts.map(formatLineForDisplay)),
    block: (text) => write(text.replace(/\n$/, '').split('\n').map(formatLineForDisplay)),
    printProgramOutput: (text) => write([printableProgramOutput(text.replace(/\n$/, ''))]),
    printBytes: (bytes) => void stream.write(bytes),
    help: (text) => write(text.replace(/\n$/, '').split('\n').map(styledLine)),
    json: (value) => write([printableJson(JSON.stringify(value, null, 2))]),
    jsonLines: (values) => write(values.map((value) => printableJson(JSON.stringify(value)))),
    columns: (rows) => write(rows.map((row) => row.map(printableLine).join('\t'))),
    status(text) {
      streamWithStatus = text === '' ? undefined : stream;
      stream.write(ERASE_LINE + printableLine(text).slice(0, Math.max(10, (stream.columns || 80) - 1)));
    },
    printWorkflowCommands: write,
  };
}
