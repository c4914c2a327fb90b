/** Gives a node its own user and groups. A server that drops its privileges would otherwise drop those of Faultline. */
import fs from 'node:fs';
import os from 'node:os';
import { MACHINE_USER, type Credentials } from '../files/credentials.ts';
import { codedError, outOfRange, wrongType } from '../files/errors.ts';
import { intercept } from './intercept.ts';

const DATABASES = { User: '/etc/passwd', Group: '/etc/group' } as const;
type Database = keyof typeof DATABASES;

export function replaceUsers(): void {
  for (const [kind, database] of [
    ['uid', 'User'],
    ['gid', 'Group'],
  ] as const) {
    intercept(process, `get${kind}`, ({ credentials }) => credentials.real[kind]);
    intercept(process, `gete${kind}`, ({ credentials }) => credentials.effective[kind]);
    for (const name of [`set${kind}`, `sete${kind}`])
      intercept(process, name, ({ credentials }, [id]) => {
        if (!credentials.setId(kind, idOf(database, 'id', id), name !== `set${kind}`)) deny(name);
      });
  }

  intercept(process, 'getgroups', ({ credentials: { groups, effective } }) => [
    ...new Set([...groups, effective.gid]),
  ]);
  intercept(process, 'setgroups', ({ credentials }, [groups]) => {
    if (!Array.isArray(groups)) wrongType('groups', 'an instance of Array', groups);
    const ids = groups.map((group, at) => idOf('Group', `groups[${at}]`, group));
    setGroups(credentials, 'setgroups', ids);
  });
  intercept(process, 'initgroups', ({ credentials }, [user, extraGroup]) => {
    const name =
      typeof user === 'string'
        ? user
        : (userWithId(idOf('User', 'user', user))?.[0] ?? unknown('User', user));
    const extra = idOf('Group', 'extraGroup', extraGroup);
    const listed = entriesOf('Group').filter(([, , , members]) => members?.split(',').includes(name));
    setGroups(credentials, 'initgroups', [extra, ...listed.map(([, , id]) => Number(id))]);
  });

  intercept(os, 'userInfo', ({ credentials: { effective } }, [options], original) => {
    if (effective.uid === MACHINE_USER.uid) return original();
    const message = 'A system error occurred: uv_os_get_passwd returned ENOENT (no such file or directory)';
    const entry = userWithId(effective.uid);
    if (entry === undefined)
      throw Object.assign(codedError('ERR_SYSTEM_ERROR', message), { name: 'SystemError' });

    const { encoding = 'utf8' } = Object(options) as { encoding?: BufferEncoding | 'buffer' };
    const [username, , , , , homedir, shell] = entry.map((field) =>
      encoding === 'buffer' ? Buffer.from(field) : Buffer.from(field).toString(encoding),
    );
    return { __proto__: null, uid: effective.uid, gid: Number(entry[3]), username, homedir, shell };
  });
}

function setGroups(credentials: Credentials, syscall: string, groups: readonly number[]): void {
  if (!credentials.isRoot) deny(syscall);
  credentials.groups = groups.toSorted((one, other) => one - other);
}

/** An entry starts with a name, a password and an ID. */
const entriesOf = (database: Database): string[][] =>
  fs
    .readFileSync(DATABASES[database], 'utf8')
    .split('\n')
    .map((line) => line.split(':'));

const userWithId = (uid: number): string[] | undefined =>
  entriesOf('User').find(([, , id]) => id === String(uid));

function idOf(database: Database, argument: string, given: unknown): number {
  if (typeof given === 'number') return given === given >>> 0 ? given : outOfRange(argument, given);
  if (typeof given !== 'string') wrongType(argument, 'one of type number or string', given);
  return Number(entriesOf(database).find(([name]) => name === given)?.[2] ?? unknown(database, given));
}

function unknown(database: Database, given: unknown): never {
  throw codedError('ERR_UNKNOWN_CREDENTIAL', `${database} identifier does not exist: ${String(given)}`);
}

function deny(syscall: string): never {
  const error = new Error('EPERM, Operation not permitted');
  throw Object.assign(error, { errno: os.constants.errno.EPERM, code: 'EPERM', syscall });
}
