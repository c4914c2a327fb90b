/** Messages that explain why a fault does not count, and which setting to change. */
import type { Json } from '../../history/op.ts';
import type { Fault } from './faults.ts';

const NEVER_CAME = /^(the moment .* never came); (.*)$/;

/** Explains why a lane's fault was never active, and what to change. */
export function neverOnText({ idle, name, problem }: Fault): string {
  if (idle) return `there was nothing for it to take effect on${onNothing(name)}`;
  if (problem === undefined) return 'it did not begin';
  const missed = NEVER_CAME.exec(problem);
  if (missed !== null) return missed[1]!;
  if (/leader/.test(problem)) {
    return `${problem}; let it begin later (after), or aim it at any node (target: random)`;
  }
  if (/was over/.test(problem))
    return `${problem}; let it begin earlier (after), or the run last longer (time)`;
  if (/no node reached/.test(problem)) {
    return `${problem}; let the run last longer (time), or wait for another mark (faultline list marks)`;
  }
  return problem;
}

/** Lists the moments that came, for a fault that was skipped because its own moment did not. */
export function otherMomentsText({ lane, problem = '' }: Fault): string[] {
  const others = NEVER_CAME.exec(problem)?.[2];
  return others === undefined ? [] : [`while ${lane} waited, ${others}`];
}

function onNothing(name: string): string {
  const nothing: { readonly [name: string]: string } = {
    disk: 'no node wrote to its disk',
    packet: 'no message was hit',
    partition: 'the cut links carried no traffic before it or',
    clock: 'no node that was aimed at told its time',
    flip: 'nothing was stored yet',
  };
  const why = Object.hasOwn(nothing, name) ? ` (${nothing[name]} while it was on)` : '';
  return `${why}; let it last longer (for), or raise workload.rate`;
}

/** Explains why an active fault was not observed to take effect. */
export function withoutEffectText({ name, evidence }: Fault): string {
  const { error, carried, delivered, asked, answered, leaks } = membersOf(evidence);
  if (typeof error === 'string') return `: ${error}`;
  if (Array.isArray(leaks)) return `: ${leaks.join(', ')} still carried messages; please report it`;
  if (name === 'delay' && (delivered === 0 || delivered === null)) {
    return ': no message was sent while it was on; let it last longer (for), or raise workload.rate';
  }
  if (carried === 0) return ': no message was sent before it; let it begin later (after)';
  if (name === 'pause' && asked === 0)
    return ': it was over before a node could be asked; let it last longer (for)';
  if (Array.isArray(answered) && answered.length > 0) return `: ${answered.join(', ')} still answered`;
  return '; let it last longer (for), and see the logs of its nodes';
}

function membersOf(value: Json): { readonly [name: string]: Json | undefined } {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as { readonly [name: string]: Json })
    : {};
}
