/** Reads the release of an interpreter from its files. A layout can seem to fit a release and yet miss a part of its state. */
import { closeSync } from 'node:fs';
import { fileStatFingerprint } from '../../binaries/binary.ts';
import { ElfFile } from '../../binaries/elf.ts';
import { isCode, mappingsOf, openInRoot } from '../../kernel/maps.ts';

interface Interpreter {
  /** Precedes the number of a release. */
  readonly prefix: string;
  /** The range of releases whose layouts are known. */
  readonly known: readonly [oldest: number, newest: number];
  /** Has the interpreter's code, if the executable does not. */
  readonly library: RegExp;
  readonly releaseIn: (file: ElfFile) => number | undefined;
}

const NODE_BANNER = 'node.js/v';

export const NODE: Interpreter = {
  prefix: 'Node.js ',
  known: [20, 26],
  library: /\/libnode\.so[^/]*$/,
  releaseIn(file) {
    const bytes = file.bytesOf(file.section('.rodata')!);
    const at = bytes.indexOf(NODE_BANNER) + NODE_BANNER.length;
    return at < NODE_BANNER.length ? undefined : parseInt(bytes.toString('latin1', at, at + 4));
  },
};

export const PYTHON: Interpreter = {
  prefix: 'Python 3.',
  known: [8, 15],
  library: /\/libpython3\.\d[^/]*$/,
  releaseIn(file) {
    const version = file.exports().find(({ name }) => name === 'Py_Version');
    // The releases up to 3.10 lack the symbol, and share one layout.
    return version === undefined ? 10 : file.bytesAt(version.start)[2];
  },
};

/** By the fingerprint of the file. */
const releases = new Map<string | undefined, number | undefined>();

/** Returns the release that a thread runs. Throws unless its layout is known. */
export function knownRelease({ prefix, known, library, releaseIn }: Interpreter, tid: number): number {
  const mapping = mappingsOf(tid).find((one) => isCode(one) && library.test(one.path));
  const fd = mapping === undefined ? -1 : openInRoot(tid, mapping.path);
  const path = fd < 0 ? `/proc/${tid}/exe` : `/proc/self/fd/${fd}`;
  const key = fileStatFingerprint(path);
  if (!releases.has(key)) releases.set(key, ElfFile.read(path, releaseIn));
  if (fd >= 0) closeSync(fd);
  const release = releases.get(key);
  if (release !== undefined && known[0] <= release && release <= known[1]) return release;
  throw new Error(
    `Faultline knows ${prefix}${known[0]} to ${prefix}${known[1]}, and this is ${release === undefined ? 'another build' : prefix + release}`,
  );
}
