/**
 * Decides where a sandbox with namespaces runs: directly on this machine, or inside a container if the machine refuses
 * namespaces, is not Linux, or cannot give images their users.
 */
import { release } from 'node:os';
import { findEngine, type Engine } from './engine.ts';
import type { Availability, MachineNeeds } from '../../../../platform/os/availability.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { tryContainer, type OuterContainer } from './outer-container.ts';
import { sandboxAvailability } from '../../../../platform/sandbox/support.ts';

/** Overrides the choice: `container` or `namespaces`. */
const SANDBOX_RUNTIME_ENV_VAR = 'FAULTLINE_SANDBOX';

export type SandboxRuntime =
  | { readonly kind: 'namespaces' }
  | { readonly kind: 'container'; readonly container: OuterContainer; readonly reason: string }
  | { readonly kind: 'none'; readonly why: string };

/** Places that have worked, so that the runs of an exploration do not repeat the trial. */
const verifiedRuntimes = new Map<string, SandboxRuntime>();

/** `isTraced` is true for the tracer, which needs namespaces only for images. */
export async function resolveSandboxRuntime(
  { hasImages }: MachineNeeds,
  isTraced = false,
): Promise<SandboxRuntime> {
  const choice = process.env[SANDBOX_RUNTIME_ENV_VAR] ?? '';
  if (isTraced && !hasImages && ['', 'namespaces'].includes(choice)) return { kind: 'namespaces' };
  const key = JSON.stringify([choice, hasImages]);
  const place = verifiedRuntimes.get(key) ?? (await chooseSandboxRuntime(choice, hasImages));
  if (place.kind !== 'none') verifiedRuntimes.set(key, place);
  return place;
}

export async function sandboxRuntimeAvailability(
  needs: MachineNeeds,
  isTraced = false,
): Promise<Availability> {
  const place = await resolveSandboxRuntime(needs, isTraced);
  return place.kind === 'none' ? { available: false, why: place.why } : { available: true };
}

async function chooseSandboxRuntime(choice: string, hasImages: boolean): Promise<SandboxRuntime> {
  if (!['', 'container', 'namespaces'].includes(choice))
    return { kind: 'none', why: `${SANDBOX_RUNTIME_ENV_VAR} must be \`container\` or \`namespaces\`` };
  const reason =
    choice === 'container'
      ? `${SANDBOX_RUNTIME_ENV_VAR} is \`container\``
      : await whyNoDirectSandbox(hasImages);
  if (reason === undefined) return { kind: 'namespaces' };
  const canShareFiles = process.platform === 'linux' && hasSandboxTools();
  if (choice === 'namespaces' || !(hasImages || canShareFiles)) return { kind: 'none', why: reason };
  const engine = await findEngine();
  const refusal = (why: string): SandboxRuntime => ({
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
  const { isSupported, why } = await tryContainer(container);
  return isSupported ? container : `it does not work there: ${why}`;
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
