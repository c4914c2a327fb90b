/**
 * Keeps secrets out of the statuses of a history, without changing what is concluded from it. Each secret is replaced by
 * a label that names its source. Invariants get the secret back, and a replay accepts any text in place of a label.
 */
import type { MakeInvariant } from '../../../checkers/invariants/breaches.ts';
import { isList, isObject } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import type { Entry, Recorder } from '../../../history/recorder.ts';
import type { Broken, NodeSample, ProgramStatus } from '../../../systems/contract.ts';
import { mapTexts } from '../../hosts/programs/attached/result-secrets.ts';
import type { Plan } from '../index.ts';
import { LABELLED_SECRET, MessageSecrets } from './message-secrets.ts';

/** The fields from which the harness learns a node's role. A password such as `leader` must not change them. */
const ROLE_FIELDS = ['state', 'role', 'leader'];
const WORD = /^[a-z][a-z-]{0,15}\d{0,2}$/i;
const FIELD_NAME = /^[a-z]{1,12}$/i;

/** Hides secrets in what the host reports about nodes: their statuses, and why they ended. */
export function hidingSecrets(recorder: Recorder, system: Plan['system']): Recorder {
  const secrets = new MessageSecrets(system);
  return {
    record: (entry) => recorder.record(entry.process === 'host' ? hideInEntry(entry, secrets) : entry),
  };
}

/** Returns a function that hides the secrets in a status that is shown while the run lasts. */
export function statusHider(system: Plan['system']): (status: ProgramStatus) => ProgramStatus {
  const secrets = new MessageSecrets(system);
  return (status) => hideInStatus(status as unknown as Json, secrets) as unknown as ProgramStatus;
}

function hideInEntry(entry: Entry, secrets: MessageSecrets): Entry {
  const { f, value, error } = entry;
  if (error !== undefined) return { ...entry, error: secrets.label(error) };
  return f === 'node.status' && value !== undefined
    ? { ...entry, value: hideInStatus(value, secrets) }
    : entry;
}

function hideInStatus(value: Json, secrets: MessageSecrets): Json {
  if (!isObject(value) || !hasText(value, (text) => secrets.occursIn(text))) return value;

  const hide = (json: Json): Json => {
    if (typeof json === 'string') return secrets.label(json);
    if (isList(json)) return json.map(hide);
    if (!isObject(json)) return json;
    return Object.fromEntries(
      Object.entries(json).map(([name, item]) => [
        FIELD_NAME.test(name) ? name : secrets.label(name),
        hide(item),
      ]),
    );
  };
  const fields = Object.entries(value).map(([name, item]) => {
    const isRole = ROLE_FIELDS.includes(name) && typeof item === 'string' && WORD.test(item);
    return [name, isRole ? item : hide(item)] as const;
  });
  return Object.fromEntries(fields);
}

/** Returns invariants that see the statuses as the nodes reported them, and whose violations quote no secret. */
export function seeingSecrets(
  invariants: readonly MakeInvariant[],
  system?: Plan['system'],
): readonly MakeInvariant[] {
  let known: MessageSecrets | undefined;
  const secrets = (): MessageSecrets => (known ??= new MessageSecrets(system));
  return invariants.map((make) => () => {
    const invariant = make();
    let hasRevealed = false;
    const observe = (sample: NodeSample): Broken | undefined => {
      const status = sample.status as Json;
      const hasLabel = hasText(status, (text) => text.includes('***['));
      hasRevealed ||= hasLabel;
      const broken = invariant.observe(
        hasLabel
          ? ({ ...sample, status: mapTexts(status, (text) => secrets().reveal(text)) } as NodeSample)
          : sample,
      );
      return hasRevealed && typeof broken?.what === 'string' ? labelled(broken, secrets()) : broken;
    };
    // The checker reads further members, such as `compared`, and these change.
    return new Proxy(Object.create(Object.getPrototypeOf(invariant) as object) as typeof invariant, {
      get(_, name) {
        const member: unknown = name === 'observe' ? observe : Reflect.get(invariant, name);
        return typeof member === 'function' ? (member.bind(invariant) as unknown) : member;
      },
    });
  });
}

function labelled({ what, nodes, evidence }: Broken, secrets: MessageSecrets): Broken {
  return { what: secrets.label(what), nodes, evidence: mapTexts(evidence, (text) => secrets.label(text)) };
}

function hasText(json: Json | undefined, matches: (text: string) => boolean): boolean {
  if (typeof json === 'string') return matches(json);
  if (isList(json)) return json.some((item) => hasText(item, matches));
  if (!isObject(json)) return false;
  for (const name in json) if (matches(name) || hasText(json[name], matches)) return true;
  return false;
}

/** Compares two lines of histories, which shells with different secrets may have recorded. */
export function isSameButForSecrets(one: string, other: string): boolean {
  return one === other || fillsLabels(one, other) || fillsLabels(other, one);
}

/** Whether `text` is `template` with any texts in place of its labels. */
function fillsLabels(template: string, text: string): boolean {
  const [first = '', ...parts] = template.split(LABELLED_SECRET);
  const last = parts.pop();
  if (last === undefined || !text.startsWith(first) || !text.endsWith(last)) return false;

  let at = first.length;
  for (const part of parts) {
    const found = text.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return at <= text.length - last.length;
}
