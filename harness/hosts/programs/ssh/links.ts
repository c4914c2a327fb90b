/** The state of the links between the machines. Each change is sent to the machines that it concerns. */
import { linkText } from '../../../../nemesis/grudge.ts';
import { CLIENTS, type CutMode, type Link, type LinkCounters, type Shape } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { Delays } from './delays.ts';
import { Firewall } from './firewall.ts';
import type { Machine } from './survey.ts';

export class Links {
  readonly #machines: readonly Machine[];
  readonly #ports: ReadonlySet<number>;
  readonly #cuts = new Map<string, CutMode>();
  readonly #shapes = new Map<string, Shape>();
  #firewalls: Promise<ReadonlyMap<NodeId, Firewall>> | undefined;
  #delays: ReadonlyMap<NodeId, Delays> | undefined;

  /** `ports` are those that clients use. */
  constructor(machines: readonly Machine[], ports: ReadonlySet<number>) {
    this.#machines = machines;
    this.#ports = ports;
  }

  /** Adds the firewall tables on first use, so that a plan without network faults needs no root. */
  firewalls(): Promise<ReadonlyMap<NodeId, Firewall>> {
    const modeOf = (link: Link): CutMode | undefined => this.#cuts.get(linkText(link));
    return (this.#firewalls ??= this.#setUp((options) => new Firewall({ ...options, modeOf })));
  }

  async prepareDelays(): Promise<void> {
    const shapeOf = (link: Link): Shape | undefined => this.#shapes.get(linkText(link));
    this.#delays = await this.#setUp((options) => new Delays({ ...options, shapeOf }));
  }

  /** A `mode` of undefined heals the links. */
  async cut(links: readonly Link[], mode: CutMode | undefined): Promise<void> {
    const firewalls = await this.firewalls();
    for (const link of links) {
      if (mode === undefined) this.#cuts.delete(linkText(link));
      else this.#cuts.set(linkText(link), mode);
    }
    await updateLinkEnds(firewalls, links);
  }

  async shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    if (this.#delays === undefined) {
      if (shape === null) return;
      throw new Error('machines can delay links only in a run whose plan has a delay fault');
    }
    for (const link of links) {
      if (shape === null) this.#shapes.delete(linkText(link));
      else this.#shapes.set(linkText(link), shape);
    }
    await updateLinkEnds(this.#delays, links);
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    const firewalls = await this.firewalls();
    const counterOf = ({ from, to }: Link): NodeId => (to === CLIENTS ? from : to);
    const readings = [...new Set(links.map(counterOf))].map(
      async (node) => [node, await firewalls.get(node)!.counters()] as const,
    );
    const byNode = new Map(await Promise.all(readings));
    return links.map((link) => byNode.get(counterOf(link))!(link));
  }

  async #setUp<Part extends { install(): Promise<void> }>(
    create: (options: { machine: Machine; machines: readonly Machine[]; ports: ReadonlySet<number> }) => Part,
  ): Promise<ReadonlyMap<NodeId, Part>> {
    const machines = this.#machines;
    const parts = new Map(
      machines.map((machine) => [machine.node, create({ machine, machines, ports: this.#ports })]),
    );
    await Promise.all([...parts.values()].map((part) => part.install()));
    return parts;
  }
}

async function updateLinkEnds(
  parts: ReadonlyMap<NodeId, { update(): Promise<void> }>,
  links: readonly Link[],
): Promise<void> {
  const ends = new Set(links.flatMap(({ from, to }) => [from, to]));
  await Promise.all([...ends].map(async (end) => parts.get(end)?.update()));
}
