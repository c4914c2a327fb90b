/** Describes faults in words, both as configured in a plan and as recorded in a history. */
import { procedureOf } from '../../../checkers/run/procedures.ts';
import { isObject } from '../../../history/json.ts';
import type { Json, Op } from '../../../history/op.ts';
import type { Span, Timing } from '../../../nemesis/entry.ts';
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import { isManualLane } from '../../../nemesis/index.ts';
import { definitionOf, faultDefinitions } from './index.ts';
import { lookup } from '../fields/diagnostic.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { momentText } from '../../../nemesis/moments/moment.ts';

/** Describes a nemesis entry, such as `pause the leader every 7 s for 1 s`. */
export function describeNemesis(entry: NemesisEntry): string {
  const end = entry.timing.until === undefined ? '' : ` until ${formatMilliseconds(entry.timing.until)}`;
  return `${definitionOf(entry.fault).describe(entry)}${entry.among ? ` among ${entry.among.join(', ')}` : ''} ${describeTiming(entry.timing)}${end}${entry.timing.round === undefined ? '' : ` in round ${entry.timing.round}`}`;
}

function describeTiming(timing: Timing): string {
  switch (timing.kind) {
    case 'always':
      return 'all the time';
    case 'clock':
      return `every ${formatSpan(timing.every)}${timing.for.max === 0 ? '' : ` for ${formatSpan(timing.for)}`}`;
    case 'moment':
      return `${timing.after ? `${formatMilliseconds(timing.after)} past` : 'at'} the moment “${momentText(timing.moment)}”, for ${formatSpan(timing.for)}`;
    case 'mark':
      return `${timing.after ? `${formatMilliseconds(timing.after)} after` : 'whenever'} a node reaches “${timing.mark}”, for ${formatSpan(timing.for)}`;
  }
}

function formatSpan({ min, max }: Span): string {
  return min === max ? formatMilliseconds(min) : `${formatMilliseconds(min)}…${formatMilliseconds(max)}`;
}

/** In ns. */
const NOTICEABLE_LAG_NS = 1e8;

/** Describes a nemesis op when a fault starts, ends, is skipped or fails. Returns undefined for invocations. */
export function describeFault(op: Op): string | undefined {
  const [name, step] = op.f.split('.');
  const value = objectOrEmpty(op.value);
  const procedure = procedureOf(value);
  const own =
    procedure === undefined
      ? `${name}${isManualLane(op.process) ? ' by hand' : ''}`
      : `${procedure}: ${name}`;
  const fault = name === 'procedure' && step === 'stop' ? `${own} ${stringOrEmpty(value['about'])}` : own;
  if (name === 'procedure' && op.error !== undefined) return `✗ ${op.error}`;
  if (op.f === 'procedure.output') return `│ ${stringOrEmpty(op.value)}`;
  const { gaveUp } = objectOrEmpty(value['evidence']);
  if (typeof gaveUp === 'string') return `▲ ${fault} gave up: ${gaveUp}`;
  if (name === 'procedure' && value['idle'] === true) return `▲ ${fault} over; it took no step`;
  if (procedure !== undefined && op.f === 'do.start' && op.type === 'ok') {
    const about = stringOrEmpty(value['about']);
    // The step of a script already has the name of its file.
    if (about.startsWith(`${procedure}:`)) return `▼ ${about}`;
  }
  if (procedure !== undefined && op.f === 'do.stop' && op.type === 'ok') {
    const { errors, idle } = objectOrEmpty(value['evidence']);
    const [reason] = Object.values(objectOrEmpty(errors ?? idle));
    return reason === undefined ? undefined : `✗ ${procedure}: the action failed: ${stringOrEmpty(reason)}`;
  }
  if (op.type === 'info' || op.type === 'fail') return `✗ ${op.f}: ${op.error ?? 'did not work'}`;
  if (op.type === 'invoke') return undefined;
  if (typeof value['skipped'] === 'string') return `· ${fault} skipped: ${value['skipped']}`;
  if (step === 'start') {
    const moment = typeof value['moment'] === 'string' ? ` (${value['moment']})` : '';
    const since = objectOrEmpty(value['since'])['time'];
    const isLate = typeof since === 'number' && op.time - since >= NOTICEABLE_LAG_NS;
    return `▼ ${fault} ${stringOrEmpty(value['about'])}${moment}${isLate ? ` (since ${(since / 1e9).toFixed(2)} s)` : ''}`;
  }
  if (step === 'stop') {
    const seen =
      value['observed'] === true
        ? ''
        : value['idle'] === true
          ? '; it had nothing to affect'
          : ', but no effect was observed';
    return `▲ ${fault} over${seen}${lookup(faultDefinitions, name)?.evidence(objectOrEmpty(value['evidence'])) ?? ''}`;
  }
  return undefined;
}

function objectOrEmpty(value: Json | undefined): { readonly [name: string]: Json } {
  return isObject(value) ? value : {};
}

function stringOrEmpty(value: Json | undefined): string {
  return typeof value === 'string' ? value : '';
}
