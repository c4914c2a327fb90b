/**
 * Schema of the `system` fields that describe a program: how to start it, how to detect readiness and the leader, and
 * how clients connect. The values are plain data and are kept as written in the run's plan.
 */
import { z } from 'zod';
import { duration, fields, text } from '../fields/fields.ts';
import { TOPOLOGIES } from '../hosts/stdio/topologies.ts';
import { commandLine } from './command-line.ts';
import { forms, sqlFields, statements } from './sql-fields.ts';

/** The operations that have a field of their own in an HTTP mapping. Any other operation goes under `requests`. */
export const FUNCTIONS = [
  'get',
  'put',
  'cas',
  'append',
  'delete',
  'add',
  'read',
  'enqueue',
  'dequeue',
  'acquire',
  'release',
  'generate',
  'transfer',
  'txn',
] as const;

const METHODS = ['GET', 'PUT', 'POST', 'DELETE', 'PATCH', 'HEAD'];
const ENDPOINT = new RegExp(`^(${METHODS.join('|')}) :(\\d{1,5})(/\\S*)$`);
const REQUEST = new RegExp(`^(${METHODS.join('|')}) (/\\S*)$`);

/** Node names are also folder names. `c` followed only by digits is reserved for clients. */
const NODE_NAME = /^(?!c\d*$)[A-Za-z0-9][A-Za-z0-9_-]{0,31}$/;

const port = z.codec(
  z.unknown().meta({
    anyOf: [
      { type: 'integer', minimum: 1, maximum: 65_535 },
      { type: 'string', pattern: '^:?\\d+$' },
    ],
  }),
  z.custom<number>(),
  {
    decode: (input, { issues }): number => {
      const number = Number(String(input).replace(/^:/, ''));
      if (Number.isInteger(number) && number >= 1 && number <= 65_535) return number;
      issues.push({
        code: 'custom',
        input,
        message: 'a port such as 8080',
        params: { hint: 'from 1 to 65535' },
      });
      return z.NEVER;
    },
    encode: (number) => number,
  },
);

const endpoint = z
  .string({ error: 'a request such as GET :8080/status' })
  .regex(ENDPOINT, { error: 'a request such as GET :8080/status' });
const request = z
  .string({ error: 'a request such as GET /kv/{key}' })
  .regex(REQUEST, { error: 'a request such as GET /kv/{key}' });

const code = z.int({ error: 'an HTTP status such as 200' }).min(100).max(599);
const codes = z.union([code, z.array(code)], { error: 'an HTTP status such as 409, or a list of them' });
const PART = /^(text|json(\.[\w-]+)*)$/;
const read = z
  .union([z.string().regex(PART), z.null()], {
    error: 'text, json, a part of the JSON such as json.value, or null',
  })
  .describe('Where the response holds the result of a read, or the flag that confirms a write.');
const done = z.union([codes, z.record(z.string().regex(/^\d{3}$/), read)], {
  error: 'an HTTP status, a list of them, or a mapping such as { 200: text, 404: null }',
});

/** Any JSON value. Placeholders in its strings are expanded. */
const json = z.json({ error: 'any JSON value' });
const headers = z.record(z.string(), z.string({ error: 'a string' }), { error: 'a mapping of headers' });

const operation = fields({
  do: request.describe(
    'Method and path, such as `PUT /kv/{key}`. Placeholders: `{key}`, `{value}`; `{old}` and `{new}` for a cas; `{from}`, `{to}` and `{amount}` for a transfer.',
  ),
  body: text('a string').optional().describe('Request body, such as `{value}`.'),
  json: json.optional().describe("JSON request body, such as `{ expect: '{old}', value: '{new}' }`."),
  headers: headers.optional().describe("Headers for this request, such as `{ if-match: '{old}' }`."),
  ok: done.describe(
    'Status codes that mean success. For reads, map each code to the result: `{ 200: text, 404: null }`. For writes, map a code to a flag that must be true: `{ 200: json.succeeded }`.',
  ),
  mismatch: codes
    .optional()
    .describe('Status codes that mean the condition of a `cas`, `acquire` or `release` did not hold.'),
  refused: codes.optional().describe('Status codes that mean the operation definitely had no effect.'),
});
export type HttpOperation = z.output<typeof operation>;

const probe = {
  http: endpoint.optional().describe('A request that must return 200, such as `GET :8080/status`.'),
  command: commandLine
    .optional()
    .describe("A command that must exit with 0. It runs in the node's environment."),
};

const action = fields({
  ...probe,
  sql: statements.optional().describe('SQL that the SQL client sends to the node, once for each `{table}`.'),
});

const client = fields({
  http: port
    .optional()
    .describe('Port of the HTTP server. Define each request in the field named after its operation.'),
  ...(Object.fromEntries(
    FUNCTIONS.map((name) => [name, operation.optional().describe(`The HTTP request for \`${name}\`.`)]),
  ) as Record<(typeof FUNCTIONS)[number], z.ZodOptional<typeof operation>>),
  append: z
    .union([operation, forms])
    .optional()
    .describe('The HTTP request for `append`, or the SQL forms that append `{value}` to the list `{key}`.'),
  requests: z
    .record(z.string(), operation, { error: 'a mapping of operations to requests' })
    .optional()
    .describe('HTTP requests for other operations, such as `push` and `pop`.'),
  refused: codes.optional().describe('Status codes that mean any operation definitely had no effect.'),
  headers: headers.optional().describe('Headers to send with every request.'),
  module: text('the path of a module')
    .optional()
    .describe('Path of a module that exports one async function for each operation, or `createClient`.'),
  program: commandLine
    .optional()
    .describe('A client program that reads operations and writes results as JSON lines.'),
  operations: z
    .array(text('the name of an operation'), { error: 'a list of operations' })
    .optional()
    .describe('The operations that the module or program supports, such as `[get, put, cas]`.'),
  options: z
    .record(z.string(), json, { error: 'a mapping of options' })
    .optional()
    .describe('Settings that are passed to the module or program.'),
  clients: z
    .enum(['each', 'shared'])
    .optional()
    .describe('Whether each client gets its own process (the default) or all clients share one.'),
  ...sqlFields,
});
export type ClientFields = z.output<typeof client>;

/** Returns the requests of an HTTP mapping by operation. */
export function requestsOf(client: ClientFields): ReadonlyMap<string, HttpOperation> {
  const direct = FUNCTIONS.flatMap((name) =>
    client[name] === undefined ? [] : [[name, client[name] as HttpOperation] as const],
  );
  return new Map([...direct, ...Object.entries(client.requests ?? {})]);
}

const list = fields({
  of: z
    .enum(['all', 'others'])
    .prefault('all')
    .describe('Whether the list has all nodes, or all except the node being started.'),
  each: text('a string such as {node}={host}:8080').describe('Template for one node.'),
  join: z.string({ error: 'a string' }).prefault(',').describe('Separator between nodes.'),
});

/** The fields in addition to `name`, `nodes` and `options`, which every system has. */
export const programFields = {
  command: commandLine
    .optional()
    .describe(
      'Command that starts one node, such as `./server --listen {ip}:8080 --data {data}`. It runs without a shell and can refer to files next to the plan. Placeholders: `{node}`, `{number}`, `{ip}`, `{host}`, `{data}`, `{folder}` and the names in `lists`.',
    ),
  protocol: z
    .enum(['maelstrom'], { error: 'maelstrom' })
    .optional()
    .describe('Protocol that the program uses on stdin and stdout. Maelstrom nodes need no `client`.'),
  topology: z
    .enum(TOPOLOGIES)
    .optional()
    .describe('For Maelstrom nodes, the topology that the `broadcast` workload sends. Defaults to `grid`.'),
  names: z
    .array(text('the name of a node').regex(NODE_NAME, { error: 'the name of a node' }), {
      error: 'a list of names',
    })
    .min(1, { error: 'at least one name' })
    .optional()
    .describe('For Maelstrom nodes, the node names. Defaults to `n0`, `n1`, ….'),
  folder: text('a folder')
    .optional()
    .describe("Base directory for relative paths. Defaults to the plan's directory."),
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
  lists: z
    .record(z.string(), list, { error: "a mapping such as { peers: { of: others, each: '{host}:8080' } }" })
    .optional()
    .describe(
      "Placeholders that expand to a list of nodes: `{ peers: { of: others, each: '{node}={host}:8080' } }`.",
    ),
  ports: z
    .array(port, { error: 'a list of ports such as [8080]' })
    .optional()
    .describe(
      'Ports to proxy on the `proxies` host. Defaults to the ports that follow `{host}:` or `{ip}:` and those used by probes and the client.',
    ),
  stop: z
    .enum(['SIGTERM', 'SIGINT', 'SIGQUIT'])
    .optional()
    .describe('Signal that the `shutdown` fault sends. Defaults to SIGTERM.'),
  user: text('the name of a user')
    .optional()
    .describe(
      'User to run the program as when Faultline runs as root, for programs that refuse to run as root. If the user does not exist, `nobody` is used.',
    ),
  version: commandLine
    .optional()
    .describe(
      'Command that prints the version to record, such as `weed version`. By default an installed binary is run with `--version`, and any other program is identified by a digest of its file.',
    ),
  setup: commandLine.optional().describe('Command to run once per node before its first start.'),
  ready: fields({
    ...probe,
    port: port.optional().describe('A port that must accept connections.'),
    log: text('a regular expression')
      .optional()
      .describe('A regular expression that a line of output must match.'),
    within: duration({ positive: true }).optional().describe('Startup timeout. Defaults to 2m.'),
  })
    .optional()
    .describe('How to detect that a node is ready. Defaults to the `status` probe or the HTTP port.'),
  status: fields({
    ...probe,
    role: text('a field of the response').describe("Field of the JSON response that holds the node's role."),
    term: text('a field of the response').optional().describe("Field that holds the node's term or epoch."),
    commit: text('a field of the response')
      .optional()
      .describe("Field that holds the node's commit position."),
  })
    .optional()
    .describe("How to query a node's role. Required for faults that target the leader or a role."),
  leader: text('a role').optional().describe('Name of the leader role. Defaults to `leader`.'),
  marks: z
    .record(z.string(), text('a regular expression'), { error: 'a mapping of marks to patterns' })
    .optional()
    .describe('Marks that can trigger faults, each with a regular expression that matches a line of output.'),
  actions: z
    .record(z.string().regex(/^[\w-]+$/), action, {
      error: "a mapping such as { promote: { http: 'POST :8080/promote' } }",
    })
    .optional()
    .describe('Actions for the `do` fault, each an HTTP request, a command or SQL.'),
  client: client.optional().describe('How clients send operations to the program.'),
};

type Outputs<Shape> = {
  readonly [Field in keyof Shape]?: Shape[Field] extends z.ZodType ? z.output<Shape[Field]> : never;
};
export type ProgramFields = Outputs<typeof programFields>;
