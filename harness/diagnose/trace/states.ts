/** Turns the statuses of nodes into events that say what has changed. */
import { getOwnProperty, isList, isObject } from '../../../history/json.ts';
import { jsonText } from '../../../history/numbers.ts';
import type { Json } from '../../../history/op.ts';
import type { TraceEvent } from './event.ts';

/** A status without nesting. `state` is the host's view, such as `up`; `logTerms` is like `1@1 3@7`, for TERM@FIRST; `logCommands` has a line for each entry. */
export type StateFields = { readonly [name: string]: string | number | boolean };

export interface StatusEvent extends TraceEvent {
  readonly kind: 'status';
  readonly fields: StateFields;
  /** The fields that differ from the node's previous status. */
  readonly changed: readonly string[];
}

export const isStatus = (event: TraceEvent): event is StatusEvent => event.kind === 'status';

/** Whether the event starts a new section of its node's band. */
export const changesRole = ({ changed }: StatusEvent): boolean =>
  changed.some((name) => ['state', 'role', 'term', 'epoch'].includes(name));

/** Fields that say how a status was obtained. */
const OMITTED_FIELDS = new Set(['isPrinted', 'lines', 'incarnation']);

export class StateTracker {
  readonly #latest = new Map<string, StateFields>();
  /** By node: its last answer, with which the next one is compared. */
  readonly #answered = new Map<string, StateFields>();
  readonly #hide: (text: string) => string;

  constructor(hideSecrets: (text: string) => string) {
    this.#hide = hideSecrets;
  }

  /** `status` is the value of a `node.status` op. */
  next(time: number, node: string, status: Json | undefined, order?: number): StatusEvent {
    const before = this.#latest.get(node) ?? {};
    const answered = this.#answered.get(node);
    const reported = flattenStatus(status, this.#hide);
    const { state = 'up' } = reported;
    const isAnswer = reported['role'] !== undefined || Object.keys(reported).length > 1;

    // A node that is paused or down cannot answer, so it keeps the state that it had.
    const fields = state === 'up' ? reported : { ...answered, ...reported };
    const changed = changedFields(before, fields);
    this.#latest.set(node, fields);
    if (isAnswer || (answered !== undefined && state !== 'up')) this.#answered.set(node, fields);

    const silence = state === 'up' ? 'up, no answer' : String(state);
    const text = !isAnswer ? silence : changed.length === 0 ? 'unchanged' : changeText(answered, fields);
    return { time, kind: 'status', nodes: [node], text, fields, changed, order };
  }
}

export function flattenStatus(
  status: Json | undefined,
  hideSecrets = (text: string): string => text,
): StateFields {
  const fields: Record<string, StateFields[string]> = {};
  const add = (name: string, value: Json | undefined): void => {
    if (value === null || value === undefined || name in fields) return;
    const flat = typeof value === 'object' ? jsonText(value) : value;
    fields[name] = typeof flat === 'string' ? hideSecrets(flat) : flat;
  };
  const details = getOwnProperty(status, 'details');
  for (const [name, value] of isObject(status) ? Object.entries(status) : []) {
    if (name === 'details' || name === 'facts') {
      // Nested facts are material for invariants, and too long to show.
      for (const [inner, item] of isObject(value) ? Object.entries(value) : [])
        if (name === 'details' || typeof item !== 'object') add(inner, item);
    } else if (name === 'logTerms' && isList(value))
      add(
        name,
        value
          .filter(isList)
          .map(([first, term]) => `${Number(term)}@${Number(first)}`)
          .join(' ') || null,
      );
    else if (name === 'logCommands' && isList(value))
      add(name, value.map((command) => String(command).replaceAll('\n', ' ')).join('\n') || null);
    else if (!OMITTED_FIELDS.has(name) && !(isObject(details) && name in details)) add(name, value);
  }
  return fields;
}

export function changedFields(before: StateFields, after: StateFields): string[] {
  const changed = Object.keys(after).filter((name) => after[name] !== before[name]);
  for (const name in before) if (!(name in after)) changed.push(name);
  return changed;
}

function changeText(before: StateFields | undefined, after: StateFields): string {
  // A role from `details` would come late, where a narrow screen cuts it off.
  const rank = (name: string): number => ['role', 'state'].indexOf(name);
  const changed = changedFields(before ?? {}, after).sort((a, b) => rank(b) - rank(a));
  const describe = (name: string): string | never[] => {
    if (name === 'state') return String(after[name] ?? 'up');
    if (name === 'logCommands')
      return isRestart || !(name in after) ? [] : `last entry ${lastLine(after[name])}`;
    if (before === undefined) return `${name} ${after[name]}`;
    if (name === 'logTerms') return `log ends in ${lastTermText(after[name])}`;
    return `${name} ${before[name] ?? 'none'} → ${after[name] ?? 'none'}`;
  };
  const isRestart = before !== undefined && !['up', 'paused'].includes(String(before['state'] ?? 'up'));
  if (!isRestart) return changed.flatMap(describe).join(', ') || 'up';

  // What the node has lost comes first, where a narrow screen still shows it.
  const isLost = (name: string): boolean => !(name in after) || Number(after[name]) < Number(before[name]);
  const others = changed.filter((name) => name !== 'state');
  const parts = [...others.filter(isLost), ...others.filter((name) => !isLost(name))].flatMap(describe);
  return `restarted: ${parts.join(', ') || 'no change'}`;
}

const lastLine = (text: StateFields[string] = ''): string => String(text).replace(/^[^]*\n/, '');

const lastTermText = (logTerms: StateFields[string] = '0@0'): string =>
  String(logTerms).replace(/^(?:.* )?(.*)@(.*)$/, 'term $1 since entry $2');
