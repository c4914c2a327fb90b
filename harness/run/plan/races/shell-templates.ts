/** Turns the templates of requests into words of a POSIX shell. The user's text is always in single quotes, and a credential becomes a variable. */
import { isList, isObject } from '../../../../history/json.ts';
import { jsonText } from '../../../../history/numbers.ts';
import type { Json } from '../../../../history/op.ts';
import { escapeTarget } from '../../../plan/system/steps/request.ts';
import {
  expandJson,
  expandTemplate,
  findPlaceholders,
  type TemplateVars,
} from '../../../plan/system/template-vars.ts';
import { isSecretField, namesOfMember, scalarTextOf } from '../../../secrets/names.ts';
import { findSecretsByPosition } from '../../../secrets/positions.ts';
import type { Secrets } from '../../../secrets/secrets.ts';

export class UnsupportedInScript extends Error {}

const PART = /(\{\{\w+\}\}|\{\w+(?: *\|[^{}|]+)*\}|\*\*\*\[[\w.:-]+\])/;
const PLACEHOLDER = /^\{(\w+)((?: *\|[^{}|]+)*)\}$/;

/** Literal text, or an expansion that goes between double quotes. */
type Piece = string | { readonly shell: string };
/** Where a value goes: into plain text, a JSON string or a path. */
type Place = 'text' | 'string' | 'path';

/** Starts the names of the variables that the caller sets. With `SECRET`, a credential has one variable wherever it occurs. */
type VariableKind = 'RACE' | 'SECRET';

/** The jq filters that turn a taken value into a piece of a request. */
const FORMATS = { text: 'tostring', string: 'tostring | tojson | .[1:-1]', path: '@uri', base64: '@base64' };

/** Prints the path and the query of the URL `$1`, which may be relative to `$2`. curl removes `.` and `..`. As for the client, a URL that repeats the first segment of `$2` starts at the root. */
const TARGET_OF = `target_of() {
  set -- "\${1%%#*}" "\${2%%[?]*}"
  case \${1%%[?]*} in
    *://* | /*) printf %s "$1" | sed -E 's,^([A-Za-z]+:)?//[^/?]*,,; s,^/?,/,' ;;
    '') printf %s "$2$1" ;;
    */*) case $2 in "/\${1%%/*}/"*) printf %s "/$1" ;; *) printf %s "\${2%/*}/$1" ;; esac ;;
    *) printf %s "\${2%/*}/$1" ;;
  esac
}`;

const HIDDEN_PART = /(\*\*\*\[[\w.:-]+\])/;

export const quote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

function wordOf(pieces: readonly Piece[]): string {
  const merged: Piece[] = [];
  for (const piece of pieces)
    if (typeof piece === 'string' && typeof merged.at(-1) === 'string')
      merged.push(`${merged.pop() as string}${piece}`);
    else if (piece !== '') merged.push(piece);
  return (
    merged.map((piece) => (typeof piece === 'string' ? quote(piece) : `"${piece.shell}"`)).join('') || "''"
  );
}

export class ShellTemplates {
  /** The variables that the caller of the script must set, with what they hold. */
  readonly required = new Map<string, string>();
  /** The definitions of the shell functions that the words call. */
  readonly functions = new Set<string>();
  /** Starts the names of the variables of a trial. Each of two users has their own. */
  prefix = '';
  /** The placeholders whose values are written into the words. */
  known: TemplateVars = {};
  readonly #kind: VariableKind;
  readonly #takenNames: readonly string[];
  readonly #locationNames: readonly string[];
  readonly #secrets: Secrets;
  readonly #variableByLiteral = new Map<string, string>();

  /** The script keeps each of `takenNames` as JSON in a variable `v_NAME`. For `locationNames`, `base_NAME` has the target that was asked. */
  constructor(
    takenNames: readonly string[],
    locationNames: readonly string[],
    secrets: Secrets,
    kind: VariableKind = 'RACE',
  ) {
    this.#kind = kind;
    this.#locationNames = locationNames;
    this.#takenNames = takenNames;
    this.#secrets = secrets;
  }

  text(template: string): string {
    return wordOf(this.#pieces(template, 'text'));
  }

  /** For text without placeholders. It is quoted only where that is needed. */
  literal(text: string): string {
    const parts = this.#secrets.hide(text, { hasLabels: true }).split(HIDDEN_PART);
    if (parts.length === 1 && /^[\w./:=@%+,-]+$/.test(text)) return text;
    return wordOf(parts.map((part, at) => (at % 2 === 0 ? part : this.#hiddenVariable(part))));
  }

  /** For a text that is a credential, whatever it looks like. */
  credential(name: string, text: string): string {
    return this.#isFiltered(text) ? this.literal(text) : wordOf([this.#literalVariable([name], text)]);
  }

  /** The value of a header or a form, after a literal `prefix`. */
  field(name: string, template: string, prefix: string): string {
    return wordOf([prefix, ...this.#fieldPieces(name.match(/[^[\]]+/g) ?? [], template, 'text')]);
  }

  target(template: string): string {
    const [, url, rest = ''] = /^(\{[^{}]+\})?(.*)$/s.exec(template)!;
    const path = this.#pieces(rest, 'path');
    if (url === undefined) return wordOf(path);

    const name = url.slice(1, -1);
    const base = this.#locationNames.includes(name) ? `"\${${this.prefix}base_${name}:-/}"` : '/';
    this.functions.add(TARGET_OF);
    return wordOf([{ shell: `$(target_of ${this.text(url)} ${base})` }, ...path]);
  }

  json(value: Json): string {
    return wordOf(this.#jsonPieces(value, []));
  }

  require(name: string, about: string): string {
    return wordOf([this.#variable(name, about)]);
  }

  #hiddenVariable(mark: string): Piece {
    return this.#variable(mark.slice(4, -1), 'the secret in the plan');
  }

  #isFiltered(text: string): boolean {
    return this.#kind === 'SECRET' && this.#secrets.hide(text) !== text;
  }

  #variable(name: string, about: string): { readonly shell: string } {
    // The prefix keeps a name such as `path` or `user` from meeting a variable of the shell.
    const variable = `${this.#kind}_${name.replaceAll(/\W/g, '_').toUpperCase()}`;
    this.required.set(variable, about.replaceAll(/[^\w -]/g, '_'));
    return { shell: `\${${variable}}` };
  }

  #jsonPieces(value: Json, names: readonly string[]): readonly Piece[] {
    const join = (open: string, items: readonly (readonly Piece[])[], close: string): readonly Piece[] => [
      open,
      ...items.flatMap((item, at) => (at > 0 ? [',', ...item] : item)),
      close,
    ];
    if (typeof value !== 'string' && scalarTextOf(value) !== undefined)
      return isSecretField(names, value)
        ? [this.#literalVariable(names, jsonText(value))]
        : [jsonText(value)];
    if (isList(value))
      return join(
        '[',
        value.map((item) => this.#jsonPieces(item, names)),
        ']',
      );
    if (isObject(value))
      return join(
        '{',
        Object.entries(value).map(([key, item]) => [
          '"',
          ...this.#pieces(key, 'string'),
          '":',
          ...this.#jsonPieces(item, namesOfMember(names, value, key)),
        ]),
        '}',
      );
    if (typeof value !== 'string') return [jsonText(value)];

    // A string that is only a placeholder becomes the value, with its type.
    const [, word = '', filters] = PLACEHOLDER.exec(value) ?? [];
    if (Object.hasOwn(this.known, word)) return [jsonText(expandJson(value, this.known))];
    if (filters === '' && this.#takenNames.includes(word)) return [{ shell: `$${this.prefix}v_${word}` }];
    return ['"', ...this.#fieldPieces(names, value, 'string'), '"'];
  }

  #fieldPieces(names: readonly string[], template: string, place: Place): readonly Piece[] {
    return isSecretField(names, template) &&
      findPlaceholders(template).length === 0 &&
      !this.#isFiltered(template)
      ? [this.#literalVariable(names, template)]
      : this.#pieces(template, place);
  }

  /** Returns the variable that stands for a credential in the plan. */
  #literalVariable(names: readonly string[], literal: string): Piece {
    const name = names.at(-1)!;
    if (!this.#variableByLiteral.has(literal)) {
      const isTaken = [...this.#variableByLiteral.values()].includes(name);
      this.#variableByLiteral.set(literal, isTaken ? `${name}_${this.#variableByLiteral.size + 1}` : name);
    }
    return this.#variable(this.#variableByLiteral.get(literal)!, `the value of ${names.join(' ')}`);
  }

  /** A PIN is too short for the filter of secrets, so it is found by its position. */
  #pieces(template: string, place: Place): readonly Piece[] {
    const pin = findSecretsByPosition(template).find((range) => /^\d{1,5}$/.test(template.slice(...range)));
    if (pin === undefined) return this.#filteredPieces(template, place);
    return [
      ...this.#filteredPieces(template.slice(0, pin[0]), place),
      this.#literalVariable(['pin'], template.slice(...pin)),
      ...this.#pieces(template.slice(pin[1]), place),
    ];
  }

  #filteredPieces(template: string, place: Place): readonly Piece[] {
    return this.#secrets
      .hide(template, { hasLabels: true })
      .split(PART)
      .map((part, at): Piece => {
        if (at % 2 === 1 && part.startsWith('*')) return this.#hiddenVariable(part);
        if (at % 2 === 1 && findPlaceholders(part).length > 0) return this.#placeholder(part, place);

        const literal = at % 2 === 1 && part.startsWith('{{') ? part.slice(1, -1) : part;
        if (place === 'path') return escapeTarget(literal);
        return place === 'string' ? JSON.stringify(literal).slice(1, -1) : literal;
      });
  }

  #placeholder(text: string, place: Place): Piece {
    const [, word = '', chain = ''] = PLACEHOLDER.exec(text)!;
    if (Object.hasOwn(this.known, word)) {
      const value = expandTemplate(text, this.known);
      if (place === 'path') return encodeURIComponent(value);
      return place === 'string' ? JSON.stringify(value).slice(1, -1) : value;
    }

    const filter = chain.replaceAll(' ', '');
    if (!['', '|base64'].includes(filter)) throw new UnsupportedInScript();

    if (this.#takenNames.includes(word)) {
      const format = filter !== '' ? 'base64' : place;
      this.functions.add(`${format}_of() { printf %s "$1" | jq -r '${FORMATS[format]}'; }`);
      return { shell: `$(${format}_of "$${this.prefix}v_${word}")` };
    }
    const fresh = `\${${this.prefix}fresh}`;
    const own = word === 'fresh' ? fresh : word === 'requestId' ? `id-${fresh}` : undefined;
    const shell = own ?? this.#variable(word, `the value that the preparation takes as ${word}`).shell;
    return { shell: filter === '' ? shell : `$(printf %s "${shell}" | base64 | tr -d '\\n')` };
  }
}
