/**
 * Handles namespace changes (GFS paper §4.1): create, delete, rename and snapshot. Each change is one log record that
 * includes the request's identity, so a retry gets the same response, even after a restart.
 *
 * Clients write to cached chunk locations. In strong mode, a change therefore waits until all leases on the file's
 * chunks are revoked or expired, as the paper does for snapshots (§3.4). A client that uses the old version is then
 * refused and looks up the path again. In relaxed mode only snapshots wait.
 */
import type { RequestId } from '../../contract.ts';
import type { MarkingEnv } from '../marks.ts';
import type { Handle } from '../messages.ts';
import type { Requester, NameChange, Refusal, Response } from '../requests.ts';
import type { Settings } from '../settings.ts';
import type { Leases } from './leases.ts';
import type { MetadataStore } from './ledger.ts';
import type { LastResponse, MetadataChange } from './tables.ts';

interface PendingNameChange {
  /** The request of the latest attempt, which receives the response. */
  request: RequestId;
  attempt: number;
  readonly change: NameChange & Requester;
}

/** The limit on changes waiting for leases. Further changes are refused. */
const MAX_WAITING_CHANGES = 1000;

export class NamespaceHandler {
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #metadataStore: MetadataStore;
  readonly #leases: Leases;
  #pendingChanges: PendingNameChange[] = [];
  #additionalBlockedChunks: readonly Handle[] = [];

  constructor(env: MarkingEnv, settings: Settings, ledger: MetadataStore, leases: Leases) {
    this.#env = env;
    this.#settings = settings;
    this.#metadataStore = ledger;
    this.#leases = leases;
  }

  onRequest(request: RequestId, change: NameChange & Requester): void {
    const { client, seq, attempt } = change;
    const duplicate = this.#pendingChanges.find(
      (pendingChange) => pendingChange.change.client === client && pendingChange.change.seq === seq,
    );
    if (duplicate !== undefined) {
      if (attempt < duplicate.attempt) return;
      duplicate.request = request;
      duplicate.attempt = attempt;
      return;
    }
    if (this.#pendingChanges.length >= MAX_WAITING_CHANGES) {
      this.#answer(request, { refused: 'overloaded' });
      return;
    }
    this.#pendingChanges.push({ request, attempt, change });
    this.advance(this.#additionalBlockedChunks);
  }

  /** Applies, in request order, the changes that no longer wait for a lease. The chunks in `also` stay blocked. */
  advance(also: readonly Handle[]): void {
    this.#additionalBlockedChunks = also;
    const blocked = new Set(also);
    this.#pendingChanges = this.#pendingChanges.filter((pendingChange) => {
      const needed = this.#chunksToRevoke(pendingChange.change);
      // Changes that wait for the same chunks run in request order.
      const isFirst = !needed.some((handle) => blocked.has(handle) && !also.includes(handle));
      if (isFirst && !needed.some((handle) => this.#leases.isLeased(handle))) {
        for (const handle of needed) this.#leases.end(handle);
        this.#applyChange(pendingChange);
        return false;
      }
      for (const handle of needed) blocked.add(handle);
      return true;
    });
    this.#leases.setBlockedChunks(blocked);
  }

  /** Returns the chunks that must have no lease before the change can be applied. */
  #chunksToRevoke(change: NameChange & Requester): readonly Handle[] {
    const { f, path } = change;
    if (f === 'create' || this.#outcomeOf(change) !== 'ok') return [];
    if (!this.#settings.isStronglyConsistent && f !== 'snapshot') return [];
    const chunks = this.#metadataStore.tables.files.get(path) ?? [];
    return chunks.flatMap((handle) => (handle === null ? [] : [handle]));
  }

  #applyChange({ request, attempt, change }: PendingNameChange): void {
    const { client, seq } = change;
    const [lastSeq, lastOutcome] = this.#metadataStore.tables.lastResponseByClient.get(client) ?? [0, ''];
    if (lastSeq >= seq) {
      this.#env.reached('dedup-hit');
      this.#answer(request, lastSeq > seq ? { refused: 'late' } : outcomeToResponse(lastOutcome));
      return;
    }
    const outcome = this.#outcomeOf(change);
    const lastResponse: LastResponse = [client, seq, outcome];
    if (outcome === 'ok') {
      this.#metadataStore.record(this.#buildMetadataChange(change), lastResponse);
      if (change.f === 'snapshot') this.#env.reached('snapshot-taken');
    }
    // Log the refusal, so that a delayed earlier attempt cannot take effect afterwards.
    else if (attempt > 1) this.#metadataStore.record(['answer'], lastResponse);
    this.#answer(request, outcomeToResponse(outcome));
  }

  #outcomeOf(change: NameChange): 'ok' | 'exists' | 'no-such-file' {
    const { files } = this.#metadataStore.tables;
    if (change.f === 'create') return files.has(change.path) ? 'exists' : 'ok';
    if (!files.has(change.path)) return 'no-such-file';
    return 'to' in change && files.has(change.to) ? 'exists' : 'ok';
  }

  #buildMetadataChange(change: NameChange): MetadataChange {
    switch (change.f) {
      case 'create':
        return ['create', change.path];
      case 'delete':
        return ['delete', change.path, this.#env.now()];
      case 'rename':
      case 'snapshot':
        return [change.f, change.path, change.to];
    }
  }

  #answer(request: RequestId, response: Response): void {
    this.#metadataStore.log.whenSafeToAnswer(() => this.#env.reply(request, response));
  }
}

function outcomeToResponse(outcome: string): Response {
  return outcome === 'ok' ? { ok: null } : { refused: refusalFor(outcome) };
}

function refusalFor(outcome: string): Refusal {
  return outcome === 'exists' ? 'exists' : 'no-such-file';
}
