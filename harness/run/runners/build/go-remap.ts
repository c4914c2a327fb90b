/**
 * Makes Go build a program with the paths of the machine that recorded it, which a panic prints. A wrapper around the
 * tools adds rules to the compiler's `-trimpath`, and tells the linker the recorded `GOROOT`.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { shortHash } from './build-store.ts';
import type { MovedFolder } from './build-tool.ts';

/** Writes the wrapper into `scratch`, and returns the flags of `go` that use it. */
export function remappingFlags(
  folders: readonly MovedFolder[],
  recordedRoot: string,
  scratch: string,
): readonly string[] {
  const rules = folders.map(({ real, shown }) => `;${real}=>${shown}`).join('');
  const wrapper = join(scratch, 'toolexec');
  // Go's cache is keyed by the version of a tool. With another version, the user's own builds never get these paths.
  const script = `tool=$1
shift
if [ "$1" = -V=full ]; then
  case $tool in */compile | */asm | */link) echo "$("$tool" "$1") remapped-${shortHash(rules + recordedRoot)}" && exit ;; esac
fi
case $tool in */link) [ -z "$GOROOT" ] || GOROOT=${shellWord(recordedRoot)} ;; esac
previous=
for word; do
  shift
  if [ "$previous" = -trimpath ]; then set -- "$@" "$word"${shellWord(rules)}; else set -- "$@" "$word"; fi
  previous=$word
done
exec "$tool" "$@"
`;
  writeFileSync(wrapper, script);
  return ['-toolexec', `sh '${wrapper}'`];
}
