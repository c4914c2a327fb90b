/** The `--verbose` option, shared by the commands that run plans. */
import { Option } from 'commander';

/** `details` names what the option adds to this command's output. */
export function verboseOption(details: string): Option {
  return new Option('--verbose', `also print ${details}`);
}

export const RUN_VERBOSE_HELP = 'the plan, progress per second, every fault, latency tables and all checks';
