/**
 * Records the blocks that run in an interval, and that few runs on any node preceded. Until the interval, a
 * breakpoint stays for as long as its block is rare, so those that are left are exactly the ones to wait for.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SITE_FLAGS } from '../../binaries/sites.ts';
import { COVERAGE_FILE, type RunCoverage } from '../../client/coverage/run-coverage.ts';
import {
  MAX_EARLIER_RUNS,
  type CoverageInterval,
  type CoverageOptions,
} from '../../client/settings/coverage.ts';
import { MILLISECOND, type Clock } from '../../world/clock.ts';
import { type Thread, isExamined } from '../../world/thread.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import { CoveredBinary, MIN_REMOVAL_BATCH } from './covered-binary.ts';
import { coversFile, coversProgram } from './scope.ts';

interface WatchedBinary {
  readonly covered: CoveredBinary;
  /** The runs of each site before the interval. */
  readonly runs: Uint32Array;
  /** The sites that need no breakpoint in any process now. A new list makes each process set its breakpoints again. */
  spent: number[];
}

export class IntervalCoverage implements Probe {
  readonly #clock: Clock;
  readonly #options: CoverageOptions;
  readonly #interval: CoverageInterval;
  /** By binary id. */
  readonly #binaries = new Map<string, WatchedBinary>();
  /** The version of each address space and the number of spent sites when its breakpoints were last changed. */
  #prepared = new WeakMap<AddressSpace, { readonly version: number; readonly spentCount: number }>();
  #spentCount = 0;
  #recordsCommon = false;

  constructor(clock: Clock, options: CoverageOptions, interval: CoverageInterval) {
    this.#clock = clock;
    this.#options = options;
    this.#interval = interval;
  }

  prepare({ process, memory }: Thread, space: AddressSpace, owner: number): void {
    const { from, includesCommon = false } = this.#interval;
    if (includesCommon && !this.#recordsCommon && this.#clock.now / MILLISECOND >= from) {
      this.#recordsCommon = true;
      this.#prepared = new WeakMap();
      for (const binary of this.#binaries.values()) binary.spent = [];
    }
    const last = this.#prepared.get(space);
    if (last?.version === space.version && this.#spentCount - last.spentCount < MIN_REMOVAL_BATCH) return;
    this.#prepared.set(space, { version: space.version, spentCount: this.#spentCount });
    if (!isExamined(process.group) || !coversProgram(space.executable)) return;
    for (const file of space.scan(coversFile)) {
      const { flags } = file.binary.sites;
      const { covered, runs, spent } = this.#binaries.getOrInsertComputed(file.binary.id, () => ({
        covered: new CoveredBinary(file, file.path, this.#options),
        runs: new Uint32Array(flags.length),
        spent: [],
      }));
      const isWanted = (site: number): boolean => this.#isWanted(flags[site]!, runs[site]!);
      // A server that forks for each connection would pass the spent breakpoints on to every child.
      const removedCount = file.versions.get(spent);
      if (removedCount === undefined) file.add(memory, owner, covered.pendingSites().filter(isWanted));
      else file.removeAll(memory, owner, spent.slice(removedCount));
      file.versions.set(spent, spent.length);
    }
  }

  onHit({ process }: Thread, { file, site }: BreakpointHit): boolean {
    const { covered, runs, spent } = this.#binaries.get(file.binary.id)!;
    const { node, from, until } = this.#interval;
    const now = this.#clock.now / MILLISECOND;
    if (now < from && ++runs[site]! <= MAX_EARLIER_RUNS) return true;

    const { name } = process.group;
    const isSpent =
      now < from
        ? runs[site] === MAX_EARLIER_RUNS + 1
        : now <= until &&
          name === (node ?? name) &&
          this.#isWanted(file.binary.sites.flags[site]!, runs[site]!) &&
          covered.record(site, now, name);
    if (isSpent) {
      spent.push(site);
      this.#spentCount++;
    }
    return false;
  }

  #isWanted(flags: number, earlierRuns: number): boolean {
    return earlierRuns <= MAX_EARLIER_RUNS || (this.#recordsCommon && (flags & SITE_FLAGS.firstBlock) !== 0);
  }

  /** Call once, after all programs have ended. Writes `COVERAGE_FILE` to `folder`. */
  close(folder: string): void {
    const coverage: RunCoverage = [...this.#binaries.values()].map(({ covered, runs }) => ({
      ...covered.result(),
      earlierRuns: covered.hits.map((site) => runs[site]!),
    }));
    writeFileSync(join(folder, COVERAGE_FILE), `${JSON.stringify(coverage)}\n`);
  }
}
