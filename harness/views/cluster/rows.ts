/** Turns a run's events into the rows of the cluster view. */
import type { Op } from '../../../history/op.ts';
import { CLIENTS } from '../../../nemesis/host.ts';
import { formatRunTime } from '../../../platform/text/text.ts';
import type { TraceEvent } from '../../diagnose/trace/event.ts';
import { isMessage, type MessageEvent } from '../../diagnose/trace/messages.ts';
import type { RunEvents } from '../../diagnose/trace/run-events.ts';
import { changedFields, changesRole, isStatus, type StatusEvent } from '../../diagnose/trace/states.ts';
import { isClient, lossText } from '../../judge/explain/messages/recorded.ts';
import { nextSection } from '../page/cluster/bands.ts';
import {
  CLIENT_LANE,
  type BandSection,
  type ClusterData,
  type ClusterRow,
  type Fields,
} from '../page/cluster/data.ts';

/** A message that takes this long is also listed when it is sent, in ns. */
const LONG_TRANSIT_NS = 100e6;
/** A mark that a node reaches again within this time is quiet, in ns. */
const MARK_INTERVAL_NS = 300e6;
const MAX_TEXT_LENGTH = 2000;
/** Bounds the lifelines if nodes send to arbitrary names. */
const MAX_OTHER_LANES = 6;

type Row = { -readonly [Name in keyof ClusterRow]: ClusterRow[Name] };

export interface ClusterRows extends Pick<ClusterData, 'lanes' | 'bands'> {
  readonly rows: ClusterRow[];
  /** The last row of each cited operation, by its index in the history. */
  readonly citedRows: ReadonlyMap<number, ClusterRow>;
  /** The rows at which each required mark is news. */
  readonly markRows: ReadonlyMap<string, readonly ClusterRow[]>;
}

export function clusterRows(
  { events, hasEveryState }: Pick<RunEvents, 'events' | 'hasEveryState'>,
  nodes: readonly string[],
  cited: readonly number[],
  requiredMarks: readonly string[],
): ClusterRows {
  const placed: { readonly time: number; readonly order: number; readonly event: TraceEvent }[] = [];
  for (const event of events) {
    const { time, order = 0 } = event;
    // A message is listed where it arrives or is lost, so that a loss follows its cause.
    const ends = isMessage(event) && event.fate !== 'pending';
    if (!ends || (event.fate === 'ok' && event.at - time >= LONG_TRANSIT_NS))
      placed.push({ time, order, event });
    // At its arrival, a message stands directly above the change that it causes, and an answer above its operation's end.
    if (ends)
      placed.push({
        time: event.at,
        order: event.order ?? (event.fate === 'ok' ? -Number(event.to === CLIENTS || isClient(event.to)) : 1),
        event,
      });
  }
  const builder = new RowBuilder(nodes, cited, requiredMarks, hasEveryState);
  for (const { time, event } of placed.sort((a, b) => a.time - b.time || a.order - b.order))
    builder.add(event, time);
  return builder;
}

class RowBuilder {
  readonly lanes: string[];
  readonly bands: BandSection[][];
  readonly rows: Row[] = [];
  readonly citedRows = new Map<number, ClusterRow>();
  readonly markRows: ReadonlyMap<string, Row[]>;
  readonly #cited: ReadonlySet<number>;
  readonly #hasEveryState: boolean;
  readonly #fields: Fields[] = [];
  /** By lane: the row of its last change, and the last message that it received. */
  readonly #changedAt: number[] = [];
  readonly #received: Row[] = [];
  /** The row in which each kind of message last occurred on each link. */
  readonly #seenAt = new Map<string, number>();
  readonly #lastMarks = new Map<string | undefined, Row>();
  readonly #markTimes = new Map<string, number>();
  readonly #invocations = new Map<Op['process'], { readonly index: number; readonly row: Row }>();

  constructor(
    nodes: readonly string[],
    cited: readonly number[],
    requiredMarks: readonly string[],
    hasEveryState: boolean,
  ) {
    this.markRows = new Map(requiredMarks.map((mark) => [mark, []]));
    this.lanes = [CLIENTS, ...nodes];
    this.bands = nodes.map(() => []);
    this.#cited = new Set(cited);
    this.#hasEveryState = hasEveryState;
  }

  add(event: TraceEvent, time: number): void {
    const { kind, nodes, text } = event;
    if (isStatus(event) && event.changed.length === 0) return;
    const op = event['op'] as Op | undefined;
    if (op?.f === 'reached' && this.#hasEveryState) return;
    const row: Row = {
      time: time / 1e6,
      kind: kind === 'hold' || kind === 'syscall' ? 'event' : kind,
      lanes: isMessage(event) ? nodes.map((name) => this.#addLane(name)) : this.#nodeLanes(nodes),
      text: text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}…` : text,
    };
    if (isMessage(event)) this.#addMessage(row, event, time);
    else if (isStatus(event)) this.#addStatus(row, event);
    else if (kind === 'op') this.#addOperation(row, op!);
    else if (kind === 'mark') this.#addMark(row, event, String(event['mark']));
    else if (op?.f === 'reached')
      this.#addMark(Object.assign(row, { kind: 'mark' }), event, String(op.value));
    else if (kind === 'fault' || op?.f.startsWith('node.')) row.weight = 'turn';
    else if (event['invariant'] !== undefined) Object.assign(row, { kind: 'violation', weight: 'cited' });
    if (kind === 'fault') for (const seen of [this.#seenAt, this.#markTimes]) seen.clear();
    this.rows.push(row);
  }

  /** A fault can name a process of a node, as `n1/db`. */
  #nodeLanes(names: readonly string[]): number[] {
    return names.map((name) => this.lanes.indexOf(name.split('/')[0]!)).filter((lane) => lane > 0);
  }

  #addLane(name: string): number {
    if (this.lanes.includes(name)) return this.lanes.indexOf(name);
    if (isClient(name)) return CLIENT_LANE;
    const isFull = this.lanes.length > this.bands.length + MAX_OTHER_LANES && name !== 'other';
    return isFull ? this.#addLane('other') : this.lanes.push(name) - 1;
  }

  #addMessage(row: Row, { time: sent, at, fate, from, to, size, process }: MessageEvent, time: number): void {
    const client = [from, to][row.lanes.indexOf(CLIENT_LANE)];
    if (fate !== 'ok') Object.assign(row, { fate: 'lost', remark: lossText(fate, to), sent: sent / 1e6 });
    else if (time < at) Object.assign(row, { fate: 'held', remark: `arrives at ${formatRunTime(at / 1e6)}` });
    else {
      row.sent = sent / 1e6;
      if (at - sent >= LONG_TRANSIT_NS) row.remark = `sent at ${formatRunTime(sent / 1e6)}`;
      else if (this.#hasEveryState && this.#fields[row.lanes[1]!]?.['state'] === 'paused')
        row.remark = `${to} is paused`;
      this.#received[row.lanes[1]!] = row;
    }
    // Heartbeats carry counters and clocks. Those can be ignored only where every change of state would show.
    const content =
      this.#hasEveryState && client === undefined ? row.text.replaceAll(/\d[\d.]*/g, '') : row.text;
    const key = `${from} ${to} ${row.fate} ${content}`;
    const seenAt = this.#seenAt.get(key) ?? -1;
    const lanes = this.#hasEveryState ? row.lanes : [CLIENT_LANE, ...row.lanes];
    if (lanes.every((lane) => seenAt > (this.#changedAt[lane] ?? -1))) row.weight = 'quiet';
    this.#seenAt.set(key, this.rows.length);
    if (size !== undefined) row.text = row.text.trimEnd().replaceAll(/\r?\n/g, ' ↵ ');
    else if (process !== undefined && client !== undefined) row.text += ` (process ${process})`;
    else if (client !== undefined) row.text = `${client}: ${row.text}`;
  }

  #addStatus(row: Row, event: StatusEvent): void {
    const [lane] = row.lanes;
    const band = this.bands[(lane ?? 0) - 1];
    if (lane === undefined || band === undefined) return;
    const { fields } = event;
    const changed = changedFields(this.#fields[lane] ?? {}, fields);
    row.changes = [[lane, Object.fromEntries(changed.map((name) => [name, fields[name] ?? null]))]];
    if (changesRole(event)) row.weight = 'turn';
    const section = nextSection(band.at(-1), row.time, this.lanes[lane]!, fields);
    if (section !== undefined) band.push(section);
    this.#fields[lane] = fields;
    this.#changedAt[lane] = this.rows.length;
    this.#keepCause(row);
  }

  #addOperation(row: Row, { index, process, type, node }: Op): void {
    const invocation =
      type === 'invoke' ? { index, row } : (this.#invocations.get(process) ?? { index, row });
    this.#invocations.set(process, invocation);
    // Proofs name an operation by its invocation. The process comes last, where a narrow screen can spare it.
    const source = type !== 'invoke' && node !== undefined ? ` from ${node}` : '';
    row.text = `${row.text.replace(/^[^:]*/, `op ${invocation.index}`)}${source} (process ${process})`;
    row.lanes = [CLIENT_LANE];
    row.changes = [
      [CLIENT_LANE, { [process]: type === 'invoke' ? row.text.replace(' invoke', '').slice(0, 120) : null }],
    ];
    this.#changedAt[CLIENT_LANE] = this.rows.length;
    this.#keepCause(row);
    for (const cited of [invocation.index, index].filter((one) => this.#cited.has(one))) {
      row.weight = invocation.row.weight = 'cited';
      this.citedRows.set(cited, row);
      // The mark may say how the node came by its answer, as with a read under a lease.
      const mark = this.#lastMarks.get(node);
      if (mark?.weight === 'quiet' && mark.time >= invocation.row.time) delete mark.weight;
    }
  }

  #addMark(row: Row, { time, nodes, text }: TraceEvent, mark: string): void {
    const key = `${nodes[0]} ${text}`;
    if (time - (this.#markTimes.get(key) ?? -Infinity) < MARK_INTERVAL_NS) row.weight = 'quiet';
    else {
      this.#keepCause(row);
      this.markRows.get(mark)?.push(Object.assign(row, { weight: 'turn' }));
    }
    this.#markTimes.set(key, time);
    this.#lastMarks.set(nodes[0], row);
  }

  /** A message that has an effect is never folded. */
  #keepCause({ lanes, time }: Row): void {
    const cause = this.#received[lanes[0]!];
    if (cause?.time === time && cause.weight === 'quiet') delete cause.weight;
  }
}
