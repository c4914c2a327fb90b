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
import { CoveredBinary } from './covered-binary.ts';
import { coversFile, coversProgram } from './scope.ts';

export class IntervalCoverage implements Probe {
  readonly #clock: Clock;
  readonly #options: CoverageOptions;
  readonly #interval: CoverageInterval;
  /** By binary id. `runs` has the earlier runs of each site. */
  readonly #binaries = new Map<string, { readonly covered: CoveredBinary; readonly runs: Uint32Array }>();
  #versions = new WeakMap<AddressSpace, number>();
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
      this.#versions = new WeakMap();
    }
    if (this.#versions.get(space) === space.version) return;
    this.#versions.set(space, space.version);
    if (!isExamined(process.group) || !coversProgram(space.executable)) return;
    for (const file of space.scan(coversFile)) {
      if (file.wasAddedBy(owner) && !this.#recordsCommon) continue;
      const { covered, runs } = this.#binaries.get(file.binary.id) ?? {
        covered: new CoveredBinary(file, file.path, this.#options),
        runs: new Uint32Array(file.binary.sites.flags.length),
      };
      this.#binaries.set(file.binary.id, { covered, runs });
      file.add(
        memory,
        owner,
        covered.pendingSites().filter((site) => this.#isWanted(file.binary.sites.flags[site]!, runs[site]!)),
      );
    }
  }

  onHit({ process }: Thread, { file, site }: BreakpointHit): boolean {
    const { covered, runs } = this.#binaries.get(file.binary.id)!;
    const { node, from, until } = this.#interval;
    const now = this.#clock.now / MILLISECOND;
    if (now < from) return ++runs[site]! <= MAX_EARLIER_RUNS;
    const { name } = process.group;
    if (
      now <= until &&
      name === (node ?? name) &&
      this.#isWanted(file.binary.sites.flags[site]!, runs[site]!)
    )
      covered.record(site, now, name);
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
