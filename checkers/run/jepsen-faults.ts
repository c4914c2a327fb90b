/**
 * Converts the ops of Jepsen's nemesis to Faultline's format. Jepsen's process is named `nemesis`, and records one
 * `info` when an action begins and another when it ends. Such a history does not show whether a fault took effect.
 */
import type { Json, Op } from '../../history/op.ts';

const NEMESIS_PROCESS = 'nemesis';

type FaultPhase = readonly [fault: string, step: 'start' | 'stop'];

/** The name for a fault in older Jepsen tests, whose single nemesis records only `start` and `stop`. */
const UNNAMED_FAULT = 'nemesis';

/** Each fault with the names that start it and that stop it, in lower case with hyphens. The first match applies. */
const ACTION_NAMES: readonly (readonly [fault: string, start: RegExp, stop: RegExp])[] = [
  [
    'clock',
    /^(?:bump|strobe|skew|scramble)-clocks?$|^clock-(?:skew|bump|jump|drift)$/,
    /^(?:reset|restore)-clocks?$|^clock-reset$/,
  ],
  [
    'membership',
    /^(?:leave|shrink|(?:remove|decommission)-(?:node|member)s?)$/,
    /^(?:join|grow|add-(?:node|member)s?)$/,
  ],
  [
    'crash',
    /^(?:(?:sig)?kill|crash|terminate|shutdown|power-off)(?:-|$)|^stop-(?:node|server|process|db)(?:e?s)?$/,
    /^(?:restart|revive|respawn|reboot|power-on)(?:-|$)|^start-(?:node|server|process|db)(?:e?s)?$/,
  ],
  ['pause', /^(?:pause|freeze|suspend|sigstop)(?:-|$)/, /^(?:resume|unpause|thaw|unfreeze|sigcont)(?:-|$)/],
  [
    'partition',
    /^(?:partition|isolate|split|netsplit|disconnect|block|network-partition)(?:-|$)/,
    /^(?:heal|reconnect|unblock|unpartition|rejoin)(?:-|$)/,
  ],
];

/** Splits a name such as `minority-pause` or `node-kill-all`. Words such as `split` or `block` may mean something else after a prefix. */
const PREFIXED_ACTION =
  /^(.+?)-((?:(?:sig)?kill|crash|shutdown|restart|(?:un)?pause|resume|freeze|thaw|partition|isolate|heal|(?:\w+-)?clocks?)(?:-.*)?)$/;
const UNDOING_PREFIX = /^(?:undo|end|clear|fix|remove|recover|restore|reset)$/;

/** Names that end whichever fault is active. */
const GENERIC_STOP_PATTERN = /^(?:stop|recover|restore|heal)$/;

/** Nemesis actions that only inspect the system and inject no fault. */
const NON_FAULT_ACTIONS = /^(?:check|log|sleep|status|wait)\b/;

/** Takes the ops of a history in order. */
export class JepsenNemesis {
  /** Actions that may be faults, but whose beginning and end are not known. */
  readonly unrecognizedActions = new Set<string>();
  /** The actions that have started each active fault. For `membership`, there is one for each node that has left. */
  readonly #activeActions = new Map<string, readonly string[]>();
  /** The fault that the last action with each prefix has started. */
  readonly #faultByPrefix = new Map<string, string>();
  #hasKills = false;
  /** The action in progress, and the lanes on which it starts or stops a fault. */
  #currentAction:
    | { readonly f: string; readonly step: FaultPhase; readonly lanes: readonly number[] }
    | undefined;

  /**
   * Converts an op of Jepsen's nemesis to Faultline's format, with one nemesis process for each action that is in effect. Returns
   * nothing for any other op.
   */
  convertOp(op: Op): readonly Op[] {
    if (op.process !== NEMESIS_PROCESS) return [];
    if (this.#currentAction?.f === op.f && op.type !== 'invoke') {
      const { step, lanes } = this.#currentAction;
      this.#currentAction = undefined;
      const hasFailed = op.error !== undefined || op.type === 'fail';
      if (!hasFailed) this.#activeActions.set(step[0], this.#effectOf(op.f, step).active);
      // A fault whose stop failed is still active.
      if (hasFailed && step[1] === 'stop') return [];
      return lanes.map((lane) => toFaultOp(op, step, lane, hasFailed ? 'info' : 'ok'));
    }
    const step =
      NON_FAULT_ACTIONS.test(op.f) && !/-(?:start|stop)$/.test(op.f) ? null : this.#parseFaultPhase(op.f);
    if (step === undefined) this.unrecognizedActions.add(op.f);
    if (!step) return [];
    const { lanes } = this.#effectOf(op.f, step);
    this.#currentAction = { f: op.f, step, lanes };
    return lanes.map((lane) => toFaultOp(op, step, lane, 'invoke'));
  }

  /** An action that is repeated before its fault is healed continues that fault. A stop heals all of its kind. */
  #effectOf(
    f: string,
    [fault, phase]: FaultPhase,
  ): { readonly lanes: readonly number[]; readonly active: readonly string[] } {
    const before = this.#activeActions.get(fault) ?? [];
    if (fault === 'membership') {
      const active = phase === 'start' ? [...before, f] : before.slice(1);
      return { lanes: before.length + active.length === 1 ? [0] : [], active };
    }
    if (phase === 'stop') return { lanes: [...before.keys()], active: [] };
    return before.includes(f)
      ? { lanes: [], active: before }
      : { lanes: [before.length], active: [...before, f] };
  }

  #parseFaultPhase(name: string): FaultPhase | undefined {
    const f = name
      .replaceAll(/(?<=[a-z])(?=[A-Z])|[_\s.]+/g, '-')
      .replace(/!$/, '')
      .toLowerCase();
    // `start` restarts killed nodes or, in older tests, starts an unnamed fault.
    if (f === 'start') return this.#hasKills ? ['crash', 'stop'] : [UNNAMED_FAULT, 'start'];
    const active = [...this.#activeActions].filter(([, actions]) => actions.length > 0);
    if (GENERIC_STOP_PATTERN.test(f) && active.length === 1) return [active[0]![0], 'stop'];
    if (f === 'stop') return [UNNAMED_FAULT, 'stop'];
    // As in `minority-start` after `minority-kill`.
    const healed = this.#faultByPrefix.get(/^(.+)-(?:start|recover|restore|heal)$/.exec(f)?.[1] ?? '');
    if (healed !== undefined) return [healed, 'stop'];
    const isNode = /^(?:start|stop)-(?:node|server|process|db)(?:e?s)?$/.test(f);
    const paired = isNode
      ? undefined
      : (/^(?<way>start|stop)-(?<fault>.+)$/.exec(f) ?? /^(?<fault>.+)-(?<way>start|stop)$/.exec(f))?.groups;
    if (paired !== undefined) return [paired['fault']!, paired['way'] as FaultPhase[1]];
    const [, prefix = '', rest = ''] = PREFIXED_ACTION.exec(f) ?? [];
    const [fault, named] = phaseOfName(f) ?? phaseOfName(rest) ?? [];
    if (fault === undefined) return undefined;
    const phase = UNDOING_PREFIX.test(prefix) || rest === 'heal' ? 'stop' : named!;
    if (prefix !== '' && phase === 'start') this.#faultByPrefix.set(prefix, fault);
    this.#hasKills ||= fault === 'crash' && phase === 'start';
    // A restart that follows no crash stops and starts nodes in one action, at unknown times.
    return fault === 'crash' && !this.#hasKills ? undefined : [fault, phase];
  }
}

function phaseOfName(f: string): FaultPhase | undefined {
  const [fault, start] = ACTION_NAMES.find(([, starts, stops]) => starts.test(f) || stops.test(f)) ?? [];
  return fault === undefined ? undefined : [fault, start!.test(f) ? 'start' : 'stop'];
}

function toFaultOp(op: Op, [fault, phase]: FaultPhase, lane: number, type: Op['type']): Op {
  const targets = phase === 'start' && type === 'ok' ? targetsOf(fault, op.value ?? null) : [];
  const value: Json = targets.length === 0 ? {} : { targets };
  return {
    ...op,
    process: `${NEMESIS_PROCESS}-${fault}${lane === 0 ? '' : `-${lane + 1}`}`,
    f: `${fault}.${phase}`,
    type,
    value,
  };
}

/** Reads `{"n1" :killed}` or, for a partition, a map from each node to the nodes it cannot reach. */
function targetsOf(fault: string, value: Json): readonly string[] {
  if (Array.isArray(value)) return (value as readonly Json[]).flatMap((part) => targetsOf(fault, part));
  if (typeof value !== 'object' || value === null) return [];
  const map = value as { readonly [name: string]: Json };
  const tagged = map['#map'];
  const entries = Array.isArray(tagged) ? (tagged as readonly (readonly Json[])[]) : Object.entries(map);
  const namedEntries = entries.flatMap((entry): [string, Json][] =>
    typeof entry[0] === 'string' && !entry[0].startsWith('#') ? [[entry[0], entry[1] ?? null]] : [],
  );
  if (fault !== 'partition') return namedEntries.map(([node]) => node);
  const unheard = namedEntries.map(([node, others]) => [node, parseSetMembers(others)] as const);
  const all = new Set(unheard.flatMap(([node, others]) => [node, ...others]));
  // Report the smaller side of the partition as the isolated nodes.
  return unheard.filter(([, others]) => others.length > (all.size - 1) / 2).map(([node]) => node);
}

function parseSetMembers(set: Json): readonly Json[] {
  if (Array.isArray(set)) return set as readonly Json[];
  const members = (set as { readonly '#set'?: Json } | null)?.['#set'];
  return Array.isArray(members) ? (members as readonly Json[]) : [];
}
