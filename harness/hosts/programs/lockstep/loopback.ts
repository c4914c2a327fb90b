/** The tracer itself leads clients to a node's loopback device. Asking it about that takes no step, so it changes no schedule. */
import type { NodeId } from '../../../../systems/contract.ts';
import { quietRequest } from '../../../../tracer/index.ts';
import type { Loopbacks } from '../nodes/loopback.ts';

export class TracedLoopbacks implements Loopbacks {
  /** The ports at which a node has listened on its own address. Most do, and need no further request. */
  readonly #publicPorts = new Set<string>();

  open(nodes: readonly NodeId[]): void {
    quietRequest('openLoopbacks', nodes);
  }

  serves(node: NodeId, port: number): boolean {
    if (port === 0 || this.#publicPorts.has(`${node} ${port}`)) return false;

    const place = this.placeOf(node, port);
    if (place === 'address') this.#publicPorts.add(`${node} ${port}`);
    return place === 'loopback';
  }

  placeOf(node: NodeId, port: number): ReturnType<Loopbacks['placeOf']> {
    return quietRequest('placeOfServer', node, port);
  }

  async refusals(): ReturnType<Loopbacks['refusals']> {
    return quietRequest('loopbackRefusals');
  }
}
