/** Tests the `netns` host: whether this machine can run an external program, and with which faults. */
import { resolveSandboxRuntime } from '../containers/place.ts';
import { checkSandboxSupport } from '../../../../platform/sandbox/support.ts';
import type { Diagnosis } from '../../../../platform/os/availability.ts';
import { joinWithAnd } from '../../../../history/wording.ts';
import { faultLimits } from './support.ts';

export async function diagnose(): Promise<Diagnosis> {
  const { isSupported, why, hint } = await checkSandboxSupport();
  if (!isSupported) {
    if (process.platform !== 'linux')
      return { state: 'poor', found: 'runs only compose files and images here, in a container', hint };
    if ((await resolveSandboxRuntime({ hasImages: false })).kind === 'container')
      return {
        state: 'ok',
        found: `programs such as etcd run in a container, because namespaces fail: ${why}`,
      };
    const found = `not available: ${why}; programs such as etcd use host proxies or lockstep instead`;
    return { state: 'poor', found, hint };
  }
  const limits = faultLimits();
  const found = `can run programs such as etcd, each node in its own network namespace`;
  if (limits.length === 0) return { state: 'ok', found };
  const lacks = limits.map(({ faults, why }) => `without ${joinWithAnd(faults)}, because ${why}`);
  const hints = limits.map((limit) => limit.hint);
  return {
    state: 'poor',
    found: [found, ...lacks].join('; '),
    hint: hints.join('; '),
    isUsable: true,
    limits,
  };
}
