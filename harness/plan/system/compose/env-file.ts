/** Lets Compose read a `.env` file in any encoding and with any line ending that Faultline's own files may have. */
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { decodeText, TextEncodingError } from '../../../../platform/node/text-file.ts';

export interface EnvFile {
  /** The options of Compose that select the file. Empty if Compose can read the original. */
  readonly options: readonly string[];
  /** Deletes the decoded copy, which holds secrets. */
  remove(): void;
}

const UNCHANGED_ENV_FILE: EnvFile = { options: [], remove: () => undefined };

/** Compose reads `.env` from the folder of the first compose file. Throws `SetupError` if the file is not text. */
export function prepareEnvFile(composeFile: string): EnvFile {
  const file = join(dirname(composeFile), '.env');
  const isUsed =
    !process.env['COMPOSE_ENV_FILES'] && !/^(1|true)$/i.test(process.env['COMPOSE_DISABLE_ENV_FILE'] ?? '');
  if (!isUsed || statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return UNCHANGED_ENV_FILE;
  const bytes = readFileSync(file);
  let text: string;
  try {
    text = decodeText(bytes, file);
  } catch (error) {
    if (!(error instanceof TextEncodingError)) throw error;
    // Compose accepts a legacy encoding in comments, where it changes no value.
    const line = error.text.split('\n').find((one) => /[\0\ufffd]/.test(one) && !/^\s*#[^\0]*$/.test(one));
    if (line === undefined && error.text !== '') return UNCHANGED_ENV_FILE;
    throw new SetupError(error.message);
  }
  if (text === bytes.toString().replaceAll('\r\n', '\n')) return UNCHANGED_ENV_FILE;
  const folder = mkdtempSync(join(tmpdir(), 'faultline-env-'));
  const copy = join(folder, '.env');
  writeFileSync(copy, text, { mode: 0o600 });
  return { options: ['--env-file', copy], remove: () => rmSync(folder, { recursive: true, force: true }) };
}
