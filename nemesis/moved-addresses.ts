/** The addresses that the fault `move` hands out. They stay in the nodes' subnet, because a program may admit only that. */
import type { NodeId } from '../systems/contract.ts';
import type { AddressChange } from './host.ts';

/** Higher addresses of the subnet belong to the harness. */
const LAST_HOST = 250;

export class MovedAddresses {
  readonly #current: Map<NodeId, string>;
  /** Every address that a node has had, with the latest such node. */
  readonly #holders: Map<string, NodeId>;
  /** In the order of their use. An address that was given up comes last. */
  readonly #free: string[];

  /** `subnet` is the first three numbers, such as `10.9.0`. */
  constructor(subnet: string, first: readonly (readonly [NodeId, string])[]) {
    this.#current = new Map(first);
    this.#holders = new Map(first.map(([node, address]) => [address, node]));
    this.#free = Array.from({ length: LAST_HOST }, (_, at) => `${subnet}.${at + 1}`).filter(
      (address) => !this.#holders.has(address),
    );
  }

  of(node: NodeId): string | undefined {
    return this.#current.get(node);
  }

  /** Returns the node that has the address, or else had it last. */
  holderOf(address: string): NodeId | undefined {
    return this.#holders.get(address);
  }

  isVacated(address: string): boolean {
    const holder = this.holderOf(address);
    return holder !== undefined && this.of(holder) !== address;
  }

  move(node: NodeId): AddressChange {
    const from = this.of(node)!;
    const to = this.#free.shift();
    if (to === undefined) throw new Error(`no address is free for ${node}`);
    this.#free.push(from);
    this.#current.set(node, to);
    this.#holders.set(to, node);
    return { from, to };
  }
}
