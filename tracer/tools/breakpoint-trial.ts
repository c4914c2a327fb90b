/** Tests for `doctor` that breakpoints and single steps work here, which depends on the processor and on any hypervisor. */
import { SITE_FLAGS } from '../binaries/sites.ts';
import type { BreakpointTrialResult } from '../client/settings/tools.ts';
import type { AddressSpace } from '../probes/breakpoints/address-space.ts';
import type { Probe } from '../probes/breakpoints/probe.ts';
import type { Thread } from '../world/thread.ts';

const MAX_HITS = 200;

export class BreakpointTrial implements Probe {
  #sites: number | undefined;
  #hits = 0;

  /** `steps` is the number of breakpoints that threads have passed with a single step. */
  result(steps: number): BreakpointTrialResult {
    return { sites: this.#sites ?? 0, hits: this.#hits, steps };
  }

  /** Sets a breakpoint in each function of the first program and of its loader. */
  prepare({ memory }: Thread, space: AddressSpace, owner: number): void {
    if (this.#sites !== undefined) return;
    this.#sites = 0;
    for (const file of space.scan(() => true)) {
      const { flags } = file.binary.sites;
      const entries = Uint32Array.from(flags.keys()).filter(
        (site) => (flags[site]! & SITE_FLAGS.entry) !== 0,
      );
      file.add(memory, owner, entries);
      this.#sites += entries.length;
    }
  }

  /** The breakpoint stays, so that the thread must step over it. */
  onHit(): boolean {
    if (this.#hits === MAX_HITS) return false;
    this.#hits++;
    return true;
  }
}
