/** Describes a first plan: what `init` chose, what it guessed, and what remains to be done. */
import type { Service } from '../../system/compose/project.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import type { Design } from './design.ts';
import { clientNodesOf } from './first-plan.ts';

export interface WrittenFiles {
  readonly plan: string;
  readonly module: string | undefined;
  readonly files: readonly string[];
  /** Notes about the compose files, such as ignored keys. */
  readonly notes: readonly string[];
}

/** Returns the output of `--json`. */
export function buildJsonSummary(design: Design, { plan, module, files, notes }: WrittenFiles) {
  const { client } = design;
  const names = (services: readonly Service[]): readonly string[] => services.map(({ kind }) => kind);
  return {
    created: [plan, module ?? []].flat(),
    files,
    system: design.title,
    targets: names(design.targets),
    others: names(design.otherServices),
    jobs: names(design.jobs),
    omitted: design.omittedServices.map(({ service, reason }) => ({ service: service.name, reason })),
    client: { type: client.name ?? (module === undefined ? 'sql' : 'module'), to: clientNodesOf(client) },
    guesses: design.guesses,
    edits: [
      ...(module === undefined
        ? []
        : [`edit the client module ${module}: no built-in client speaks this protocol`]),
      ...design.edits,
      ...(client.library === undefined ? [] : [`install the client library: npm install ${client.library}`]),
    ],
    notes: [...design.notes, ...notes],
  };
}

export function summaryLines(design: Design, writtenFiles: WrittenFiles): readonly string[] {
  const { created, files, omitted, guesses, edits, notes } = buildJsonSummary(design, writtenFiles);
  const counted = (services: readonly Service[]): string =>
    services
      .map(({ kind, replicas }) => (replicas === 1 ? kind : `${kind} (${replicas} replicas)`))
      .join(', ');
  const { user, password } = design.client.login ?? {};
  const reasons = [...new Set(omitted.map(({ reason }) => reason))];
  const rows: readonly (readonly [string, string])[] = [
    ['files', files.length > 1 ? files.join(', ') : ''],
    [
      'system',
      `${design.title}${design.productEvidence.length > 0 ? `, recognized by its ${design.productEvidence.join(' and ')}` : ''}`,
    ],
    ['faults', counted(design.targets)],
    ['client', clientLine(design, writtenFiles.module)],
    ['login', [user && `user ${user}`, password && `password from ${password}`].filter(Boolean).join(', ')],
    ['jobs', counted(design.jobs)],
    ['also runs', counted(design.otherServices)],
    ...reasons.map((reason) => {
      const names = omitted.filter((one) => one.reason === reason).map(({ service }) => service);
      return ['left out', `${names.join(', ')} (${reason})`] as const;
    }),
    ...notes.map((note) => ['note', note] as const),
  ];
  const section = (title: string, items: readonly string[]): readonly string[] =>
    items.length === 0 ? [] : ['', title, ...items.map((item) => `  - ${item}`)];
  return [
    `created ${created.join(' and ')}`,
    ...rows.filter(([, text]) => text !== '').map(([label, text]) => `  ${`${label}:`.padEnd(11)}${text}`),
    ...section('These choices are guesses:', guesses),
    ...section('Before the first run:', edits),
    '',
    guesses.length + edits.length > 0 ? 'Then:' : 'Next:',
    `  faultline run ${shellWord(writtenFiles.plan)}`,
  ].map((line) => /^ */.exec(line)![0] + printableLine(line.trimStart()));
}

function clientLine({ client: choice }: Design, module: string | undefined): string {
  const { sql, port } = (choice.client ?? {}) as { readonly sql?: string; readonly port?: number | object };
  const description =
    module ?? (choice.name ? `the built-in client of ${choice.name}` : `the SQL client for ${sql}`);
  const ports =
    typeof port === 'object' ? `, ports ${Object.values(port).join(', ')}` : port ? `, port ${port}` : '';
  return `${description}, to ${clientNodesOf(choice).join(', ')}${ports}`;
}
