/** Tests the `netns` host: whether this machine can run an external program, and with which faults. */
import { trySandbox, type SandboxSupport } from '../sandbox/support.ts';
import type { Diagnosis } from '../definition.ts';

const MORE: { readonly [more in SandboxSupport['can'][number]]: string } = {
  links: 'slow and lossy links',
  disks: 'disks in trouble',
};

export async function diagnose(): Promise<Diagnosis> {
  const { works, can, why, hint } = await trySandbox();
  if (!works) {
    const found = `refused here: ${why}; programs such as etcd get host proxies, which has fewer faults`;
    return { state: 'poor', found, hint };
  }
  const without = (Object.keys(MORE) as (keyof typeof MORE)[]).filter((more) => !can.includes(more));
  const found = `programs such as etcd run here, each node with a network of its own`;
  if (without.length === 0) return { state: 'ok', found };
  return {
    state: 'poor',
    found: `${found}; without ${without.map((more) => MORE[more]).join(' and ')}`,
    hint: 'these need /dev/net/tun with perl, and /dev/fuse',
  };
}
