/** An executable or a shared library, with everything that setting breakpoints in it requires. */
import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { ElfFile, type FunctionRange, type Segment } from './elf.ts';
import { listFunctions } from './functions.ts';
import { GoTable } from './go-table.ts';
import { cachedDigest, cachedSites, siteCacheFolder } from './site-cache.ts';
import { findSites, SITE_FLAGS, type Sites } from './sites.ts';
import { readDetail } from '../client/details.ts';

const NO_SITES: Sites = { addresses: new Uint32Array(), flags: new Uint8Array(), bytes: new Uint8Array() };
/** How many binaries `BinaryCache` keeps in memory. */
const MAX_CACHED_BINARIES = 256;

export class Binary {
  /** A hash of the code and of the names in it. Copies of a file have the same id. */
  readonly id: string;
  readonly isGo: boolean;
  readonly segments: readonly Segment[];
  readonly sites: Sites;
  /** Set for Java's classes, whose functions are in no ELF file. */
  readonly methods: readonly FunctionRange[] | undefined;
  #layout: string | undefined;

  constructor(file: ElfFile | Pick<Binary, 'id' | 'sites'>, cacheFolder = siteCacheFolder()) {
    if ('sites' in file) {
      this.id = file.id;
      this.sites = file.sites;
      this.isGo = false;
      this.segments = [];
      return;
    }
    this.id = computeBinaryId(file, cacheFolder);
    this.isGo = file.sections.some(({ name }) => name === '.go.buildinfo' || name.endsWith('.gopclntab'));
    this.segments = file.segments;
    this.sites =
      readDetail('the code of a binary', () =>
        cachedSites(cacheFolder, this.id, () => findSites(file), file.fd),
      ) ?? NO_SITES;
  }

  /**
   * A hash of the distances between the sites, and the address of the first. Builds of the same sources in two folders
   * differ in their `id` and perhaps in that address, but not in the hash.
   */
  get layout(): string {
    const { addresses, flags } = this.sites;
    const first = addresses[0] ?? 0;
    return (this.#layout ??= `${createHash('sha1')
      .update(addresses.map((address) => address - first))
      .update(flags)
      .digest('hex')
      .slice(0, 16)}@${first}`);
  }

  /** Returns what to add to an address in the given binary to get the same instruction in this one, if their code is alike. */
  shiftFrom({
    binary,
    layout,
  }: {
    readonly binary: string;
    readonly layout?: string | undefined;
  }): number | undefined {
    if (binary === this.id) return 0;
    // The sites of Java's classes are numbered, so their distances identify nothing.
    if (layout === undefined || this.segments.length === 0 || this.sites.addresses.length === 0)
      return undefined;
    const [hash, first] = layout.split('@');
    return this.layout.startsWith(`${hash}@`) ? this.sites.addresses[0]! - Number(first) : undefined;
  }

  /** Returns the index of the first site at or after `address`. */
  firstSiteFrom(address: number): number {
    const { addresses } = this.sites;
    let low = 0;
    let high = addresses.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (addresses[middle]! < address) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the index of the site at `address`, or undefined if there is none. */
  siteAt(address: number): number | undefined {
    const site = this.firstSiteFrom(address);
    return this.sites.addresses[site] === address ? site : undefined;
  }

  /** Returns the index of the site that each call of `func` passes once. Some functions have none. */
  findFunctionEntrySite({ start, end }: FunctionRange): number | undefined {
    const { addresses, flags } = this.sites;
    for (let site = this.firstSiteFrom(start); (addresses[site] ?? end) < end; site++)
      if ((flags[site]! & SITE_FLAGS.entry) !== 0) return site;
    return undefined;
  }
}

/** Loads binaries, and keeps them in memory until their file changes. */
export class BinaryCache {
  readonly #cacheFolder: string;
  readonly #loadedByPath = new Map<string, Binary | undefined>();

  constructor(cacheFolder = siteCacheFolder()) {
    this.#cacheFolder = cacheFolder;
  }

  /** Returns undefined if `path` is not a readable binary for this architecture. */
  load(path: string): Binary | undefined {
    const version = fileStatFingerprint(path);
    if (version === undefined) return undefined;
    if (!this.#loadedByPath.has(version)) {
      if (this.#loadedByPath.size === MAX_CACHED_BINARIES) this.#loadedByPath.clear();
      this.#loadedByPath.set(
        version,
        ElfFile.read(path, (file) => new Binary(file, this.#cacheFolder)),
      );
    }
    return this.#loadedByPath.get(version);
  }
}

/** Returns the functions of the binary at `path`, by address. */
export function readFunctions(path: string): readonly FunctionRange[] {
  return ElfFile.read(path, (file) => listFunctions(file, GoTable.fromElf(file))) ?? [];
}

export function computeBinaryId(file: ElfFile, cacheFolder = siteCacheFolder()): string {
  return cachedDigest(cacheFolder, file.fd, 'id', () => hashOfCode(file));
}

function hashOfCode(file: ElfFile): string {
  const hash = createHash('sha1').update(JSON.stringify([file.segments, file.sections]));
  for (const segment of file.segments) if (segment.isExecutable) hash.update(file.bytesOf(segment));
  for (const section of file.sections)
    if (/^\.(?:eh_frame|strtab|dynstr)$|\.gopclntab$/.test(section.name)) hash.update(file.bytesOf(section));
  return hash.digest('hex').slice(0, 16);
}

/** Changes whenever the file does. Undefined if it does not exist. */
export function fileStatFingerprint(path: string): string | undefined {
  try {
    const { dev, ino, size, mtimeNs, ctimeNs } = statSync(path, { bigint: true });
    return [dev, ino, size, mtimeNs, ctimeNs].join();
  } catch {
    return undefined;
  }
}
