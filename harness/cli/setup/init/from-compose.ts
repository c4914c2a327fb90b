/** Implements `faultline init --from compose.yaml`. */
import { buildJsonSummary, summaryLines } from '../../../plan/starters/compose/summary.ts';
import { writeComposeStarter, type ComposeOptions } from '../../../plan/starters/compose/write-starter.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stdout } from '../../output.ts';

export function initFromCompose(
  name: string | undefined,
  options: ComposeOptions & { readonly json?: boolean },
): ExitCode {
  const { design, written } = writeComposeStarter(name, options);
  if (options.json === true) stdout.json(buildJsonSummary(design, written));
  else stdout.lines(summaryLines(design, written));
  return EXIT.met;
}
