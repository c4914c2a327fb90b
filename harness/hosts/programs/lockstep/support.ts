/** Checks whether this machine can run the tracer. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { release, tmpdir } from 'node:os';
import { join } from 'node:path';
import { FFI_PACKAGE, isFfiInstalled } from '../../../../platform/node/ffi.ts';
import type { Availability, Diagnosis, MachineNeeds } from '../../../../platform/os/availability.ts';
import { readPageSize } from '../../../../platform/os/page-size.ts';
import { containerAdvice } from '../../../../platform/sandbox/container-command.ts';
import { missingIsolationNote } from '../../../../platform/sandbox/isolation.ts';
import { PLUG_AND_PLAY_PROBLEM } from '../../../../platform/sandbox/support.ts';
import {
  arch,
  enableTracerReuse,
  OUTPUT_FILE,
  runInLockstep,
  type ToolOptions,
  type TracerSummary,
} from '../../../../tracer/index.ts';
import { failedTrial, unmetRequirement, type Machine, type SupportProblem } from './requirements.ts';

/** Ends at once if virtual time works, and prints the same twice if the clock and chance are under control. */
const TRIAL_COMMAND = ['sh', '-c', 'sleep 3600 && date +%N && cat /proc/sys/kernel/random/uuid'];
const TRIAL_TIMEOUT_MS = 60_000;

const THIS_MACHINE: Machine = {
  processor: process.arch,
  release: release(),
  pageBytes: readPageSize,
  hasFeature: (feature) => readFileSync('/proc/cpuinfo', 'latin1').split(/\s/).includes(feature),
};

/**
 * A quick check that does not start the tracer, because it is called for every plan with a program. Without `needs`, the
 * tracer must run directly on this machine, not in a container.
 */
export async function lockstepAvailability(needs?: MachineNeeds): Promise<Availability> {
  const problem = missingRequirement(needs);
  if (problem !== undefined) {
    const { reason, hint } = problem;
    // Outside Linux, the hint ends with a command to copy.
    return {
      available: false,
      why: process.platform === 'linux' ? `${reason} (${hint})` : `${reason}; ${hint}`,
    };
  }
  return needs === undefined
    ? { available: true }
    : (await import('../containers/place.ts')).sandboxRuntimeAvailability(needs, true);
}

export async function diagnose(): Promise<Diagnosis> {
  const problem = missingRequirement() ?? (await tryTracer());
  return problem === undefined
    ? {
        state: 'ok',
        found: [
          'programs can run deterministically, in virtual time',
          `a breakpoint, a single step and an exact replay work on Linux ${release()}`,
          arch.isExperimental ? `support for ${arch.name} is experimental` : [],
          missingIsolationNote() ?? [],
        ]
          .flat()
          .join('; '),
      }
    : { state: 'poor', found: problem.reason, hint: problem.hint };
}

function missingRequirement(needs?: MachineNeeds): SupportProblem | undefined {
  if (process.platform !== 'linux')
    return {
      reason: `the tracer needs Linux, and this is ${process.platform}`,
      hint: needs?.hasImages === true ? 'images run here in real time' : containerAdvice(),
    };
  const unmet = unmetRequirement(THIS_MACHINE, arch);
  if (unmet !== undefined) return unmet;
  if (!isFfiInstalled())
    return {
      reason: `the optional package ${FFI_PACKAGE} is not installed`,
      hint: 'npm install --include=optional',
    };
  return PLUG_AND_PLAY_PROBLEM;
}

async function tryTracer(): Promise<SupportProblem | undefined> {
  const closeTracers = enableTracerReuse();
  try {
    const plain = await runTrial({});
    if ('failure' in plain)
      return {
        reason: `the tracer does not work here: ${plain.failure}`,
        hint: `it needs Linux ${arch.requirements.linux.join('.')} or later, ptrace, and a /tmp from which programs may run`,
      };
    const probed = await runTrial({ triesBreakpoints: true });
    const failure = 'failure' in probed ? `with breakpoints, ${probed.failure}` : failedTrial(plain, probed);
    if (failure === undefined) return undefined;
    return {
      reason: `the tracer is not reliable here: ${failure}`,
      hint: 'please report it, with the output of "uname -a" and the kind of virtual machine',
    };
  } finally {
    await closeTracers();
  }
}

async function runTrial(tools: ToolOptions): Promise<TracerSummary | { readonly failure: string }> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'faultline-lockstep-'));
  const folder = temporary.path;
  const signal = AbortSignal.timeout(TRIAL_TIMEOUT_MS);
  const summary = await runInLockstep(TRIAL_COMMAND, { seed: 1, folder, tools, signal });
  if (summary?.end.kind === 'exited' && summary.end.code === 0) return summary;
  if (summary?.end.kind === 'unsupported') return { failure: summary.end.reason };
  const lines = readFileSync(join(folder, OUTPUT_FILE), 'utf8').trim().split('\n');
  return { failure: (lines.find((line) => /^\w*Error\b/.test(line)) ?? lines[0]) || 'it did not finish' };
}
