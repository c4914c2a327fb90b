/** Reads a history and translates its ops for the model or checker. */
import type { Op } from '../../../../history/op.ts';
import { readOps, type FormatName, type ReadOptions } from '../../../../history/reader.ts';
import { Translator, type TranslationSettings } from './translator.ts';
import { AmbiguousHistoryError } from './ambiguous-history-error.ts';

export interface TranslatedReadOptions extends Omit<ReadOptions, 'problemOf'> {
  /** How to translate the ops. Undefined if they need no translation. */
  readonly translation?: TranslationSettings | undefined;
}

/** Like `readOps`. Also throws `AmbiguousHistoryError` if an invocation lacks an argument and never completes. */
export async function readTranslatedOps(
  file: string,
  push: (op: Op) => void,
  { translation, ...reading }: TranslatedReadOptions = {},
): Promise<FormatName> {
  if (translation === undefined) return readOps(file, push, reading);
  const translator = new Translator(translation, push);
  // Translate in `problemOf`, so that the reader adds the line number to errors.
  const format = await readOps(file, () => {}, { ...reading, problemOf: (op) => translator.push(op) });
  const problem = translator.end();
  if (problem !== undefined) throw new AmbiguousHistoryError(`${file}: ${problem}`);
  return format;
}
