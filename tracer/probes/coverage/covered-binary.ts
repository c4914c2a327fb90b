/** The blocks of one executable or library that a run waits for, and those that have run. */
import type { Binary } from '../../binaries/binary.ts';
import { findRangeIndex } from '../../binaries/elf.ts';
import { SITE_FLAGS } from '../../binaries/sites.ts';
import { readNamedFunctions, type NamedFunction } from '../../client/coverage/named-functions.ts';
import { readPackedMap } from '../../client/coverage/read-code-map.ts';
import type { BinaryCoverage, CoverageOptions, EnteredFunction } from '../../client/coverage/run-coverage.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import { LoadedLibrary } from '../../java/loaded-library.ts';

/** Kept for as long as the tracer keeps the binary. */
const functionsByBinary = new WeakMap<Binary, readonly NamedFunction[]>();

export class CoveredBinary {
  /** The sites that have run, in order. */
  readonly hits: number[] = [];
  readonly #binary: Binary;
  readonly #path: string;
  readonly #map: string | undefined;
  /** 1 for each site that is to be recorded and has not run. */
  readonly #isSitePending: Uint8Array;
  readonly #hitTimes: number[] = [];
  readonly #enteredFunctions: EnteredFunction[] = [];

  constructor(file: LoadedFile, path: string, { level, skipped, hasMaps }: CoverageOptions) {
    const { binary, source } = file;
    [this.#binary, this.#path] = [binary, path];
    const java = file instanceof LoadedLibrary ? file : undefined;
    if (java !== undefined) functionsByBinary.set(binary, java.namedFunctions());
    else if (!functionsByBinary.has(binary)) functionsByBinary.set(binary, readNamedFunctions(source));
    if (hasMaps === true && skipped?.[binary.id] === undefined)
      this.#map = java?.packedMap() ?? readPackedMap(source, binary);
    const { addresses, flags } = binary.sites;
    const requiredFlags = level === 'blocks' ? SITE_FLAGS.block : SITE_FLAGS.firstBlock;
    const skippedSites = skipped?.[binary.id] ?? [];
    this.#isSitePending = new Uint8Array(flags.length);
    for (let site = 0, next = 0; site < flags.length; site++) {
      if ((flags[site]! & requiredFlags) === 0) continue;
      while (next < skippedSites.length && skippedSites[next]! < addresses[site]!) next++;
      if (next === skippedSites.length || skippedSites[next] !== addresses[site])
        this.#isSitePending[site] = 1;
    }
  }

  /** Returns the sites that need a breakpoint, in ascending order. */
  pendingSites(): Uint32Array {
    const isWaiting = this.#isSitePending;
    const sites = new Uint32Array(isWaiting.length);
    let count = 0;
    for (let site = 0; site < isWaiting.length; site++) if (isWaiting[site] === 1) sites[count++] = site;
    return sites.subarray(0, count);
  }

  /** Returns false if the site has run before. */
  record(site: number, time: number, node: string | undefined): boolean {
    if (this.#isSitePending[site] === 0) return false;
    this.#isSitePending[site] = 0;
    this.hits.push(site);
    this.#hitTimes.push(time);
    const { addresses, flags } = this.#binary.sites;
    if ((flags[site]! & SITE_FLAGS.firstBlock) !== 0) {
      const [functions, address] = [functionsByBinary.get(this.#binary)!, addresses[site]!];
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
