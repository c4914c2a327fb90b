/** Reads the files and lines of the stack that Node.js, Python, Go, Java or Rust prints with an error. */
import { formatLogLine } from './log-lines.ts';

export type StackFrame = {
  readonly function?: string;
  /** The name of the file, or its path within a package. */
  readonly file: string;
  readonly line: number;
  /** Set for the code of a runtime or a dependency. */
  readonly isLibrary?: true;
};

/** The simulator stands in for Node.js, so its frames are in the stacks of a simulated program. */
export const SIMULATOR_FILE = /[\\/](dist[\\/]bundled|harness[\\/]hosts)[\\/]/;
const LIBRARY_FILE =
  /^node:|^<|[\\/](node_modules|site-packages|dist-packages|lib[\\/]python[\d.]*|pkg\/mod|\.cargo\/(registry|git))[\\/]|^\/rustc\/|^library\/|@v\d+\.\d+\.\d+/;
const JAVA_RUNTIME = /^(java|javax|jdk|sun|com\.sun|kotlin|kotlinx|scala|clojure)\./;
/** The standard library: below `GOROOT`, or after `-trimpath` the packages in which a program's mistakes usually panic. */
const GO_RUNTIME =
  /\/(go[\d.-]*|golang|libexec|x64|arm64)\/src\/[a-z\d]+\/|^(runtime|internal|sync|reflect|log|strings|bytes|slices|maps|sort|encoding|net|os|io|bufio|time)\//;
/** Helpers that only raise the error for their caller. */
const ABORTING_FUNCTION = /(^|[.:])([Pp]anic|[Ff]atal)(f|ln|w)?$/;

const NODE_FRAME = /^\s+at (?:async )?(?:(.+?) \()?([^()]+?):(\d+):\d+\)?(?: \{)?$/;
const JAVA_FRAME = /^\s+at (?:[\w.@-]*\/+)*([^\s(]+)\(([\w$.-]+):(\d+)\)/;
const PYTHON_FRAME = /^[\s|]+File "(.+)", line (\d+)(?:, in (.+))?$/;
const GO_LOCATION = /^\t(.+\.(?:go|s)):(\d+)(?: |$)/;
const RUST_PANIC = /panicked at (?:'.*', )?(\S+\.rs):(\d+):\d+/;
const RUST_FUNCTION = /^\s+\d+: +(?:0x[\da-f]+ - )?(.+?)(?:::h[\da-f]{16})?$/;
const ERROR_HEADING = /^(Uncaught |Exception in thread ".*" )?[\w.$]*(Error|Exception)\b/;
const TRACEBACK = 'Traceback (most recent call last):';

/** How many lines of a message may lie between its first line and its stack. */
const MAX_GAP_LINES = 20;
const MAX_LINE_LENGTH = 1000;
const MAX_FRAMES = 4;

/**
 * Returns the stack of the error that begins at `lines[at]`, innermost first: the frame that raised it, and then those of the
 * program's own code if there are any.
 */
export function stackOfError(output: readonly string[], at: number): readonly StackFrame[] {
  const lines = output.map((line) => line.slice(0, MAX_LINE_LENGTH).trimEnd());
  const [heading = '', ...following] = lines.slice(at);
  const traceback = following.slice(0, 5).findIndex((line) => line.endsWith(TRACEBACK));

  if (RUST_PANIC.test(heading)) return abridgeStack(rustFrames(heading, following));
  if (/^(panic|fatal error|SIG[A-Z]+): /.test(heading)) return abridgeStack(goFrames(following));
  const before = pythonFrames(leadingWhile(lines.slice(0, at).reverse(), /^\s/));
  if (before.length > 0) return abridgeStack(before);
  // The report of a thread or a task has a heading of its own.
  if (traceback >= 0 && !/^[\w.]+(: |$)/.test(heading))
    return abridgeStack(pythonFrames(leadingWhile(following.slice(traceback + 1), /^\s/).toReversed()));
  return abridgeStack(indentedFrames(heading, following));
}

/** Returns the stack of the exception with which Node.js or Python has ended `output`, whatever its name. */
export function stackOfLastException(output: readonly string[]): readonly StackFrame[] {
  // Node.js may add where the error was emitted.
  const at = output.findLastIndex(
    (line, index) =>
      /^(?!Emitted 'error' event)\S/.test(line) &&
      (/^\s+at /.test(output[index + 1] ?? '') ||
        output.slice(0, index).findLast((earlier) => /^\S/.test(earlier)) === TRACEBACK),
  );
  return at < 0 ? [] : stackOfError(output, at);
}

/** Names the innermost line of the program's own code, or else of a dependency, unless `message` has it already. */
export function describeThrow(stack: readonly StackFrame[], message = ''): string | undefined {
  const frame =
    stack.find(({ isLibrary }) => !isLibrary) ?? stack.find(({ file }) => !file.startsWith('node:'));
  if (frame === undefined || message.includes(`${frame.file}:${frame.line}`)) return undefined;
  return `thrown in ${frameText(frame)}`;
}

export function frameText({ function: name, file, line }: StackFrame): string {
  return formatLogLine(name === undefined ? `${file}:${line}` : `${name} (${file}:${line})`);
}

export function abridgeStack([innermost, ...callers]: readonly StackFrame[]): readonly StackFrame[] {
  if (innermost === undefined) return [];
  const own = callers.filter(({ isLibrary }) => !isLibrary);
  const hasOwn = own.length > 0 || !innermost.isLibrary;
  return [innermost, ...(hasOwn ? own : callers.filter(({ file }) => !file.startsWith('node:')))].slice(
    0,
    MAX_FRAMES,
  );
}

/** JavaScript and Java. The stack of a Java exception's cause counts if the exception itself has no frame of the program. */
function indentedFrames(heading: string, following: readonly string[]): readonly StackFrame[] {
  const start = following.findIndex((line) => /^\s+at /.test(line));
  const message = following.slice(0, start);
  if (start < 0 || start > (ERROR_HEADING.test(heading) ? MAX_GAP_LINES : 0)) return [];
  if (message.some((line) => ERROR_HEADING.test(line) || /^Node\.js v\d/.test(line))) return [];

  const stack = leadingWhile(following.slice(start), /^\s+(at |\.\.\. \d+ )/);
  const frames = stack.flatMap((text) => {
    const java = JAVA_FRAME.exec(text);
    const [, name, file, line] = java ?? NODE_FRAME.exec(text) ?? [];
    if (file === undefined || SIMULATOR_FILE.test(file)) return [];
    return frameOf(name, file, line!, java !== null && JAVA_RUNTIME.test(name!));
  });

  const [next = '', ...rest] = following.slice(start + stack.length);
  const cause = next.startsWith('Caused by: ') && frames.every(({ isLibrary }) => isLibrary);
  return cause ? [...indentedFrames(next.slice('Caused by: '.length), rest), ...frames] : frames;
}

/** Takes the lines of a traceback in reverse. */
function pythonFrames(lines: readonly string[]): readonly StackFrame[] {
  return lines.flatMap((text) => {
    const [, file, line, name] = PYTHON_FRAME.exec(text) ?? [];
    return file === undefined ? [] : frameOf(name, file, line!);
  });
}

/** In a deadlock no goroutine is running, and no line has thrown. */
function goFrames(following: readonly string[]): readonly StackFrame[] {
  const start = following.findIndex((line) => /^(goroutine \d+ |panic: |fatal error: )/.test(line));
  if (!/^goroutine .*\[running\b/.test(following[start] ?? '')) return [];

  const stack = leadingWhile(following.slice(start + 1), /^(?!created by )./);
  const frames = stack.flatMap((text, index) => {
    const [, file, line] = GO_LOCATION.exec(text) ?? [];
    if (file === undefined || index === 0) return [];
    const path = stack[index - 1]!.replace(/\([^()]*\)$/, '');
    return frameOf(path.replace(/^[^(]*\//, ''), file, line!, GO_RUNTIME.test(file));
  });

  // Above the last `panic` are the deferred functions that have raised it again.
  return frames.slice(frames.findLastIndex((frame) => frame.function === 'panic') + 1);
}

/** The heading has the place of the panic. Its callers are known only with `RUST_BACKTRACE`. */
function rustFrames(heading: string, following: readonly string[]): readonly StackFrame[] {
  const [, file, line] = RUST_PANIC.exec(heading)!;
  const panic = frameOf(undefined, file!, line!);
  const start = following.slice(0, MAX_GAP_LINES).indexOf('stack backtrace:');
  const stack = start < 0 ? [] : leadingWhile(following.slice(start + 1), /^\s/);

  const frames = stack.flatMap((text, index) => {
    const [, , file, line] = NODE_FRAME.exec(text) ?? [];
    return file === undefined ? [] : frameOf(RUST_FUNCTION.exec(stack[index - 1] ?? '')?.[1], file, line!);
  });
  const own = frames.findIndex((frame) => frame.file === panic.file && frame.line === panic.line);
  return own < 0 ? [panic, ...frames] : frames.slice(own);
}

export function frameOf(name: string | undefined, path: string, line: string, isRuntime = false): StackFrame {
  const inPackage = /^node:.*|(?<=[\\/](?:node_modules|(?:site|dist)-packages)[\\/]).*/.exec(path)?.[0];
  return {
    ...(name !== undefined && { function: name }),
    file: inPackage ?? path.replace(/^.*[\\/]|\?.*/g, ''),
    line: Number(line),
    ...((isRuntime || LIBRARY_FILE.test(path) || ABORTING_FUNCTION.test(name ?? '')) && { isLibrary: true }),
  };
}

function leadingWhile(lines: readonly string[], pattern: RegExp): readonly string[] {
  const end = lines.findIndex((line) => !pattern.test(line));
  return end < 0 ? lines : lines.slice(0, end);
}
