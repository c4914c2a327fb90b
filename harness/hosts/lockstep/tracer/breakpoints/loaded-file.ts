/** An executable or a library in the memory of one process, and the breakpoints in it. */
import type { Binary } from '../../binaries/binary.ts';
import type { Memory } from '../kernel/memory.ts';

const INT3 = 0xcc;
/** Sites that are closer than this are patched with one read and one write. */
const MAX_GAP = 4096;

export class LoadedFile {
  readonly binary: Binary;
  /** The path as the process sees it. */
  readonly path: string;
  /** A path at which the tracer can open the file while the process lives. */
  readonly source: string;
  /** The address in the process minus the address in the file. */
  readonly base: number;
  /** For each site with a breakpoint, one bit for each probe that wants it. */
  readonly #owners: Map<number, number>;

  constructor(
    file: Pick<LoadedFile, 'binary' | 'path' | 'source' | 'base'>,
    owners = new Map<number, number>(),
  ) {
    ({ binary: this.binary, path: this.path, source: this.source, base: this.base } = file);
    this.#owners = owners;
  }

  /** Returns the same file in a forked child, which inherits the breakpoints. */
  copy(source: string): LoadedFile {
    return new LoadedFile({ ...this, source }, new Map(this.#owners));
  }

  ownersOf(site: number): number {
    return this.#owners.get(site) ?? 0;
  }

  addressOf(site: number): number {
    return this.base + this.binary.sites.addresses[site]!;
  }

  /** Makes `sites` the only breakpoints of `owner` in this file. The file must still be mapped. */
  set(memory: Memory, owner: number, sites: ReadonlySet<number> | ReadonlyMap<number, unknown>): void {
    const changed: number[] = [];
    for (const [site, owners] of this.#owners)
      if ((owners & owner) !== 0 && !sites.has(site) && this.#disown(site, owner)) changed.push(site);
    for (const site of sites.keys()) {
      const owners = this.ownersOf(site);
      if (owners === 0) changed.push(site);
      this.#owners.set(site, owners | owner);
    }
    this.#patch(memory, Uint32Array.from(changed).sort());
  }

  /** Removes a breakpoint that a thread has just hit, unless another probe wants it. */
  remove(memory: Memory, owner: number, site: number): void {
    if (this.#disown(site, owner)) this.restore(memory, site);
  }

  /** Writes the instruction's own byte, which lets a thread pass the site. */
  restore(memory: Memory, site: number): void {
    memory.write(this.addressOf(site), this.binary.sites.bytes.subarray(site, site + 1));
  }

  /** Undoes `restore`. */
  rearm(memory: Memory, site: number): void {
    memory.write(this.addressOf(site), Uint8Array.of(INT3));
  }

  /** Returns whether the site has no owner left. */
  #disown(site: number, owner: number): boolean {
    const others = this.ownersOf(site) & ~owner;
    if (others === 0) this.#owners.delete(site);
    else this.#owners.set(site, others);
    return others === 0;
  }

  /** Leaves alone a byte that the program has changed itself. */
  #patch(memory: Memory, sites: Uint32Array): void {
    const { addresses, bytes } = this.binary.sites;
    for (let first = 0, end = 1; first < sites.length; first = end++) {
      while (end < sites.length && addresses[sites[end]!]! - addresses[sites[end - 1]!]! < MAX_GAP) end++;
      const start = addresses[sites[first]!]!;
      const code = memory.read(this.base + start, addresses[sites[end - 1]!]! - start + 1);
      for (const site of sites.subarray(first, end)) {
        const at = addresses[site]! - start;
        if (code[at] === INT3 || code[at] === bytes[site])
          code[at] = this.#owners.has(site) ? INT3 : bytes[site]!;
        else this.#owners.delete(site);
      }
      memory.write(this.base + start, code);
    }
  }
}
