/**
 * Keeps unpacked images between runs. The cache is a folder of the machine, or a volume if the sandbox runs in a
 * container, so shell scripts perform all operations.
 */
import { execa } from 'execa';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { userCacheFolder } from '../../../../platform/os/cache-folder.ts';
import { outputTail } from '../../../../platform/text/failure-cause.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { runEngine, type Engine } from './engine.ts';

/** An image is removed if it has not been used for a day and this many others have been used since. */
const MAX_CACHED_IMAGES = 10;

/**
 * Arguments: the folder, the key, a suffix for the draft, and the operation. Only the owner can enter the folder,
 * because images contain setuid programs. An entry appears by a rename, so concurrent runs never see part of an image.
 */
const CACHE_OPERATIONS_SCRIPT = `set -e
mkdir -p "$0"; chmod 700 "$0"; cd "$0"
draft=.$1.$2
case $3 in
find) if [ -d "$1" ]; then touch "$1"; echo found; fi ;;
extract) mkdir -p -m 755 "$draft/root"
  tar -x -p --numeric-owner --xattrs --xattrs-include=security.capability --anchored --exclude='dev/*' -C "$draft/root" ;;
discard) rm -rf "$draft" ;;
commit) mv -T "$draft" "$1" 2>/dev/null || rm -rf "$draft"
  touch -c "$1"
  for old in $(ls -t | tail -n +${MAX_CACHED_IMAGES + 1}) .[0-9a-f]*; do
    if [ -n "$(find "$old" -maxdepth 0 -mmin +1440 2>/dev/null)" ]; then
      mv -T "$old" "$draft" && rm -rf "$draft"
    fi
  done ;;
esac`;

/**
 * Arguments: the engine's client, the image, and the command that runs `CACHE_OPERATIONS_SCRIPT`. The script runs in its own session,
 * so it removes the container that it creates even if the harness is killed.
 */
const UNPACK_SCRIPT = `image=$1; shift
trap '' PIPE
id=$("$0" create --network none --entrypoint /none "$image") || exit
failed=$({ { "$0" export "$id" || echo export >&3; } | "$@" extract >&2 || echo extract >&3; } 3>&1)
"$0" rm --volumes "$id" >/dev/null
if [ -z "$failed" ]; then "$@" commit; else "$@" discard; exit 1; fi`;

export interface ImageCache {
  /** The path of the cache in the sandbox. */
  readonly folder: string;
  /** Arguments to put before a command that accesses the folder. */
  readonly commandPrefix: readonly string[];
}

export function localImageCache(): ImageCache {
  const base = userCacheFolder();
  return { folder: join(base, 'faultline', 'images'), commandPrefix: [] };
}

/** Returns the folder that holds the files of the image `id`. `key` identifies those files. */
export async function unpackImage(
  { client }: Engine,
  { folder, commandPrefix }: ImageCache,
  { id, key, name }: { readonly id: string; readonly key: string; readonly name: string },
  onUnpack: () => void,
): Promise<string> {
  const operation = [
    ...commandPrefix,
    'sh',
    '-c',
    CACHE_OPERATIONS_SCRIPT,
    folder,
    key,
    randomBytes(6).toString('hex'),
  ];
  if ((await runEngine(`opening the image cache ${folder}`, [...operation, 'find'])) !== 'found') {
    onUnpack();
    const { failed, stderr } = await execa('sh', ['-c', UNPACK_SCRIPT, client, id, ...operation], {
      reject: false,
      stdin: 'ignore',
      detached: true,
      cleanup: false,
    });
    if (failed)
      throw new SetupError(`unpacking ${name} into ${folder} failed: ${outputTail(stderr.split('\n'))}`);
  }
  return `${folder}/${key}/root`;
}
