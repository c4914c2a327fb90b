/**
 * Removes secrets from the logs of a run, and from what its verdict quotes of them. Checks search the logs for patterns,
 * so this happens only after they have read the lines as they were printed.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Json } from '../../../../history/op.ts';
import { parseLogEntry } from '../../../../platform/os/node-log.ts';
import { TIMESTAMPED_OUTPUT_FILE } from '../../../hosts/log-files.ts';
import { mapTexts } from '../../../hosts/programs/attached/result-secrets.ts';
import { listFiles, listFolders } from '../../../store/folder-files.ts';
import type { RunFolder } from '../../../store/run-folder.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import type { MessageSecrets } from '../../../plan/secrets/message-secrets.ts';

/** A larger file does not fit into a string. */
const MAX_LOG_BYTES = 500_000_000;
const CHECKS_OF_LOGS = ['nodes', 'log-pattern', 'assertions', 'recovery'];
const QUOTING_FIELDS = ['summary', 'line', 'lines', 'text', 'reason', 'error', 'description'];

export function hideInLogs({ path, nodes }: RunFolder, secrets: MessageSecrets): void {
  for (const folder of [path, join(path, 'jobs'), ...listFolders(nodes).map((node) => join(nodes, node))])
    for (const { name, size = Infinity } of listFiles(folder, 0))
      if (size < MAX_LOG_BYTES && (name.endsWith('.log') || name === TIMESTAMPED_OUTPUT_FILE))
        hideInFile(join(folder, name), secrets);
}

function hideInFile(file: string, secrets: MessageSecrets): void {
  const bytes = readFileSync(file);
  if (!secrets.occursIn(bytes.toString())) return;

  // Output need not be text, so lines without a secret keep their bytes.
  const lines = bytes
    .toString('latin1')
    .split('\n')
    .map((raw) => {
      const line = Buffer.from(raw, 'latin1').toString();
      const hidden = parseLogEntry(line) === undefined ? secrets.hide(line) : secrets.hideInJson(line);
      return hidden === line ? raw : Buffer.from(hidden).toString('latin1');
    });
  writeFileSync(file, lines.join('\n'), 'latin1');
}

/** Hides secrets in the log lines that a verdict quotes. Signatures are not changed, so that a password such as `postgres` cannot rename a finding. */
export function hideInQuotes(verdict: RunVerdict, secrets: MessageSecrets): RunVerdict {
  const quoting = verdict.checks.filter(({ checker }) => CHECKS_OF_LOGS.includes(checker));
  if (!secrets.occursIn(JSON.stringify([quoting, verdict.explanation, verdict.findings]))) return verdict;

  const hide = <Value>(value: Value): Value =>
    JSON.parse(JSON.stringify(value), (name, item: Json) =>
      QUOTING_FIELDS.includes(name) || name === 'sentences'
        ? mapTexts(item, (text) => secrets.hide(text))
        : item,
    ) as Value;
  return {
    ...verdict,
    checks: verdict.checks.map((check) => (quoting.includes(check) ? hide(check) : check)),
    explanation: hide(verdict.explanation),
    ...(verdict.findings && { findings: hide(verdict.findings) }),
  };
}
