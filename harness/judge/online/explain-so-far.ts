/**
 * Explains a violation during a run by rechecking the violated key in the history so far. The final explanation uses
 * the whole history and may say more: a lost write, for example, shows only in the final reads.
 */
import type { Model } from 'porcupine-ts';
import { checkersByName } from '../../../checkers/catalogue.ts';
import { isUserModel } from '../../../checkers/user-model/user-model.ts';
import { loadSystem } from '../../hosts/system.ts';
import { explainFile, type Explanation } from '../explain/index.ts';
import { isClientOp } from '../../../history/op.ts';
import { readOps } from '../../../history/reader.ts';
import type { SeenViolation } from './online-protocol.ts';

/** The timeout of the recheck, in ms. */
const TIMEOUT_MS = 20_000;

/** Returns undefined if no explanation is available. An invariant violation needs only its description. */
export async function explainOnlineViolation(
  file: string,
  { checker, key, index }: SeenViolation,
  options: {
    readonly model: Model | undefined;
    readonly system: string;
    readonly leaderRole: string | undefined;
  },
): Promise<Explanation | undefined> {
  const { model, system } = options;
  if (checker !== 'linearizable' || model === undefined) return undefined;
  const check = checkersByName.linearizable.make({ model, timeout: TIMEOUT_MS });
  // A user's model may group the operations by something other than their keys.
  const mayHaveKey = (other = ''): boolean => other === key || (isUserModel(model) && !!model.source.keyOf);
  // Stop after the violating operation completes, because later ops may contain unrelated violations.
  let isOver = false;
  let process: unknown;
  await readOps(file, (op) => {
    if (isOver || !isClientOp(op) || !mayHaveKey(op.key)) return;
    check.push(op);
    if (op.index === index) process = op.process;
    else if (op.process === process) isOver = true;
  });
  const leaderRole = options.leaderRole ?? (await loadSystem(system)).leaderRole;
  return explainFile(file, [await check.finish()], {}, { leaderRole, init: 'none' });
}
