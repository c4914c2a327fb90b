/** Actions that move a hash slot with keys to the target master, while clients use the keys. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../contract.ts';
import { ActionSkipped, type Action, type ProgramEnv } from '../../program.ts';
import { sendCommand, findNodeByAddress } from '../redis/probes.ts';
import { ErrorReply, type RespValue } from '../wire/resp.ts';

/** How long a slot stays in migration before and after its keys move, so that clients meet both states, in ms. */
const MIGRATION_STEP_DELAY_MS = 100;
/** Timeouts of one MIGRATE and of an atomic migration, in ms. */
const MIGRATE_TIMEOUT_MS = 2000;
const ATOMIC_MIGRATION_TIMEOUT_MS = 10_000;
/**
 * Matches a master in the reply to CLUSTER NODES: its ID, host and port. It must own slots, because a new replica is
 * listed as a master until gossip corrects that.
 */
const MASTER_LINE = /^(\w+) (\S*):(\d+)@\S+ (?:myself,)?master .*connected \d/gm;

interface MasterNode {
  readonly node: NodeId;
  readonly id: string;
  readonly host: string;
  readonly port: string;
}

interface SlotMove {
  readonly slot: string;
  /** One of the slot's keys. */
  readonly key: string;
  readonly source: MasterNode;
  readonly target: MasterNode;
  readonly otherMasters: readonly MasterNode[];
}

async function send(env: ProgramEnv, node: NodeId, ...words: readonly string[]): Promise<RespValue> {
  const reply = await sendCommand(env, node, words);
  if (reply === undefined) throw new Error(`${node} did not answer ${words.slice(0, 2).join(' ')}`);
  if (reply instanceof ErrorReply) throw new Error(`${node}: ${reply.message}`);
  return reply;
}

/** Chooses a slot that has keys on another master than `node`. */
async function chooseSlotMove(env: ProgramEnv, node: NodeId): Promise<SlotMove> {
  const lines = String(await send(env, node, 'cluster', 'nodes')).matchAll(MASTER_LINE);
  const masters = [...lines].flatMap(([, id = '', host = '', port = '']): MasterNode[] => {
    const matchingNode = findNodeByAddress(env, host, Number(port));
    return matchingNode === undefined ? [] : [{ node: matchingNode, id, host, port }];
  });
  const target = masters.find((master) => master.node === node);
  if (target === undefined) throw new ActionSkipped(`${node} is not a master`);
  const rest = masters.filter((master) => master !== target).toSorted((a, b) => a.node.localeCompare(b.node));
  for (const source of rest) {
    const key = await send(env, source.node, 'randomkey');
    if (typeof key !== 'string') continue;
    const slot = String(await send(env, node, 'cluster', 'keyslot', key));
    return { slot, key, source, target, otherMasters: rest.filter((master) => master !== source) };
  }
  throw new ActionSkipped('no other master has a key');
}

/** Follows the steps and their order in the manual's page on CLUSTER SETSLOT. */
async function migrateKeys(env: ProgramEnv, { slot, source, target, otherMasters }: SlotMove): Promise<void> {
  await send(env, target.node, 'cluster', 'setslot', slot, 'importing', source.id);
  await send(env, source.node, 'cluster', 'setslot', slot, 'migrating', target.id);
  await sleep(MIGRATION_STEP_DELAY_MS);
  const migrate = ['migrate', target.host, target.port, '', '0', String(MIGRATE_TIMEOUT_MS), 'keys'];
  for (;;) {
    const keys = (await send(env, source.node, 'cluster', 'getkeysinslot', slot, '4')) as readonly string[];
    if (keys.length === 0) break;
    await send(env, source.node, ...migrate, ...keys);
  }
  await sleep(MIGRATION_STEP_DELAY_MS);
  for (const { node } of [target, source, ...otherMasters])
    await send(env, node, 'cluster', 'setslot', slot, 'node', target.id);
}

/** Resolves with false if the server lacks the command. */
async function isAccepted(reply: Promise<RespValue>): Promise<boolean> {
  try {
    await reply;
    return true;
  } catch (error) {
    if (/unknown subcommand/i.test(String(error))) return false;
    throw error;
  }
}

/** Redis starts an atomic migration on the target, and Valkey on the source. Older releases move key by key. */
async function migrateAtomically(env: ProgramEnv, move: SlotMove): Promise<void> {
  const { slot, key, source, target } = move;
  const isStarted =
    (await isAccepted(send(env, target.node, 'cluster', 'migration', 'import', slot, slot))) ||
    (await isAccepted(
      send(env, source.node, 'cluster', 'migrateslots', 'slotsrange', slot, slot, 'node', target.id),
    ));
  if (!isStarted) return migrateKeys(env, move);
  for (
    const deadline = env.now() + ATOMIC_MIGRATION_TIMEOUT_MS;
    env.now() < deadline;
    await sleep(MIGRATION_STEP_DELAY_MS)
  ) {
    const reply = await sendCommand(env, source.node, ['exists', key]);
    if (reply instanceof ErrorReply && reply.message.startsWith('MOVED')) return;
  }
  throw new Error(`${source.node} still serves slot ${slot} after ${ATOMIC_MIGRATION_TIMEOUT_MS / 1000} s`);
}

function slotMoveAction(
  description: string,
  migrate: (env: ProgramEnv, move: SlotMove) => Promise<void>,
): Action {
  return {
    about: description,
    // A slot stays with its new master.
    changesMembers: true,
    async run(env, node) {
      const move = await chooseSlotMove(env, node);
      await migrate(env, move);
      return `moved slot ${move.slot} from ${move.source.node}`;
    },
  };
}

export const RESHARDING_ACTIONS: { readonly [name: string]: Action } = {
  reshard: slotMoveAction('move a slot to this master, a few keys at a time', migrateKeys),
  'reshard-atomically': slotMoveAction(
    'move a slot to this master in one step, if the release can',
    migrateAtomically,
  ),
};
