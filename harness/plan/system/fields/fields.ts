/**
 * Schema of the `system` fields that describe a program: how to start it, how to detect readiness and the leader, and
 * how clients connect. The values are plain data and are kept as written in the run's plan.
 */
import { z } from 'zod';
import {
  boundedIntegerSchema,
  strictObjectSchema,
  oneOrMore,
  nonEmptyStringSchema,
} from '../../fields/fields.ts';
import { MAX_NODES } from '../../../hosts/topology.ts';
import { ownProperty } from '../../fields/diagnostic.ts';
import { TOPOLOGIES } from '../../../hosts/stdio/topologies.ts';
import { attachFields } from './attach-fields.ts';
import { commandLineSchema } from '../command-line.ts';
import { invariantFields } from './invariant-fields.ts';
import { machineFields } from './machine-fields.ts';
import { composeFields, hasImages, imageFields } from './container-fields.ts';
import {
  actionSchema,
  membershipSchema,
  portSchema,
  prepareSchema,
  readySchema,
  statusSchema,
} from './probe-fields.ts';
import {
  HTTP_METHOD,
  awsSchema,
  formSchema,
  headersSchema,
  jsonSchema,
  selectorSchema,
  statusCodesSchema,
  stepsSchema,
  takeSchema,
} from './request-fields.ts';
import { statementAlternativesSchema, sqlFields } from './sql-fields.ts';

/** The operations that have a field of their own in an HTTP mapping. Any other operation goes under `requests`. */
export const HTTP_OPERATION_FIELDS = [
  'get',
  'put',
  'cas',
  'append',
  'delete',
  'add',
  'read',
  'local',
  'enqueue',
  'dequeue',
  'receive',
  'ack',
  'nack',
  'acquire',
  'release',
  'generate',
  'transfer',
  'txn',
] as const;

const REQUEST_LINE_PATTERN = new RegExp(`^(${HTTP_METHOD}) (:\\d+)?(/\\S*)$`);

/** Node names are also folder names. `c` followed only by digits is reserved for clients. */
const NODE_NAME_PATTERN = /^(?!c\d*$)[A-Za-z0-9][A-Za-z0-9_-]{0,69}$/;

const requestSchema = z
  .string({ error: 'a request such as GET /kv/{key}' })
  .regex(REQUEST_LINE_PATTERN, { error: 'a request such as GET /kv/{key}' });

const responsePartSchema = z
  .union([selectorSchema, z.null()])
  .describe('Where the response holds the result of a read, or the flag that confirms a write.');
const successSchema = z.union(
  [statusCodesSchema, z.record(z.string().regex(/^\d{3}$/), responsePartSchema)],
  {
    error: 'an HTTP status, a list of them, or a mapping such as { 200: text, 404: null }',
  },
);

export const httpStepSchema = strictObjectSchema({
  do: requestSchema.describe(
    'Method and path, such as `PUT /kv/{key}`, or `PUT :9000/kv/{key}` for another port. Placeholders: `{key}`, `{value}`, `{requestId}`; `{old}` and `{new}` for a cas; `{from}`, `{to}` and `{amount}` for a transfer.',
  ),
  to: oneOrMore('a node, kind or role')
    .optional()
    .describe(
      'The nodes, kinds or roles that get this step and the later ones, such as `leader`, `followers` or a stand-in. Defaults to `client.to`.',
    ),
  body: nonEmptyStringSchema('a string').optional().describe('Request body, such as `{value}`.'),
  json: jsonSchema.optional().describe("JSON request body, such as `{ expect: '{old}', value: '{new}' }`."),
  form: formSchema,
  headers: headersSchema.optional().describe("Headers for this request, such as `{ if-match: '{old}' }`."),
  ok: successSchema.describe(
    'Status codes that mean success. For reads, map each code to the result: `{ 200: text, 404: null }`. For writes, map a code to a flag that must be true: `{ 200: json.succeeded }`.',
  ),
  mismatch: statusCodesSchema
    .optional()
    .describe('Status codes that mean the condition of a `cas`, `acquire` or `release` did not hold.'),
  refused: statusCodesSchema
    .optional()
    .describe('Status codes that mean the operation definitely had no effect.'),
  take: takeSchema,
  compare: selectorSchema
    .optional()
    .describe(
      'In an earlier step of a `cas`: where the response holds the current value. Unless it equals `{old}`, the `cas` fails.',
    ),
  readOnly: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Whether the step changes nothing that the workload observes, so that the operation can still fail after it. Defaults to true with `compare`.',
    ),
  next: selectorSchema
    .optional()
    .describe(
      'For a list in pages: where the response holds the cursor of the next page. While there is one, the request is repeated with it as `{next}`, which starts empty.',
    ),
});
export type HttpStep = z.output<typeof httpStepSchema>;

const operationSchema = stepsSchema(httpStepSchema);

const destinationSchema = strictObjectSchema({
  to: oneOrMore('a node, kind or role').describe('The nodes, kinds or roles that get the operation.'),
});

const portsSchema = z.union(
  [boundedIntegerSchema(1, 65_535), z.record(z.string(), boundedIntegerSchema(1, 65_535))],
  {
    error: 'a port, or a mapping of nodes or kinds to ports',
  },
);

const clientSchema = strictObjectSchema({
  to: oneOrMore('a node or kind')
    .optional()
    .describe('The kinds or nodes that clients talk to. Defaults to all nodes.'),
  port: portsSchema
    .optional()
    .describe(
      "The servers' port for a built-in or SQL client, or the port of each node or kind. Defaults to the protocol's usual port.",
    ),
  sentinels: strictObjectSchema({
    services: oneOrMore('the name of a service')
      .optional()
      .describe('The services of `compose` that run Sentinels. Defaults to those of the servers.'),
    port: portsSchema.optional().describe("The Sentinels' port, or the port of each. Defaults to 26379."),
  })
    .optional()
    .describe('Where the client of `redis-sentinel` finds the Sentinels.'),
  http: portSchema
    .optional()
    .describe('Port of the HTTP server. Define each request in the field named after its operation.'),
  ...(Object.fromEntries(
    HTTP_OPERATION_FIELDS.map((name) => [
      name,
      z
        .union([...operationSchema.options, destinationSchema])
        .optional()
        .describe(`The HTTP request or steps for \`${name}\`; for another client, only its \`to\`.`),
    ]),
  ) as Record<
    (typeof HTTP_OPERATION_FIELDS)[number],
    z.ZodOptional<z.ZodUnion<[...typeof operationSchema.options, typeof destinationSchema]>>
  >),
  append: z
    .union([...operationSchema.options, statementAlternativesSchema, destinationSchema])
    .optional()
    .describe('The HTTP request for `append`, or the SQL forms that append `{value}` to the list `{key}`.'),
  requests: z
    .record(z.string(), operationSchema, { error: 'a mapping of operations to requests' })
    .optional()
    .describe('HTTP requests for other operations, such as `push` and `pop`.'),
  error: selectorSchema
    .optional()
    .describe(
      'Where a response with a successful status reports an error, such as `json.error.code` or `/^Error: .*/`. The outcome is then unknown, whatever `ok` selects.',
    ),
  refused: statusCodesSchema
    .optional()
    .describe('Status codes that mean any operation definitely had no effect.'),
  headers: headersSchema.optional().describe('Headers to send with every request.'),
  aws: awsSchema,
  module: nonEmptyStringSchema('the path of a module')
    .optional()
    .describe('Path of a module that exports one async function for each operation, or `createClient`.'),
  program: commandLineSchema
    .optional()
    .describe('A client program that reads operations and writes results as JSON lines.'),
  operations: z
    .array(nonEmptyStringSchema('the name of an operation'), { error: 'a list of operations' })
    .optional()
    .describe('The operations that the module or program supports, such as `[get, put, cas]`.'),
  options: z
    .record(z.string(), jsonSchema, { error: 'a mapping of options' })
    .optional()
    .describe('Settings that are passed to the module or program.'),
  clients: z
    .enum(['each', 'shared'])
    .optional()
    .describe('Whether each client gets its own process (the default) or all clients share one.'),
  ...sqlFields,
});
export type ClientFields = z.output<typeof clientSchema>;

/** Returns the steps of an HTTP mapping by operation. */
export function httpRequestsByOperation(client: ClientFields): ReadonlyMap<string, readonly HttpStep[]> {
  const direct = HTTP_OPERATION_FIELDS.flatMap((name) =>
    client[name] === undefined ? [] : [[name, client[name] as z.output<typeof operationSchema>] as const],
  );
  const operations = [...direct, ...Object.entries(client.requests ?? {})];
  return new Map(operations.map(([name, steps]) => [name, [steps].flat()]));
}

const nodeListSchema = strictObjectSchema({
  of: nonEmptyStringSchema('all, others or a kind')
    .prefault('all')
    .describe('The nodes in the list: `all`, `others` (all except the node being started) or a kind.'),
  self: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe('With `false`, the list of a kind omits the node being started.'),
  each: nonEmptyStringSchema('a string such as {node}={host}:8080').describe('Template for one node.'),
  join: z.string({ error: 'a string' }).prefault(',').describe('Separator between nodes.'),
  split: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe('Makes each word of each node a separate argument, where the placeholder is a whole argument.'),
});

const LOWERCASE_NAME_ERROR_TEXT = 'a name made of lowercase letters, digits and "-"';
const lowercaseNameSchema = z.string().regex(/^[a-z][a-z\d-]{0,23}$/, { error: LOWERCASE_NAME_ERROR_TEXT });

const KIND_NAME_ERROR_TEXT = 'a name made of letters, digits, "-" and "_"';
const kindNameSchema = z.string().regex(/^[A-Za-z0-9][\w-]{0,62}$/, { error: KIND_NAME_ERROR_TEXT });

const RESTART_ERROR_TEXT = 'no, always, unless-stopped, on-failure or on-failure:N';

/** The fields that describe a node. A value set on a node kind overrides the value set on `system`. */
const nodeFields = {
  command: commandLineSchema
    .optional()
    .describe(
      'Command that starts one node, such as `./server --listen {ip}:8080 --data {data}`. It runs without a shell and can refer to files next to the plan. Placeholders: `{node}`, `{number}`, `{kind}`, `{index}` (the number within the kind), `{ip}`, `{host}`, `{data}`, `{folder}` and the names in `lists`.',
    ),
  processes: z
    .record(lowercaseNameSchema, commandLineSchema, {
      error: ({ code }) =>
        code === 'invalid_key' ? LOWERCASE_NAME_ERROR_TEXT : 'a mapping of names to commands',
    })
    .optional()
    .describe('Commands of a node that consists of several processes, by name. Replaces `command`.'),
  cwd: nonEmptyStringSchema('a folder')
    .optional()
    .describe(
      "The [working directory](services.md#the-working-directory) of the node's commands, such as `.` for the plan's folder. The run discards its changes to your files. Defaults to `{data}`.",
    ),
  names: z
    .array(
      nonEmptyStringSchema('the name of a node').regex(NODE_NAME_PATTERN, { error: 'the name of a node' }),
      {
        error: 'a list of names',
      },
    )
    .min(1, { error: 'at least one name' })
    .optional()
    .describe(
      'The node names. Defaults to `n1`, `n2`, …; in a kind, to `master1`, `master2`, …; for Maelstrom nodes, to `n0`, `n1`, ….',
    ),
  env: z
    .record(z.string(), z.string({ error: 'a string (quote numbers)' }), {
      error: 'a mapping of names to strings',
    })
    .optional()
    .describe('Environment variables. Accepts the same placeholders as `command`.'),
  files: z
    .record(z.string(), z.string({ error: 'a string' }), { error: 'a mapping of file names to contents' })
    .optional()
    .describe(
      "Files to write into the node's `{data}` directory before each start. Accepts the same placeholders as `command`.",
    ),
  stop: z
    .enum(['SIGTERM', 'SIGINT', 'SIGQUIT'])
    .optional()
    .describe('Signal that the `shutdown` fault sends. Defaults to SIGTERM.'),
  restart: z
    .string({ error: RESTART_ERROR_TEXT })
    .regex(/^(no|always|unless-stopped|on-failure(:[1-9]\d*)?)$/, { error: RESTART_ERROR_TEXT })
    .optional()
    .describe(
      'When a [supervisor](services.md#exits) starts a node again after it has exited: `no`, `always`, `unless-stopped`, `on-failure` or `on-failure:N`, as in Compose.',
    ),
  user: nonEmptyStringSchema('the name of a user')
    .optional()
    .describe(
      'User to run the program as when Faultline runs as root, for programs that refuse to run as root. If the user does not exist, `nobody` is used.',
    ),
  setup: commandLineSchema.optional().describe('Command to run once per node before its first start.'),
  started: actionSchema
    .optional()
    .describe(
      'An action to run after every start of a node, such as unsealing it. It is retried until it succeeds, and only then can the node be ready.',
    ),
  ready: readySchema
    .optional()
    .describe(
      'How to detect that a node is ready, at the start and after a restart. Defaults to the `status` probe or the HTTP port.',
    ),
  status: statusSchema
    .optional()
    .describe(
      "How to learn a node's role, term and commit position. Required for invariants, and for faults that target a role.",
    ),
  ...imageFields,
};

const kindSchema = strictObjectSchema({
  name: z
    .enum(['postgres', 'mysql', 'redis'])
    .optional()
    .describe(
      'Makes the kind one [built-in server](services.md#built-in-servers), with the name of the kind as its host name.',
    ),
  nodes: boundedIntegerSchema(1, MAX_NODES)
    .optional()
    .describe('Number of nodes of this kind. Defaults to 1, or to what the built-in system defines.'),
  after: oneOrMore('a kind')
    .optional()
    .describe(
      'Kinds that must be ready before this kind starts. Defaults to the built-in servers and the stand-ins.',
    ),
  migrate: commandLineSchema
    .optional()
    .describe(
      'Command to [run once](services.md#migrations), after the kinds of `after` and before this kind starts.',
    ),
  standIn: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      'Whether the kind [imitates an outside API](services.md#stand-ins). Faults then affect only its links.',
    ),
  args: commandLineSchema.optional().describe('Extra arguments for the nodes of this kind.'),
  ...nodeFields,
});
export type KindFields = z.output<typeof kindSchema>;

/** The fields in addition to `name`, `nodes` and `options`, which every system has. */
export const programFields = {
  ...nodeFields,
  ...attachFields,
  ...machineFields,
  ...composeFields,
  kinds: z
    .record(kindNameSchema, kindSchema, {
      error: ({ code }) => (code === 'invalid_key' ? KIND_NAME_ERROR_TEXT : 'a mapping of kinds'),
    })
    .optional()
    .describe(
      "Nodes of different kinds, such as masters and workers. Each kind's fields override those of the system.",
    ),
  protocol: z
    .enum(['maelstrom', 'labrpc'], { error: 'maelstrom or labrpc' })
    .optional()
    .describe(
      'Protocol that the program uses on stdin and stdout. Such nodes need no `client`. `labrpc` is for [lab code](../guides/labs.md).',
    ),
  topology: z
    .enum(TOPOLOGIES)
    .optional()
    .describe('For Maelstrom nodes, the topology that the `broadcast` workload sends. Defaults to `grid`.'),
  folder: nonEmptyStringSchema('a folder')
    .optional()
    .describe("Base directory for relative paths. Defaults to the plan's directory."),
  lists: z
    .record(z.string(), nodeListSchema, {
      error: "a mapping such as { peers: { of: others, each: '{host}:8080' } }",
    })
    .optional()
    .describe(
      "Placeholders that expand to a list of nodes: `{ peers: { of: others, each: '{node}={host}:8080' } }`.",
    ),
  ports: z
    .array(portSchema, { error: 'a list of ports such as [8080]' })
    .optional()
    .describe(
      'Ports to proxy on the `proxies` host. Defaults to the ports that follow `{host}:` or `{ip}:` and those used by probes and the client.',
    ),
  version: commandLineSchema
    .optional()
    .describe(
      'Command that prints the version to record, such as `weed version`. By default an installed binary is run with `--version`, and any other program is identified by a digest of its file.',
    ),
  prepare: prepareSchema
    .optional()
    .describe(
      'A step, or a list of steps, to run once when all nodes are ready, such as creating a table. Each is retried until it succeeds.',
    ),
  leader: nonEmptyStringSchema('a role')
    .optional()
    .describe('Name of the leader role. Defaults to `leader`.'),
  ...invariantFields,
  marks: z
    .record(z.string(), nonEmptyStringSchema('a regular expression'), {
      error: 'a mapping of marks to patterns',
    })
    .optional()
    .describe('Marks that can trigger faults, each with a regular expression that matches a line of output.'),
  actions: z
    .record(z.string().regex(/^[\w-]+$/), actionSchema, {
      error: "a mapping such as { promote: { http: 'POST :8080/promote' } }",
    })
    .optional()
    .describe(
      'Actions for the `do` fault, each an HTTP request, a command, a line of text or SQL, or a list of steps.',
    ),
  changesMembers: z
    .record(z.string(), z.boolean({ error: 'true or false' }), { error: 'a mapping such as { gc: false }' })
    .optional()
    .describe(
      'Whether each action can [add or remove a member](checks.md#excuses). Defaults to a guess from its name.',
    ),
  membership: membershipSchema
    .optional()
    .describe('How to [remove and add a member](programs.md#changes-of-membership), for the fault `rejoin`.'),
  client: clientSchema.optional().describe('How clients send operations to the program.'),
};

/** Returns whether a plan's `system`, parsed or raw, describes a program instead of naming a system. */
export function describesProgram(system: unknown): boolean {
  const parts = [system, ...Object.values(ownProperty(system, 'kinds') ?? {})];
  const hasCommand = parts.some(
    (part) => (ownProperty(part, 'command') ?? ownProperty(part, 'processes')) !== undefined,
  );
  if (ownProperty(system, 'at') !== undefined || hasImages(system))
    return hasCommand || ownProperty(system, 'name') === undefined;
  return (
    hasCommand || (ownProperty(system, 'kinds') !== undefined && ownProperty(system, 'name') === undefined)
  );
}

/** Returns whether `client`, parsed or raw, is an HTTP mapping, a module or a program. */
export function definesClient(client: unknown): boolean {
  return ['http', 'module', 'program'].some((clientKind) => ownProperty(client, clientKind) !== undefined);
}

type ParsedFields<Shape> = {
  readonly [Field in keyof Shape]?: Shape[Field] extends z.ZodType ? z.output<Shape[Field]> : never;
};
export type ProgramFields = ParsedFields<typeof programFields>;
