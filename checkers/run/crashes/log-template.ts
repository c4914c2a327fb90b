/** Reduces a line of a program's output to the part that is the same in every run, so that lines can be grouped. */

const MAX_KIND_LENGTH = 240;

/** Returns a line without its times, numbers, ids and directories. */
export function templateOf(line: string): string {
  return messageOf(line)
    .replaceAll(/\b(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g, '0')
    .replaceAll(/(?<![\w.])(?:\/[^\s/"':]+)+\//g, '')
    .replaceAll(/\b(?:0x[\da-f]+|[\da-f]{8}-[\da-f-]{27}|(?=[a-f]*\d)[\da-f]{6,})\b/gi, '0')
    .replaceAll(/\d+(?:[-.,:/ T]+\d+)*/g, '#')
    .trim();
}

/** Returns the kind of an anomaly whose description ends with a quotation of the program's output. */
export function anomalyKindFromOutput(description: string): string {
  return templateOf(description.replace(/\{".*/s, messageOf)).slice(0, MAX_KIND_LENGTH);
}

/** Returns the message of a JSON log line, which may be cut off. Returns any other line unchanged. */
function messageOf(line: string): string {
  return (
    (line.startsWith('{') ? /"(?:msg|message)":\s*"((?:[^"\\]|\\.)*)/.exec(line)?.[1] : undefined) ?? line
  );
}
