/**
 * Records the blocks that one node runs in an interval, and that few runs on any node preceded. Until the interval, a
 * breakpoint stays for as long as its block is rare, so those that are left are exactly the ones to wait for.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLIENTS } from '../../../nemesis/host.ts';
import { COVERAGE_FILE, type RunCoverage } from '../../client/coverage/run-coverage.ts';
import type { CoverageInterval, CoverageOptions } from '../../client/settings/coverage.ts';
import { MILLISECOND, type Clock } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import { CoveredBinary } from './covered-binary.ts';
import { coversFile, coversProgram } from './scope.ts';

/** A block that has run more often is common. Each run until then costs a stop. */
const MAX_EARLIER_RUNS = 3;

export class IntervalCoverage implements Probe {
  readonly #clock: Clock;
  readonly #options: CoverageOptions;
  readonly #interval: CoverageInterval;
  /** By binary id. `runs` has the earlier runs of each site. */
  readonly #binaries = new Map<string, { readonly covered: CoveredBinary; readonly runs: Uint32Array }>();
  readonly #versions = new WeakMap<AddressSpace, number>();

  constructor(clock: Clock, options: CoverageOptions, interval: CoverageInterval) {
    [this.#clock, this.#options, this.#interval] = [clock, options, interval];
  }

  prepare({ process, memory }: Thread, space: AddressSpace, owner: number): void {
    if (this.#versions.get(space) === space.version) return;
    this.#versions.set(space, space.version);
    if (process.group.name === CLIENTS || !coversProgram(space.executable)) return;
    for (const file of space.scan(coversFile)) {
      if (file.wasAddedBy(owner)) continue;
      const { covered, runs } = this.#binaries.get(file.binary.id) ?? {
        covered: new CoveredBinary(file, file.path, this.#options),
        runs: new Uint32Array(file.binary.sites.flags.length),
      };
      this.#binaries.set(file.binary.id, { covered, runs });
      file.add(
        memory,
        owner,
        covered.pendingSites().filter((site) => runs[site]! <= MAX_EARLIER_RUNS),
      );
    }
  }

  onHit({ process }: Thread, { file, site }: BreakpointHit): boolean {
    const { covered, runs } = this.#binaries.get(file.binary.id)!;
    const [{ node, from, until }, now] = [this.#interval, this.#clock.now / MILLISECOND];
    if (now < from) return ++runs[site]! <= MAX_EARLIER_RUNS;
    if (now <= until && process.group.name === node && runs[site]! <= MAX_EARLIER_RUNS)
      covered.record(site, now, node);
    return false;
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
