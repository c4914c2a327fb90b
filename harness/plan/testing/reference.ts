/** Generates docs/reference/plan-fields.md from the plan schema. */
import { planJsonSchema } from '../schema/json-schema.ts';
import {
  alternativesOf,
  narrowToFieldSchema,
  isRange,
  propertiesOf,
  typeName,
  type FieldSchema,
} from './reference-types.ts';

const WIDTH = 110;
/** A description up to this length is repeated, because a reference to it would be no shorter. */
const SHORT_DESCRIPTION = 60;
/** Only the operations of a client share a section in greater numbers. */
const MAX_NAMES_IN_HEADING = 3;

const INTRODUCTION = `# Plan fields

This page lists every field of a plan. It is generated from the schema that validates plans, which
\`faultline schema\` prints for editors. See [Plans](plan.md) for a guide with examples. The section of a list, or of a mapping from names, has the fields of each entry.

| type | examples |
| --- | --- |
| duration | \`150ms\`, \`2s\`, \`1.5m\`, \`1m30s\`, \`1h\`, \`0\`; a signed duration can also be \`-2s\` |
| rate | \`500/s\`, \`10/m\`, \`max\` |
| fraction | \`5%\`, \`0.05\` |
| range | \`{ min: 1s, max: 5s }\` |
| node | \`n1\`, or a name such as \`master1\` |
| link | \`n1>n2\` (one direction), \`n1-n2\` or \`n1<>n2\` (both directions), \`clients-n1\` |
| SQL forms | one statement, or a list of [alternatives](../guides/sql.md#forms), each a statement or a list of statements; each step takes one at random |`;

/** Returns the reference as Markdown. Throws if a field of the schema has no description. */
export function planReference(): string {
  const plan: FieldSchema = planJsonSchema();
  const fields = propertiesOf(plan);
  const documentedFields: DocumentedFields = new Map();
  return `${[
    INTRODUCTION,
    '## Top-level fields',
    fieldList(fields, plan),
    ...fields.flatMap(([name, field]) => renderFieldSections(name, field, '##', documentedFields)),
  ].join('\n\n')}\n`;
}

/** Maps each field that is documented so far, by its name, type and description, to the path of its section. */
type DocumentedFields = Map<string, string>;

/** Returns the section for a field that has fields of its own, followed by those of its children. */
function renderFieldSections(
  path: string,
  field: FieldSchema,
  level: string,
  documentedFields: DocumentedFields,
): string[] {
  const heading = `${level} \`${path}\``;
  const faults = alternativesOf(narrowToFieldSchema(field.items));
  // The description of a nested list of faults refers to `nemesis`.
  if (faults.some(({ properties }) => properties?.['fault']))
    return path.includes('.') ? [] : [heading, ...faultSections(path, faults, documentedFields)];
  const mapping = mappingOf(field);
  if (mapping === undefined) return [];
  const { fields, references } = collapseRepeatedFields(path, propertiesOf(mapping), documentedFields);
  // The requests of an HTTP client all have the same fields, so those are documented once.
  const children = groupBy(
    fields,
    ([name, child]) => JSON.stringify((stepOf(child) ?? child).properties) ?? name,
  );
  return [
    heading,
    [fieldList(fields, mapping), ...references].filter((text) => text !== '').join('\n'),
    ...children.flatMap((group) => {
      const [name, child] = group[0]!;
      const names =
        group.length > MAX_NAMES_IN_HEADING ? '<operation>' : `{${group.map(([other]) => other).join(',')}}`;
      return renderFieldSections(
        `${path}.${group.length > 1 ? names : name}`,
        child,
        '###',
        documentedFields,
      );
    }),
  ];
}

/** Returns the schema with the fields of `field`, or of its entries. */
function mappingOf(field: FieldSchema): FieldSchema | undefined {
  return [field, narrowToFieldSchema(field.items), narrowToFieldSchema(field.additionalProperties)]
    .map((candidate) => stepOf(candidate) ?? candidate)
    .find((candidate) => candidate.properties !== undefined && !isRange(candidate));
}

/** Returns the schema of a step, if `field` takes one step or a list. */
function stepOf(field: FieldSchema): FieldSchema | undefined {
  return alternativesOf(field).find(({ properties }) => properties?.['take'] !== undefined);
}

/** Replaces the fields that an earlier section documents with a list item that names them and links to that section. */
function collapseRepeatedFields(
  path: string,
  all: readonly [string, FieldSchema][],
  documentedFields: DocumentedFields,
): { fields: [string, FieldSchema][]; references: string[] } {
  const keyOf = ([name, field]: [string, FieldSchema]): string => JSON.stringify([name, field]);
  const sectionOf = (entry: [string, FieldSchema]): string | undefined => documentedFields.get(keyOf(entry));

  const repeats = groupBy(
    all.filter((entry) => sectionOf(entry) !== undefined),
    (entry) => sectionOf(entry)!,
  ).filter((group) => group.length > 1 || (group[0]![1].description ?? '').length > SHORT_DESCRIPTION);
  const references = repeats.map((group) => {
    const section = sectionOf(group[0]!)!;
    const names = group.map(([name]) => `**\`${name}\`**`).join(', ');
    return wrapLines(
      `- ${names}: As in [\`${section}\`](#${section.replaceAll(/\W/g, '').toLowerCase()}).`,
      '  ',
    );
  });
  const fields = all.filter((entry) => !repeats.flat().includes(entry));
  for (const entry of fields) if (sectionOf(entry) === undefined) documentedFields.set(keyOf(entry), path);
  return { fields, references };
}

/** Documents the fields that most faults share once, then the remaining fields of each fault that has some. */
function faultSections(
  path: string,
  faults: readonly FieldSchema[],
  documentedFields: DocumentedFields,
): string[] {
  const uses = groupBy(faults.flatMap(propertiesOf), (entry) => fieldIdentityKey(entry));
  const shared = uses.filter((group) => group.length > faults.length / 3);
  const sharedKeys = new Set(shared.map((group) => fieldIdentityKey(group[0]!)));
  const common = shared.map((group): [string, FieldSchema] => [
    group[0]![0],
    splitDefault(group[0]![1]).field,
  ]);
  return [
    'Each entry names one of [the faults](catalogue.md#faults) in `fault`. These fields are shared between them:',
    fieldList(
      common.map((entry) => withExceptions(entry, faults)),
      faults[0]!,
    ),
    ...defaultsTable(
      common.map(([name]) => name),
      faults,
    ),
    ...faults.flatMap((fault) => {
      const fields = propertiesOf(fault).filter(([name]) => name !== 'fault');
      const ownFields = fields
        .filter((entry) => !sharedKeys.has(fieldIdentityKey(entry)))
        .map((entry) => withoutSharedText(entry, common));
      const title = `fault: ${nameOfFault(fault)}`;
      // `schedule` has the same faults as `nemesis`, with many of the same fields.
      const first = documentedFields.get(title);
      documentedFields.set(title, first ?? path);
      const keyOf = (entry: [string, FieldSchema]): string => JSON.stringify([title, ...entry]);
      const repeated = ownFields.filter((entry) => documentedFields.has(keyOf(entry)));
      const newFields = ownFields.filter((entry) => !repeated.includes(entry));
      for (const entry of newFields) documentedFields.set(keyOf(entry), path);
      const reference =
        repeated.length === 0
          ? ''
          : `Takes ${codeList(repeated.map(([name]) => name))} as in [\`${first}\`](#fault-${nameOfFault(fault)}).`;
      const body = [wrapLines(reference, ''), fieldList(newFields, fault)].filter(Boolean);
      return body.length === 0 ? [] : [`### \`${title}\``, ...body];
    }),
  ];
}

function nameOfFault({ properties }: FieldSchema): string {
  return String(narrowToFieldSchema(properties?.['fault']).const);
}

function codeList(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(', ');
}

/** Adds the faults that lack a shared field to its description. */
function withExceptions(
  [name, field]: [string, FieldSchema],
  faults: readonly FieldSchema[],
): [string, FieldSchema] {
  const lacking = faults.filter(({ properties }) => properties?.[name] === undefined).map(nameOfFault);
  if (lacking.length === 0) return [name, field];
  return [name, { ...field, description: `${asSentence(field.description!)} Not for ${codeList(lacking)}.` }];
}

/** Returns a table of each fault's defaults for the shared fields, if several faults have one. */
function defaultsTable(shared: readonly string[], faults: readonly FieldSchema[]): string[] {
  const defaultOf = (fault: FieldSchema, name: string): string | undefined =>
    splitDefault(narrowToFieldSchema(fault.properties?.[name])).value;
  const columns = shared.filter(
    (name) => faults.filter((fault) => defaultOf(fault, name) !== undefined).length > 1,
  );
  if (columns.length === 0) return [];

  const rows = [
    ['fault', ...columns.map((name) => `\`${name}\``)],
    ['---', ...columns.map(() => '---')],
    ...faults.map((fault) => [
      `\`${nameOfFault(fault)}\``,
      ...columns.map((name) => defaultOf(fault, name) ?? ''),
    ]),
  ];
  return ['Their defaults depend on the fault:', rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n')];
}

/** Shortens a field that only adds a sentence to the shared field of its name. */
function withoutSharedText(
  [name, field]: [string, FieldSchema],
  shared: readonly [string, FieldSchema][],
): [string, FieldSchema] {
  const [, base] = shared.find(([other]) => other === name) ?? [];
  if (
    base?.description === undefined ||
    typeName(base) !== typeName(field) ||
    !field.description?.startsWith(base.description)
  )
    return [name, field];
  return [
    name,
    { ...field, title: 'as above', description: field.description.slice(base.description.length).trim() },
  ];
}

/** Two faults share a field if its name, type and description match. Their defaults may differ. */
function fieldIdentityKey([name, field]: readonly [string, FieldSchema]): string {
  return JSON.stringify([name, typeName(field), splitDefault(field).field.description]);
}

/** Separates the default from a field. The default is in the schema or at the end of the description. */
function splitDefault({ default: given, ...field }: FieldSchema): {
  field: FieldSchema;
  value: string | undefined;
} {
  const [, description, stated] = /^(.*) Defaults to (\S+)\.$/.exec(field.description ?? '') ?? [];
  if (description !== undefined) return { field: { ...field, description }, value: stated };
  return { field, value: given === undefined ? undefined : formatFlowYaml(given) };
}

function fieldList(
  fields: readonly (readonly [string, FieldSchema])[],
  { required = [] }: FieldSchema,
): string {
  const items = fields.map(([name, field]) => {
    if (field.description === undefined) throw new Error(`plan field ${name} has no description`);
    const value = field.default;
    const isEmpty = typeof value === 'object' && value !== null && Object.keys(value).length === 0;
    const notes = [
      typeName(field),
      ...(required.includes(name) && value === undefined ? ['**required**'] : []),
      ...(value === undefined || isEmpty ? [] : [`default \`${formatFlowYaml(value)}\``]),
    ];
    const text = `(${notes.join('; ')}): ${asSentence(field.description)}`;
    return {
      name,
      text,
      template: text.replace(new RegExp(`for \`${name}\`(?=[.;])`), 'for that operation'),
    };
  });
  // Fields that differ only in their name, such as the operations of a client, share an item.
  return groupBy(items, ({ template }) => template)
    .map((group) => {
      const names = group.map(({ name }) => `**\`${name}\`**`).join(', ');
      return wrapLines(`- ${names} ${group.length > 1 ? group[0]!.template : group[0]!.text}`, '  ');
    })
    .join('\n');
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): T[][] {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(keyOf(item), [...(groups.get(keyOf(item)) ?? []), item]);
  return [...groups.values()];
}

function asSentence(text: string): string {
  const capitalized = text.charAt(0).toUpperCase() + text.slice(1);
  return /[.:]$/.test(capitalized) ? capitalized : `${capitalized}.`;
}

function formatFlowYaml(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const entries = Object.entries(value).map(([name, inner]) => `${name}: ${formatFlowYaml(inner)}`);
  return `{ ${entries.join(', ')} }`;
}

/** Wraps at spaces outside code spans. */
function wrapLines(text: string, indent: string): string {
  const [first = '', ...words] = text.match(/(?:`[^`]*`|\S)+/g) ?? [];
  const lines = [first];
  for (const word of words) {
    if (lines.at(-1)!.length + 1 + word.length > WIDTH) lines.push(indent + word);
    else lines[lines.length - 1] += ` ${word}`;
  }
  return lines.join('\n');
}
