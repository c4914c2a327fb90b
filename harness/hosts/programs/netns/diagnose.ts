/** Tests the `netns` host: whether this machine can run an external program, and with which faults. */
import { resolveSandboxRuntime } from '../containers/place.ts';
import { checkSandboxSupport, type SandboxSupport } from '../../../../platform/sandbox/support.ts';
import type { Diagnosis } from '../../../../platform/os/availability.ts';

const CAPABILITY_LABELS: { readonly [more in SandboxSupport['capabilities'][number]]: string } = {
  links: 'slow and lossy links',
  disks: 'disk faults',
};

export async function diagnose(): Promise<Diagnosis> {
  const { isSupported, capabilities, why, hint } = await checkSandboxSupport();
  if (!isSupported) {
    if (process.platform !== 'linux')
      return { state: 'poor', found: 'runs only compose files and images here, in a container', hint };
    if ((await resolveSandboxRuntime({ hasImages: false })).kind === 'container')
      return {
        state: 'ok',
        found: `programs such as etcd run in a container, because namespaces fail: ${why}`,
      };
    const found = `not available: ${why}; programs such as etcd use host proxies instead, which supports fewer faults`;
    return { state: 'poor', found, hint };
  }
  const missingCapabilities = (Object.keys(CAPABILITY_LABELS) as (keyof typeof CAPABILITY_LABELS)[]).filter(
    (capability) => !capabilities.includes(capability),
  );
  const found = `can run programs such as etcd, each node in its own network namespace`;
  if (missingCapabilities.length === 0) return { state: 'ok', found };
  return {
    state: 'poor',
    found: `${found}; without ${missingCapabilities.map((capability) => CAPABILITY_LABELS[capability]).join(' and ')}`,
    hint: 'these need /dev/net/tun with perl, and /dev/fuse',
  };
}
