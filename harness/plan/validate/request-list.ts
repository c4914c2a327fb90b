/** Validates `workload.requests`, and rejects the settings that its trials would not use. */
import {
  formatAlternatives,
  inBackticks,
  missingField,
  ownProperty,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { mappingEntries } from '../placeholders.ts';
import { TRIAL_PLACEHOLDERS } from '../requests/arrangements.ts';
import { INTERRUPTING_FAULTS } from '../requests/fields.ts';
import { checkRequest } from './client.ts';
import { checkPattern, checkTake, listSteps, takenNames, type PlacedStep } from './steps.ts';

const LIST_PATH = ['workload', 'requests'];

/** The fields that a list does not use, by the section of the plan. */
const UNUSED_FIELDS = {
  workload: [
    'model',
    'functions',
    'clients',
    'burst',
    'keys',
    'ops',
    'route',
    'resend',
    'txnLength',
    'writesPerKey',
    'operations',
  ],
  explore: ['clients', 'keys', 'ops', 'lanes', 'triggers', 'actions', 'dense', 'time'],
  plan: ['schedule', 'rounds', 'calm', 'calmPeriods', 'branches', 'enoughAfter'],
} as const;

export function checkRequestList(data: unknown): Diagnostic[] {
  const system = ownProperty(data, 'system');
  const workload = ownProperty(data, 'workload');
  const list = ownProperty(workload, 'requests');
  if (ownProperty(workload, 'copies') !== undefined && !isPlainList(list))
    return [
      {
        path: ['workload', 'copies'],
        at: 'name',
        message: '`copies` applies only to a list of `requests` without a `race`',
        hint: 'remove this field',
      },
    ];
  if (list === undefined)
    return ownProperty(workload, 'name') === 'requests'
      ? [missingField(LIST_PATH, 'a list of requests')]
      : [];
  if (!Array.isArray(list)) return [];

  const mistakes = [...checkUnusedFields(data), ...checkFaults(data), ...checkItems(list, system)];
  if (ownProperty(workload, 'name') !== 'requests')
    mistakes.push({
      path: ['workload', 'name'],
      at: 'name',
      message: '`name` and `requests` are mutually exclusive',
    });
  if (ownProperty(ownProperty(system, 'client'), 'http') === undefined)
    mistakes.push({
      path: LIST_PATH,
      at: 'name',
      message: '`requests` needs an HTTP server',
      hint: 'give its port: `system.client: { http: 8080 }`',
    });
  return mistakes;
}

const isPlainList = (list: unknown): boolean =>
  Array.isArray(list) && list.every((item) => ownProperty(item, 'race') === undefined);

function checkUnusedFields(data: unknown): Diagnostic[] {
  return Object.entries(UNUSED_FIELDS).flatMap(([section, fields]) => {
    const [path, owner]: readonly [Path, unknown] =
      section === 'plan' ? [[], data] : [[section], ownProperty(data, section)];
    return fields
      .filter((field) => ownProperty(owner, field) !== undefined)
      .map((field): Diagnostic => ({
        path: [...path, field],
        at: 'name',
        message: `${inBackticks(field)} has no effect on a list of requests`,
        hint: 'remove this field',
      }));
  });
}

/** A fault strikes inside one write, and is healed before the reads. */
function checkFaults(data: unknown): Diagnostic[] {
  const entries = listSteps(['nemesis'], ownProperty(data, 'nemesis') ?? []);
  const named = ownProperty(ownProperty(data, 'explore'), 'faults');
  const faults: readonly PlacedStep[] = [
    ...entries.map(([path, entry]): PlacedStep => [[...path, 'fault'], ownProperty(entry, 'fault')]),
    ...listSteps(['explore', 'faults'], Array.isArray(named) ? named : []),
  ];
  return [
    ...faults
      .filter(([, fault]) => !INTERRUPTING_FAULTS.some((name) => name === fault))
      .map(([path, fault]): Diagnostic => ({
        path,
        at: 'value',
        message: `${inBackticks(String(fault))} cannot interrupt a request of a list`,
        expected: formatAlternatives(INTERRUPTING_FAULTS),
      })),
    ...entries
      .filter(([, entry]) => typeof ownProperty(entry, 'on') === 'string')
      .map(([path]): Diagnostic => ({
        path: [...path, 'on'],
        at: 'value',
        message: 'a fault strikes inside a request, so it cannot wait for a mark',
        hint: 'name a moment such as `{ before: write }`, or remove `on`',
      })),
  ];
}

function checkItems(list: readonly unknown[], system: unknown): Diagnostic[] {
  const words = [...TRIAL_PLACEHOLDERS, ...[ownProperty(system, 'prepare')].flat().flatMap(takenNames)];
  const mistakes: Diagnostic[] = [];
  for (const [path, item] of listSteps(LIST_PATH, list)) {
    if (typeof item !== 'object' || item === null || Array.isArray(item)) return mistakes;
    const race = ownProperty(item, 'race');
    const beside = race === undefined ? undefined : Object.keys(item).find((field) => field !== 'race');
    if (beside !== undefined)
      mistakes.push({
        path: [...path, beside],
        at: 'name',
        message: `${inBackticks(beside)} belongs in a request of the race`,
      });
    if ((race ?? ownProperty(item, 'do')) === undefined)
      mistakes.push(missingField([...path, 'do'], 'a request such as POST /events'));

    // Neither racer can use what the other takes.
    const requests = race === undefined ? [[path, item] as const] : listSteps([...path, 'race'], race);
    mistakes.push(...requests.flatMap((request) => checkListedRequest(request, words, system)));
    words.push(...requests.flatMap(([, request]) => takenNames(request)));
  }
  return mistakes;
}

function checkListedRequest(
  [path, request]: PlacedStep,
  words: readonly string[],
  system: unknown,
): Diagnostic[] {
  const patterns = listSteps([...path, 'ignore'], ownProperty(request, 'ignore')).filter(([, entry]) =>
    String(entry).startsWith('/'),
  );
  return [
    ...checkRequest(path, request, words, true),
    ...['json', 'form', 'body', 'headers'].flatMap((field) =>
      checkQuotes([...path, field], ownProperty(request, field), words),
    ),
    ...checkTake([path, request], words, TRIAL_PLACEHOLDERS),
    ...patterns.flatMap(([place, entry]): Diagnostic[] =>
      /^\/.+\/$/s.test(String(entry))
        ? checkPattern(place, String(entry).slice(1, -1))
        : [
            {
              path: place,
              at: 'value',
              message: 'a pattern ends with `/`',
              expected: 'a path such as json.views, or /PATTERN/',
            },
          ],
    ),
    ...checkPort(path, request, system),
  ];
}

/** YAML reads an unquoted `{fresh}` as the mapping `{ fresh: null }`. */
function checkQuotes(path: Path, value: unknown, words: readonly string[]): Diagnostic[] {
  if (Array.isArray(value))
    return value.flatMap((item: unknown, at) => checkQuotes([...path, at], item, words));

  const entries = mappingEntries(value);
  const [name = '', inner] = entries[0] ?? [];
  if (entries.length !== 1 || inner !== null || !words.includes(name.split('|')[0]!))
    return entries.flatMap(([field, item]) => checkQuotes([...path, field], item, words));
  return [
    {
      path,
      at: 'value',
      message: `without quotes, ${inBackticks(`{${name}}`)} is a mapping and not a placeholder`,
      hint: `quote it: '{${name}}'; to send a null under this name, write the JSON as text in \`body\``,
    },
  ];
}

/** An address with a port has only that one. */
function checkPort(path: Path, request: unknown, system: unknown): Diagnostic[] {
  const hasFixedPort = Object.values(ownProperty(system, 'at') ?? {}).every((address) =>
    /:\d+$/.test(String(address)),
  );
  if (
    ownProperty(system, 'at') === undefined ||
    !hasFixedPort ||
    !/^\w+ :\d/.test(String(ownProperty(request, 'do')))
  )
    return [];
  return [
    {
      path: [...path, 'do'],
      at: 'value',
      message: 'the port in `system.at` would replace this one',
      hint: 'remove the port from `at`',
    },
  ];
}
