/** Refuses a history that holds data for the user's model in a field that the model never gets. Other extra fields are harmless. */
import type { Model } from 'porcupine-ts';
import { isUserModel } from '../../checkers/user-model/user-model.ts';
import { resolveHistoryPath } from '../../history/find.ts';
import { isClientOp } from '../../history/op.ts';
import { HistoryFormatError, readOps } from '../../history/reader.ts';
import { ownProperty } from '../plan/fields/diagnostic.ts';
import { HistoryMistake, type GivenOp } from './given-history.ts';

/** Call after the check, which shows what the model reads. */
export async function refuseDroppedFields(
  history: readonly GivenOp[] | string,
  model: Model | undefined,
): Promise<void> {
  for (const name of isUserModel(model) ? model.absentFields.names : []) {
    const isRecorded =
      typeof history === 'string'
        ? await fileHasField(history, name)
        : history.some((op) => ownProperty(op, name) !== undefined);
    if (isRecorded)
      throw new HistoryMistake(
        `your model reads the field \`${name}\` of the ops, but gets only \`f\`, \`key\`, \`value\` and \`process\`; put \`${name}\` into \`value\``,
      );
  }
}

/** The readers of all formats can take any field as the key. */
async function fileHasField(path: string, name: string): Promise<boolean> {
  let isFound = false;
  try {
    await readOps(
      resolveHistoryPath(path),
      (op) => void (isFound ||= isClientOp(op) && op.key !== undefined),
      {
        key: { from: 'member', name },
        keepsValues: true,
        onProgress: () => (isFound ? 'stop' : undefined),
      },
    );
  } catch (error) {
    if (!(error instanceof HistoryFormatError)) throw error;
  }
  return isFound;
}
