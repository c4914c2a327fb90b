/** Reads the places in the stack traces of JavaScript, Java and Python, innermost first. */
import type { Place } from '../test-failure.ts';

const JAVASCRIPT_FRAME = /^\s*(?:at |❯ )?(?:.*?[ (])?(?:file:\/\/)?([^\s():]+):(\d+):\d+\)?(?: \{)?$/;
const JAVASCRIPT_FRAME_IN_PARENTHESES = /\((?:file:\/\/)?([^():]+):(\d+):\d+\)(?: \{)?$/;
/** Kotlin's methods may have spaces. */
const JAVA_FRAME =
  /^(?:\s+at | {7})(?!java|jdk|sun\.|kotlinx?\.|org\.(?:junit|opentest4j|assertj|hamcrest))\S[^(]*\((\w+\.\w+):(\d+)\)/;
const PYTHON_FRAME = /^[\s|]+File "(.+)", line (\d+)/;

export function javascriptPlaces(lines: readonly string[]): readonly Place[] {
  return lines.flatMap((line) => {
    const [, file, number] = JAVASCRIPT_FRAME_IN_PARENTHESES.exec(line) ?? JAVASCRIPT_FRAME.exec(line) ?? [];
    if (file === undefined) return [];
    return [{ file: line.includes('file://') ? decodeUrlPath(file) : file, line: Number(number) }];
  });
}

/** Only lines that start with "at" are frames. Others belong to the message or show the source. */
export const stackPlaces = (lines: readonly string[]): readonly Place[] =>
  javascriptPlaces(lines.filter((line) => /^\s+at /.test(line)));

export const javaPlaces = (lines: readonly string[]): readonly Place[] => placesMatching(JAVA_FRAME, lines);

export const pythonPlaces = (lines: readonly string[]): readonly Place[] =>
  placesMatching(PYTHON_FRAME, lines).toReversed();

export function placesMatching(frame: RegExp, lines: readonly string[]): readonly Place[] {
  return lines.flatMap((line) => {
    const [, file, number] = frame.exec(line) ?? [];
    return file === undefined ? [] : [{ file, line: Number(number) }];
  });
}

function decodeUrlPath(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
