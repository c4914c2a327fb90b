/** Resolves host names inside the simulation: a node's ID is its name, and `localhost` is the node itself. */
import dns from 'node:dns';
import { isIP } from 'node:net';
import os from 'node:os';
import { LOOPBACK, nodeAddress, OBSERVER_ADDRESS } from '../../addresses.ts';
import { errorNumber } from '../../net-internals.ts';
import { replace } from '../globals/replace.ts';
import type { RunningNode } from '../guard.ts';

export function replaceNames(): void {
  replace(dns, 'lookup', (node, args, original) => {
    const [name, options] = args;
    const done = args.at(-1);
    if (typeof done !== 'function' || !name || isIP(name) !== 0) return original();

    const address = addressOf(node, name);
    if (address === undefined)
      setTimeout(
        done,
        1,
        Object.assign(outsideError(node, 'getaddrinfo', 'ENOTFOUND', name), { hostname: name }),
      );
    else if (failsLookup(node, address)) setTimeout(done, 1, resolverError(name));
    else if (options?.all) setImmediate(done, null, [{ address, family: 4 }]);
    else setImmediate(done, null, address, 4);
    return {};
  });
  replace(
    dns.promises,
    'lookup',
    (_, [name, options = {}]) =>
      new Promise((resolve, reject) =>
        dns.lookup(name, options as dns.LookupOptions, (error, address, family) =>
          error ? reject(error) : resolve(Array.isArray(address) ? address : { address, family }),
        ),
      ),
  );

  replace(os, 'hostname', ({ id }) => id);
  replace(os, 'networkInterfaces', (node) => {
    const entry = (address: string, internal: boolean): os.NetworkInterfaceInfo[] => [
      {
        address,
        netmask: '255.255.255.0',
        family: 'IPv4',
        mac: '00:00:00:00:00:00',
        internal,
        cidr: `${address}/24`,
      },
    ];
    return { lo: entry(LOOPBACK, true), eth0: entry(addressOf(node, node.id) ?? OBSERVER_ADDRESS, false) };
  });
}

export function addressOf({ id, tcp }: RunningNode, name: string): string | undefined {
  const lowered = name.toLowerCase();
  if (lowered === 'localhost') return LOOPBACK;
  if (tcp === undefined) return nodeAddress([id], name);
  const named = tcp.aliases.get(lowered) ?? tcp.nodes.find((node) => node.toLowerCase() === lowered);
  return named && tcp.addresses.of(named);
}

/** Counts the lookup if the fault `dns` hits it. A node always knows its own names. */
function failsLookup({ id, tcp }: RunningNode, address: string): boolean {
  if (tcp?.failingLookups.has(id) !== true || tcp.nodeAt(address, id) === id) return false;
  tcp.failedLookups.set(id, (tcp.failedLookups.get(id) ?? 0) + 1);
  return true;
}

function resolverError(hostname: string): Error {
  const code = 'EAI_AGAIN';
  const error = new Error(`getaddrinfo ${code} ${hostname}`);
  return Object.assign(error, { errno: errorNumber(code), code, syscall: 'getaddrinfo', hostname });
}

/** The run gets a caveat too, because code that reconnects often drops its errors. */
export function outsideError(
  node: RunningNode,
  syscall: string,
  code: 'ENOTFOUND' | 'ENETUNREACH',
  host: string,
): Error {
  const names = [...(node.tcp?.nodes ?? []), 'localhost'].join(', ');
  const message = `${syscall} ${code} ${host}: this host is outside the simulation, whose hosts are ${names}`;
  node.tcp?.outsideHosts.add(host);

  return Object.assign(new Error(message), {
    errno: errorNumber(code === 'ENOTFOUND' ? 'EAI_NONAME' : code),
    code,
    syscall,
  });
}
