/**
 * The catalogue of all faults. To add a fault, write a file that defines its plan entry, its effect and how to start
 * and observe the effect, declare its traits in `history/fault-traits.ts`, and list it here.
 */
import { z } from 'zod';
import type { Json } from '../../systems/contract.ts';
import { restrictToCandidates } from '../among.ts';
import { clock } from './clock.ts';
import { crash } from './crash.ts';
import { delay } from './delay.ts';
import { disk } from './disk.ts';
import { dns } from './dns.ts';
import { doFault } from './do.ts';
import type {
  ActiveFault,
  ResolveEffectResult,
  ResolveEffectOptions,
  Fault,
  StartOptions,
} from '../fault.ts';
import { flip } from './flip.ts';
import { hold } from './hold.ts';
import { move } from './move.ts';
import { packet } from './packet.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { powerLoss } from './power-loss.ts';
import { procedure } from './procedure.ts';
import { quiet } from './quiet.ts';
import { rejoin } from './rejoin.ts';
import { shutdown } from './shutdown.ts';
import { stall } from './stall.ts';
import { upgrade } from './upgrade.ts';
import type { FaultName } from '../../history/fault-traits.ts';

const faultDefinitions = {
  partition,
  pause,
  crash,
  'power-loss': powerLoss,
  shutdown,
  upgrade,
  delay,
  packet,
  move,
  dns,
  clock,
  disk,
  flip,
  do: doFault,
  quiet,
  stall,
  hold,
  rejoin,
  procedure,
} satisfies Record<FaultName, unknown>;

export type { FaultName };
export type EntryOf<N extends FaultName> = Parameters<(typeof faultDefinitions)[N]['resolveEffect']>[0];
export type EffectOf<N extends FaultName> = Parameters<(typeof faultDefinitions)[N]['start']>[0];
/** `among` names the nodes, kinds or processes to which the fault is limited. */
export type NemesisEntry = EntryOf<FaultName> & { readonly among?: readonly string[] };
export type Effect = EffectOf<FaultName>;

export const faults: { readonly [N in FaultName]: Fault<EntryOf<N>, EffectOf<N>> } = faultDefinitions;

function getFaultByName<N extends FaultName>(name: N): Fault<EntryOf<N>, EffectOf<N>> {
  return faults[name];
}

export function resolveFaultEffect(
  entry: NemesisEntry,
  options: ResolveEffectOptions,
): Promise<ResolveEffectResult<Effect>> {
  return getFaultByName(entry.fault).resolveEffect(entry, {
    ...options,
    host: restrictToCandidates(options.host, entry),
  });
}

export function startFault(effect: Effect, options: StartOptions): Promise<ActiveFault> {
  return getFaultByName(effect.fault).start(effect, options);
}

/** Returns whether a node that keeps its old connections or addresses can never reach a peer again after the fault. */
export const cutsOffPeers = (effect: Effect): boolean =>
  effect.fault === 'move' || (effect.fault === 'partition' && effect.mode === 'forget');

export function parametersOf(entry: NemesisEntry): { readonly [name: string]: Json } {
  return {
    ...getFaultByName(entry.fault).recordedParameters(entry),
    ...(entry.among && { among: entry.among }),
  };
}

const [first, ...others] = Object.values(faultDefinitions).map(({ effect }) => effect);
export const effectSchema: z.ZodType<Effect> = z.discriminatedUnion('fault', [first!, ...others]);
