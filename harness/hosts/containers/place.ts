/**
 * Decides where a sandbox with namespaces runs: directly on this machine, or inside a container if the machine refuses
 * namespaces, is not Linux, or cannot give images their users.
 */
import { release } from 'node:os';
import { findEngine, type Engine } from './engine.ts';
import type { Availability, MachineNeeds } from '../availability.ts';
import { findExecutable } from '../executables.ts';
import { sandboxEnvironment } from '../sandbox/enter.ts';
import { tryContainer, type OuterContainer } from './outer-container.ts';
import { sandboxAvailability } from '../sandbox/support.ts';

/** Overrides the choice: `container` or `namespaces`. */
const PLACE_VARIABLE = 'FAULTLINE_SANDBOX';

export type SandboxPlace =
  | { readonly kind: 'namespaces' }
  | { readonly kind: 'container'; readonly container: OuterContainer; readonly reason: string }
  | { readonly kind: 'none'; readonly why: string };

/** Places that have worked, so that the runs of an exploration do not repeat the trial. */
const workingPlaces = new Map<string, SandboxPlace>();

export async function sandboxPlace({ hasImages }: MachineNeeds): Promise<SandboxPlace> {
  const choice = process.env[PLACE_VARIABLE] ?? '';
  const key = JSON.stringify([choice, hasImages]);
  const place = workingPlaces.get(key) ?? (await choosePlace(choice, hasImages));
  if (place.kind !== 'none') workingPlaces.set(key, place);
  return place;
}

export async function placeAvailability(needs: MachineNeeds): Promise<Availability> {
  const place = await sandboxPlace(needs);
  return place.kind === 'none' ? { available: false, why: place.why } : { available: true };
}

async function choosePlace(choice: string, hasImages: boolean): Promise<SandboxPlace> {
  if (!['', 'container', 'namespaces'].includes(choice))
    return { kind: 'none', why: `${PLACE_VARIABLE} must be \`container\` or \`namespaces\`` };
  const reason =
    choice === 'container' ? `${PLACE_VARIABLE} is \`container\`` : await whyNoDirectSandbox(hasImages);
  if (reason === undefined) return { kind: 'namespaces' };
  const canShareFiles = process.platform === 'linux' && hasSandboxTools();
  if (choice === 'namespaces' || !(hasImages || canShareFiles)) return { kind: 'none', why: reason };
  const engine = await findEngine();
  const refusal = (why: string): SandboxPlace => ({
    kind: 'none',
    why:
      hasImages || choice === 'container'
        ? `${reason}, so the sandbox needs a container, but ${why}`
        : reason,
  });
  if ('why' in engine) return refusal(engine.why);
  // The advice for a refusal does not apply once a container takes over.
  const cause = reason.replace(/ \([^(]*\)$/, '');
  const shared = canShareFiles ? await containerWithHostFiles(engine) : undefined;
  if (typeof shared === 'object') return { kind: 'container', container: shared, reason: cause };
  if (hasImages) return { kind: 'container', container: { engine, files: 'image' }, reason: cause };
  return refusal(shared ?? '');
}

/** Returns a container that runs this machine's own programs, or the reason why the engine cannot provide one. */
async function containerWithHostFiles(engine: Engine): Promise<OuterContainer | string> {
  if (engine.kernel !== release())
    return "the engine runs on another machine, without this machine's programs";
  const container: OuterContainer = { engine, files: 'machine' };
  const { works, why } = await tryContainer(container);
  return works ? container : `it does not work there: ${why}`;
}

async function whyNoDirectSandbox(hasImages: boolean): Promise<string | undefined> {
  if (hasImages && process.platform !== 'linux') return 'this machine does not run Linux';
  // In a user namespace only one user exists, and most images change the owner of their data.
  if (hasImages && process.getuid?.() !== 0) return 'images need root';
  const direct = await sandboxAvailability();
  return direct.available ? undefined : direct.why;
}

function hasSandboxTools(): boolean {
  const path = sandboxEnvironment()['PATH'] ?? '';
  return ['ip', 'nft', 'perl', 'unshare'].every((name) => findExecutable(name, path) !== undefined);
}
