/**
 * Runs gfs transcripts. Clocks advance, and every step takes 1 ms. The output omits heartbeats, empty lease responses
 * and lines repeated within one command. These commands are available in addition to the common ones:
 *
 *     create /a                   runs an operation to completion on a new client; also delete, stat, list, records,
 *     rename /a /b                  snapshot, write /a 3 text, append /a text, read /a 0 10
 *     begin write /a 3 text       starts an operation without waiting; `await` waits for all started operations
 *     status                      prints the leases and each node's replicas
 */
import type { Completion, Invocation, Message as Carried, NodeId } from '../../contract.ts';
import { TranscriptPlayer } from '../../testing/transcript-player.ts';
import { isObject } from '../../../history/json.ts';
import { bytesToText } from '../bytes.ts';
import { Chunkserver } from '../chunkserver/chunkserver.ts';
import { system } from '../index.ts';
import { Master } from '../master/master.ts';
import { parseMessage, type Message } from '../messages.ts';

const OPERATION_TIMEOUT_MS = 5000;

export class Transcript extends TranscriptPlayer {
  #pendingCount = 0;

  constructor() {
    super(system);
  }

  protected override execute(command: string, words: readonly string[]): void {
    const [f = '', ...rest] = words;
    switch (command) {
      case 'start':
        super.execute(command, words);
        return this.cluster.queue.run(20);
      case 'begin':
        return this.#invoke(invocationOf(f, rest));
      case 'await':
        return this.#runUntilIdle();
      default:
        super.execute(command, words);
    }
  }

  protected override request(f: string, words: readonly string[]): void {
    this.#invoke(invocationOf(f, words));
    this.#runUntilIdle();
  }

  protected override onMark(node: NodeId, mark: string): void {
    this.printOnce(`${node} [${mark}]`);
  }

  protected override onMessage(line: string): void {
    this.printOnce(line);
  }

  protected override describeMessage(json: Carried): string | undefined {
    const message = parseMessage(json);
    return message === undefined ? 'nonsense' : describeMessage(message);
  }

  #invoke(invocation: Invocation): void {
    this.#pendingCount++;
    this.cluster.client().invoke(invocation, OPERATION_TIMEOUT_MS, (completion) => {
      this.#pendingCount--;
      this.print(`client: ${describeOperation(invocation)}: ${describeCompletion(completion)}`);
    });
  }

  #runUntilIdle(): void {
    while (this.#pendingCount > 0)
      if (!this.cluster.queue.step()) throw new Error('nothing is left to happen');
  }

  protected override statusOf(id: NodeId): string {
    const { node } = this.cluster.getNode(id);
    if (node instanceof Master) {
      const { epoch, files, chunks } = node.metadataStore.tables;
      const leases = node.leases.facts.map(
        ([handle, { version, primary }]) => ` ${handle}@${version}=${primary}`,
      );
      return `${id} master epoch ${epoch}, ${files.size} files, ${chunks.size} chunks, leases${leases.join('')}`;
    }
    if (!(node instanceof Chunkserver)) return `${id} is down`;
    const { chunks, primaries: leads } = node.serverState;
    const chunkTexts = [...chunks.values()].map((chunk) => {
      const { handle, version, commit, lastSerial, length } = chunk;
      const state = chunk.isDamaged ? ' damaged' : chunk.isAwaitingContent ? ' learning' : '';
      const leading = leads.get(handle)?.hasValidLease === true ? ' leads' : '';
      return ` ${handle}@${version}${state}${leading} commit ${commit}/${lastSerial} length ${length}`;
    });
    return `${id} chunkserver${chunkTexts.join(',')}`;
  }
}

function invocationOf(f: string, [key = '', ...words]: readonly string[]): Invocation {
  switch (f) {
    case 'rename':
    case 'snapshot':
      return { f, key, value: words[0] ?? '' };
    case 'read':
      return { f, key, value: { offset: Number(words[0]), length: Number(words[1]) } };
    case 'write':
      return { f, key, value: { offset: Number(words[0]), data: words[1] ?? '', create: true } };
    case 'append':
      return { f, key, value: { data: words[0] ?? '', create: true } };
    case 'list':
      return { f };
    case 'create':
    case 'delete':
    case 'stat':
    case 'records':
      return { f, key };
    default:
      throw new Error(`no command '${f}'`);
  }
}

function describeOperation({ f, key = '', value = null }: Invocation): string {
  const shownFields = isObject(value) ? Object.entries(value).filter(([name]) => name !== 'create') : [];
  const parts = typeof value === 'string' ? [value] : shownFields.map(([, part]) => String(part));
  return [f, key, ...parts].filter((part) => part !== '').join(' ');
}

function describeCompletion({ type, value, error }: Completion): string {
  return [
    type,
    ...(value === undefined ? [] : [JSON.stringify(value)]),
    ...(error === undefined ? [] : [error]),
  ].join(' ');
}

/** Formats a message for the transcript. Returns undefined for heartbeats and empty lease responses. */
function describeMessage(message: Message): string | undefined {
  switch (message.type) {
    case 'heartbeat':
      return undefined;
    case 'lease': {
      if (message.grants.length + message.garbage.length === 0) return undefined;
      const grants = message.grants.map(([handle, version, members, learners]) => {
        return ` ${handle}@${version} with ${members.join(' ')}${learners.map((id) => ` and learner ${id}`).join('')}`;
      });
      const garbage = message.garbage.map(([handle, version]) => ` garbage ${handle}@${version}`);
      return `lease${grants.join()}${garbage.join()}`;
    }
    case 'raise':
      return `raise ${formatChunk(message)} from ${message.from}, ${message.how}`;
    case 'raised':
      return `raised ${formatChunk(message)}${message.ok ? '' : ' no'}${message.whole ? '' : ' not whole'}`;
    case 'drop':
      return `drop ${message.failed.join(' ')} from ${formatChunk(message)}`;
    case 'begin':
      return `begin ${formatChunk(message)} commit ${message.commit} [${message.tail.map(formatMutation).join(', ')}]`;
    case 'prepare':
      return `prepare ${formatChunk(message)} commit ${message.commit} [${message.mutations.map(formatMutation).join(', ')}]`;
    case 'install':
      return `install ${formatChunk(message)} commit ${message.commit} ${message.data.length} bytes of ${message.size}`;
    case 'prepared':
    case 'lacks':
      return `${message.type} ${formatChunk(message)} ${message.serial}`;
    case 'installed':
      return `installed ${formatChunk(message)} to ${message.offset}`;
    case 'revoke':
    case 'given-up':
      return `${message.type} ${formatChunk(message)}`;
    case 'push':
      return `push ${JSON.stringify(bytesToText(message.data))} then ${message.chain.join(' ') || 'no node'}`;
    case 'pushed':
      return 'pushed';
  }
}

function formatChunk({ handle, version }: { readonly handle: number; readonly version: number }): string {
  return `${handle}@${version}`;
}

function formatMutation([serial, kind, offset, , , data]: Extract<
  Message,
  { type: 'begin' }
>['tail'][number]): string {
  return `${serial} ${kind} at ${offset}${data === null ? '' : ` ${JSON.stringify(bytesToText(data))}`}`;
}
