/** Checks whether this machine can run the tracer. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FFI_PACKAGE, isFfiInstalled } from '../../../../platform/node/ffi.ts';
import type { Availability, Diagnosis, MachineNeeds } from '../../../../platform/os/availability.ts';
import { missingIsolationNote } from '../../../../platform/sandbox/isolation.ts';
import { PLUG_AND_PLAY_PROBLEM } from '../../../../platform/sandbox/support.ts';
import { arch, OUTPUT_FILE, runInLockstep } from '../../../../tracer/index.ts';

interface SupportProblem {
  readonly reason: string;
  readonly hint: string;
}

/** A test command that ends at once if virtual time works. */
const TRIAL_COMMAND = ['sh', '-c', 'sleep 3600'];
const TRIAL_TIMEOUT_MS = 60_000;

/**
 * A quick check that does not start the tracer, because it is called for every plan with a program. Without `needs`, the
 * tracer must run directly on this machine, not in a container.
 */
export async function lockstepAvailability(needs?: MachineNeeds): Promise<Availability> {
  const problem = missingRequirement();
  if (problem !== undefined) return { available: false, why: `${problem.reason} (${problem.hint})` };
  return needs === undefined
    ? { available: true }
    : (await import('../containers/place.ts')).sandboxRuntimeAvailability(needs, true);
}

export async function diagnose(): Promise<Diagnosis> {
  const problem = missingRequirement() ?? (await tryTracer());
  return problem === undefined
    ? {
        state: 'ok',
        found: ['programs can run deterministically, in virtual time', missingIsolationNote() ?? []]
          .flat()
          .join('; '),
      }
    : { state: 'poor', found: problem.reason, hint: problem.hint };
}

function missingRequirement(): SupportProblem | undefined {
  if (process.platform !== 'linux' || process.arch !== arch.id) {
    const reason = `the tracer needs Linux on ${arch.name}, and this is ${process.platform} on ${process.arch}`;
    const hint =
      process.platform === 'linux'
        ? `use a machine with ${arch.name}, not an emulator; checking histories, simulation and plans in real time work here`
        : `use Linux on ${arch.name}, not an emulator; checking histories, simulation, JavaScript systems and images work here`;
    return { reason, hint };
  }
  if (!isFfiInstalled())
    return {
      reason: `the optional package ${FFI_PACKAGE} is not installed`,
      hint: 'npm install --include=optional',
    };
  return PLUG_AND_PLAY_PROBLEM;
}

async function tryTracer(): Promise<SupportProblem | undefined> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-lockstep-'));
  try {
    const summary = await runInLockstep(TRIAL_COMMAND, {
      seed: 1,
      folder,
      signal: AbortSignal.timeout(TRIAL_TIMEOUT_MS),
    });
    const end = summary?.end;
    if (end?.kind === 'exited' && end.code === 0) return undefined;
    const lines = readFileSync(join(folder, OUTPUT_FILE), 'utf8').trim().split('\n');
    const reason =
      end?.kind === 'unsupported' ? end.reason : (lines.find((line) => /^\w*Error\b/.test(line)) ?? lines[0]);
    return {
      reason: `the tracer does not work here: ${reason || 'it did not finish'}`,
      hint: 'it needs Linux 5.9 or later, ptrace, and a /tmp from which programs may run',
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
