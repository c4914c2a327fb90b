/** Validates a plan whose nodes run from container images (`system.compose` or `system.image`). */
import { CAN_PATCH_VDSO } from '../../../platform/os/vdso-image.ts';
import type { SystemEntry } from '../fields/catalogue.ts';
import { ownProperty, inBackticks, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { hasImages } from '../system/fields/container-fields.ts';
import { describesProgram } from '../system/fields/fields.ts';
import { rawTopology } from '../node-names.ts';
import { convertOptionValue } from '../schema/option-value.ts';
import { mappingEntries } from '../placeholders.ts';
import { createSystemEntry } from '../catalogue/program.ts';

/** Fields that apply only to nodes that run a local executable instead of an image. */
const EXECUTABLE_ONLY_FIELDS = ['program', 'bin', 'version', 'ports'];
const COMPOSE_DEFINED_FIELDS = ['command', 'processes', 'image'];

const diagnosticAt = (path: Path, message: string, hint: string): Diagnostic => ({
  path,
  at: 'name',
  message,
  hint,
});

/** `namedEntry` is the catalogue entry for `system.name`, before the plan's own fields are applied. */
export function checkContainers(
  data: unknown,
  namedEntry: SystemEntry | undefined,
  isForReading: boolean,
): Diagnostic[] {
  const system = ownProperty(data, 'system');
  const kinds = mappingEntries(ownProperty(system, 'kinds')).map(
    ([name, kind]) => [['system', 'kinds', name], kind] as const,
  );
  const parts = [[['system'], system] as const, ...kinds];
  const refuse = (
    where: typeof parts,
    fields: readonly string[],
    problem: string,
    hint: string,
  ): Diagnostic[] =>
    where.flatMap(([path, part]) =>
      fields
        .filter((field) => ownProperty(part, field) !== undefined)
        .map((field) => diagnosticAt([...path, field], `${inBackticks(field)} ${problem}`, hint)),
    );
  const top = parts.slice(0, 1);
  const isComposed = ownProperty(system, 'compose') !== undefined;
  const withoutImage = parts.filter(
    ([, part]) => (ownProperty(part, 'image') ?? ownProperty(system, 'image')) === undefined,
  );
  const diagnostics = isComposed
    ? refuse(
        parts,
        COMPOSE_DEFINED_FIELDS,
        'cannot be combined with `compose`',
        'change the service in an override file',
      )
    : [
        ...refuse(
          top,
          ['services', 'jobs'],
          'applies only to a compose file',
          'add `compose`, or remove this field',
        ),
        ...refuse(withoutImage, ['data'], 'applies only to an image', 'add `image`, or remove this field'),
      ];
  if (!hasImages(system)) return diagnostics;
  return [
    ...diagnostics,
    ...refuse(top, EXECUTABLE_ONLY_FIELDS, 'does not apply to images', 'remove this field'),
    ...refuse(
      top,
      ['at', 'machines'],
      'cannot be combined with images, which Faultline starts here',
      'remove one of them',
    ),
    ...refuseFault(data, 'upgrade', 'nodes that run from images cannot be upgraded', 'use `shutdown`'),
    ...(isForReading || CAN_PATCH_VDSO
      ? []
      : refuseFault(data, 'clock', 'clock faults need an x86-64 or arm64 processor', 'remove this fault')),
    ...(isComposed && namedEntry?.isProgram === true && !describesProgram(system)
      ? checkBuiltInSystem(system, namedEntry)
      : []),
  ];
}

function refuseFault(data: unknown, fault: string, message: string, hint: string): Diagnostic[] {
  return ['nemesis', 'schedule'].flatMap((field) => {
    const entries = ownProperty(data, field);
    return (Array.isArray(entries) ? entries : []).flatMap((entry: unknown, index) =>
      ownProperty(entry, 'fault') === fault ? [diagnosticAt([field, index, 'fault'], message, hint)] : [],
    );
  });
}

/** With a compose file, a built-in system supplies only the client and the probes. */
function checkBuiltInSystem(system: unknown, namedEntry: SystemEntry): Diagnostic[] {
  const { attach, nodes, options } = namedEntry;
  const name = inBackticks(String(ownProperty(system, 'name')));
  if (attach === undefined)
    return [
      diagnosticAt(
        ['system', 'name'],
        `the client of system ${name} works only with servers that this system starts`,
        'remove `name`, and describe the client with `client`',
      ),
    ];
  const count = rawTopology(system, createSystemEntry(system, namedEntry))?.clientNodes.length ?? 0;
  const ineffective = mappingEntries(ownProperty(system, 'options')).filter(([option, value]) => {
    const spec = Object.hasOwn(options, option) ? options[option] : undefined;
    // The plan in a run folder lists every option, with its default.
    return (
      spec && !attach.options.includes(option) && convertOptionValue(value as string, spec) !== spec.default
    );
  });
  const tooMany = `clients would talk to ${count} nodes, but system ${name} has at most ${nodes.max}`;
  return [
    ...(count > nodes.max
      ? [diagnosticAt(['system', 'compose'], tooMany, 'name its services in `client.to`')]
      : []),
    ...ineffective.map(([option]) =>
      diagnosticAt(
        ['system', 'options', option],
        `option ${inBackticks(option)} configures the servers, which the compose file starts`,
        'configure the service instead',
      ),
    ),
  ];
}
