/**
 * Runs transcript commands on a simulated cluster. Prints one line for each arriving message, log entry, mark and
 * client response. Every system supports these commands and adds its own:
 *
 *     start 3 [option=value …]    starts a cluster of n1, n2 and n3
 *     wait 100                    advances time by 100 ms
 *     cut n1 [n2]                 cuts n1 off from n2, or from every node; `heal` restores all links
 *     crash n1 [keep|torn N]      crashes n1, which loses all unsynced data, none (`keep`), or all but N bytes
 *     restart n1
 *     corrupt n1 log 40           corrupts one byte of a file
 *     status                      prints the status of every node
 *     quiet, loud                 hides or shows messages
 */
import type { Message, NodeId, System } from '../contract.ts';
import { Cluster, type ClusterOptions } from './cluster.ts';
import type { Player } from './transcripts.ts';

export abstract class TranscriptPlayer implements Player {
  readonly #options: Pick<ClusterOptions, 'system' | 'hasManualTimers'>;
  #cluster: Cluster | undefined;
  #isVerbose = true;
  #lines: string[] = [];

  constructor(system: System, options: Pick<ClusterOptions, 'hasManualTimers'> = {}) {
    this.#options = { system, ...options };
  }

  run(line: string): readonly string[] {
    this.#lines = [];
    const [command = '', ...words] = line.split(' ');
    this.execute(command, words);
    return this.#lines;
  }

  protected get cluster(): Cluster {
    if (this.#cluster === undefined) throw new Error('start a cluster first');
    return this.#cluster;
  }

  /** Formats a message between nodes. Returns undefined to omit the message from the transcript. */
  protected abstract describeMessage(message: Message): string | undefined;
  protected abstract statusOf(node: NodeId): string;
  /** Handles any command that this class does not know, as a client request. */
  protected abstract request(f: string, words: readonly string[]): void;

  protected execute(command: string, words: readonly string[]): void {
    const [id = '', ...rest] = words;
    switch (command) {
      case 'start':
        return this.#start(Number(id), rest);
      case 'wait':
        return this.cluster.queue.run(Number(id));
      case 'quiet':
      case 'loud':
        this.#isVerbose = command === 'loud';
        return;
      case 'cut':
        return this.cluster.partition([id], rest.length > 0 ? rest : this.cluster.nodes);
      case 'heal':
        return this.cluster.healAll();
      case 'crash':
        return this.#crash(id, rest);
      case 'restart':
        return this.cluster.getNode(id).start();
      case 'corrupt':
        return this.cluster.getNode(id).disk.flipBit(rest[0] ?? '', Number(rest[1]), 0);
      case 'status':
        for (const node of this.cluster.nodes) this.print(this.statusOf(node));
        return;
      default:
        return this.request(command, words);
    }
  }

  protected print(line: string): void {
    this.#lines.push(line);
  }

  /** Prints a line unless the current command has already printed the same line. */
  protected printOnce(line: string): void {
    if (!this.#lines.includes(line)) this.print(line);
  }

  protected onMark(node: NodeId, mark: string): void {
    this.print(`${node} [${mark}]`);
  }

  protected onMessage(line: string): void {
    this.print(line);
  }

  #start(nodes: number, settings: readonly string[]): void {
    this.#cluster = new Cluster({
      ...this.#options,
      nodes,
      seed: 1,
      options: Object.fromEntries(settings.map(parseSetting)),
      onLog: (node, event, data) => this.print(`${node} ${event}${formatFields(data)}`),
      onMark: (node, mark) => this.onMark(node, mark),
    });
    this.#cluster.onArriving = ({ link: { from, to, cutMode }, inFlightMessage }) => {
      const text = this.#isVerbose ? this.describeMessage(inFlightMessage.message.json) : undefined;
      if (text !== undefined)
        this.onMessage(`${from}>${to} ${text}${cutMode === undefined ? '' : '  (lost)'}`);
    };
    this.#cluster.start();
  }

  #crash(id: NodeId, [mode, bytes]: readonly string[]): void {
    this.cluster.crashNow(id, (pending, nextAppend) => {
      if (mode === 'keep') return { operations: pending, tornBytes: 0 };
      return { operations: 0, tornBytes: mode === 'torn' ? nextAppend - Number(bytes) : 0 };
    });
  }
}

function parseSetting(setting: string): readonly [string, number | boolean | string] {
  const [name = '', value = ''] = setting.split('=');
  if (value === 'true' || value === 'false') return [name, value === 'true'];
  return [name, Number.isNaN(Number(value)) ? value : Number(value)];
}

/** Formats an object such as `{"a":1}` as ` a=1`, and any other value as JSON. */
export function formatFields(json: Message): string {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return ` ${JSON.stringify(json)}`;
  return Object.entries(json)
    .map(([name, value]) => ` ${name}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join('');
}
