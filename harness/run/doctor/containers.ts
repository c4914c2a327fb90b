/** Checks what compose files and images need, and tries the sandbox inside a container where runs would use one. */
import { composeProgram } from '../../plan/system/compose/config.ts';
import { findEngine } from '../../hosts/programs/containers/engine.ts';
import { tryContainer } from '../../hosts/programs/containers/outer-container.ts';
import { resolveSandboxRuntime } from '../../hosts/programs/containers/place.ts';
import type { Diagnostic } from './finding.ts';

export async function diagnoseContainers(): Promise<readonly Diagnostic[]> {
  const engine = await findEngine();
  const name = 'engine';
  if ('why' in engine)
    return [{ name, state: 'note', found: `${engine.why}; compose files and images need an engine` }];
  const found = `${engine.client} responds, on Linux ${engine.kernel}`;
  return [{ name, state: 'ok', found }, diagnoseCompose(), await diagnoseSandbox()];
}

function diagnoseCompose(): Diagnostic {
  const name = 'compose';
  try {
    return { name, state: 'ok', found: `\`${composeProgram().join(' ')}\` reads compose files` };
  } catch (error) {
    const hint = 'install the Compose plugin of Docker, or the program docker-compose';
    return { name, state: 'poor', found: (error as Error).message, hint };
  }
}

async function diagnoseSandbox(): Promise<Diagnostic> {
  const name = 'sandbox';
  const place = await resolveSandboxRuntime({ hasImages: true });
  if (place.kind === 'namespaces')
    return {
      name,
      state: 'ok',
      found: 'images run directly on this machine, so the sandbox needs no container',
    };
  if (place.kind === 'none')
    return { name, state: 'poor', found: place.why, hint: 'unset FAULTLINE_SANDBOX' };
  const { isSupported, why } = await tryContainer(place.container);
  const supportText = place.container.files === 'machine' ? "images and this machine's programs" : 'images';
  if (isSupported) return { name, state: 'ok', found: `${supportText} run in a container (${place.reason})` };
  return {
    name,
    state: 'poor',
    found: `does not work in a container: ${why}`,
    hint: "the engine must allow SYS_ADMIN, NET_ADMIN, /dev/fuse and /dev/net/tun, and share Faultline's folder",
  };
}
