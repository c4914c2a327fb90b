/** Records which blocks run, by a breakpoint on each that is removed at its first hit. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COVERAGE_FILE, type CoverageOptions, type RunCoverage } from '../../client/coverage/run-coverage.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import { MILLISECOND, type Clock } from '../../world/clock.ts';
import { type Thread, isExamined } from '../../world/thread.ts';
import { CoveredBinary, MIN_REMOVAL_BATCH } from './covered-binary.ts';
import { coversFile, coversProgram } from './scope.ts';

interface AddressSpaceState {
  readonly isIncluded: boolean;
  /** The path by which the program was started. */
  readonly path: string;
  version: number;
  /** The run's number of hits when the breakpoints were last updated, plus the process's own hits since. */
  hits: number;
}

/** Plans run these in `prepare` and in rules. */
const DATABASE_SHELL = /\/(?:psql|mysql|mariadb|(?:redis|valkey)-cli)$/;

export class Coverage implements Probe {
  readonly #clock: Clock;
  readonly #options: CoverageOptions;
  readonly #tracesNodes: boolean;
  /** In ns. */
  readonly #startTime: number;
  /** By binary id. */
  readonly #binaries = new Map<string, CoveredBinary>();
  readonly #stateByAddressSpace = new WeakMap<AddressSpace, AddressSpaceState>();
  /** How many of its binary's hits have been removed from each file. */
  readonly #removedCounts = new WeakMap<LoadedFile, number>();
  #hits = 0;

  constructor(clock: Clock, options: CoverageOptions, isForNodes: boolean) {
    this.#clock = clock;
    this.#options = options;
    this.#tracesNodes = isForNodes;
    this.#startTime = (options.from ?? 0) * MILLISECOND;
  }

  prepare({ process, memory }: Thread, space: AddressSpace, owner: number): void {
    let state = this.#stateByAddressSpace.get(space);
    if (state === undefined) {
      const isTool = this.#tracesNodes && DATABASE_SHELL.test(space.executable);
      const isIncluded = isExamined(process.group) && !isTool && coversProgram(space.executable);
      const path = (isIncluded && invokedPathOf(process.pid)) || space.executable;
      this.#stateByAddressSpace.set(space, (state = { isIncluded, path, version: -1, hits: 0 }));
    }
    if ((!state.isIncluded && space.javaLibraries.length === 0) || this.#clock.now < this.#startTime) return;
    if (state.version === space.version && this.#hits - state.hits < MIN_REMOVAL_BATCH) return;
    state.version = space.version;
    state.hits = this.#hits;
    for (const file of state.isIncluded ? space.scan(coversFile) : space.javaLibraries) {
      const path = file.path === space.executable ? state.path : file.path;
      const binary = this.#binaries.getOrInsertComputed(
        file.binary.id,
        () => new CoveredBinary(file, path, this.#options),
      );
      if (file.wasAddedBy(owner))
        file.removeAll(memory, owner, binary.hits.slice(this.#removedCounts.get(file)));
      else file.add(memory, owner, binary.pendingSites());
      this.#removedCounts.set(file, binary.hits.length);
    }
  }

  onHit({ process }: Thread, { space, file, site }: BreakpointHit): boolean {
    const node = this.#tracesNodes ? process.group.name : undefined;
    if (this.#binaries.get(file.binary.id)!.record(site, this.#clock.now / MILLISECOND, node)) {
      this.#hits++;
      const state = this.#stateByAddressSpace.get(space);
      if (state !== undefined) state.hits++;
    }
    return false;
  }

  /** Call once, after all programs have ended. Writes `COVERAGE_FILE` to `folder`. */
  close(folder: string): void {
    const coverage: RunCoverage = [...this.#binaries.values()].map((binary) => binary.result());
    writeFileSync(join(folder, COVERAGE_FILE), `${JSON.stringify(coverage)}\n`);
  }
}

/** The executable's own name can mislead: Debian's `redis-server` is a link to `redis-check-rdb`. */
function invokedPathOf(pid: number): string | undefined {
  try {
    return /^\/[^\0]*/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.[0];
  } catch {
    return undefined;
  }
}
