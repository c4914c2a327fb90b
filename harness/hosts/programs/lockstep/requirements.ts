/** Decides whether a Linux machine has what the tracer needs: from its description, and from two trial runs. */
import type { arch, TracerSummary } from '../../../../tracer/index.ts';

export interface SupportProblem {
  readonly reason: string;
  readonly hint: string;
}

export interface Machine {
  /** As in `process.arch` and `uname -r`. */
  readonly processor: string;
  readonly release: string;
  pageBytes(): number;
  /** `feature` is a name in `/proc/cpuinfo`. */
  hasFeature(feature: string): boolean;
}

/** Larger pages have never been tried. */
const MAX_PAGE_BYTES = 16_384;
const WHAT_WORKS = 'checking histories, simulation and plans in real time work here';

export function unmetRequirement(
  machine: Machine,
  { id, name, requirements }: typeof arch,
): SupportProblem | undefined {
  if (machine.processor !== id)
    return { reason: `the tracer needs x86-64 or arm64, and this is ${machine.processor}`, hint: WHAT_WORKS };
  const [major = 0, minor = 0] = machine.release.split('.').map((part) => parseInt(part));
  const { linux, refusesOlderLinux, features } = requirements;
  if (refusesOlderLinux && (major - linux[0] || minor - linux[1]) < 0)
    return {
      reason: `the tracer needs Linux ${linux.join('.')} or later on ${name}, and this is ${machine.release}`,
      hint: 'update the kernel; in a container on macOS or Windows, update the virtual machine of Docker Desktop, OrbStack or Colima',
    };
  const missing = Object.keys(features).find((feature) => !machine.hasFeature(feature));
  if (missing !== undefined)
    return { reason: `the tracer needs ${features[missing]}, which this processor lacks`, hint: WHAT_WORKS };
  if (machine.pageBytes() > MAX_PAGE_BYTES)
    return {
      reason: `the tracer needs memory pages of 4 or 16 KiB, and this kernel has ${machine.pageBytes() / 1024} KiB`,
      hint: 'boot a kernel with smaller pages',
    };
  return undefined;
}

type TrialRun = Pick<TracerSummary, 'hash' | 'breakpointTrial'>;

/** `probed` repeats the run `plain` with breakpoints. Returns what does not work. */
export function failedTrial(plain: TrialRun, probed: TrialRun): string | undefined {
  const { sites = 0, hits = 0, steps = 0 } = probed.breakpointTrial ?? {};
  if (sites === 0) return 'no breakpoint could be set in sh';
  if (hits === 0) return 'breakpoints do not stop a program';
  if (steps < hits) return `${hits - steps} of ${hits} single steps failed`;
  return plain.hash === probed.hash ? undefined : 'a replay differed from its recording';
}
