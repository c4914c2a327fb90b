/**
 * Reads the assertions in the output of an Antithesis SDK. It is meant to have one JSON object on each line, but the SDKs
 * also indent objects, write `NaN` and `inf`, and leave control characters in strings. A killed process cuts a record off.
 *
 * A damaged record is ignored only if its remains show that it is not a failure. It is a failure if they show that, and
 * otherwise it is unreadable.
 */
import { getOwnProperty } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';

export interface SdkAssertion {
  /** `declared` is a goal that has not been met so far: a `sometimes` or a `reachable`. `listed` is any other that has not run. */
  readonly kind: 'failed' | 'held' | 'met' | 'declared' | 'listed';
  readonly message: string;
  /** `file:line` in the program's source, if the SDK reported it. */
  readonly location: string | null;
  readonly details: Json;
}

export interface UnreadableRecord {
  readonly kind: 'unreadable';
  readonly line: number;
  /** Whether it is only the start of a record, at the end of its file. */
  readonly isCutOff: boolean;
}

const RECORD_START = /(?=\{\s*"antithesis_\w+"\s*:)/;
const OTHER_EVENT = /^\{\s*"(?!antithesis_assert")[^"]+"\s*:/;
const ASSERTION_FIELD = /"(?:antithesis_assert|assert_type|must_hit)"/;
const STRING_OR_NON_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\b(?:nan|inf(?:inity)?)\b/gis;
const MAX_RECORD_LENGTH = 16 << 20;

export function* readSdkRecords(lines: Iterable<string>): Generator<SdkAssertion | UnreadableRecord> {
  for (const { text, line, isLast } of splitRecords(lines)) {
    const value = parseLeniently(text);
    // Two processes may have written into one line.
    const pieces = value === undefined ? text.split(RECORD_START) : [text];
    for (const piece of pieces) {
      const record = recordOf(piece, value ?? parseLeniently(piece));
      if (record === 'unreadable')
        yield {
          kind: record,
          line,
          isCutOff: isLast && pieces.length === 1 && /^\{(?!.*\}\s*\}$)/s.test(piece),
        };
      else if (record !== undefined) yield record;
    }
  }
}

function* splitRecords(lines: Iterable<string>): Generator<{ text: string; line: number; isLast: boolean }> {
  let record = { text: '', line: 0, isLast: false };
  let number = 0;
  let isWhole = true;
  for (const raw of lines) {
    const text = raw.replaceAll('\0', '').trimEnd();
    number++;
    if (text === '') continue;
    if (isWhole || text.startsWith('{') || record.text.length > MAX_RECORD_LENGTH) {
      if (record.text !== '') yield record;
      record = { text, line: number, isLast: false };
    } else record.text += `\n${text}`;
    isWhole = /^(?:\{.*)?\}$/.test(text) && parseLeniently(record.text) !== undefined;
  }
  if (record.text !== '') yield { ...record, isLast: true };
}

function parseLeniently(text: string): Json | undefined {
  const repair = (token: string): string =>
    token.startsWith('"')
      ? token.replaceAll(/[^ -\uffff]/g, (control) => JSON.stringify(control).slice(1, -1))
      : `"${token}"`;
  try {
    return JSON.parse(text.replaceAll(STRING_OR_NON_NUMBER, repair)) as Json;
  } catch {
    return undefined;
  }
}

/** The end of an assertion may start like an event too, but it closes more objects than it opens. */
const startsOtherEvent = (text: string): boolean =>
  OTHER_EVENT.test(text) && text.split('{').length >= text.split('}').length;

function recordOf(text: string, value: Json | undefined): SdkAssertion | 'unreadable' | undefined {
  if (!ASSERTION_FIELD.test(text))
    return value !== undefined || startsOtherEvent(text) ? undefined : 'unreadable';
  const assertion = getOwnProperty(value, 'antithesis_assert');
  // The details of a program's own event may have any names.
  const hasAllFields = ['assert_type', 'condition', 'message'].every((name) => text.includes(`"${name}"`));
  if (value !== undefined && assertion === undefined && !hasAllFields) return undefined;
  const field = (name: string, of = assertion): Json | undefined =>
    assertion === undefined ? salvagedField(text, name) : getOwnProperty(of, name);
  const kind = kindOf(field('assert_type'), field('hit'), field('condition'), field('must_hit'));
  const message = field('message') ?? field('id');
  if (kind === 'unreadable') return kind;
  if (message === undefined) return kind === 'failed' ? 'unreadable' : undefined;
  const place = field('location') ?? null;
  const file = field('file', place);
  return {
    kind,
    message: String(message),
    location:
      typeof file === 'string' && file !== '' ? `${file}:${String(field('begin_line', place) ?? 0)}` : null,
    details: field('details') ?? null,
  };
}

/** Returns undefined also if the name occurs twice, since one of the two is then among the details. */
function salvagedField(text: string, name: string): Json | undefined {
  const matches = [
    ...text.matchAll(new RegExp(String.raw`"${name}"\s*:\s*(true|false|\d+|"(?:[^"\\]|\\.)*")`, 'g')),
  ];
  return matches.length === 1 ? parseLeniently(matches[0]![1]!) : undefined;
}

function kindOf(
  type: unknown,
  hit: unknown,
  condition: unknown,
  mustHit: unknown,
): SdkAssertion['kind'] | 'unreadable' {
  const isUnreachable = type === 'reachability' && mustHit === false;
  const isGoal = type === 'sometimes' || (type === 'reachability' && mustHit === true);
  // The SDKs list every assertion at startup, with `hit: false`.
  if (hit === false) return isGoal ? 'declared' : 'listed';
  if (hit === true && isUnreachable) return 'failed';
  if (condition === true && !isUnreachable) return type === 'always' || hit !== true ? 'held' : 'met';
  if (type === 'sometimes') return 'declared';
  return hit === true && condition === false && type !== undefined ? 'failed' : 'unreadable';
}
