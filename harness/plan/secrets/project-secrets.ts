/** Adds the secrets of the user's `.env` files, which a service reads itself, to those of the plan and the environment. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import type { Plan } from '../index.ts';
import { workingDirectoriesOf } from '../system/described.ts';
import { MessageSecrets } from './message-secrets.ts';

/** `.env`, `.env.local` and `app.env`. Templates hold placeholders, which are often ordinary words. */
const ENV_FILE = /^(?!.*\.(example|sample|template|dist)\b)(\.env(\..+)?|.+\.env)$/;
const MAX_FILE_BYTES = 1_000_000;
/** A server's address is no secret, and explains many failures. */
const PLAIN_ADDRESS = /^\w+:\/\/[\w.:-]+\/?$/;

/** Reads files, so call it outside the sandbox: a run in lockstep must not depend on files that its programs do not read. */
export function projectSecrets(
  system: Plan['system'],
  { env = process.env, keepsWords = false } = {},
): MessageSecrets {
  const fields = system.described ?? system.extension;
  const folders = new Set([...(fields ? [fields.folder] : []), ...workingDirectoriesOf(system.described)]);
  const files = new Set(
    [...folders].flatMap((folder) => [...envFilesIn(folder), ...envFilesAbove(resolve(folder))]),
  );

  const variables = [...files]
    .flatMap(readEnvFile)
    .flatMap((text) => Object.entries(parseEnv(text) as Record<string, string>))
    .filter(([, value]) => !PLAIN_ADDRESS.test(value));
  return new MessageSecrets(system, env, { variables, keepsWords });
}

function envFilesIn(folder: string): readonly string[] {
  return attempt(() => readdirSync(folder))
    .filter((name) => ENV_FILE.test(name))
    .map((name) => join(folder, name));
}

/** The packages of a monorepo often share the files at its root. */
function envFilesAbove(folder: string): readonly string[] {
  const parent = dirname(folder);
  return parent === folder
    ? []
    : [join(parent, '.env'), join(parent, '.env.local'), ...envFilesAbove(parent)];
}

function readEnvFile(path: string): readonly string[] {
  return attempt(() => {
    // `.env` may be a Python environment, or the pipe of a password manager.
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() === true && stats.size < MAX_FILE_BYTES
      ? [readFileSync(path, 'utf8').replace(/^\uFEFF/, '')]
      : [];
  });
}

/** What this process cannot read, the run's programs cannot print. */
function attempt(read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
