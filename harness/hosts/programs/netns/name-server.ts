/**
 * Answers DNS queries for the names of the nodes, in runs whose faults move nodes or make lookups fail. Lines of `/etc/hosts`
 * would not do: resolvers such as Go's keep that file for seconds, all nodes share it, and nobody sees who reads it.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import dnsPacket, { type Answer, type Question } from 'dns-packet';
import { CLIENTS, type Endpoint } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import {
  addressOf,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
} from '../../../../platform/sandbox/addresses.ts';

const RESPONSE_CODE = { ok: 0, serverFailure: 2, noSuchName: 3 } as const;
const REVERSE_NAME = /^([\d.]+)\.in-addr\.arpa$/;

interface Response {
  readonly code: number;
  readonly answers?: Answer[];
}

export class NameServer {
  /** No fault of a link affects this address. */
  readonly address = STATUS_SOURCE_ADDRESS;
  readonly #run: AddressedNodes;
  /** By the asking node and the name, in lower case. */
  readonly #privateNames = new Map<string, Endpoint>();
  readonly #failingNodes = new Set<NodeId>();
  readonly #failures = new Map<NodeId, number>();
  #socket: Socket | undefined;

  /** The addresses in `run` are read for each query. */
  constructor(run: AddressedNodes) {
    this.#run = run;
  }

  /** Must be called inside the sandbox, once it has its addresses. */
  async start(): Promise<void> {
    const socket = (this.#socket = createSocket('udp4'));
    socket.on('message', (query, { address, port }) => {
      const reply = this.replyTo(query, address);
      // The asking node may be gone by now.
      if (reply !== undefined) socket.send(reply, port, address, () => undefined);
    });
    await once(socket.bind(53, this.address), 'listening');
  }

  stop(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }

  /** Adds a name that only `asker` knows. */
  addName(asker: Endpoint, name: string, target: Endpoint): void {
    this.#privateNames.set(`${asker} ${name.toLowerCase()}`, target);
  }

  failLookups(node: NodeId, areFailing: boolean): void {
    this.#failingNodes[areFailing ? 'add' : 'delete'](node);
  }

  failedLookups(node: NodeId): number {
    return this.#failures.get(node) ?? 0;
  }

  /** Returns undefined for a datagram that is no query. */
  replyTo(query: Buffer, source: string): Buffer | undefined {
    try {
      const { id, questions: [question] = [], flags = 0 } = dnsPacket.decode(query);
      const { code, answers = [] } = this.#respond(question!, this.#nodeAt(source) ?? CLIENTS);
      const { AUTHORITATIVE_ANSWER, RECURSION_AVAILABLE, RECURSION_DESIRED } = dnsPacket;
      return dnsPacket.encode({
        type: 'response',
        id,
        flags: AUTHORITATIVE_ANSWER | RECURSION_AVAILABLE | (flags & RECURSION_DESIRED) | code,
        questions: [question!],
        answers,
      });
    } catch {
      return undefined;
    }
  }

  #respond({ name, type }: Question, asker: Endpoint): Response {
    const lowered = name.toLowerCase();
    const reversed = REVERSE_NAME.exec(lowered)?.[1]?.split('.').reverse().join('.');
    const end = reversed === undefined ? this.#endNamed(lowered, asker) : this.#nodeAt(reversed);
    if (end === undefined) return { code: RESPONSE_CODE.noSuchName };

    // A node always knows its own names, which a real machine has in its `/etc/hosts`.
    if (end !== asker && this.#failingNodes.has(asker)) {
      this.#failures.set(asker, this.failedLookups(asker) + 1);
      return { code: RESPONSE_CODE.serverFailure };
    }
    const record =
      reversed === undefined
        ? ({ type: 'A', data: addressOf(end, this.#run) } as const)
        : ({ type: 'PTR', data: end } as const);
    return { code: RESPONSE_CODE.ok, answers: type === record.type ? [{ name, ttl: 0, ...record }] : [] };
  }

  #endNamed(name: string, asker: Endpoint): Endpoint | undefined {
    const { nodes, identities } = this.#run;
    const hasName = (end: Endpoint): boolean =>
      [end, ...(identities[end]?.aliases ?? [])].some((one) => one.toLowerCase() === name);
    return this.#privateNames.get(`${asker} ${name}`) ?? [...nodes, CLIENTS].find(hasName);
  }

  #nodeAt(address: string): Endpoint | undefined {
    return [...this.#run.nodes, CLIENTS].find((end) => addressOf(end, this.#run) === address);
  }
}
