/** `--cpus`, for the commands that run programs under the tracer. */
import { InvalidArgumentError, Option } from 'commander';
import { MAX_CPUS } from '../../../tracer/index.ts';

export function cpusOption(): Option {
  const description =
    'number of processors that programs see in lockstep; by default, the seed picks 1, 2 or 4';
  return new Option('--cpus <count>', description).argParser((text) => {
    if (/^[1-9]\d*$/.test(text) && Number(text) <= MAX_CPUS) return Number(text);
    throw new InvalidArgumentError(`expected a whole number from 1 to ${MAX_CPUS}`);
  });
}
