/** The commands with which a reader can examine a failing run. */
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { formatPathArgument } from '../../../platform/text/paths.ts';
import { arch, SUMMARY_FILE } from '../../../tracer/index.ts';
import { findingsOf } from '../../judge/findings.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { detailsOf } from '../../../checkers/details.ts';

export interface RunCommand {
  readonly verb: string;
  /** What the command does, in two or three words. */
  readonly purpose: string;
  readonly line: string;
}

/** `signature` selects one of the run's findings. Returns no commands for a run without findings. */
export function diagnosticCommands(folder: RunFolder, verdict: RunVerdict, signature?: string): RunCommand[] {
  const findings = findingsOf(verdict);
  if (findings.length === 0) return [];
  const choice = signature !== undefined && findings.length > 1 ? ` --finding ${shellWord(signature)}` : '';
  const command = (verb: string, purpose: string, options = ''): RunCommand => ({
    verb,
    purpose,
    line: `faultline ${verb} ${formatPathArgument(realpathSync(folder.path))}${options}`,
  });
  return [
    ...(existsSync(folder.shrink) ? [] : [command('shrink', 'Shrink', choice)]),
    ...(detailsOf(verdict.checks, 'races') ? [] : [command('why', 'Find the cause', choice)]),
    command('trace', 'Timeline'),
    ...(arch.gdb !== undefined && existsSync(join(folder.path, SUMMARY_FILE))
      ? [command('debug', 'Debug')]
      : []),
  ];
}
