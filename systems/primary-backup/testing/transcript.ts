/**
 * Transcript player for primary/backup; n1 is the arbiter. Time advances only on command, and empty heartbeats are
 * never shown. Commands, in addition to those common to all systems:
 *
 *     put n2 5/1 x a              session 5, request 1; also get, append, cas, delete, draw, tick, register
 *     pause n2, resume n2
 *     state n2                    prints a replica's key-value state
 */
import type { Json, Message as Carried, NodeId } from '../../contract.ts';
import { formatFields, TranscriptPlayer } from '../../testing/transcript-player.ts';
import { system } from '../index.ts';
import { parseMessage, type Message } from '../messages.ts';
import { Replica } from '../replica.ts';

export class Transcript extends TranscriptPlayer {
  constructor() {
    super(system);
  }

  protected override execute(command: string, words: readonly string[]): void {
    const [id = ''] = words;
    switch (command) {
      case 'pause':
        return this.cluster.getNode(id).pause();
      case 'resume':
        return this.cluster.getNode(id).resume();
      case 'state':
        for (const [key, value] of this.#replica(id).store.machine.dump().values)
          this.print(`${key} = ${value}`);
        return;
      default:
        super.execute(command, words);
    }
  }

  protected override request(f: string, [node = '', ...words]: readonly string[]): void {
    const callText = [f, node, ...words].join(' ');
    this.cluster.request(node, parseRequestBody(f, words), Infinity, (reply) => {
      if (reply !== undefined) this.print(`client: ${callText}:${formatFields(reply)}`);
    });
  }

  protected override describeMessage(json: Carried): string | undefined {
    const message = parseMessage(json as Json);
    return message === undefined ? 'nonsense' : describeMessage(message);
  }

  protected override statusOf(id: NodeId): string {
    const status = this.cluster.getNode(id).node?.status();
    if (status === undefined) return `${id} is down`;
    const { role, term, leader, logEnd, commit } = status;
    return `${id} ${role} epoch ${term} primary ${leader ?? '-'} log ${logEnd} cleared ${commit}`;
  }

  #replica(id: NodeId): Replica {
    const { node } = this.cluster.getNode(id);
    if (!(node instanceof Replica)) throw new Error(`${id} is no replica that is up`);
    return node;
  }
}

function parseRequestBody(f: string, words: readonly string[]): Json {
  if (f === 'register' || f === 'tick') return { f };
  if (f === 'get') return { f, key: words[0] ?? '' };
  const [session = NaN, seq = NaN] = (words[0] ?? '').split('/').map(Number);
  const [key = '', ...values] = words.slice(1);
  const value: Json = f === 'cas' ? values : (values[0] ?? null);
  return { f, session, seq, key, value };
}

/** Formats a message. Returns undefined for heartbeats and routine acknowledgements. */
function describeMessage(message: Message): string | undefined {
  switch (message.type) {
    case 'go-live':
      return `may I go live, after epoch ${message.epoch}?`;
    case 'arm':
      return `arm for ${message.backup} in epoch ${message.epoch}`;
    case 'verdict': {
      const { epoch, primary, backup } = message.record;
      return `${message.granted ? 'granted' : 'refused'}: epoch ${epoch} primary ${primary ?? '-'} backup ${backup ?? '-'}`;
    }
    case 'log': {
      if (message.entries.length === 0) return undefined;
      const entries = message.entries.map(
        ([epoch, input], at) => `${message.from + at}@${epoch} ${input[0]}`,
      );
      return `log [${entries.join(', ')}]`;
    }
    case 'state':
      return `state up to ${message.at}: ${message.data.length} of ${message.size} characters`;
    case 'state-ack':
      return message.installed ? 'state installed' : undefined;
    case 'willing':
      return `willing in epoch ${message.epoch}`;
    case 'presence':
    case 'ack':
      return undefined;
  }
}
