/**
 * Escapes untrusted text (plans, node logs, operation values) for printing. Terminals interpret escape sequences and
 * bidirectional marks, and CI servers interpret commands that appear in a job's output.
 */

/** Control and format characters (C0, DEL, C1, zero-width, bidirectional, lone surrogates) and line separators. */
const UNSAFE_CHARACTER = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029]/gu;
/** CI commands that are interpreted anywhere in a line: `##[error]`, `##vso[…]`, `##teamcity[…]`. */
const CI_BRACKET_COMMAND_PATTERN = /##(?=\w*\[)/g;
/** GitHub workflow commands such as `::error …::`, which are interpreted at the start of a line, even if indented. */
const GITHUB_COMMAND_PATTERN = /^(\s*):(?=:.*::)/;
/** The color and weight sequences that this program emits. Excludes hidden (8) and blinking (5, 6) text. */
const STYLE_SEQUENCE = /(\u001b\[(?!(?:5|6|8)m)\d{1,3}(?:;5;\d{1,3})?m)/;

/** Escapes control characters, so that ESC becomes `\x1b`. Newlines and tabs are kept. */
export function printable(text: string): string {
  return text.replace(UNSAFE_CHARACTER, (char) =>
    char === '\n' || char === '\t' ? char : escapeCharacter(char),
  );
}

/** Like `printable`, but also escapes newlines, tabs and CI commands. */
export function printableLine(text: string): string {
  return escapeCiCommands(text.replace(UNSAFE_CHARACTER, escapeCharacter));
}

/** Like `printableLine`, but keeps color sequences. */
export function styledLine(line: string): string {
  if (!line.includes('\u001b')) return printableLine(line);
  const parts = line.split(STYLE_SEQUENCE);
  return escapeCiCommands(
    parts.map((part, at) => (at % 2 === 1 ? part : part.replace(UNSAFE_CHARACTER, escapeCharacter))).join(''),
  );
}

/** Applies `printableProgramLine` to each line. Most text needs no change, and a command may print millions of lines. */
export function printableProgramOutput(text: string): string {
  return /[^\t\n -~]|::|##/.test(text) ? text.split('\n').map(printableProgramLine).join('\n') : text;
}

/** Like `styledLine`, but keeps tabs too. */
export function printableProgramLine(line: string): string {
  return escapeCiCommands(line.split('\t').map(styledLine).join('\t'));
}

/**
 * Replaces the control and bidirectional characters that `JSON.stringify` leaves with `\u` escapes. The result parses
 * to the same value.
 */
export function printableJson(json: string): string {
  return json
    .replace(/[\u007f-\u009f\u2028\u2029]|\p{Cf}/gu, (char) =>
      Array.from({ length: char.length }, (_, at) => unicodeEscape(char.charCodeAt(at))).join(''),
    )
    .replace(CI_BRACKET_COMMAND_PATTERN, `#${unicodeEscape(0x23)}`);
}

function escapeCiCommands(line: string): string {
  return line.replace(CI_BRACKET_COMMAND_PATTERN, '#\\x23').replace(GITHUB_COMMAND_PATTERN, '$1\\x3a');
}

function unicodeEscape(unit: number): string {
  return `\\u${unit.toString(16).padStart(4, '0')}`;
}

function escapeCharacter(char: string): string {
  if (char === '\n') return '\\n';
  if (char === '\t') return '\\t';
  if (char === '\r') return '\\r';
  const code = char.codePointAt(0)!;
  if (code <= 0xff) return `\\x${code.toString(16).padStart(2, '0')}`;
  return code <= 0xffff ? `\\u${code.toString(16).padStart(4, '0')}` : `\\u{${code.toString(16)}}`;
}
