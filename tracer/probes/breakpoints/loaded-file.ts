/** An executable or a library in the memory of one process, and the breakpoints in it. */
import { arch } from '../../arch/index.ts';
import type { Binary } from '../../binaries/binary.ts';
import type { Memory } from '../../kernel/memory.ts';

const BREAKPOINT = arch.breakpoint.instruction;
const SIZE = BREAKPOINT.length;
/** Sites that are closer than this are patched with one read and one write. */
const MAX_SITE_GAP_BYTES = 4096;

export class LoadedFile {
  readonly binary: Binary;
  /** The path as the process sees it. */
  readonly path: string;
  /** A path at which the tracer can open the file while the process lives. */
  readonly source: string;
  /** The address in the process minus the address in the file. */
  readonly base: number;
  /** Lets a probe note which version of a set of sites it has armed here. */
  readonly versions: Map<object, number>;
  /** For each site, one bit for each probe that wants a breakpoint there. */
  readonly #ownersBySite: Uint8Array;
  /** The sites of each owner's last `set`. */
  readonly #sitesByOwner: Map<number, readonly number[]>;
  /** One bit for each owner that has called `add`. */
  #ownerBits: number;

  /** A forked child inherits the breakpoints of its `parent`. */
  constructor(file: Pick<LoadedFile, 'binary' | 'path' | 'source' | 'base'>, parent?: LoadedFile) {
    ({ binary: this.binary, path: this.path, source: this.source, base: this.base } = file);
    this.#ownersBySite = parent
      ? parent.#ownersBySite.slice()
      : new Uint8Array(file.binary.sites.flags.length);
    this.#sitesByOwner = new Map(parent && parent.#sitesByOwner);
    this.versions = new Map(parent?.versions);
    this.#ownerBits = parent ? parent.#ownerBits : 0;
  }

  /** Returns the same file in a forked child. */
  copy(source: string): LoadedFile {
    return new LoadedFile({ ...this, source }, this);
  }

  ownersOf(site: number): number {
    return this.#ownersBySite[site]!;
  }

  addressOf(site: number): number {
    return this.base + this.binary.sites.addresses[site]!;
  }

  /** Makes `sites` the only breakpoints of `owner` in this file. The file must still be mapped. */
  set(memory: Memory, owner: number, sites: ReadonlySet<number> | ReadonlyMap<number, unknown>): void {
    const earlier = this.#sitesByOwner.get(owner) ?? [];
    const changed = earlier.filter((site) => !sites.has(site) && this.#removeOwner(site, owner));
    for (const site of sites.keys()) {
      if (this.#ownersBySite[site] === 0) changed.push(site);
      this.#ownersBySite[site]! |= owner;
    }
    this.#sitesByOwner.set(owner, [...sites.keys()]);
    this.#patch(memory, new Uint32Array(changed));
  }

  /** Instead of `set`, for very many breakpoints. */
  add(memory: Memory, owner: number, sites: Uint32Array): void {
    this.#ownerBits |= owner;
    for (let index = 0; index < sites.length; index++) this.#ownersBySite[sites[index]!]! |= owner;
    this.#patch(memory, sites);
  }

  wasAddedBy(owner: number): boolean {
    return (this.#ownerBits & owner) !== 0;
  }

  /** Undoes `add` for some sites. The file must still be mapped. */
  removeAll(memory: Memory, owner: number, sites: readonly number[]): void {
    this.#patch(memory, new Uint32Array(sites.filter((site) => this.#removeOwner(site, owner))));
  }

  /** Removes a breakpoint that a thread has just hit, unless another probe wants it. */
  remove(memory: Memory, owner: number, site: number): void {
    if (this.#removeOwner(site, owner)) this.restore(memory, site);
  }

  originalBytes(site: number): Uint8Array {
    return this.binary.sites.bytes.subarray(site * SIZE, (site + 1) * SIZE);
  }

  /** Writes the instruction's own bytes, which lets a thread pass the site. */
  restore(memory: Memory, site: number): void {
    memory.write(this.addressOf(site), this.originalBytes(site));
  }

  /** Undoes `restore`. */
  rearm(memory: Memory, site: number): void {
    memory.write(this.addressOf(site), BREAKPOINT);
  }

  /** Returns whether `owner` was the site's last owner. */
  #removeOwner(site: number, owner: number): boolean {
    const owners = this.#ownersBySite[site]!;
    this.#ownersBySite[site] = owners & ~owner;
    return owners === owner;
  }

  #patch(memory: Memory, sites: Uint32Array): void {
    const { addresses } = this.binary.sites;
    const { shared } = memory.code;
    if (sites.length === 0) return;
    if (shared?.contains(this.addressOf(0), this.addressOf(addresses.length - 1) + SIZE) === true)
      return this.#patchBytes(shared.bytes, shared.start - this.base, sites);
    sites.sort();
    for (let first = 0, end = 1; first < sites.length; first = end++) {
      while (end < sites.length && addresses[sites[end]!]! - addresses[sites[end - 1]!]! < MAX_SITE_GAP_BYTES)
        end++;
      const start = addresses[sites[first]!]!;
      memory.edit(this.base + start, addresses[sites[end - 1]!]! - start + SIZE, (code) =>
        this.#patchBytes(code, start, sites.subarray(first, end)),
      );
    }
  }

  /** `code` begins at the address `start` of the file. Leaves alone an instruction that the program has changed itself. */
  #patchBytes(code: Uint8Array, start: number, sites: Uint32Array): void {
    const { addresses, bytes } = this.binary.sites;
    for (let index = 0; index < sites.length; index++) {
      const site = sites[index]!;
      const at = addresses[site]! - start;
      if (isSameCode(code, at, BREAKPOINT, 0) || isSameCode(code, at, bytes, site * SIZE))
        for (let byte = 0; byte < SIZE; byte++)
          code[at + byte] = this.#ownersBySite[site] === 0 ? bytes[site * SIZE + byte]! : BREAKPOINT[byte]!;
      else this.#ownersBySite[site] = 0;
    }
  }
}

function isSameCode(one: Uint8Array, at: number, other: Uint8Array, otherAt: number): boolean {
  for (let byte = 0; byte < SIZE; byte++) if (one[at + byte] !== other[otherAt + byte]) return false;
  return true;
}
