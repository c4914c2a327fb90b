/**
 * The packages that reach outside the simulation, and that most servers use. Each gets a stand-in for one of its files. A stand-in
 * depends on the package's internals, so it is used only for the major versions whose source was compared with it.
 */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { packageFolderOf, packageNameOf } from '../../../../../platform/node/modules/packages.ts';
import { withRealFiles } from '../../../../../platform/node/real-files.ts';
import { adaptBcrypt } from './bcrypt.ts';
import { adaptBetterSqlite } from './better-sqlite3.ts';
import type { Modules } from './modules.ts';
import { adaptThreadStream } from './thread-stream.ts';

interface Adapter {
  readonly majors: readonly number[];
  /** Matches the path of the replaced file in the package. */
  readonly file: RegExp;
  readonly adapt: (modules: Modules) => unknown;
}

const ADAPTERS = new Map<string, Adapter>([
  ['bcrypt', { majors: [5, 6], file: /\.node$/, adapt: adaptBcrypt }],
  ['better-sqlite3', { majors: [11, 12, 13], file: /\.node$/, adapt: adaptBetterSqlite }],
  ['thread-stream', { majors: [2, 3, 4], file: /^index\.js$/, adapt: adaptThreadStream }],
]);

/** `adapt` is undefined for a major version that the adapter does not know. `name` includes the version. */
interface Match {
  readonly name: string;
  readonly adapt: Adapter['adapt'] | undefined;
}

const matches = new Map<string, Match | undefined>();

export function adapterFor(file: string): Match | undefined {
  if (!matches.has(file)) matches.set(file, findAdapter(file));
  return matches.get(file);
}

function findAdapter(file: string): Match | undefined {
  const name = packageNameOf(file);
  const adapter = ADAPTERS.get(name);
  if (adapter === undefined || !adapter.file.test(relative(packageFolderOf(file), file))) return undefined;

  const manifest = withRealFiles(() => readFileSync(join(packageFolderOf(file), 'package.json'), 'utf8'));
  const { version = '' } = JSON.parse(manifest) as { version?: string };
  const { majors, adapt } = adapter;
  return majors.includes(parseInt(version))
    ? { name, adapt }
    : {
        name: `${name} ${version} (only versions ${majors[0]} to ${majors.at(-1)} are simulated)`,
        adapt: undefined,
      };
}
