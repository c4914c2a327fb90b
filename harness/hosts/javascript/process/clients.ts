/** Client side of the process host: one connection per node and one `ClientEnv` per logical client. */
import type { ClientEnv, NodeId } from '../../../../systems/contract.ts';
import { ClientLink } from './client-link.ts';
import type { Address } from '../../../../systems/program.ts';
import { EndOfTurn } from '../../../../platform/os/end-of-turn.ts';
import { uniformRandom } from '../../../../platform/os/random.ts';
import { setTimer } from '../../../../platform/os/timer.ts';

export class Clients {
  readonly #nodes: readonly NodeId[];
  readonly #links: ReadonlyMap<NodeId, ClientLink>;

  /** `addresses` maps each node to the address that clients connect to. */
  constructor(addresses: { readonly [node: NodeId]: Address }, secret: string) {
    const endOfTurn = new EndOfTurn();
    this.#nodes = Object.keys(addresses).sort();
    this.#links = new Map(
      Object.entries(addresses).map(([node, address]) => [node, new ClientLink(address, secret, endOfTurn)]),
    );
  }

  /** `process` is the client's process number in the history, which identifies its recorded messages. */
  env(seed: number, process: number): ClientEnv {
    const draw = uniformRandom(seed);
    return {
      nodes: this.#nodes,
      now: () => performance.now(),
      after: setTimer,
      random: (_label) => draw(),
      request: (node, body, timeout, done) => {
        const link = this.#links.get(node);
        if (link === undefined) throw new Error(`no node is named ${JSON.stringify(node)}`);
        link.request(process, body, timeout, done);
      },
    };
  }

  close(): void {
    for (const link of this.#links.values()) link.close();
  }
}
