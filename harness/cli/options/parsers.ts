/** Parsers for option values. */
import { InvalidArgumentError } from 'commander';
import { parseDuration } from '../../plan/fields/units.ts';

export function parseCountArgument(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new InvalidArgumentError('expected a positive integer');
  return Number(text);
}

/** Parses a duration such as `30s`, and returns it in ms. */
export function parseDurationArgument(text: string): number {
  const parsed = parseDuration(text, { positive: true });
  if ('problem' in parsed) throw new InvalidArgumentError(parsed.problem);
  return parsed.value;
}

export function parseDurationOrZero(text: string): number {
  const parsed = parseDuration(text);
  if ('problem' in parsed) throw new InvalidArgumentError(parsed.problem);
  return parsed.value;
}

export function parseSeedArgument(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError('expected a non-negative integer');
  return Number(text);
}
