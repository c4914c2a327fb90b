/** Finds the executables of a system on a machine, and determines their versions. The counterpart of `harness/hosts/programs/nodes/release.ts`. */
import { existsSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import type { Executable, ProgramVersion } from '../../../../systems/program.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { versionArguments, parseVersion, type Release, type ReleaseChoice } from '../nodes/release.ts';
import type { RemoteNodeOptions } from './remote-node.ts';

export interface RemoteReleaseContext extends Pick<RemoteNodeOptions, 'agent' | 'translate'> {
  /** The machine's PATH. */
  readonly path: string;
  /** The local paths of the uploaded files and folders. */
  readonly uploads: readonly string[];
}

/** Rejects with `SetupError` if an executable is missing. */
export async function resolveRemoteRelease(
  site: RemoteReleaseContext,
  needs: readonly Executable[],
  { bin, program }: ReleaseChoice,
): Promise<Release> {
  const { agent, translate, uploads } = site;
  const inBin = bin === undefined ? [] : [`${bin}/bin`, `${bin}/sbin`, bin].map(translate);
  const uploadedFiles = uploads.filter((path) => statSync(path).isFile());
  const preferred = [...inBin, ...new Set(uploadedFiles.map((path) => posix.dirname(translate(path))))];

  const candidatesFor = ({
    name,
    aliases = [],
    isTool,
    first = [],
    paths = [],
  }: Executable): readonly string[] => {
    if (name.includes('/'))
      return [...inBin.map((folder) => `${folder}/${posix.basename(name)}`), translate(name)];
    const isOfRelease = bin !== undefined && isTool !== true;
    const folders = isOfRelease ? inBin : [...preferred, ...first, ...site.path.split(':'), ...paths];
    return folders.flatMap((folder) =>
      [name, ...aliases].map((candidateName) => `${folder}/${candidateName}`),
    );
  };

  const resolved = await Promise.all(
    needs.map(async (need, index) => {
      const isReplaced = index === 0 && program !== undefined;
      const candidates = isReplaced ? [translate(program)] : candidatesFor(need);
      const path = await agent.requestOutput(
        `for file in ${candidates.map(shellWord).join(' ')}; do if [ -f "$file" ] && [ -x "$file" ]; then echo "$file"; break; fi; done`,
      );
      const wanted = isReplaced ? { name: program } : need;
      // `setup` may still create a file that exists on neither machine.
      if (path === '' && wanted.name.includes('/') && !isReplaced && !existsSync(wanted.name))
        return { name: need.name, path: need.name, found: [] };
      if (path === '') throw new SetupError(describeMissingExecutable(agent.name, wanted, bin));
      const isAsked = need.version ?? (index === 0 && need.isTool !== true);
      return {
        name: need.name,
        path,
        found: isAsked ? [await identifyExecutable(site, path, need, isReplaced)] : [],
      };
    }),
  );
  const programs = resolved.flatMap(({ found }) => found);
  return {
    executables: new Map(resolved.map(({ name, path }) => [name, path])),
    env: preferred.length === 0 ? {} : { PATH: [...preferred, site.path].join(':') },
    programs,
    version: programs.find(({ version }) => !version.startsWith('sha256:'))?.version,
  };
}

function describeMissingExecutable(machine: string, need: Executable, bin: string | undefined): string {
  if (need.name.includes('/'))
    return `${machine} has no executable ${need.name}; add the file to system.upload, and check that it may be executed`;
  if (bin !== undefined && need.isTool !== true)
    return `${machine} has no executable ${need.name} in ${bin}; install the release there, or add the folder to system.upload`;
  const install = need.package === undefined ? '' : ` (on Debian or Ubuntu: apt-get install ${need.package})`;
  return `${need.name} is not in the PATH of ${machine}; install it there${install}, or add the file to system.upload`;
}

async function identifyExecutable(
  { agent }: RemoteReleaseContext,
  path: string,
  need: Executable,
  isReplaced: boolean,
): Promise<ProgramVersion> {
  const file = shellWord(path);
  const isBinary = (await agent.request(`head -c 4 ${file}`)).stdout === '\x7fELF';
  const args = versionArguments(isBinary, need, isReplaced);
  const reply =
    args && (await agent.request(`exec timeout -s KILL 10 ${[path, ...args].map(shellWord).join(' ')}`));
  const reported =
    reply?.status === 0 ? parseVersion(`${reply.stdout}\n${reply.stderr}`.replaceAll(path, '')) : undefined;
  const version = reported ?? `sha256:${(await agent.request(`sha256sum <${file}`)).stdout.slice(0, 12)}`;
  // An uploaded file is reported with its local path, which is the same for all machines.
  return { name: posix.basename(path), path: path.replace(`${agent.folder}/upload`, ''), version };
}
