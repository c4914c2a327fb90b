/** Looks up a container's user and groups in the image's own `/etc/passwd` and `/etc/group`. */
import { existsSync, readFileSync } from 'node:fs';
import { resolveBelow } from './paths.ts';

export interface Account {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
  readonly home: string;
}

export const NOBODY: Account = { uid: 65_534, gid: 65_534, groups: [], home: '/' };

/** Follows Docker's rules for `USER[:GROUP]`. Throws if a name is unknown. */
export function resolveUserAccount(root: string, userSpec: string, moreGroups: readonly string[]): Account {
  const [name = '', group = ''] = userSpec.split(':');
  const user = name === '' ? '0' : name;
  const groups = readAccountTable(root, '/etc/group');
  const entry = readAccountTable(root, '/etc/passwd').find(
    (fields) => fields[isNumber(user) ? 2 : 0] === user,
  );
  if (entry === undefined && !isNumber(user)) throw new Error(`the image has no user ${user}`);
  const idOf = (groupName: string): number => {
    const id = isNumber(groupName) ? groupName : groups.find(([knownName]) => knownName === groupName)?.[2];
    if (id === undefined) throw new Error(`the image has no group ${groupName}`);
    return Number(id);
  };
  const memberships = groups.filter(
    ([, , , members = '']) => entry && members.split(',').includes(entry[0]!),
  );
  return {
    uid: Number(entry?.[2] ?? user),
    gid: group === '' ? Number(entry?.[3] ?? 0) : idOf(group),
    groups: [...(group === '' ? memberships.map(([, , id]) => Number(id)) : []), ...moreGroups.map(idOf)],
    home: entry?.[5] || '/',
  };
}

function readAccountTable(root: string, path: string): readonly (readonly string[])[] {
  const file = resolveBelow(root, path);
  if (!existsSync(file)) return [];
  return readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => line.trim().split(':'))
    .filter((fields) => fields.length >= 3);
}

function isNumber(text: string): boolean {
  return /^\d+$/.test(text);
}
