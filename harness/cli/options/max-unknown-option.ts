/** The option `--max-unknown`. */
import { InvalidArgumentError, Option } from 'commander';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';

export function maxUnknownOption(): Option {
  return new Option('--max-unknown <share>', 'share of unknown runs that is tolerated, such as 5% or 0.05')
    .argParser(parseFractionArgument)
    .default(MAX_UNKNOWN_FRACTION, `${100 * MAX_UNKNOWN_FRACTION}%`);
}

function parseFractionArgument(text: string): number {
  const [, number, percent] = /^(\d+\.?\d*|\.\d+)(%?)$/.exec(text) ?? [];
  const share = Number(number) / (percent === '%' ? 100 : 1);
  if (!(share <= 1)) throw new InvalidArgumentError('expected a share from 0 to 1, or from 0% to 100%');
  return share;
}
