/**
 * Delays the packets that one machine sends, with `tc` and the kernel's netem. The harness's machine is never changed,
 * so the delay of the clients' requests is added to the responses. Traffic of sshd is never delayed.
 */
import { CLIENTS, type Endpoint, type Link, type Shape } from '../../../../nemesis/host.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { QDISC_HANDLE } from './agent-script.ts';
import type { Machine } from './survey.ts';

/** With a rate, netem keeps packets in order despite jitter. */
const NETEM_OPTIONS = 'netem limit 100000 rate 100gbit';

export interface DelaysOptions {
  readonly machine: Machine;
  readonly machines: readonly Machine[];
  /** Returns how a link is shaped now. */
  readonly shapeOf: (link: Link) => Shape | undefined;
  /** The ports that clients use. The set grows as they connect. */
  readonly ports: ReadonlySet<number>;
}

export class Delays {
  readonly #options: DelaysOptions;
  /** The receiver at index N has the class N + 1. */
  readonly #receivers: readonly Endpoint[];
  readonly #filteredPorts = new Set<number>();
  #updateQueue: Promise<unknown> = Promise.resolve();

  constructor(options: DelaysOptions) {
    this.#options = options;
    const peers = options.machines.filter((other) => other !== options.machine);
    this.#receivers = [CLIENTS, ...peers.map(({ node }) => node)];
  }

  async install(): Promise<void> {
    const { machine, machines } = this.#options;
    const { agent, devices } = machine;
    for (const device of devices) {
      // The kernel's default has the handle 0, and comes back when Faultline removes its own.
      const [, kind, handle = '0:'] = (
        await agent.requestOutput(`tc qdisc show dev ${shellWord(device)} root`)
      ).split(' ');
      if (handle !== '0:')
        throw new Error(
          `a delay fault would replace the ${kind} queueing discipline on ${device} of ${agent.name}`,
        );
    }
    await agent.requestOutput(`echo ${shellWord(devices.join(' '))} >devices`);
    const sshPorts = [...new Set(machines.map(({ sshPort }) => sshPort))];
    await this.#runTc((dev) => [
      `qdisc add ${dev} root handle ${QDISC_HANDLE} htb`,
      ...sshPorts.flatMap((port) =>
        ['sport', 'dport'].map((end) => trafficFilter(dev, 1, `${end} ${port} 0xffff`, 0)),
      ),
      ...this.#receivers.flatMap((receiver, index) => [
        `class add ${dev} parent ${QDISC_HANDLE} classid ${QDISC_HANDLE}${index + 1} htb rate 100gbit burst 1m cburst 1m quantum 65536`,
        `qdisc add ${dev} parent ${QDISC_HANDLE}${index + 1} ${NETEM_OPTIONS}`,
        ...(machines.find(({ node }) => node === receiver)?.sourceAddresses ?? []).map((address) =>
          trafficFilter(dev, 2, `dst ${address}/32`, index + 1),
        ),
      ]),
    ]).catch((error: Error) => {
      const need = /kind is unknown|No such file/.test(error.message)
        ? 'the kernel modules sch_netem, sch_htb and cls_u32'
        : 'root, or sudo without a password for tc';
      throw new Error(`a delay fault needs ${need}: ${error.message}`);
    });
  }

  /** Applies the current delays. */
  update(): Promise<void> {
    const update = this.#updateQueue.then(() => this.#apply());
    this.#updateQueue = update.catch(() => undefined);
    return update;
  }

  async #apply(): Promise<void> {
    const { machine, shapeOf, ports } = this.#options;
    const newPorts = [...ports].filter((port) => !this.#filteredPorts.has(port));
    await this.#runTc((dev) => [
      ...newPorts.map((port) => trafficFilter(dev, 3, `sport ${port} 0xffff`, 1)),
      ...this.#receivers.map((to, index) => {
        const links = [
          { from: machine.node, to },
          ...(to === CLIENTS ? [{ from: to, to: machine.node }] : []),
        ];
        const total = (field: 'delay' | 'jitter'): number =>
          links.reduce((sum, link) => sum + (shapeOf(link)?.[field] ?? 0), 0);
        // The jitter of netem extends to both sides of the delay.
        const mean = total('delay') + total('jitter') / 2;
        const spread = total('jitter') / 2;
        return `qdisc change ${dev} parent ${QDISC_HANDLE}${index + 1} ${NETEM_OPTIONS} delay ${microseconds(mean)} ${microseconds(spread)}`;
      }),
    ]);
    for (const port of newPorts) this.#filteredPorts.add(port);
  }

  async #runTc(commandsFor: (dev: string) => readonly string[]): Promise<void> {
    const { agent, devices } = this.#options.machine;
    const commands = devices.flatMap((device) => commandsFor(`dev ${device}`));
    await agent.requestOutput(`printf '%s\\n' ${shellWord(commands.join('\n'))} | $root tc -batch -`);
  }
}

/** Class 0 bypasses all delays. */
function trafficFilter(dev: string, priority: number, match: string, target: number): string {
  return `filter add ${dev} parent ${QDISC_HANDLE} protocol ip prio ${priority} u32 match ip ${match} flowid ${QDISC_HANDLE}${target}`;
}

function microseconds(ms: number): string {
  return `${Math.round(ms * 1000)}us`;
}
