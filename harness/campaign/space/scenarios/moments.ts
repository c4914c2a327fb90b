/** Faults at the moments that every system has, so that no earlier run is needed to find them. */
import type { FaultName, NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { ANY_REQUEST } from '../../../../nemesis/moments/sends.ts';
import { chance, logUniformInteger, pick } from '../../../plan/faults/draw.ts';
import { longestDelay } from '../../../plan/faults/drawing.ts';
import { faultDefinitions } from '../../../plan/faults/index.ts';
import {
  allowed,
  anyFault,
  between,
  entry,
  isRestart,
  LONG_SEED_RATE,
  oneFault,
  takeAway,
  type Draft,
  type Fields,
  type Scene,
} from './scene.ts';

/** Every durable program syncs, whereas some never rename or remove a file. */
const FILE_OPERATIONS = ['sync', 'sync', 'sync', 'sync', 'write', 'create', 'rename', 'remove'];
export const RESET = { fault: 'partition', shape: 'one', mode: 'reset' };
/** When the faults of start-up end, in ms. A program may give up on peers that stay away for longer. */
const STARTUP_END_MS = 5000;

export const canReset = ({ space }: Pick<Scene, 'space'>): boolean =>
  space.families.includes('partition') && space.modes.includes('reset');

/** Stopping a node right after a reply reveals whether it replied before the data was durable. */
export const afterReply = ({ random }: Scene): Fields => ({
  on: { after: 'reply', nth: logUniformInteger(1, 20, random) },
});

function connectionMoments({ random }: Scene): Fields[] {
  const nth = logUniformInteger(1, 4, random);
  const transfer = { during: 'transfer', bytes: 2 ** (8 + random.int(7)) };
  return [{ after: 'connect', nth }, { after: 'accept', nth }, transfer].map((on) => ({ on }));
}

export function atMark(fault: FaultName, mark: string, scene: Scene): NemesisEntry {
  const { time, random } = scene;
  const least = faultDefinitions[fault].exploration.takesEffectAtOnce ? 5 : 4 * longestDelay(scene);
  return entry({
    ...anyFault(fault, scene, { isTriggered: true }),
    on: mark,
    for: isRestart(fault) && chance(25, random) ? 0 : between(least, Math.max(time / 10, 2 * least), scene),
    every: between(50, Math.max(100, time / 5), scene),
  });
}

export function atFileOperation(fault: FaultName, every: number, scene: Scene): NemesisEntry {
  const { random } = scene;
  const before = pick(FILE_OPERATIONS, random);
  const on = { before, nth: logUniformInteger(1, before === 'sync' || before === 'write' ? 20 : 2, random) };
  return entry({
    ...takeAway(fault, 'trigger', scene),
    on,
    for: chance(30, random) ? 0 : every * between(0.1, 0.65, scene),
    every,
  });
}

/** Kills a node inside its calls on files. In virtual time such a call takes no time, so no fault by the clock can do that. */
export function insideFileCalls(scene: Scene): Draft {
  const { time, random } = scene;
  const interruption = (before: string): NemesisEntry =>
    entry({
      ...takeAway(pick(allowed(scene, 'crash', 'power-loss'), random), 'trigger', scene),
      on: { before, nth: logUniformInteger(1, 20, random) },
      for: chance(30, random) ? 0 : time * between(1 / 200, 1 / 10, scene),
      every: time * between(1 / 10, 1 / 2, scene),
    });
  // A node may make no such call, so one fault goes by the clock.
  const byClock = {
    ...takeAway(pick(allowed(scene, 'crash', 'power-loss'), random), 'one', scene),
    every: time / 2,
    for: time / 20,
  };
  return { nemesis: [interruption('write'), interruption(pick(FILE_OPERATIONS, random)), entry(byClock)] };
}

/** Interrupts the node that changes its role or term, connects, transfers, acts or replies. */
export function moment(scene: Scene): Draft {
  const { space, families, names, nodes, pace, time, random } = scene;
  const faults = families.filter(
    (family) => isRestart(family) || family === 'pause' || (family === 'partition' && nodes > 1),
  );
  if (faults.length === 0) return {};
  const fault = pick(faults, random);
  // Without a delay, a new leader has replicated nothing yet. With one, its first entries have reached some nodes.
  const delay = chance(50, random) && { after: pace * between(0.004, 0.25, scene) };
  const action = { on: { during: 'action' }, after: between(0.5, 100, scene) };
  const connections = space.dense?.isVirtualProgram === true && nodes > 1 ? connectionMoments(scene) : [];
  const starts = [
    ...(space.hasRoles && nodes > 1
      ? ['role-change', 'role-change', 'term-change'].map((after) => ({ on: { after }, ...delay }))
      : []),
    ...connections,
    ...(names.includes('action') || space.dense?.hasOwnActions === true ? [action, action, action] : []),
    ...(isRestart(fault) ? [afterReply(scene)] : []),
  ];
  if (starts.length === 0) return {};
  const start = pick(starts, random);
  const timing = { ...start, every: time * between(1 / 30, 1 / 4, scene) };
  if (connections.includes(start) && canReset(scene) && chance(60, random))
    return oneFault({ ...RESET, ...timing, for: between(20, 300, scene) });
  const direction = fault === 'partition' && { direction: pick(['both', 'both', 'in', 'out'], random) };
  const length =
    isRestart(fault) && chance(40, random) ? 0 : Math.min(2.5 * pace, time / 4) * between(1 / 15, 1, scene);
  return oneFault({ ...takeAway(fault, 'trigger', scene), ...direction, ...timing, for: length });
}

export const STEP_PLACES = ['before', 'during', 'after'] as const;

export interface StepAim {
  readonly fault: FaultName;
  readonly place: (typeof STEP_PLACES)[number];
  /** Undefined for any step. */
  readonly name?: string;
  /** How long the step takes, in ms. */
  readonly length?: number;
}

/** Starts a fault at a step of a procedure: mostly on the step's own node, and for long enough that the step or the next one feels it. */
export function atStep({ fault, place, name, length = 10 }: StepAim, scene: Scene): Draft {
  const { time, pace, nodes, random } = scene;
  const takesNodeAway = isRestart(fault) || fault === 'pause' || (fault === 'partition' && nodes > 1);
  const fields = takesNodeAway
    ? takeAway(fault, chance(65, random) ? 'trigger' : 'one', scene)
    : anyFault(fault, scene, { isTriggered: true });
  const direction = takesNodeAway &&
    fault === 'partition' && { direction: pick(['both', 'both', 'in', 'out'], random) };
  const nth = name === undefined ? logUniformInteger(1, 6, random) : 1;
  return oneFault({
    ...fields,
    ...direction,
    on: { [place]: 'step', ...(name !== undefined && { name }), nth },
    ...(place === 'during' && { after: Math.max(length, 0.1) * between(0.05, 1, scene) }),
    for:
      isRestart(fault) && chance(25, random) ? 0 : Math.min(2.5 * pace, time / 4) * between(1 / 8, 1, scene),
    // Some seeds hit every run of the procedure, and others leave the next one alone.
    every: time * between(1 / 50, 1, scene),
  });
}

export function atAnyStep(scene: Scene): Draft {
  const { families, random } = scene;
  return atStep({ fault: pick(families, random), place: pick(STEP_PLACES, random) }, scene);
}

/** The ways to interrupt a request. `perSeed` kinds of request fit into one seed. */
export const INTERRUPTIONS = [
  { name: 'lost-reply', side: 'replyTo', fields: RESET, perSeed: 6 },
  { name: 'crash-at-request', side: 'request', fields: { fault: 'crash' }, perSeed: 4 },
  { name: 'pause-at-request', side: 'request', fields: { fault: 'pause' }, perSeed: 2 },
] as const;
export type Interruption = (typeof INTERRUPTIONS)[number];

export const seesSends = ({ space }: Pick<Scene, 'space'>): boolean =>
  space.dense?.isVirtualProgram === true && space.lacksSends !== true;

export function canInterrupt({ fields }: Interruption, scene: Pick<Scene, 'space'>): boolean {
  const isAllowed = fields === RESET ? canReset(scene) : allowed(scene, fields.fault as FaultName).length > 0;
  return isAllowed && seesSends(scene);
}

/** Equal peers often reply on connections of their own, so their sends are counted together. */
export const sendsNamed = (side: Interruption['side'], name: string, { space }: Scene): Fields =>
  name === ANY_REQUEST && space.hasRoles ? {} : { [side]: name };

/** Interrupts the requests with each of `names`, or else counts requests. Pauses hit only `node`, whose peers must keep running. */
export function atRequests(
  { side, fields, perSeed }: Interruption,
  scene: Scene,
  names = [ANY_REQUEST, ANY_REQUEST],
  node?: string,
): Draft {
  const { time, fullTime = time, window, pace, random } = scene;
  const isPause = fields.fault === 'pause';
  const every = (names.length * pace) / (fields === RESET ? 4 : 1);
  const timing = isPause
    ? { for: (0.85 * window) / perSeed, every: window }
    : { for: pace / 50, every: [every, 2 * every] };
  const nemesis = names.map((name) => {
    const on = {
      before: 'send',
      ...sendsNamed(side, name, scene),
      nth: 1 + random.int(name === ANY_REQUEST ? 8 : 3),
      ...(isPause && node !== undefined && { node }),
    };
    return entry({ ...fields, on, ...timing });
  });
  // A pause does harm only if another client uses the same key meanwhile.
  return {
    nemesis,
    ...(isPause && { keys: 1, clients: 8, opTimeout: Math.min(scene.opTimeout, window / 10) }),
    ...(time > fullTime && { rate: LONG_SEED_RATE }),
  };
}

/** Breaks or silences the connections of a JavaScript system while a request or a reply is on its way. */
export function inFlight(scene: Scene): Draft {
  const { time, lanes, random } = scene;
  const interruption = (): NemesisEntry => {
    const fault = pick(allowed(scene, 'partition', 'partition', 'partition', 'crash'), random);
    const fields =
      fault === 'partition' && canReset(scene) && chance(50, random)
        ? RESET
        : takeAway(fault, 'trigger', scene);
    // The first writes of a connection are its handshake and its first exchange of state, so low numbers are the most likely.
    const on = {
      before: 'send',
      [pick(['request', 'replyTo'], random)]: ANY_REQUEST,
      nth: logUniformInteger(1, 30, random),
    };
    return entry({
      ...fields,
      on,
      for: time * between(1 / 200, 1 / 3, scene),
      every: time * between(1 / 20, 1, scene),
    });
  };
  return { nemesis: Array.from({ length: Math.ceil(lanes / 2) }, interruption) };
}

/** Crashes a node just after it has sent a message, which shows whether it promised something before that was durable. Rare types are drawn as often as common ones. */
export function afterMessages(scene: Scene): Draft {
  const { space, pace, lanes, random } = scene;
  const types = new Set(
    Array.from({ length: 1 + Math.ceil(lanes / 2) }, () => pick(space.messages!, random)),
  );
  return {
    nemesis: [...types].map((request) =>
      entry({
        fault: 'crash',
        on: { after: 'send', request, nth: logUniformInteger(1, 4, random) },
        for: chance(50, random) ? 0 : pace * between(1 / 400, 1 / 10, scene),
        every: pace * between(1 / 2, 3, scene),
      }),
    ),
  };
}

/** Faults while the cluster forms, and while `prepare` runs. */
export function startup(scene: Scene): Draft {
  const { space, random } = scene;
  const interruption = (changes: Partial<Scene['space']>): NemesisEntry => {
    const fault = pick(allowed(scene, 'partition', 'partition', 'pause'), random);
    const length = between(200, 2500, scene);
    const timing = {
      after: between(fault === 'pause' ? 10 : 0, 500, scene),
      for: length,
      every: length * between(1.1, 2, scene),
    };
    return entry({
      ...anyFault(fault, scene, { space: { ...space, ...changes } }),
      ...timing,
      until: STARTUP_END_MS,
    });
  };
  // No node leads yet. A forgotten connection could keep a correct cluster from starting in time.
  const modes = space.modes.map((mode) => (mode === 'forget' ? 'stall' : mode));
  const forming = [interruption({ hasRoles: false, modes })];
  if (space.dense?.isVirtualProgram === true && canReset(scene) && chance(50, random))
    forming.push(
      entry({
        ...RESET,
        ...pick(connectionMoments(scene), random),
        for: between(5, 200, scene),
        every: 300,
        until: STARTUP_END_MS,
      }),
    );
  // `prepare` rarely retries, so it gets no resets.
  return {
    startup: { forming, ...(chance(60, random) && { preparing: [interruption({ modes: ['stall'] })] }) },
  };
}
