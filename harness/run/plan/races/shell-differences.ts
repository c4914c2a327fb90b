/** Turns the differences of a proof into commands of a POSIX shell, each of which prints the same part of a reply. */
import type { Difference } from '../../../../checkers/races/differences.ts';
import { FRESH_NAME } from '../../../../checkers/races/names.ts';
import { visibleTextOf } from '../../../../checkers/races/values.ts';
import { isSecretName } from '../../../secrets/names.ts';
import type { Secrets } from '../../../secrets/secrets.ts';
import { quote } from './shell-templates.ts';

/** Splits a page into lines and blocks, as the check does. Prints the text of each, or with `$1`, its markup. */
const LINES_OF = String.raw`lines_of() {
  awk -v markup="${'$'}{1:-}" '{
    gsub(/<(li|tr|div|p|article|section|option|h[0-9]|[uo]l|table|LI|TR|DIV|P|OPTION|H[0-9]|[UO]L|TABLE)[ \t\/>]|<\/([uo]l|table|tbody|select)>/, "\n&")
    if (!markup) { gsub(/<(script|style)[^<>\n]*>[^<\n]*/, " "); gsub(/<[a-zA-Z\/!?][^<>\n]*>?|&nbsp;/, " ") }
    print }' | sed -E 's/[[:space:]]+/ /g; s/^ //; s/ $//; /^$/d'
}`;

/** Prints the first distinct lines of its input, each with its count if it is repeated. */
const QUOTED = String.raw`quoted() {
  awk '!count[$0]++ { line[++n] = $0 }
    END { if (!n) printf " no such line"
      for (i = 1; i <= n && i <= 8; i++) printf " %s\"%s\"", (count[line[i]] > 1 ? count[line[i]] " × " : ""), line[i] }'
}`;

/** Prints the texts or attributes of an XML document at the path `$1`. An element that has children counts as an item. */
const XML_AT = String.raw`xml_at() {
  awk -v RS='<' -v wanted="$1" '
    function add(text) { gsub(/^[ \t\r\n]+|[ \t\r\n]+$/, "", text); if (text != "") print text; return text != "" }
    BEGIN { path[depth = 0] = "xml"; sub(/\.#text$/, "", wanted) }
    /^!\[CDATA\[/ { sub(/^!\[CDATA\[/, ""); sub(/\]\]>.*/, ""); if (path[depth] == wanted) items -= add($0); next }
    NR == 1 || /^[?!]/ { next }
    /^\// { depth--; next }
    { end = index($0, ">"); tag = name = substr($0, 1, end - 1); sub(/[ \t\r\n\/].*/, "", name); here = path[depth] "." name
      if (here == wanted) items += !add(substr($0, end + 1))
      if (index(wanted, here ".@") == 1 && match(tag, "[ \t\r\n]" substr(wanted, length(here) + 3) "=(\"[^\"]*|\047[^\047]*)")) {
        value = substr(tag, RSTART, RLENGTH); add(substr(value, index(value, "=") + 2)) }
      if (tag !~ /\/$/) path[++depth] = here }
    END { if (items > 0) print items " item(s)" }'
}`;

/** Prints the marks in its input. Its arguments are pairs of a mark and a value, whose long words stand for that mark. */
const MARKS_OF = String.raw`marks_of() {
  text=$(cat) found=
  while [ $# -gt 0 ]; do
    for word in $(printf '%s\n' "$2" | grep -oE '^zq[a-z]+$|[A-Za-z0-9_-]{16,}'); do
      count=$(printf '%s\n' "$text" | grep -oiF -e "$word" | grep -c .) && found="$found, $count × $1"
    done
    shift 2
  done
  [ -n "$found" ] && printf %s "${'$'}{found#,}" || printf ' data of neither user'
}`;

/** A word that may be another in each trial: a fresh name, or one with a digit. */
const VARIABLE_WORD = new RegExp(String.raw`\d|${FRESH_NAME.source}`, 'i');

/** The shell functions that a command calls are added to `functions`. */
export class ShellDifferences {
  readonly #functions: Set<string>;
  readonly #secrets: Secrets;

  constructor(functions: Set<string>, secrets: Secrets) {
    this.#functions = functions;
    this.#secrets = secrets;
  }

  /** `file` has the body, and `FILE.headers` the headers. `result` is the command that prints what `ok` selects. */
  valueOf({ path: whole, lines }: Difference, file: string, result: string | undefined): string {
    // A path may go on with the field that it was compared with.
    const path = whole.split(', against ', 1)[0]!;
    const values =
      path === 'location'
        ? `sed -n 's/^[Ll]ocation: *//p' "${file}.headers" | tr -d '\\r'`
        : path === 'result'
          ? result && `${result} | jq -r tostring`
          : this.#valuesAt(path, file);
    if (values === undefined || isSecretName(path))
      return `printf ' checksum %s of %s bytes' $(${values ?? `cat "${file}"`} | cksum)`;

    const name = `printf ' %s' ${quote(path)}`;
    if (lines === undefined && path !== 'text')
      return `${name}; printf ' %s' "$(${values} | paste -sd, - | grep . || echo absent)"`;

    const all = lines ? [...new Set([...lines.actual, ...lines.expected])] : [];
    const hasMarkup = all.some((line) => visibleTextOf(line) !== line);
    const patterns = [...new Set(all.map((line) => `-e ${quote(this.#patternOf(line))}`))];
    this.#functions.add(LINES_OF).add(QUOTED);
    return `${values} | lines_of${hasMarkup ? ' markup' : ''}${all.length > 0 ? ` | grep -E ${patterns.join(' ')}` : ''} | quoted`;
  }

  /** For two users: prints whose names and tokens a reply has at the path. `marks` are the arguments of `marks_of`. */
  ownersOf({ path }: Difference, file: string, marks: string): string {
    this.#functions.add(MARKS_OF);
    const values =
      path === 'location' ? `grep -i ^location: "${file}.headers"` : this.#valuesAt(path, file, 'tostring');
    return `printf ' %s has' ${quote(values === undefined ? 'the reply' : path)}; ${values ?? `cat "${file}"`} | marks_of ${marks}`;
  }

  /** Returns a command that prints a line for each value. For a key that has been masked, it prints the values of all keys. */
  #valuesAt(
    path: string,
    file: string,
    format = 'if type == "array" then "\\(length) item(s)" else tostring end',
  ): string | undefined {
    if (path === 'text') return `cat "${file}"`;
    if (/^xml\b/.test(path)) {
      this.#functions.add(XML_AT);
      return `xml_at ${quote(path.replaceAll('[]', ''))} <"${file}"`;
    }
    if (!/^json(\.[^.[\](),]+|\[\])*$/.test(path)) return undefined;

    const members = path
      .match(/[^.[\]]+/g)!
      .slice(1)
      .map(
        (name) =>
          `(if type == "array" then .[] else . end) | .[${/[{*#]/.test(name) ? '' : JSON.stringify(name)}]?`,
      );
    const items = path.endsWith('[]') ? ['.[]?'] : [];
    return `jq -r ${quote([...members, ...items, format].join(' | '))} "${file}" 2>/dev/null`;
  }

  /** Matches the lines that have the shape of this one. */
  #patternOf(line: string): string {
    const words = this.#secrets.hide(line).split(' ');
    const patterns = words.map((word) =>
      /[…{*]/.test(word)
        ? '.*'
        : VARIABLE_WORD.test(word)
          ? '[^ ]+'
          : word.replaceAll(/[\\^$.|?+()[]/g, '\\$&'),
    );
    return `^${patterns.join(' ')}$`;
  }
}
