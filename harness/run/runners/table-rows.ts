/**
 * Finds the row of a table-driven test that a failure belongs to. All rows fail in one line, with messages that differ only in their
 * values, so a known row would hide the others. The row is the one whose literals the message repeats.
 */

const LOOP = /^\s*for\b|\.(?:forEach|each)\b/;
/** A test or subtest that is named after its row. */
const NAMED_ROW =
  /\.Run\(\s*[^"\s]|\.(?:subTest|test)\(\s*\w|\b(?:test|it)\(\s*(?:\w|`.*\$\{|(['"]).*\1\s*\+)/;
const TOKEN =
  /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`|\/\/.*|#\s.*|(?<![\w.])-?\d+(?:\.\d+)?|\w+|\S/g;
const LITERAL = /^(?:["'`].|-?\d)/s;
const MAX_TABLE_LINES = 2000;

/** The tokens between two brackets. */
type Row = readonly string[];

/** Returns the text of the row, of several if they fit equally well, or undefined. `line` counts from 1. */
export function findTableRow(lines: readonly string[], line: number, message: string): string | undefined {
  const rows = loopsAround(lines, line - 1).flatMap((loop) => tableOf(lines, loop));
  const scores = rows.map((row) => scoreOf(row, message));
  const best = Math.max(0, ...scores);
  const fitting = rows.filter((_, at) => best > 0 && scores[at] === best);
  return fitting.length === 0 || fitting.length === rows.length ? undefined : fitting.flat().join(' ');
}

const indentOf = (text: string): number => text.search(/\S|$/);

/** Returns the first lines of the loops that contain a line, as far as its test has no name for each of their rounds. */
function loopsAround(lines: readonly string[], inner: number): readonly number[] {
  const loops: number[] = [];
  for (let at = inner, indent = Infinity; at >= 0 && indent > 0; at--) {
    const text = lines[at] ?? '';
    if (text.trim() === '' || indentOf(text) >= indent) continue;
    // Such a line ends a header of several lines, as after a table in Go's `range`.
    if (at < inner && /^\s*[)\]}]/.test(text) && !LOOP.test(text)) {
      indent = indentOf(text) + 1;
      continue;
    }
    if (NAMED_ROW.test(text)) break;
    if (LOOP.test(text)) loops.push(at);
    indent = indentOf(text);
  }
  return loops;
}

/** The table is in the loop's header, or in the definition of the name that it ranges over. */
function tableOf(lines: readonly string[], loop: number): readonly Row[] {
  const [, after, before] = /\b(?:range|in|of)\s+(.*)|(\S.*)\.forEach/.exec(lines[loop]!) ?? [];
  const subject = after ?? before ?? lines[loop]!.replace(/.*\.each\(/, '');
  if (/^[[({]|^map\[/.test(subject)) return rowsAt(lines, loop, subject);

  return (
    subject
      .matchAll(/[A-Za-z_]\w*/g)
      .map(([name]) => {
        const definition = new RegExp(
          `\\b${name}\\s*(?::[^=]*)?=(?!=)|\\b(?:func|def|function) ${name}\\(.*?\\)`,
        );
        const earlier = lines.findLastIndex((text, at) => at < loop && definition.test(text));
        const at = earlier >= 0 ? earlier : lines.findIndex((text) => definition.test(text));
        return at < 0 ? [] : rowsAt(lines, at, lines[at]!.split(definition).at(-1)!);
      })
      .find((rows) => rows.length > 0) ?? []
  );
}

/** Returns the outermost series of bracketed items in the statement that starts with `start`, in the line `first`. */
function rowsAt(lines: readonly string[], first: number, start: string): readonly Row[] {
  const rest = lines.slice(first + 1, first + MAX_TABLE_LINES);
  const end = rest.findIndex(
    (text) => /^\s*[^\s)\]}]/.test(text) && indentOf(text) <= indentOf(lines[first]!),
  );
  const tokens = [start, ...(end < 0 ? rest : rest.slice(0, end))].join('\n').match(TOKEN) ?? [];

  const open: { readonly rows: Row[]; itemStart: number }[] = [];
  let table: { readonly rows: readonly Row[]; readonly depth: number } | undefined;
  for (const [at, token] of tokens.entries()) {
    const group = open.at(-1);
    if (/^[[({]$/.test(token)) open.push({ rows: [], itemStart: at + 1 });
    if (group === undefined || !/^[,)\]}]$/.test(token)) continue;

    const item = tokens.slice(group.itemStart, at).filter((one) => !/^(?:\/\/|#)/.test(one));
    const isEntryOfMap = LITERAL.test(item[0] ?? '') && item[1] === ':';
    if (isEntryOfMap || /^[)\]}]$|^["'`]/.test(item.at(-1) ?? '')) group.rows.push(item);
    group.itemStart = at + 1;
    if (token === ',') continue;
    open.pop();
    if (group.rows.length > 1 && open.length < (table?.depth ?? Infinity))
      table = { rows: group.rows, depth: open.length };
  }
  return table?.rows ?? [];
}

/** A text counts more than a number, which may be there by chance. The last literal is usually the expected value. */
function scoreOf(row: Row, message: string): number {
  const numbers = new Set(message.match(/(?<![\w.])-?\d+(?:\.\d+)?/g));
  const hasText = (text: string): boolean =>
    text === '' ? /""|''/.test(message) : new RegExp(`(?<!\\w)${RegExp.escape(text)}(?!\\w)`).test(message);
  const weightOf = (literal: string): number =>
    /^["'`]/.test(literal) ? 4 * Number(hasText(literal.slice(1, -1))) : 2 * Number(numbers.has(literal));

  const literals = row.filter((token) => LITERAL.test(token));
  const total = [...new Set(literals)].reduce((sum, literal) => sum + weightOf(literal), 0);
  return total + Number(literals.length > 0 && weightOf(literals.at(-1)!) > 0);
}
