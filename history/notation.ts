/**
 * Formats values for people. A history stores what JSON lacks as tagged objects, such as `{"#keyword": "a"}`
 * (`formats/edn/edn-value.ts`); messages show these in EDN notation, `:a`, and all other values as JSON.
 */
import { isList, isObject } from './json.ts';
import type { Json } from './op.ts';

const EDN_TAG = /\{"#(?:keyword|symbol|char|int|float|decimal|ratio|set|map|tagged)":/;
const MAX_EXCERPT = 80;

export function formatValue(value: Json): string {
  const json = JSON.stringify(value);
  return EDN_TAG.test(json) ? toEdnText(value) : json;
}

/** The beginning of a value, for error messages. */
export function excerpt(value: Json | undefined): string {
  return value === undefined ? 'nothing' : formatValue(value).slice(0, MAX_EXCERPT);
}

/** Rewrites the tagged values in a text that embeds JSON, such as a model's description of an operation. */
export function withoutTags(text: string): string {
  let done = '';
  let rest = text;
  for (let start = rest.search(EDN_TAG); start >= 0; start = rest.search(EDN_TAG)) {
    const end = endOfObject(rest, start);
    if (end === undefined) break;
    done += rest.slice(0, start) + jsonToEdn(rest.slice(start, end));
    rest = rest.slice(end);
  }
  return done + rest;
}

/** A replacer for `JSON.stringify` that writes each tagged value as a string in EDN notation. */
export function tagsAsText(_name: string, value: Json): Json {
  const [entry, ...others] = isObject(value) ? Object.entries(value) : [];
  return (entry !== undefined && others.length === 0 ? taggedEdn(...entry) : undefined) ?? value;
}

function jsonToEdn(json: string): string {
  try {
    return toEdnText(JSON.parse(json) as Json);
  } catch {
    return json;
  }
}

/** Returns the position after the object that begins at `start`, or undefined if the text ends first. */
function endOfObject(text: string, start: number): number | undefined {
  let depth = 0;
  let isInString = false;
  for (let at = start; at < text.length; at++) {
    const char = text[at];
    if (char === '"') isInString = !isInString;
    else if (isInString) at += char === '\\' ? 1 : 0;
    else if (char === '{') depth++;
    else if (char === '}' && --depth === 0) return at + 1;
  }
  return undefined;
}

function toEdnText(value: Json): string {
  if (value === null) return 'nil';
  if (isList(value)) return `[${value.map(toEdnText).join(' ')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const entries = Object.entries(value);
  return (entries.length === 1 ? taggedEdn(...entries[0]!) : undefined) ?? formatEdnMap(entries);
}

/** Returns undefined if `tag` is an ordinary member name or `content` does not fit the tag. */
function taggedEdn(tag: string, content: Json): string | undefined {
  if (isList(content)) {
    if (tag === '#set') return `#{${content.map(toEdnText).join(' ')}}`;
    if (tag === '#map' && content.every(isList)) return formatEdnMap(content);
    const [name, inner] = content;
    return tag === '#tagged' && typeof name === 'string' ? `#${name} ${toEdnText(inner ?? null)}` : undefined;
  }
  if (typeof content !== 'string') return undefined;
  switch (tag) {
    case '#keyword':
      return `:${content}`;
    case '#char':
      return `\\${content}`;
    case '#float':
      // The suffix keeps the float 1.0 distinct from the integer 1.
      return /^-?\d+$/.test(content) ? `${content}.0` : /\d/.test(content) ? content : `##${content}`;
    case '#decimal':
      return /^-?\d{1,15}$/.test(content) ? `${content}M` : content;
    case '#symbol':
    case '#int':
    case '#ratio':
      return content;
    default:
      return undefined;
  }
}

function formatEdnMap(entries: readonly (readonly Json[])[]): string {
  return `{${entries.map((entry) => entry.map(toEdnText).join(' ')).join(', ')}}`;
}
