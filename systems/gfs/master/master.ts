/**
 * The master (GFS paper §2.3–2.7, §4) manages the namespace, chunks and replica locations. File data never flows
 * through it.
 *
 * See `ledger.ts` for persistence, `leases.ts` for leases and versions, `names.ts` for namespace changes, and
 * `lookups.ts` for chunk lookups.
 */
import type {
  DiskCompletion,
  Json,
  Node,
  NodeId,
  NodeStatus,
  RequestId,
  TimerId,
  Message as AnyMessage,
} from '../../contract.ts';
import { CorruptFile } from '../../kit/json-records.ts';
import type { Bugs } from '../bugs.ts';
import type { MarkingEnv } from '../marks.ts';
import { parseMessage, type Message } from '../messages.ts';
import { isMasterRequest } from '../requests.ts';
import type { Settings } from '../settings.ts';
import { Leases } from './leases.ts';
import { MetadataStore } from './ledger.ts';
import { Lookups } from './lookups.ts';
import { NamespaceHandler } from './names.ts';
import { ChunkserverRegistry } from './servers.ts';
import { masterDetails } from '../details.ts';

export class Master implements Node {
  readonly metadataStore: MetadataStore;
  readonly leases: Leases;
  readonly servers: ChunkserverRegistry;
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #namespaceHandler: NamespaceHandler;
  readonly #lookups: Lookups;
  #ticker: TimerId | undefined;
  #housekeeper: TimerId | undefined;
  /** Set when a state change may have unblocked waiting requests. */
  #isChanged = false;

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    this.#env = env;
    this.#settings = settings;
    this.metadataStore = new MetadataStore(env, settings, bugs);
    this.servers = new ChunkserverRegistry(env, settings.deadAfter);
    this.leases = new Leases(
      env,
      settings,
      bugs,
      this.metadataStore,
      this.servers,
      () => (this.#isChanged = true),
    );
    this.#namespaceHandler = new NamespaceHandler(env, settings, this.metadataStore, this.leases);
    this.#lookups = new Lookups(env, settings, this.metadataStore, this.leases);
  }

  onStart(): void {
    try {
      this.metadataStore.recover();
    } catch (error) {
      if (!(error instanceof CorruptFile)) throw error;
      this.#env.halt(error.message);
      return;
    }
    this.metadataStore.record(['start']);
    // Discard copies that were not attached to a file before the restart.
    for (const [handle, { referenceCount }] of [...this.metadataStore.tables.chunks]) {
      if (referenceCount === 0) this.metadataStore.record(['abandon', handle]);
    }
    this.leases.start();
    const { epoch, files, chunks } = this.metadataStore.tables;
    this.#env.log('started', { epoch, files: files.size, chunks: chunks.size });
    this.#ticker = this.#env.setTimer(this.#settings.resend);
    this.#housekeeper = this.#env.setTimer(this.#settings.heartbeat);
  }

  onMessage(from: NodeId, json: AnyMessage): void {
    const message = this.#env.peers.includes(from) ? parseMessage(json) : undefined;
    if (message === undefined) this.#env.log('ignored an unknown message', { from });
    else this.#dispatch(from, message);
    this.#afterChange();
  }

  onTimer(timer: TimerId): void {
    if (timer === this.#ticker) {
      this.#ticker = this.#env.setTimer(this.#settings.resend);
      this.leases.tick();
      this.#isChanged = true;
    } else if (timer === this.#housekeeper) {
      this.#housekeeper = this.#env.setTimer(this.#settings.heartbeat);
      this.leases.replicate();
      this.#purgeTrash();
    }
    this.#afterChange();
  }

  onRequest(id: RequestId, body: AnyMessage): void {
    if (!isMasterRequest(body)) this.#env.reply(id, { refused: 'bad-request' });
    else if (body.f === 'list') {
      const paths = [...this.metadataStore.tables.files.keys()].sort();
      this.metadataStore.log.whenSafeToAnswer(() => this.#env.reply(id, { ok: paths }));
    } else if (body.f === 'locate') this.#lookups.onRequest(id, body);
    else this.#namespaceHandler.onRequest(id, body);
    this.#afterChange();
  }

  onDisk({ token, error }: DiskCompletion): void {
    if (error !== undefined) this.#env.halt(`the disk failed: ${error}`);
    else this.metadataStore.onDiskCompletion(token);
    this.#afterChange();
  }

  status(isShown = false): NodeStatus {
    const { log, tables } = this.metadataStore;
    const leases = this.leases.facts.map(([handle, { version, primary }]): [string, Json] => [
      String(handle),
      { version, primary },
    ]);
    return {
      role: 'master',
      term: tables.epoch,
      leader: this.#env.id,
      logEnd: log.lastIndex,
      commit: log.durableIndex,
      applied: log.durableIndex,
      facts: { leases: Object.fromEntries(leases.slice(-MAX_LEASES)) },
      ...(isShown && {
        details: masterDetails(
          this.metadataStore,
          new Map(this.leases.facts),
          this.#settings,
          this.#env.now(),
        ),
      }),
    };
  }

  #dispatch(from: NodeId, message: Message): void {
    switch (message.type) {
      case 'heartbeat': {
        this.servers.report(from, message.holds);
        const garbage = message.holds
          .filter(([handle, version, state]) =>
            this.leases.isGarbage(from, handle, version, state === 'damaged'),
          )
          .map(([handle, version]) => [handle, version] as const);
        const grants = this.leases.extendLeases(from, message.leads);
        const { lease: duration } = this.#settings;
        const answer: Message = { type: 'lease', since: message.sentAt, duration, grants, garbage };
        this.#env.send(from, answer);
        return;
      }
      case 'raised':
        this.leases.onVersionRaised(from, message);
        return;
      case 'given-up':
        this.leases.onLeaseGivenUp(from, message.handle, message.version);
        return;
      case 'drop':
        this.leases.onDrop(from, message);
        return;
      default:
        this.#env.log('ignored a message that is not for a master', { from, type: message.type });
    }
  }

  #purgeTrash(): void {
    const { trash } = this.metadataStore.tables;
    const before = this.#env.now() - this.#settings.trash;
    const count = trash.findIndex(({ at }) => at > before);
    const due = count < 0 ? trash.length : count;
    if (due === 0) return;
    this.#env.reached('file-purged');
    this.metadataStore.record(['purge', due]);
  }

  #afterChange(): void {
    if (!this.#isChanged) return;
    this.#isChanged = false;
    this.#namespaceHandler.advance(this.#lookups.chunksBeingReplaced);
    this.#lookups.advance();
  }
}

const MAX_LEASES = 64;
