/**
 * Gives a user's model the further fields of invocations that it reads, such as `amount`. It gets no others, because
 * operations that differ in a field such as an ID are not interchangeable, which slows the search.
 */
import type { Model } from 'porcupine-ts';
import { isUserModel } from '../../checkers/user-model/user-model.ts';
import { resolveHistoryPath } from '../../history/find.ts';
import type { FieldRoles } from '../../history/formats/assigned-fields.ts';
import type { TieRule } from '../../history/formats/ties.ts';
import { isClientOp, type Op } from '../../history/op.ts';
import { HistoryFormatError, readOps } from '../../history/reader.ts';
import type { CheckRequest } from '../judge/prepare.ts';
import { ownProperty } from '../plan/fields/diagnostic.ts';
import { HistoryMistake, type GivenOp } from './given-history.ts';

/** The values of one field, with the ops that have it. */
type FieldValues = readonly (readonly [op: Pick<Op, 'index' | 'type'>, value: unknown])[];

/** A check shows what the model reads, so it is repeated until the model has all of that. */
export async function checkWithExtraFields<Result>(
  history: readonly GivenOp[] | string,
  model: Model | undefined,
  check: (beforePass?: CheckRequest['beforePass']) => Promise<Result>,
  fields?: FieldRoles,
): Promise<Result> {
  let result = await check();
  if (!isUserModel(model)) return result;

  const { absentFields, extraFields } = model;
  const names: string[] = [];
  const loadFields = async (tieRule?: TieRule): Promise<void> => {
    extraFields.clear();
    for (const name of names)
      for (const [{ index, type }, value] of await readField(history, name, fields, tieRule))
        if (type === 'invoke') extraFields.set(index, { ...extraFields.get(index), [name]: value });
  };
  // The loop also visits the names that a repeated check adds.
  for (const name of absentFields.ofInputs) {
    const values = await readField(history, name, fields);
    const invoked = values.filter(([op]) => op.type === 'invoke');
    if (values.length === 0) continue;
    if (invoked.length === 0) throw completionFieldMistake(name);

    names.push(name);
    await loadFields();
    result = await check(loadFields);
  }

  for (const name of absentFields.ofOutputs)
    if ((await readField(history, name, fields)).length > 0) throw completionFieldMistake(name);
  return result;
}

function completionFieldMistake(name: string): HistoryMistake {
  return new HistoryMistake(
    `your model reads the field \`${name}\` of a completion, but gets only its \`value\`; put \`${name}\` into \`value\``,
  );
}

async function readField(
  history: readonly GivenOp[] | string,
  name: string,
  fields: FieldRoles | undefined,
  tieRule?: TieRule,
): Promise<FieldValues> {
  if (typeof history === 'string') return readFieldOfFile(history, name, fields, tieRule);
  return history.flatMap((op, position): FieldValues => {
    const value = ownProperty(op, name);
    return value === undefined ? [] : [[{ index: op.index ?? position, type: op.type }, value]];
  });
}

/** The readers of all formats can take any field as the key, which they give as text. */
async function readFieldOfFile(
  path: string,
  name: string,
  fields: FieldRoles | undefined,
  tieRule: TieRule | undefined,
): Promise<FieldValues> {
  const values: [Op, unknown][] = [];
  const add = (op: Op): void => {
    if (isClientOp(op) && op.key !== undefined) values.push([op, parseIfJson(op.key)]);
  };
  try {
    await readOps(resolveHistoryPath(path), add, {
      key: { from: 'member', name },
      keepsValues: true,
      fields,
      tieRule,
    });
  } catch (error) {
    if (!(error instanceof HistoryFormatError)) throw error;
  }
  return values;
}

function parseIfJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
