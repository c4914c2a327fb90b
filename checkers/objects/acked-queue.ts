/**
 * Checks a queue whose consumers acknowledge each message, and which delivers a message again until one does. A
 * `receive` of unknown outcome removes nothing, so unlike a `dequeue` it excuses no loss.
 *
 * - *lost*: its enqueue succeeded, no `ack` may have removed it, and the final receives emptied the queue without it.
 *   A message that a consumer may hold is invisible for a time that the history does not show. It is lost only if the
 *   queue stayed empty for `REDELIVERY_WAIT_MS`, and makes the verdict unknown otherwise.
 * - *redelivered after ack*: returned by a receive that began after an `ack` succeeded. A violation only if `isStrict`.
 * - Phantom elements and dirty reads, as `Additions` finds them.
 *
 * Functions: `enqueue`, `ack` and `nack` take the message, which is unique. `receive` returns one, or null.
 * `details`: `BreachDetails` for each invalid key.
 */
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import { judgementOfBreaches, type RuleViolation } from '../breaches.ts';
import { SUSPECT, TOO_FEW_OPERATIONS, UNFINISHED, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { plural } from '../../history/wording.ts';
import { Additions } from './additions.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';

export const ACKED_QUEUE_FUNCTIONS = ['enqueue', 'receive', 'ack', 'nack'] as const;

/** Twice the default visibility timeout of common brokers. */
export const REDELIVERY_WAIT_MS = 60_000;

export function createAckedQueueChecker(isStrict: boolean): PerObjectChecker {
  return new PerObjectChecker({
    name: isStrict ? 'acked-queue-strict' : 'acked-queue',
    functions: ACKED_QUEUE_FUNCTIONS,
    judge: () => new AckedQueueJudge(isStrict),
  });
}

interface Operation {
  readonly invocation: Op;
  readonly completion: Op;
}

interface Message {
  readonly element: Json;
  isEnqueued: boolean;
  confirmedEnqueue?: Operation;
  lastDelivery?: Op;
  /** The number of acks that began and have not failed. */
  possibleAcks: number;
  confirmedAck?: Operation;
  /** The first receive that returned the message although it began after `confirmedAck`. */
  deliveryAfterAck?: Op;
}

class AckedQueueJudge implements ObjectJudge {
  readonly #isStrict: boolean;
  readonly #additions = new Additions();
  readonly #messages = new Map<string | number, Message>();
  /** The invocations of receives, in order. */
  readonly #receives: Op[] = [];
  readonly #openReceives = new Set<number>();
  /** The last `receive` that ended as `info`, and so may have taken a message that no client saw. */
  #lastDoubt: Op | undefined;
  /** Of the receives that found nothing, the one that began last. */
  #lastEmpty: Op | undefined;
  #redeliveryCount = 0;

  constructor(isStrict: boolean) {
    this.#isStrict = isStrict;
  }

  onInvocation(invocation: Op): void {
    if (invocation.f === 'receive') {
      this.#receives.push(invocation);
      this.#openReceives.add(invocation.index);
      return;
    }
    if ((invocation.value ?? null) === null) throw new MalformedOpError(invocation, 'expected a message');
    const message = this.#messageOf(invocation.value!);
    if (invocation.f === 'ack') message.possibleAcks++;
    if (invocation.f !== 'enqueue') return;
    if (message.isEnqueued)
      throw new MalformedOpError(invocation, 'expected each message to be enqueued once');
    message.isEnqueued = true;
    this.#additions.onInvocation(invocation);
  }

  onCompletion(invocation: Op, completion: Op): void {
    if (invocation.f === 'receive') return this.#onReceive(invocation, completion);
    const message = this.#messageOf(invocation.value!);
    if (invocation.f === 'enqueue') {
      this.#additions.onCompletion(invocation, completion);
      if (completion.type === 'ok') message.confirmedEnqueue = { invocation, completion };
    } else if (invocation.f === 'ack' && completion.type === 'fail') message.possibleAcks--;
    else if (invocation.f === 'ack' && completion.type === 'ok')
      message.confirmedAck ??= { invocation, completion };
  }

  finish(finalReads = Infinity): Judgement {
    const messages = [...this.#messages.values()];
    const confirmed = messages.filter(({ confirmedEnqueue }) => confirmedEnqueue !== undefined);
    const missing = confirmed.filter(
      ({ possibleAcks, lastDelivery }) => possibleAcks === 0 && (lastDelivery?.index ?? -1) < finalReads,
    );
    const drain = this.#finalDrain(finalReads);
    const lost = drain === undefined ? [] : missing.filter((message) => this.#isLost(message, drain));
    const afterAck = messages.filter(({ deliveryAfterAck }) => deliveryAfterAck !== undefined);
    const breaches = [
      ...lost.map((message) => lossBreach(message, drain!)),
      ...(this.#isStrict ? afterAck.map(redeliveryBreach) : []),
      ...this.#additions.breaches(),
    ];
    if (breaches.length > 0) return judgementOfBreaches(breaches);
    if (missing.length > 0) {
      const reason =
        drain === undefined
          ? 'no final receive found the queue empty'
          : `the queue was not seen empty for ${REDELIVERY_WAIT_MS / 1000} s; a longer \`settle\` waits for redelivery`;
      const summary = `${plural(missing.length, 'message')} (${formatValue(missing[0]!.element)}) may still be in the queue: ${reason}`;
      return {
        ...(drain === undefined ? UNFINISHED : SUSPECT),
        summary,
        details: null,
      };
    }
    if (confirmed.length === 0)
      return { ...TOO_FEW_OPERATIONS, summary: 'no enqueue succeeded', details: null };
    const summary = `nothing lost of ${plural(confirmed.length, 'message')}; redeliveries: ${this.#redeliveryCount}; messages delivered after their ack: ${afterAck.length}`;
    return { ...valid(confirmed.length), summary, details: null };
  }

  #onReceive(invocation: Op, completion: Op): void {
    const { type, value = null } = completion;
    this.#openReceives.delete(invocation.index);
    if (type === 'info') this.#lastDoubt = completion;
    if (type !== 'ok') return;
    if (value === null) {
      if (invocation.index > (this.#lastEmpty?.index ?? -1)) this.#lastEmpty = invocation;
      return;
    }
    this.#additions.onResult(value, invocation);
    const message = this.#messageOf(value);
    if (message.lastDelivery !== undefined) this.#redeliveryCount++;
    if (invocation.index > (message.lastDelivery?.index ?? -1)) message.lastDelivery = invocation;
    if (invocation.index > (message.confirmedAck?.completion.index ?? Infinity))
      message.deliveryAfterAck ??= invocation;
  }

  #finalDrain(finalReads: number): FinalDrain | undefined {
    const empty = this.#lastEmpty;
    if (empty === undefined || empty.index < finalReads) return undefined;
    const { time: start } = this.#receives.find(({ index }) => index > finalReads)!;
    // A receive that never completed may take a message at any time.
    const quietSince = this.#openReceives.size > 0 ? Infinity : Math.max(start, this.#lastDoubt?.time ?? 0);
    return { empty, quietMs: (empty.time - quietSince) / 1e6 };
  }

  #isLost({ confirmedEnqueue, lastDelivery }: Message, { empty, quietMs }: FinalDrain): boolean {
    if (confirmedEnqueue!.completion.index > empty.index) return false;
    const mayBeHeld = (lastDelivery ?? this.#lastDoubt) !== undefined || this.#openReceives.size > 0;
    return !mayBeHeld || quietMs >= REDELIVERY_WAIT_MS;
  }

  #messageOf(element: Json): Message {
    const identity = identityKey(element);
    let message = this.#messages.get(identity);
    if (message === undefined)
      this.#messages.set(identity, (message = { element, isEnqueued: false, possibleAcks: 0 }));
    return message;
  }
}

interface FinalDrain {
  /** The invocation of the last final receive that found nothing. */
  readonly empty: Op;
  /** For how long before it no message can have been taken unnoticed. */
  readonly quietMs: number;
}

function lossBreach(
  { element, confirmedEnqueue, lastDelivery }: Message,
  { empty, quietMs }: FinalDrain,
): RuleViolation {
  const enqueue = confirmedEnqueue!.invocation.index;
  const fate =
    lastDelivery === undefined
      ? 'never delivered'
      : `delivered (op ${lastDelivery.index}), but neither acknowledged nor delivered again`;
  const wait = quietMs >= 1000 ? ` after ${Math.floor(quietMs / 1000)} s of final receives` : '';
  return {
    kind: 'lost message',
    what: `message ${formatValue(element)} was enqueued (op ${enqueue}) and ${fate}; a receive found nothing${wait} (op ${empty.index})`,
    ops: [enqueue, ...(lastDelivery === undefined ? [] : [lastDelivery.index]), empty.index],
  };
}

function redeliveryBreach({ element, confirmedAck, deliveryAfterAck }: Message): RuleViolation {
  const ops = [confirmedAck!.invocation.index, deliveryAfterAck!.index];
  const what = `message ${formatValue(element)} was delivered (op ${ops[1]}) after its ack had succeeded (op ${ops[0]})`;
  return { kind: 'redelivery after ack', what, ops };
}
