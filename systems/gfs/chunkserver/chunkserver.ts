/**
 * A chunkserver (GFS paper §2.1). It stores chunk replicas, acts as primary for some of them, and reports them to the
 * master. It knows nothing about file names.
 */
import type {
  DiskCompletion,
  Node,
  NodeId,
  NodeStatus,
  RequestId,
  TimerId,
  Message as AnyMessage,
} from '../../contract.ts';
import type { Bugs } from '../bugs.ts';
import { factsOfChunks } from '../facts.ts';
import type { MarkingEnv } from '../marks.ts';
import { parseMessage, type MessageFromMaster, type Handle, type Version } from '../messages.ts';
import { parseChunkRequest } from '../requests.ts';
import { MASTER } from '../roles.ts';
import type { Settings } from '../settings.ts';
import { ChunkserverState } from './holdings.ts';
import { ChunkPrimary } from './primary.ts';
import { Replica } from './replica.ts';
import { ClientRequestHandler } from './client-requests.ts';
import { replicaDetails } from '../details.ts';
import { WITHOUT_LOG } from '../../kit/without-log.ts';

export class Chunkserver implements Node {
  readonly serverState: ChunkserverState;
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #replica: Replica;
  readonly #requestHandler: ClientRequestHandler;
  readonly #servedVersions = new Map<Handle, Version[]>();
  #ticker: TimerId | undefined;
  #heartbeatTimer: TimerId | undefined;

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    this.#env = env;
    this.#settings = settings;
    this.serverState = new ChunkserverState(env, settings, bugs);
    this.#replica = new Replica(this.serverState);
    this.#requestHandler = new ClientRequestHandler(this.serverState);
  }

  onStart(): void {
    this.serverState.recover();
    this.#env.log('started', { chunks: this.serverState.chunks.size });
    this.#ticker = this.#env.setTimer(this.#settings.resend);
    this.#sendHeartbeat();
  }

  onMessage(from: NodeId, json: AnyMessage): void {
    const message = this.#env.peers.includes(from) ? parseMessage(json) : undefined;
    switch (message?.type) {
      case 'raise':
        if (from === MASTER) this.#replica.onRaiseVersion(from, message);
        return;
      case 'lease':
        if (from === MASTER) this.#onLease(message);
        return;
      case 'revoke':
        if (from === MASTER) this.#onRevoke(message.handle, message.version);
        return;
      case 'begin':
      case 'prepare':
      case 'install':
        this.#replica.onMessage(from, message);
        return;
      case 'prepared':
      case 'lacks':
      case 'installed': {
        const lead = this.serverState.primaries.get(message.handle);
        if (lead?.version === message.version) lead.onAnswer(from, message);
        return;
      }
      case 'push':
        this.#requestHandler.onPush(message);
        return;
      case 'pushed':
        this.#requestHandler.onPushed(message.id, message.offset);
        return;
      default:
        this.#env.log('ignored an unknown message', { from });
    }
  }

  onTimer(timer: TimerId): void {
    if (timer === this.#heartbeatTimer) this.#sendHeartbeat();
    else if (timer === this.#ticker) {
      this.#ticker = this.#env.setTimer(this.#settings.resend);
      for (const [handle, lead] of this.serverState.primaries) {
        const failed = lead.tick();
        if (failed.length === 0) continue;
        this.serverState.send(MASTER, { type: 'drop', handle, version: lead.version, failed });
      }
    }
  }

  onRequest(id: RequestId, body: AnyMessage): void {
    const request = parseChunkRequest(body);
    if (request !== undefined) this.#requestHandler.onRequest(id, request);
    else this.#env.reply(id, { refused: 'bad-request' });
  }

  onDisk({ token, error }: DiskCompletion): void {
    if (error !== undefined) {
      this.#env.halt(`the disk failed: ${error}`);
      return;
    }
    for (const { file } of this.serverState.chunks.values()) if (file.onDiskCompletion(token)) return;
  }

  status(isShown = false): NodeStatus {
    const chunks = [...this.serverState.chunks.values()];
    const sum = (select: (chunk: (typeof chunks)[number]) => number): number =>
      chunks.reduce((total, chunk) => total + select(chunk), 0);
    const commit = sum((chunk) => chunk.commit);
    return {
      role: 'chunkserver',
      term: 0,
      leader: MASTER,
      logEnd: sum((chunk) => chunk.lastSerial),
      commit,
      applied: commit,
      facts: factsOfChunks(this.serverState, this.#servedVersions),
      ...(isShown && { details: { ...WITHOUT_LOG, ...replicaDetails(this.serverState) } }),
    };
  }

  #sendHeartbeat(): void {
    this.#heartbeatTimer = this.#env.setTimer(this.#settings.heartbeat);
    const leads = [...this.serverState.primaries.values()].flatMap((lead) =>
      lead.hasValidLease ? [lead.grant] : [],
    );
    this.serverState.send(MASTER, {
      type: 'heartbeat',
      sentAt: this.#env.now(),
      holds: this.serverState.list,
      leads,
    });
  }

  #onLease({ since, duration, grants, garbage }: MessageFromMaster & { readonly type: 'lease' }): void {
    const expires = since + duration * (1 - this.#settings.leaseMargin / 100);
    for (const grant of grants) {
      const [handle, version] = grant;
      const chunk = this.serverState.chunks.get(handle);
      const lead = this.serverState.primaries.get(handle);
      if (lead?.version === version) lead.extend(expires);
      else if (
        chunk?.leaseEligibleVersion === version &&
        chunk.version === version &&
        !chunk.isAwaitingContent
      ) {
        const { env, settings, bugs } = this.serverState;
        this.serverState.primaries.set(handle, new ChunkPrimary(env, settings, bugs, chunk, grant, expires));
        this.#servedVersions.set(handle, [...(this.#servedVersions.get(handle) ?? []), version].slice(-4));
      } else {
        // Decline the lease: this replica has seen a later version, or it restarted and lost its state as primary.
        this.serverState.send(MASTER, { type: 'given-up', handle, version });
      }
    }
    for (const [handle, version] of garbage) {
      if (this.serverState.chunks.get(handle)?.version !== version) continue;
      this.#env.reached('garbage-collected');
      this.serverState.remove(handle);
    }
  }

  #onRevoke(handle: Handle, version: Version): void {
    const chunk = this.serverState.chunks.get(handle);
    if (chunk !== undefined && chunk.version > version) return;
    if (this.serverState.primaries.get(handle)?.version === version) this.#env.reached('lease-given-back');
    this.serverState.giveUpLease(handle);
    this.serverState.send(MASTER, { type: 'given-up', handle, version });
  }
}
