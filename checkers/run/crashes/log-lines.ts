/**
 * The logs of a node as the checkers read them. A program's output is in `output.log`. `node.log` has a copy of each line
 * with its time, unless the output came too fast.
 */

/** A log, which can be read once. */
export interface LogLines {
  readonly node: string;
  /** The file name, since a node may have several logs. */
  readonly file: string;
  readonly lines: Iterable<string>;
}

export const NODE_LOG = 'node.log';

const MAX_TEXT_LENGTH = 400;
const CAPTURED_OUTPUT_PATTERN = /^\{"time":[\d.]+,"incarnation":\d+,"event":"/;
const OMISSION_NOTICE = /"event":"(\[faultline: skipped |log-full")/;

/** Returns the line of output that a record of `node.log` holds. Returns any other line unchanged. */
export function extractOutputLine(line: string): string {
  if (!CAPTURED_OUTPUT_PATTERN.test(line) || !line.endsWith('"}')) return line;
  const strings = jsonStringValues(line);
  return strings.length === 1 ? strings[0]! : line;
}

/** Returns the top-level string values of a line that is a JSON object. */
export function jsonStringValues(line: string): readonly string[] {
  if (!line.startsWith('{')) return [];
  try {
    return Object.values(JSON.parse(line) as object).filter((value) => typeof value === 'string');
  } catch {
    return [];
  }
}

/** Shortens a line and escapes its control characters, because the system under test must not control the terminal. */
export function formatLogLine(line: string): string {
  const text = line.length > MAX_TEXT_LENGTH ? `${line.slice(0, MAX_TEXT_LENGTH)}…` : line;
  return text.replace(/[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu, (character) => {
    const code = character.codePointAt(0)!;
    return `\\u{${code.toString(16)}}`;
  });
}

/** Returns whether a line of `output.log` marks the place of output that was removed. */
export function isRemovalNotice(line: string): boolean {
  return line.startsWith('[faultline: this file exceeded ');
}

/** Finds the nodes of which some output is in none of their logs, because it exceeded the size limit. */
export class LostOutputTracker {
  readonly #hasCapturedOutputByNode = new Map<string, boolean>();
  readonly #nodesWithRemovedOutput = new Set<string>();

  push({ node, file }: LogLines, line: string): void {
    if (file !== NODE_LOG) {
      if (isRemovalNotice(line)) this.#nodesWithRemovedOutput.add(node);
    } else if (OMISSION_NOTICE.test(line)) this.#hasCapturedOutputByNode.set(node, false);
    else if (!this.#hasCapturedOutputByNode.has(node) && CAPTURED_OUTPUT_PATTERN.test(line))
      this.#hasCapturedOutputByNode.set(node, true);
  }

  get nodes(): readonly string[] {
    return [...this.#nodesWithRemovedOutput].filter(
      (node) => this.#hasCapturedOutputByNode.get(node) !== true,
    );
  }
}
