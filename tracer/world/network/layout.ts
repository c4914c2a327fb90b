/** Which machine has which address. A machine is a node, or else that of the clients, the driver and a plain command. */
import { CLIENTS } from '../../../nemesis/host.ts';
import type { NetworkLayout } from '../../client/protocol.ts';
import type { Group } from '../thread.ts';
import {
  isIpv4,
  isLoopback,
  isMulticast,
  isWildcard,
  linkLocalOf,
  LOOPBACK_IPV4,
  LOOPBACK_IPV6,
} from './endpoints.ts';

const BROADCAST = '255.255.255.255';
/** Owns the addresses that machines have left. It has no sockets. */
const NO_MACHINE = '';
export const PREFIX_LENGTH = 24;

export const broadcastOf = (address: string): string => address.replace(/\d+$/, '255');

export class Layout {
  #machineByAddress = new Map<string, string>();
  #addressByMachine = new Map<string, string>();
  #harnessAddress = '';

  configure({ endpoints, harness }: NetworkLayout): void {
    this.#machineByAddress = new Map(Object.entries(endpoints));
    this.#addressByMachine = new Map(
      Object.entries(endpoints).map(([address, machine]) => [machine, address]),
    );
    for (const [machine, address] of this.#addressByMachine)
      this.#machineByAddress.set(linkLocalOf(address), machine);
    this.#harnessAddress = harness;
  }

  move(machine: string, address: string): void {
    this.#addressByMachine.set(machine, address);
    this.#machineByAddress.set(address, machine).set(linkLocalOf(address), machine);
  }

  /** Returns whether a machine has moved away from `host`. */
  isVacated(host: string): boolean {
    const machine = this.#machineByAddress.get(host);
    return machine !== undefined && isIpv4(host) && this.#addressByMachine.get(machine) !== host;
  }

  get machines(): readonly string[] {
    return [...new Set([...this.#addressByMachine.keys(), CLIENTS])];
  }

  machineOf({ name }: Group): string {
    return this.#addressByMachine.has(name) ? name : CLIENTS;
  }

  /** Returns undefined for the machine of a plain command, which has only a loopback device. */
  addressOf(machine: string): string | undefined {
    return this.#addressByMachine.get(machine);
  }

  /** Returns the end of a link that `host` stands for. Faults do not affect other addresses. */
  linkEndOf(host: string): string | undefined {
    return this.#machineByAddress.get(host);
  }

  /** Returns the machine that `machine` reaches at `host`, or undefined if there is none in the run. */
  ownerOf(host: string, machine: string): string | undefined {
    if (isLoopback(host) || isWildcard(host)) return machine;
    if (this.isVacated(host)) return NO_MACHINE;
    return host === this.#harnessAddress ? CLIENTS : this.#machineByAddress.get(host);
  }

  isBroadcast(host: string, machine: string): boolean {
    const isOfSubnet = host === broadcastOf(this.addressOf(machine) ?? LOOPBACK_IPV4);
    return host === BROADCAST || (isOfSubnet && !this.#machineByAddress.has(host));
  }

  /** Returns whether a datagram to `host` may reach many sockets. */
  isGroup(host: string, machine: string): boolean {
    return isMulticast(host) || this.isBroadcast(host, machine);
  }

  /** Returns the source address of a socket that is not bound to one. */
  sourceFor(destination: string, machine: string): string {
    const address = isLoopback(destination) ? undefined : this.addressOf(machine);
    if (isIpv4(destination)) return address ?? LOOPBACK_IPV4;
    return address === undefined ? LOOPBACK_IPV6 : linkLocalOf(address);
  }
}
