/** Validation helpers that detect amounts in a plan that would have no effect. */
import { ownProperty, type Diagnostic } from '../fields/diagnostic.ts';
import { parseDuration, parseShare, type ParseResult } from '../fields/units.ts';
import type { ValidationContext } from './definition.ts';

type ParseAmount = (value: unknown) => ParseResult;
export const parseDurationAmount: ParseAmount = (value) =>
  parseDuration(value, { min: -Infinity, max: Infinity, negative: true });
export const parseShareAmount: ParseAmount = (value) =>
  parseShare(value, { min: -Infinity, max: Infinity, expected: '' });

/** Reports an amount or range that is zero, or a range whose minimum exceeds its maximum. */
export function checkAmountRange(
  entry: object,
  { path }: ValidationContext,
  field: string,
  { parse, nothing }: { readonly parse: ParseAmount; readonly nothing: string },
): Diagnostic[] {
  const value = ownProperty(entry, field);
  const [min, max] = [ownProperty(value, 'min') ?? value, ownProperty(value, 'max') ?? value].map(parse);
  if (!min || !max || !('value' in min) || !('value' in max)) return [];
  const diagnosticsFor = (message: string): Diagnostic[] => [
    { path: [...path, field], at: 'value', message },
  ];
  if (min.value > max.value) return diagnosticsFor('min is greater than max');
  return min.value === 0 && max.value === 0 ? diagnosticsFor(nothing) : [];
}

export function isZero(value: unknown, parse: ParseAmount): boolean {
  const parsed = value === undefined ? undefined : parse(value);
  return parsed !== undefined && 'value' in parsed && parsed.value === 0;
}
