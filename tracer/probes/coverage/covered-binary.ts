/** The blocks of one executable or library that a run waits for, and those that have run. */
import type { Binary } from '../../binaries/binary.ts';
import { findRangeIndex } from '../../binaries/elf.ts';
import { SITE_FLAGS } from '../../binaries/sites.ts';
import { readNamedFunctions, type NamedFunction } from '../../client/coverage/named-functions.ts';
import { readPackedMap } from '../../client/coverage/read-code-map.ts';
import type { BinaryCoverage, CoverageOptions, EnteredFunction } from '../../client/coverage/run-coverage.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import { LoadedLibrary } from '../../java/loaded-library.ts';

/**
 * Removing a breakpoint costs much less than hitting it, so a process loses those that other processes have hit. That
 * requires a scan of its mappings, which is worth it for this many.
 */
export const MIN_REMOVAL_BATCH = 32;

/** Kept for as long as the tracer keeps the binary. */
const functionsByBinary = new WeakMap<Binary, readonly NamedFunction[]>();
const sitesByBinary = new WeakMap<Binary, { readonly flag: number; readonly sites: Uint32Array }>();

export class CoveredBinary {
  /** The sites that have run, in order. */
  readonly hits: number[] = [];
  readonly #binary: Binary;
  readonly #path: string;
  readonly #map: string | undefined;
  /** 1 for each site that is to be recorded and has not run. */
  readonly #isSitePending: Uint8Array;
  /** The sites that were pending at the last call of `pendingSites`. */
  #pendingSites: Uint32Array;
  readonly #hitTimes: number[] = [];
  readonly #enteredFunctions: EnteredFunction[] = [];

  constructor(file: LoadedFile, path: string, { level, skipped, hasMaps }: CoverageOptions) {
    const { binary, source } = file;
    this.#binary = binary;
    this.#path = path;
    const java = file instanceof LoadedLibrary ? file : undefined;
    if (java !== undefined) functionsByBinary.set(binary, java.namedFunctions());
    else if (!functionsByBinary.has(binary)) functionsByBinary.set(binary, readNamedFunctions(source));
    if (hasMaps === true && skipped?.[binary.id] === undefined)
      this.#map = java?.packedMap() ?? readPackedMap(source, binary);
    const { addresses, flags } = binary.sites;
    const requiredFlags = level === 'blocks' ? SITE_FLAGS.block : SITE_FLAGS.firstBlock;
    const skippedSites = skipped?.[binary.id] ?? [];
    this.#isSitePending = new Uint8Array(flags.length);
    this.#pendingSites = sitesWith(binary, requiredFlags).slice();
    for (let index = 0, next = 0; index < this.#pendingSites.length; index++) {
      const site = this.#pendingSites[index]!;
      while (next < skippedSites.length && skippedSites[next]! < addresses[site]!) next++;
      if (next === skippedSites.length || skippedSites[next] !== addresses[site])
        this.#isSitePending[site] = 1;
    }
  }

  /** Returns the sites that need a breakpoint, in ascending order. The next call overwrites them. */
  pendingSites(): Uint32Array {
    const isWaiting = this.#isSitePending;
    const sites = this.#pendingSites;
    let count = 0;
    for (let index = 0; index < sites.length; index++)
      if (isWaiting[sites[index]!] === 1) sites[count++] = sites[index]!;
    return (this.#pendingSites = sites.subarray(0, count));
  }

  /** Returns false if the site has run before. */
  record(site: number, time: number, node: string | undefined): boolean {
    if (this.#isSitePending[site] === 0) return false;
    this.#isSitePending[site] = 0;
    this.hits.push(site);
    this.#hitTimes.push(time);
    const { addresses, flags } = this.#binary.sites;
    if ((flags[site]! & SITE_FLAGS.firstBlock) !== 0) {
      const functions = functionsByBinary.get(this.#binary)!;
      const address = addresses[site]!;
      const { name, origin } = functions[findRangeIndex(functions, address)] ?? {};
      this.#enteredFunctions.push({ name, address, time, node, isOwn: origin === 'own' });
    }
    return true;
  }

  result(): BinaryCoverage {
    const { id, sites } = this.#binary;
    const blocks = this.hits.map((site) => sites.addresses[site]!);
    return {
      id,
      path: this.#path,
      blocks,
      times: this.#hitTimes,
      functions: this.#enteredFunctions,
      map: this.#map,
    };
  }
}

function sitesWith(binary: Binary, flag: number): Uint32Array {
  if (sitesByBinary.get(binary)?.flag !== flag) {
    const sites: number[] = [];
    binary.sites.flags.forEach((flags, site) => (flags & flag) !== 0 && sites.push(site));
    sitesByBinary.set(binary, { flag, sites: new Uint32Array(sites) });
  }
  return sitesByBinary.get(binary)!.sites;
}
