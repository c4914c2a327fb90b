/** The classes of a jar or a folder, as one `Binary`. Its code is one return instruction for each site. */
import { crc32 } from 'node:zlib';
import { javaMachine } from '../../arch/index.ts';
import { Binary } from '../../binaries/binary.ts';
import { findRangeIndex, type Range } from '../../binaries/elf.ts';
import type { Location } from '../../binaries/locate.ts';
import { cachedBytes, siteCacheFolder } from '../../binaries/site-cache.ts';
import { SITE_FLAGS } from '../../binaries/sites.ts';
import type { CodeMap } from '../../client/coverage/code-map.ts';
import { isSupportClass } from '../scope.ts';
import { ACCESS, ClassFile, unlessMalformed } from './class-file.ts';
import { findMethodSites, memberKey, type SiteUse } from './method-sites.ts';
import type { SourceLine } from './source-map.ts';

export const SITE_BYTES = javaMachine.returnInstruction.length;

interface Method extends Range {
  /** Such as `org.example.Log$Segment.append`. Overloads share a name. */
  readonly name: string;
  /** The source file's path with its package, such as `bank/Bank.kt`. */
  readonly file: string | undefined;
  readonly blockLines: readonly (readonly number[])[];
  /** What the class's `SourceMap` says about these lines. */
  readonly mappedLines: Readonly<Record<number, readonly SourceLine[] | undefined>> | undefined;
}

interface LibraryIndex {
  /** By `classKey`. */
  readonly firstSites: Record<string, number>;
  readonly methods: Method[];
  /** For each site. */
  readonly flags: number[];
  readonly lines: number[];
  /** An index into `uses`, or -1. */
  readonly useIndices: number[];
  readonly uses: Omit<SiteUse, 'member'>[];
}

/** A name would not do: a jar can have a class in several versions, and a class loader can change it. */
export const classKey = (bytes: Buffer): string =>
  `${crc32(bytes)} ${bytes.length} ${crc32(bytes.subarray(bytes.length >> 1))}`;

export class JavaLibrary extends Binary {
  override readonly methods: readonly Method[];
  readonly #index: LibraryIndex;

  /** Iterates over `classes` only if the cache lacks `id`. */
  static cached(id: string, classes: Iterable<Buffer>): JavaLibrary {
    const json = cachedBytes(siteCacheFolder(), `${id}.java`, () =>
      Buffer.from(JSON.stringify(indexClasses(classes))),
    );
    return new JavaLibrary(id, JSON.parse(json.toString()) as LibraryIndex);
  }

  static ofClass(id: string, bytes: Buffer): JavaLibrary {
    return new JavaLibrary(id, indexClasses([bytes]));
  }

  private constructor(id: string, index: LibraryIndex) {
    const flags = Uint8Array.from(index.flags);
    const addresses = new Uint32Array(flags.length).map((_, site) => site * SITE_BYTES);
    super({
      id,
      sites: {
        addresses,
        flags,
        bytes: Buffer.alloc(flags.length * SITE_BYTES, javaMachine.returnInstruction),
      },
    });
    this.methods = index.methods;
    this.#index = index;
  }

  /** Returns undefined if the library lacks the class. */
  firstSiteOf(key: string): number | undefined {
    return this.#index.firstSites[key];
  }

  locate(address: number): Location {
    const method = this.methods[findRangeIndex(this.methods, address)]!;
    return { function: method.name, ...sourceLines(method, this.#index.lines[address / SITE_BYTES]!)[0] };
  }

  useAt(site: number): SiteUse | undefined {
    return this.#index.uses[this.#index.useIndices[site]!];
  }

  codeMap(isOwn: (method: string) => boolean): CodeMap {
    const { addresses, flags } = this.sites;
    const files = new Map<string, number>();
    const indexOf = (path: string): number => files.get(path) ?? files.set(path, files.size).size - 1;
    // A block's first pair must be in the method itself.
    const pairsOf = (method: Method, number: number): number[] =>
      sourceLines(method, number)
        .toReversed()
        .flatMap(({ file, line }) => [indexOf(file), line]);
    const functions = this.methods.map((method) => {
      const { name, file, start, end, blockLines } = method;
      return {
        name,
        package: name.split('.').slice(0, -2).join('.') || file,
        isOwn: isOwn(name),
        blocks: [...addresses.subarray(start / SITE_BYTES, end / SITE_BYTES)].filter(
          (address) => (flags[address / SITE_BYTES]! & SITE_FLAGS.block) !== 0,
        ),
        lines:
          file === undefined
            ? undefined
            : blockLines.map((lines) => lines.flatMap((line) => pairsOf(method, line))),
      };
    });
    return { functions, files: [...files.keys()], hasInlinedCode: false };
  }
}

function sourceLines({ file, mappedLines }: Method, line: number): readonly SourceLine[] {
  return mappedLines?.[line] ?? (file === undefined || line === 0 ? [] : [{ file, line }]);
}

function indexClasses(classes: Iterable<Buffer>): LibraryIndex {
  const index: LibraryIndex = { firstSites: {}, methods: [], flags: [], lines: [], useIndices: [], uses: [] };
  const { firstSites, methods, flags, lines, useIndices, uses } = index;
  const knownUses = new Map<string, number>();
  const indexOfUse = ({ kind, name }: SiteUse): number => {
    const key = kind + name;
    return knownUses.getOrInsertComputed(key, () => uses.push({ kind, name }) - 1);
  };
  const usedMembers: (string | undefined)[] = [];
  const synchronizing = new Set<string | undefined>();
  for (const bytes of classes) {
    const key = classKey(bytes);
    const type = key in firstSites ? undefined : unlessMalformed(() => new ClassFile(bytes));
    const probed = type && unlessMalformed(() => findMethodSites(type));
    if (type === undefined || probed === undefined) continue;
    firstSites[key] = flags.length;
    for (const field of type.fields)
      if ((field.access & ACCESS.volatile) !== 0) synchronizing.add(memberKey(field));
    const file = type.sourceFile && type.name.slice(0, type.name.lastIndexOf('/') + 1) + type.sourceFile;
    const support = isSupportClass(type.name) ? SITE_FLAGS.support : 0;
    const map = type.readSourceMap();
    for (const { method, sites } of probed) {
      if ((method.access & ACCESS.synchronized) !== 0) synchronizing.add(memberKey(method));
      const name = `${type.name.replaceAll('/', '.')}.${method.name}`;
      const blockLines = sites.map((site) => site.blockLines).filter((block) => block !== undefined);
      methods.push({
        name,
        file,
        start: flags.length * SITE_BYTES,
        end: (flags.length + sites.length) * SITE_BYTES,
        blockLines,
        mappedLines: map && Object.fromEntries(blockLines.flat().map((line) => [line, map.linesOf(line)])),
      });
      for (const site of sites) {
        flags.push(site.flags | support);
        lines.push(site.line);
        usedMembers.push(site.use?.member);
        useIndices.push(site.use === undefined ? -1 : indexOfUse(site.use));
      }
    }
  }
  usedMembers.forEach((member, site) => {
    if (synchronizing.has(member)) flags[site]! |= SITE_FLAGS.sync;
  });
  return index;
}
