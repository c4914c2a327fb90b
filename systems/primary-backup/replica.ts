/**
 * A replica. Dispatches incoming events to its components and handles changes between these roles:
 *
 * `primary`: serves clients, and is the only primary of its epoch.
 *
 * `backup`: follows a primary and can take over.
 *
 * `spare`: knows of a primary or is waiting to hear from one, and may be syncing to become a backup.
 *
 * `waiting`: has lost contact with its peer and asked the arbiter to go live. Neither serves nor follows until the
 * arbiter replies or a later epoch is seen.
 *
 * A node may serve from the moment the arbiter's test-and-set (test-and-set.ts) lets it go live until it asks again. A
 * restarted replica, whatever its previous role, knows only its stored data and that data's lineage.
 */
import type { DiskCompletion, Json, Node, NodeId, NodeStatus, RequestId, TimerId } from '../contract.ts';
import { CorruptFile } from '../kit/json-records.ts';
import { commandText, ShownCommands } from '../kit/shown-commands.ts';
import type { Bugs } from './bugs.ts';
import type { StatusFacts } from './facts.ts';
import { Follower } from './follower.ts';
import type { Entry } from './input.ts';
import type { MarkingEnv } from './marks.ts';
import { arbiterOf, parseMessage, type Message, type Verdict } from './messages.ts';
import { Primary, type ReplicaDependencies } from './primary.ts';
import { ArbiterRequest } from './arbiter-request.ts';
import { parseRequest } from './requests.ts';
import type { Settings } from './settings.ts';
import { SilenceDetector } from './silence.ts';
import { Store } from './store.ts';

/** Number of recent epochs as primary that a replica reports. */
const MAX_REPORTED_EPOCHS = 32;
/** Multiplier for the failure timeout of a restarted primary, so that its backup times out first. */
const FORMER_PRIMARY_TIMEOUT_FACTOR = 2;

export class Replica implements Node {
  /** The replica's state. Public so that tests can check the protocol's invariants. */
  readonly store: Store;
  readonly #dependencies: ReplicaDependencies;
  readonly #env: MarkingEnv;
  readonly #arbiter: NodeId;
  readonly #silenceDetector: SilenceDetector;
  readonly #primary: Primary;
  readonly #follower: Follower;
  readonly #shownCommands: ShownCommands<Entry>;
  #role: 'primary' | 'backup' | 'spare' | 'waiting' = 'spare';
  #leader: NodeId | null = null;
  /** The latest epoch seen. */
  #latestEpoch = 0;
  /** Whether this node is a primary in the `waiting` role, with its outputs still held. */
  #isSuspended = false;
  readonly #servedEpochs: number[] = [];

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    this.#env = env;
    this.#arbiter = arbiterOf([env.id, ...env.peers]);
    const replicas = env.peers.filter((id) => id !== this.#arbiter);
    this.store = new Store(env, settings, bugs);
    const question = new ArbiterRequest(env, this.#arbiter, settings.failureTimeout / 2);
    this.#dependencies = { env, settings, bugs, store: this.store, arbiterRequest: question, replicas };
    this.#silenceDetector = new SilenceDetector(env, () => this.#askToGoLive(this.store.epoch));
    this.#primary = new Primary(this.#dependencies, () => this.#suspend());
    this.#follower = new Follower(env, this.store, bugs);
    this.#shownCommands = new ShownCommands(this.store.log, ([, input, chance]) =>
      chance === null ? commandText(input) : `${commandText(input)} = ${chance}`,
    );
  }

  onStart(): void {
    const { store } = this;
    const env = this.#env;
    const parts = this.#dependencies;
    try {
      store.recover();
    } catch (error) {
      if (!(error instanceof CorruptFile)) throw error;
      env.halt(error.message);
      return;
    }
    this.#latestEpoch = store.epoch;
    env.log('started', { epoch: store.epoch, led: store.wasPrimary, logEnd: store.log.lastIndex });
    if (store.wasPrimary && parts.bugs.has('old-primary-resumes')) {
      this.#startServing(store.epoch);
      return;
    }
    const { failureTimeout } = parts.settings;
    this.#silenceDetector.listen(failureTimeout * (store.wasPrimary ? FORMER_PRIMARY_TIMEOUT_FACTOR : 1));
  }

  onMessage(from: NodeId, json: Json): void {
    const message = this.#env.peers.includes(from) ? parseMessage(json) : undefined;
    if (message === undefined || (from === this.#arbiter) !== (message.type === 'verdict')) {
      this.#env.log('ignored an unknown message', { from });
    } else if (message.type === 'verdict') this.#onVerdict(message);
    else this.#onReplicaMessage(from, message);
  }

  onTimer(timer: TimerId): void {
    if (this.#primary.onTimer(timer) || this.#silenceDetector.onTimer(timer)) return;
    this.#dependencies.arbiterRequest.onTimer(timer);
  }

  onRequest(request: RequestId, body: Json): void {
    const input = parseRequest(body);
    if (input === undefined) {
      const reason = 'no such operation, or its session, seq, key or value is missing or malformed';
      this.#env.reply(request, { refused: 'bad-request', why: reason });
    } else if (this.#role === 'primary') this.#primary.onRequest(request, input);
    else this.#env.reply(request, { refused: 'not-leader', leader: this.#leader });
  }

  onDisk({ token, error }: DiskCompletion): void {
    if (error !== undefined) {
      this.#env.halt(`the disk failed: ${error}`);
      return;
    }
    const done = this.store.onDiskCompletion(token);
    if (done === 'installed') {
      this.#env.log('installed the state', { epoch: this.store.epoch, at: this.store.appliedIndex });
      this.#latestEpoch = Math.max(this.#latestEpoch, this.store.epoch);
      this.#follower.onStateInstalled();
    } else if (done === 'log') {
      this.store.log.sync();
      if (this.#role === 'primary') this.#primary.onDurable();
      else if (this.#role !== 'waiting') this.#follower.onDurable();
    }
    if (done === 'other' || done === 'installed') this.#follower.installIncoming();
    this.store.compact(
      this.#role === 'primary' || this.#isSuspended ? this.#primary.firstNeededPosition : Infinity,
    );
  }

  status(isShown = false): NodeStatus {
    const { store } = this;
    const role = this.#role;
    const leader = this.#leader;
    const epoch = role === 'primary' ? store.epoch : this.#latestEpoch;
    return {
      role,
      term: epoch,
      leader,
      logEnd: store.log.lastIndex,
      commit: role === 'primary' ? this.#primary.output.releasablePosition : store.log.durableIndex,
      applied: store.appliedIndex,
      facts: { served: this.#servedEpochs, digests: store.digests.recentDigests } satisfies StatusFacts,
      ...(isShown && {
        details: { term: null, epoch, ...(role === 'primary' && this.#primary.output.details) },
        logCommands: this.#shownCommands.texts,
      }),
    };
  }

  #onReplicaMessage(from: NodeId, message: Exclude<Message, Verdict>): void {
    switch (message.type) {
      case 'presence':
        this.#onPresence(from, message.epoch, message.wanted);
        return;
      case 'log':
        if (!this.#acceptPrimary(from, message.epoch) || message.epoch !== this.store.epoch) return;
        this.#role = message.armed ? 'backup' : 'spare';
        this.#follower.onBatch(from, message);
        return;
      case 'state':
        if (this.#acceptPrimary(from, message.epoch)) this.#follower.onState(from, message);
        return;
      case 'willing':
        if (this.#role === 'primary') this.#primary.onBackupOffer(from, message.epoch);
        return;
      case 'ack':
        if (this.#role === 'primary') this.#primary.onAck(from, message);
        return;
      case 'state-ack':
        if (this.#role === 'primary') this.#primary.onStateAck(from, message);
        return;
      case 'go-live':
      case 'arm':
        this.#env.log('ignored a request for the arbiter', { from });
    }
  }

  #onPresence(from: NodeId, epoch: number, wantsBackup: boolean): void {
    if (!this.#acceptPrimary(from, epoch)) return;
    // A primary that asks for a backup no longer counts this node as one.
    if (wantsBackup && this.#role === 'backup') this.#role = 'spare';
    if (wantsBackup) this.#env.send(from, { type: 'willing', epoch });
  }

  /** Handles a message from the primary of `epoch`. Returns whether this replica accepts that primary. */
  #acceptPrimary(from: NodeId, epoch: number): boolean {
    if (epoch < this.#latestEpoch) return false;
    const isLater = epoch > this.#latestEpoch;
    const keepsServing = this.#dependencies.bugs.has('loser-keeps-serving') && this.#role === 'primary';
    if ((this.#role === 'primary' || this.#role === 'waiting') && (!isLater || keepsServing)) return false;
    if (this.#role === 'primary') this.#env.reached('superseded');
    this.#latestEpoch = epoch;
    if (this.#role !== 'spare' && isLater) this.#becomeSpare();
    if (this.#leader !== from) this.#env.log('found a primary', { primary: from, epoch });
    this.#leader = from;
    this.#silenceDetector.reset();
    return true;
  }

  /** Suspends the primary and asks the arbiter, because the silent backup may be taking over or already have. */
  #suspend(): void {
    this.#primary.suspend();
    this.#isSuspended = true;
    this.#askToGoLive(this.store.epoch);
  }

  #askToGoLive(epoch: number): void {
    const env = this.#env;
    const parts = this.#dependencies;
    this.#silenceDetector.stop();
    this.#follower.stopFollowing();
    const wasBackup = this.#role === 'backup';
    this.#role = 'waiting';
    this.#leader = null;
    if (wasBackup && parts.bugs.has('no-test-and-set')) {
      this.#goLive(epoch + 1, true);
      return;
    }
    env.log('asking the arbiter to serve alone', { epoch });
    env.reached('asked-arbiter');
    parts.arbiterRequest.request({ type: 'go-live', epoch });
  }

  #onVerdict(verdict: Verdict): void {
    const command = this.#dependencies.arbiterRequest.takeAnsweredCommand(verdict);
    if (command === undefined) return;
    const { granted, record } = verdict;
    if (command.type === 'arm') {
      if (this.#role === 'primary') this.#primary.onFailoverArmed(granted, record);
    } else if (granted) this.#goLive(record.epoch, this.store.epoch > 0 && !this.store.wasPrimary);
    else if (record.primary === this.#env.id && record.epoch > command.epoch) {
      // An earlier request was granted but its reply was lost. No other node has gone live since.
      this.#askToGoLive(record.epoch);
    } else this.#onLostTestAndSet(record.primary, record.epoch);
  }

  /** Handles a lost test-and-set. A primary that loses steps down, because its copy is now obsolete. */
  #onLostTestAndSet(winner: NodeId | null, epoch: number): void {
    this.#env.log('lost the test-and-set', { epoch, primary: winner });
    if (this.#isSuspended && this.#dependencies.bugs.has('loser-keeps-serving')) {
      this.#startServing(this.store.epoch);
      return;
    }
    if (this.#isSuspended) this.#env.reached('both-asked');
    this.#latestEpoch = Math.max(this.#latestEpoch, epoch);
    this.#becomeSpare();
    this.#leader = winner === this.#env.id ? null : winner;
  }

  /** Becomes a spare, from any role, without restarting the process. */
  #becomeSpare(): void {
    if (this.#role === 'primary' || this.#isSuspended) this.#primary.end();
    this.#isSuspended = false;
    this.#dependencies.arbiterRequest.close();
    this.#follower.stopFollowing();
    this.#role = 'spare';
    this.#leader = null;
    this.#silenceDetector.listen(this.#dependencies.settings.failureTimeout);
  }

  #goLive(epoch: number, wasBackup: boolean): void {
    this.#env.reached(wasBackup ? 'took-over' : 'resumed-alone');
    if (wasBackup && this.#dependencies.bugs.has('no-dedup-after-failover'))
      this.store.machine.forgetOutcomes();
    this.store.recordAsPrimary(epoch, () => {
      if (this.#role === 'waiting' && this.store.epoch === epoch) this.#startServing(epoch);
    });
  }

  #startServing(epoch: number): void {
    this.#env.log('serves', { epoch, logEnd: this.store.log.lastIndex });
    this.#env.reached('went-live');
    this.#silenceDetector.stop();
    this.#isSuspended = false;
    this.#role = 'primary';
    this.#leader = this.#env.id;
    this.#latestEpoch = Math.max(this.#latestEpoch, epoch);
    this.#servedEpochs.push(epoch);
    if (this.#servedEpochs.length > MAX_REPORTED_EPOCHS) this.#servedEpochs.shift();
    this.#primary.serve(epoch);
  }
}
