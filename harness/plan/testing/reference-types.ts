/** Describes the type of a JSON Schema field in words, for the plan reference. */
import type { z } from 'zod';

export type FieldSchema = z.core.JSONSchema.BaseSchema;

/** Integer limits above this value are only overflow guards and are not documented. */
const MAX_DOCUMENTED_LIMIT = 100_000_000;

/** Narrows to an object schema. The plan schema uses no boolean or tuple schemas. */
export function narrowToFieldSchema(
  schema: FieldSchema | boolean | readonly (FieldSchema | boolean)[] | undefined,
): FieldSchema {
  return typeof schema === 'object' && !('length' in schema) ? schema : {};
}

export function propertiesOf({ properties = {} }: FieldSchema): [string, FieldSchema][] {
  return Object.entries(properties).map(([name, field]) => [name, narrowToFieldSchema(field)]);
}

export function alternativesOf({ anyOf, oneOf }: FieldSchema): FieldSchema[] {
  return (anyOf ?? oneOf ?? []).map(narrowToFieldSchema);
}

export function isRange({ properties = {} }: FieldSchema): boolean {
  return Object.keys(properties).join() === 'min,max';
}

export function typeName(field: FieldSchema): string {
  if (field.title !== undefined) return field.title;
  if (field.const !== undefined) return `\`${String(field.const)}\``;
  if (field.enum !== undefined) return field.enum.map((value) => `\`${String(value)}\``).join(', ');
  if (field.pattern !== undefined) return patternName(field.pattern);
  const alternatives = alternativesOf(field);
  if (alternatives.length > 0) return unionName(alternatives);
  if (field.$ref !== undefined) return 'JSON value';
  if (isRange(field)) return 'range';
  if (Array.isArray(field.type)) return field.type.join(' or ');
  switch (field.type) {
    case 'array':
      return `list of ${typeName(narrowToFieldSchema(field.items))}`;
    case 'object':
      return objectName(field);
    case 'integer':
      return integerName(field);
    case 'number':
      return numberName(field);
    default:
      return field.type ?? 'JSON value';
  }
}

function unionName(alternatives: readonly FieldSchema[]): string {
  if (alternatives.some(({ properties }) => properties?.['fault'])) return 'fault';
  // Omit the bare 0 that durations also accept. The introduction of the reference documents it.
  const all = alternatives.filter((one) => one.const !== 0).map(typeName);
  // A fraction may also be written as a number.
  const names = all[0] === 'fraction' ? all.filter((name) => !name.startsWith('number')) : all;
  const shortened = names.map((name) => (name === `list of ${names[0]}` ? 'list' : name));
  return [...new Set(shortened)].join(' or ');
}

function objectName(field: FieldSchema): string {
  const [firstName, ...others] = Object.keys(field.properties ?? {});
  if (firstName !== undefined && others.length === 0) return `\`{ ${firstName}: … }\``;
  const values = field.additionalProperties;
  return typeof values === 'object' ? `mapping of name to ${typeName(values)}` : 'mapping';
}

function numberName({ minimum, maximum, exclusiveMaximum }: FieldSchema): string {
  if (minimum === undefined) return 'number';
  if (maximum !== undefined) return `number from ${minimum} to ${maximum}`;
  return `number, at least ${minimum}${exclusiveMaximum === undefined ? '' : ` and less than ${String(exclusiveMaximum)}`}`;
}

function integerName({ minimum, maximum = Infinity }: FieldSchema): string {
  if (minimum === undefined) return 'integer';
  if (minimum === 1 && maximum === 65_535) return 'port';
  if (minimum === 100 && maximum === 599) return 'HTTP status';
  if (maximum <= MAX_DOCUMENTED_LIMIT) return `integer from ${minimum} to ${maximum.toLocaleString('en-US')}`;
  return minimum === 0 ? 'non-negative integer' : 'positive integer';
}

/** Identifies the patterns of `units.ts` and `fields.ts` by a sample of the input that each accepts. */
function patternName(pattern: string): string {
  const accepts = (text: string): boolean => new RegExp(pattern).test(text);
  if (accepts('leader')) return 'name';
  if (accepts('-5ms') && accepts('5ms')) return 'signed duration';
  if (accepts('5ms')) return 'duration';
  if (accepts('5%')) return 'fraction';
  if (accepts('5/s')) return 'rate';
  if (accepts('n1')) return 'node';
  if (accepts('n1>n2')) return 'link';
  return 'string';
}
