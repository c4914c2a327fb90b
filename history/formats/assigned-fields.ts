/** Applies `--fields`, which says what the fields of a file hold, by giving each the name that the readers know best. */
import type { Json } from '../op.ts';
import { normalizeName } from './members.ts';

export const FIELD_ROLES = [
  'process',
  'type',
  'f',
  'key',
  'value',
  'result',
  'error',
  'time',
  'start',
  'end',
  'index',
  'id',
  'node',
  'ignore',
] as const;
export type FieldRole = (typeof FIELD_ROLES)[number];

/** By the name in the file. */
export type FieldRoles = ReadonlyMap<string, FieldRole>;

type Members = { readonly [name: string]: Json };

/** `id` is the last of the names that pair events. */
const nameOf = (role: FieldRole): string => (role === 'id' ? 'opid' : role);

export class AssignedFields {
  readonly #roles: FieldRoles;
  readonly #unseen: Set<string>;
  readonly hasResult: boolean;

  constructor(roles: FieldRoles = new Map()) {
    this.#roles = roles;
    this.#unseen = new Set(roles.keys());
    this.hasResult = roles.values().some((role) => role === 'result');
  }

  /** A field that had the new name of another gives way. */
  rename(record: Members): Members {
    if (this.#roles.size === 0) return record;
    const entries = Object.entries(record);
    const assigned = entries.flatMap(([name, value]) => {
      const role = this.#roles.get(name);
      this.#unseen.delete(name);
      return role === undefined || role === 'ignore' ? [] : [[nameOf(role), value] as const];
    });
    const others = entries.filter(
      ([name]) => !this.#roles.has(name) && assigned.every(([taken]) => taken !== normalizeName(name)),
    );
    // Of two fields with one role, such as the times of a call and of its return, a record may have the other as null.
    return Object.fromEntries([...others, ...assigned, ...assigned.filter(([, value]) => value !== null)]);
  }

  /** Returns a message if no record has had one of the fields. */
  get problem(): string | undefined {
    const [name] = this.#unseen;
    return name && `--fields ${this.#roles.get(name)}=${name}: no record has a field ${name}`;
  }
}
