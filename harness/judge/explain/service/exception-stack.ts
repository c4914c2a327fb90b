/** Reads the stack of an uncaught JavaScript or Python exception from a node's output. */
import { fileURLToPath } from 'node:url';
import { isFaultlineCode } from '../../../../platform/node/busy-stack.ts';
import { stripVTControlCharacters } from 'node:util';
import { endingOf } from '../../../../checkers/run/crashes/ending.ts';
import { NODE_LOG } from '../../../../checkers/run/crashes/log-lines.ts';
import type { NodeEnd } from '../../../../checkers/run/crashes/nodes.ts';
import { abridgeStack, frameOf } from '../../../../checkers/run/crashes/stack-frames.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { readRunLogs } from '../../logs.ts';
import type { Fact } from '../../story/facts.ts';

export interface SourceFrame {
  readonly function: string | undefined;
  readonly file: string;
  readonly line: number;
}

const TAIL_LINES = 1000;
const NODE_FRAME = /^ {4}at (?:async )?(?:(.+?) \()?(.+?):(\d+):\d+\)?(?: \{)?$/;
const PYTHON_FRAME = /^ {2}File "(.+)", line (\d+), in (.+)$/;

/** Returns the frames, innermost first, if the output ends with the runtime's report of an uncaught exception. */
export function parseExceptionStack(output: readonly string[]): readonly SourceFrame[] {
  const lines = output.map(stripVTControlCharacters).filter((line) => line.trim() !== '');
  if (/^Node\.js v\d/.test(lines.at(-1) ?? '')) {
    // The report begins with the line that threw, and a mark below it.
    const report = lines.slice(lines.findLastIndex((line) => /^\s*\^+$/.test(line)));
    const end = report.findIndex((line) => line.startsWith("Emitted 'error' event"));
    return report.slice(0, end < 0 ? undefined : end).flatMap(nodeFrameOf);
  }
  const report = lines.slice(lines.lastIndexOf('Traceback (most recent call last):'));
  // Only the heading and the exception are not indented. More output means that the program went on.
  if (report.filter((line) => /^(?!DETAIL|CONTEXT|HINT|LINE)\S/.test(line)).length !== 2) return [];
  return report.toReversed().flatMap((text) => {
    const [, file, line, name] = PYTHON_FRAME.exec(text) ?? [];
    return file === undefined ? [] : { function: name, file, line: Number(line) };
  });
}

/** `folder` is that of the run. */
export function readExceptionStack(
  folder: string,
  exit: Pick<NodeEnd, 'node' | 'reason' | 'ending'>,
): readonly SourceFrame[] {
  const { node } = exit;
  const ending = endingOf(exit);
  if (ending.code === undefined) return readLoggedStack(folder, exit);
  // The log may still have a secret that is hidden in the cause.
  const cause = ending.cause?.split('***')[0]!.slice(0, 40) ?? '';
  try {
    for (const log of readRunLogs(new RunFolder(folder).history)) {
      if (log.node !== node || log.file === NODE_LOG) continue;
      const tail: string[] = [];
      for (const line of log.lines) if (tail.push(line) === 2 * TAIL_LINES) tail.splice(0, TAIL_LINES);
      const frames = tail.some((line) => line.includes(cause)) ? parseExceptionStack(tail) : [];
      if (frames.length > 0) return frames;
    }
  } catch {
    // The finding stands without its stack.
  }
  return [];
}

/** The hosts of JavaScript systems write the stack to the node's log. Faultline's own frames are left out. */
function readLoggedStack(
  folder: string,
  { node, reason }: Pick<NodeEnd, 'node' | 'reason'>,
): readonly SourceFrame[] {
  const message = reason.split('\n')[0]!.replace(/^\w*Error: /, '');
  try {
    for (const log of readRunLogs(new RunFolder(folder).history)) {
      if (log.node !== node || log.file !== NODE_LOG) continue;
      for (const line of log.lines) {
        if (!line.includes('"event":"failed"')) continue;
        const record = JSON.parse(line) as { reason?: string; data?: { reason?: string } };
        const stack = record.data?.reason ?? record.reason ?? '';
        if (stack.includes(message)) return stack.split('\n').flatMap(nodeFrameOf).filter(isOutsideFaultline);
      }
    }
  } catch {
    // The finding stands without its stack.
  }
  return [];
}

function nodeFrameOf(text: string): SourceFrame | [] {
  const [, name, file, line] = NODE_FRAME.exec(text) ?? [];
  return file === undefined ? [] : { function: name, file, line: Number(line) };
}

/** A frame has a URL, or a path if its code came from the code cache. */
function isOutsideFaultline({ file }: SourceFrame): boolean {
  return !file.startsWith('node:') && !isFaultlineCode(file.startsWith('file:') ? fileURLToPath(file) : file);
}

/** The stack has the innermost frame, and then those of the program's own code if there are any. */
export function exceptionOf(folder: string, exit: NodeEnd): readonly Fact[] {
  const stack =
    exit.stack ??
    abridgeStack(
      readExceptionStack(folder, exit).map((one) => frameOf(one.function, one.file, String(one.line))),
    );
  return stack.length === 0 ? [] : [{ kind: 'exception', stack }];
}
