/** Selects the user for programs that refuse to run as root. A non-root harness runs everything as its own user. */
import { localMachine, type NodeMachine } from './machine.ts';

/** Fallback user that exists on every machine. */
const FALLBACK_USER = 'nobody';

export interface User {
  /** Arguments to put before a command to run it as this user. */
  readonly commandPrefix: readonly string[];
  readonly env: { readonly [name: string]: string };
  /** Recursively makes this user the owner of `paths`. */
  takeOwnership(paths: readonly string[]): Promise<void>;
}

/** Returns the user `name`, or `nobody` if there is no such user. Returns undefined without a name or root. */
export async function resolveUser(
  name: string | undefined,
  machine: NodeMachine = localMachine,
): Promise<User | undefined> {
  if (name === undefined || !machine.isRoot) return undefined;
  const ids = (user: string): Promise<string[]> =>
    Promise.all([machine.run(['id', '-u', user]), machine.run(['id', '-g', user])]);
  const [uid, gid] = await ids(name).catch(() => ids(FALLBACK_USER));
  return {
    commandPrefix: ['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'],
    env: { USER: name, LOGNAME: name },
    takeOwnership: async (paths) => void (await machine.run(['chown', '-R', `${uid}:${gid}`, ...paths])),
  };
}
