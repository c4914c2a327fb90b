/**
 * One direction of a proxied connection. Copies data from a source socket to a sink, subject to its directed link.
 *
 * Only complete frames are forwarded, so a cut never leaves half a message on either side and `discard` can start or
 * stop at any time. The first frame in each direction is the handshake (`wire.ts`). A discarding link delays that frame
 * instead of dropping it, or the connection would be useless after healing. An unframed stream is forwarded as it
 * arrives.
 *
 * Messages stay in order, except those that the traffic shape reorders.
 *
 * A FIN or reset is part of the stream: it queues behind the data and waits while the link is cut, as a lost FIN would.
 *
 * When the queue exceeds its limit, the pipe stops reading and back-pressure reaches the sender.
 */
import type { Socket } from 'node:net';
import type { DeliveryOutcome } from '../host.ts';
import type { DirectedLink } from './directed-link.ts';
import { FrameAssembler, frameEnd, concatenateFrames, writeAll } from './frames.ts';
import { resetSocket } from './reset.ts';
import type { Tap } from './tunnel-moments.ts';

/** Bytes to queue on a stalled link before reading stops. */
const MAX_STALLED_BYTES = 256 * 1024;
/** Bytes in flight on a slow link before reading stops. */
const MAX_DELAYED_BYTES = 4 * 1024 * 1024;

type PipeItem = { readonly bytes: Buffer; readonly handshake: boolean } | 'end' | 'reset';

interface QueuedItem {
  readonly item: PipeItem;
  readonly sentAt: number;
  dueTime: number;
  /** Whether later items may overtake this one. */
  readonly mayBeOvertaken: boolean;
}

export class Pipe {
  readonly #link: DirectedLink;
  /** Resets both sockets of the connection. */
  readonly #resetConnection: () => void;
  readonly #assembler: FrameAssembler;
  /** Present in a tunnel. */
  readonly #tap: Tap | undefined;
  #isHeld = false;
  #source: Socket | undefined;
  #sink: Socket | undefined;
  #queue: QueuedItem[] = [];
  #head = 0;
  #queuedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #isPaused = false;
  /** The sink's buffer is full. */
  #isSinkFull = false;
  #sawHandshake = false;
  #sawEnd = false;
  #hasUsedLink: boolean;
  #isDone = false;

  /** `carries` is true for the connecting direction, which uses its link even before any data is sent. */
  constructor(
    link: DirectedLink,
    {
      carries,
      isRaw,
      tap,
    }: { readonly carries: boolean; readonly isRaw: boolean; readonly tap?: Tap | undefined },
    resetConnection: () => void,
  ) {
    this.#link = link;
    this.#tap = tap;
    this.#assembler = new FrameAssembler(isRaw);
    this.#hasUsedLink = carries;
    this.#resetConnection = resetConnection;
    link.pipes.add(this);
  }

  /** TCP sends discarded bytes again, so a tunnel only stalls. */
  get mode(): DirectedLink['mode'] {
    const { mode } = this.#link;
    return mode === 'discard' && this.#tap !== undefined ? 'stall' : mode;
  }

  readFrom(source: Socket): void {
    this.#source = source;
    source.on('data', (chunk: Buffer) => this.#onData(chunk));
    source.on('end', () => {
      this.#sawEnd = true;
      this.#queueClose('end');
    });
    source.on('error', () => undefined); // ignore: a 'close' event always follows an error
    source.on('close', (failed) => {
      if (failed || !this.#sawEnd) this.fail();
    });
    this.#applyBackpressure();
  }

  /** Sets the sink and writes any data that is due. Call once the socket is connected. */
  writeTo(sink: Socket): void {
    this.#sink = sink;
    sink.on('drain', () => {
      this.#isSinkFull = false;
      this.#deliverDueItems();
    });
    sink.on('close', () => this.finish());
    this.#deliverDueItems();
  }

  /** Queues a reset, because the source closed without a FIN. */
  fail(): void {
    this.#queueClose('reset');
  }

  /** Stops delivery permanently. Keeps reading the source in order to detect its close. */
  finish(): void {
    this.#isDone = true;
    this.#recordQueuedOutcomes(this.mode === 'open' ? 'down' : 'cut');
    this.#queue = [];
    this.#head = 0;
    this.#queuedBytes = 0;
    clearTimeout(this.#timer);
    this.#link.pipes.delete(this);
    this.#source?.resume();
  }

  modeChanged(): void {
    if (this.mode === 'reset' && this.#hasUsedLink) {
      this.#resetConnection();
      return;
    }
    if (this.mode === 'discard') this.#discardQueue();
    this.#deliverDueItems();
  }

  capDeliveryTime(latest: number): void {
    for (const queued of this.#queue) queued.dueTime = Math.min(queued.dueTime, latest);
    this.#deliverDueItems();
  }

  #onData(chunk: Buffer): void {
    if (this.#isDone) return;
    this.#link.offeredBytes += chunk.length;
    this.#hasUsedLink = true;
    this.#isHeld ||= this.#tap?.(chunk, (isSent) => this.#release(isSent)) ?? false;
    const pieces = this.#assembler.pushWithoutJoining(chunk);
    if (pieces.length > 0) this.#forwardOrQueue(pieces);
    if (this.#assembler.isMalformed) this.#forwardOrQueue([this.#assembler.takeRemainder()]);
    if (this.mode === 'reset') this.#resetConnection();
  }

  #release(isSent: boolean): void {
    this.#isHeld = false;
    if (isSent) return this.#deliverDueItems();

    this.#discardQueue();
    this.fail();
    // What the dead node wrote later must not arrive without the bytes before it.
    this.#source?.destroy();
  }

  /** Forwards or queues complete frames, given in pieces, or the raw bytes of an unframed stream. */
  #forwardOrQueue(pieces: readonly Buffer[]): void {
    if (this.#link.shape === null && this.#isWritable() && this.#head === this.#queue.length) {
      this.#sawHandshake = true;
      this.#write(pieces, performance.now());
    } else this.#queueOrDiscard(concatenateFrames(pieces));
    this.#applyBackpressure();
  }

  /** Queues or discards data that cannot be forwarded immediately. */
  #queueOrDiscard(run: Buffer): void {
    const now = performance.now();
    if (this.mode === 'discard') {
      if (this.#assembler.isMalformed) this.#resetConnection();
      else {
        this.#link.recordOutcome('cut', now, now, [run]);
        if (!this.#sawHandshake)
          this.#queueItem(this.#createDataItem(run.subarray(0, frameEnd(run, 0))), now);
      }
    } else if (this.#assembler.isMalformed) {
      this.#queueItem(
        this.#createDataItem(run),
        this.#tap ? this.#link.segmentDeliveryTime(now) : this.#link.deliveryTime(now),
      );
      this.#deliverDueItems();
    } else {
      // Queue each message separately: each has its own delay, and a later discard may drop any of them.
      for (let start = 0; start < run.length;) {
        const end = frameEnd(run, start);
        const isHandshake = !this.#sawHandshake;
        const item = this.#createDataItem(run.subarray(start, end));
        const copies = isHandshake
          ? [{ dueTime: this.#link.deliveryTime(now), mayBeOvertaken: false }]
          : this.#link.scheduleDeliveries(now);
        if (copies.length === 0) this.#link.recordOutcome('lost', now, now, [run.subarray(start, end)]);
        for (const { dueTime, mayBeOvertaken } of copies) this.#queueItem(item, dueTime, mayBeOvertaken);
        start = end;
      }
      this.#deliverDueItems();
    }
  }

  #createDataItem(bytes: Buffer): PipeItem {
    const handshake = !this.#sawHandshake;
    this.#sawHandshake = true;
    return { bytes, handshake };
  }

  #queueClose(end: 'end' | 'reset'): void {
    if (this.#isDone) return;
    if (this.mode === 'reset') {
      this.#resetConnection();
      return;
    }
    // The close must also follow messages held back for reordering.
    const last = this.#queue.at(-1)?.dueTime ?? 0;
    this.#queueItem(end, Math.max(last, this.#link.deliveryTime(performance.now())));
    this.#deliverDueItems();
  }

  /** Queues an item in order, but ahead of held-back items that are due later. */
  #queueItem(item: PipeItem, dueTime: number, mayBeOvertaken = false): void {
    let at = this.#queue.length;
    while (at > this.#head && this.#queue[at - 1]!.mayBeOvertaken && this.#queue[at - 1]!.dueTime > dueTime)
      at--;
    this.#queue.splice(at, 0, { item, sentAt: performance.now(), dueTime, mayBeOvertaken });
    if (typeof item === 'object') this.#queuedBytes += item.bytes.length;
  }

  #isWritable(): boolean {
    return this.mode === 'open' && this.#sink !== undefined && !this.#isSinkFull && !this.#isHeld;
  }

  /** Delivers the items that are due and schedules a timer for the rest. */
  #deliverDueItems(): void {
    clearTimeout(this.#timer);
    const now = performance.now();
    this.#sink?.cork();
    while (this.#isWritable()) {
      const next = this.#queue[this.#head];
      if (next === undefined) break;
      if (next.dueTime > now) {
        this.#timer = setTimeout(() => this.#deliverDueItems(), Math.ceil(next.dueTime - now));
        break;
      }
      this.#head++;
      this.#deliver(next);
    }
    this.#sink?.uncork();
    if (this.#head === this.#queue.length || this.#head > 1024) {
      this.#queue.splice(0, this.#head);
      this.#head = 0;
    }
    this.#applyBackpressure();
  }

  #deliver({ item, sentAt }: QueuedItem): void {
    if (item === 'end') this.#sink?.end();
    else if (item === 'reset') {
      if (this.#sink !== undefined) resetSocket(this.#sink);
    } else {
      this.#queuedBytes -= item.bytes.length;
      this.#write([item.bytes], sentAt);
    }
  }

  #write(pieces: readonly Buffer[], sent: number): void {
    const isUp = this.#sink?.writable === true;
    if (!this.#assembler.isMalformed)
      this.#link.recordOutcome(isUp ? 'ok' : 'down', sent, performance.now(), pieces);
    if (this.#sink === undefined || !isUp) return;
    for (const { length } of pieces) this.#link.deliveredBytes += length;
    // Do not wait for 'drain' if the kernel accepted everything at once.
    this.#isSinkFull = !writeAll(this.#sink, pieces) && this.#sink.writableLength > 0;
  }

  #recordQueuedOutcomes(fate: DeliveryOutcome): void {
    if (this.#assembler.isMalformed) return;
    const now = performance.now();
    for (const { item, sentAt } of this.#queue.slice(this.#head))
      if (typeof item === 'object') this.#link.recordOutcome(fate, sentAt, now, [item.bytes]);
  }

  #discardQueue(): void {
    this.#recordQueuedOutcomes('cut');
    this.#queue = this.#queue
      .slice(this.#head)
      .filter(({ item }) => typeof item === 'string' || item.handshake);
    this.#head = 0;
    this.#queuedBytes = 0;
    for (const { item } of this.#queue) if (typeof item === 'object') this.#queuedBytes += item.bytes.length;
  }

  /** Pauses or resumes the source, depending on the room in the queue. */
  #applyBackpressure(): void {
    if (this.#isDone || this.#source === undefined) return;
    const read = this.#hasQueueSpace();
    if (read === !this.#isPaused) return;
    this.#isPaused = !read;
    if (read) this.#source.resume();
    else this.#source.pause();
  }

  #hasQueueSpace(): boolean {
    switch (this.mode) {
      case 'discard':
      case 'reset':
        return true;
      case 'stall':
      case 'forget':
        return this.#queuedBytes < MAX_STALLED_BYTES;
      case 'open':
        return (
          !this.#isSinkFull &&
          this.#queuedBytes < (this.#sink === undefined ? MAX_STALLED_BYTES : MAX_DELAYED_BYTES)
        );
    }
  }
}
