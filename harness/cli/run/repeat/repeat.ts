/** Implements `faultline repeat`. */
import { fileURLToPath } from 'node:url';
import { builtModule } from '../../../../platform/node/built.ts';
import { formatWithCommas } from '../../../../platform/text/text.ts';
import { repeatPlan } from '../../../diagnose/replay/determinism.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { repeatLines } from '../../../views/terminal/repeat-lines.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { interruptibly } from '../../interruption.ts';
import { loadOnBestHost, withLockstepMessages } from '../../options/load-on-host.ts';
import { overridesOf, type OverrideOptions } from '../../options/overrides.ts';
import { fileOfPlan } from '../../options/plan-files.ts';
import { printError, stderr, stdout } from '../../output.ts';

export interface RepeatOptions extends OverrideOptions {
  readonly times: string;
  readonly json?: boolean;
}

const CLI_PATH = fileURLToPath(builtModule(import.meta.url, '../../main'));

export async function repeat(planArgument: string | undefined, options: RepeatOptions): Promise<ExitCode> {
  const times = Number(options.times);
  if (!Number.isInteger(times) || times < 2 || times > 1000) {
    printError(`--times ${options.times}: expected an integer from 2 to 1000`);
    return EXIT.usage;
  }
  const file = fileOfPlan(planArgument);
  const overrides = overridesOf(options);
  const hosted = file && (await loadOnBestHost(file, overrides));
  const loaded = hosted && (await withLockstepMessages(hosted, overrides));
  if (!loaded) return EXIT.usage;
  const { plan, whyRealTime = `host ${plan.host} runs in real time` } = loaded;
  if (!selectTrialRunner(plan).isDeterministic) {
    printError(
      `repeat needs a deterministic host, but ${whyRealTime}; to repeat the operations and faults of a run: faultline replay RUN`,
    );
    return EXIT.usage;
  }
  return interruptibly(async (signal) => {
    const result = await repeatPlan(plan, {
      cli: CLI_PATH,
      times,
      verdictCodes: [EXIT.met, EXIT.violated, EXIT.unknown],
      signal,
      onRun: ({ bytes, sha256 }, nth) =>
        stderr.line(`run ${nth} of ${times}: ${formatWithCommas(bytes)} bytes, sha256 ${sha256}`),
    });
    if ('output' in result) {
      stderr.block(result.output);
      return Object.values(EXIT).find((code) => code === result.exitCode) ?? EXIT.harness;
    }
    const { identical, sha256, divergence = null, schedule } = result;
    if (options.json) stdout.json({ identical, times, sha256, divergence, schedule });
    else stdout.lines(repeatLines(result, times));
    return identical ? EXIT.met : EXIT.violated;
  });
}
