/** Schema of the `system` fields for a system that is already running. */
import { z } from 'zod';
import { SERVICE_SETTING } from '../compose/login.ts';
import { fields, text } from '../fields/fields.ts';
import { ENDPOINT_PATTERN, VARIABLE_REFERENCE } from '../hosts/settings/attach.ts';
import { commandLine } from './command-line.ts';

const ADDRESS_EXPECTATION = 'an address such as db1.example or 10.0.0.1:2379';
const SECRET_EXPECTATION =
  'an environment variable such as "${DB_PASSWORD}", because the plan is saved with each run';
const NAME_EXPECTATION = 'a node name made of letters, digits, "-" and "_"';

const secretSchema = z
  .string({ error: SECRET_EXPECTATION })
  .regex(new RegExp(`${VARIABLE_REFERENCE.source}|${SERVICE_SETTING.source}`), { error: SECRET_EXPECTATION });
const pemFileSchema = text('the path of a PEM file');

const faultCommandsSchema = (placeholders: string, seen: string) =>
  fields({
    start: commandLine.describe(
      `Command that injects the fault. Placeholders: ${placeholders}, \`{folder}\`.`,
    ),
    stop: commandLine.describe('Command that undoes the fault. It also runs if Faultline is killed.'),
    seen: commandLine
      .optional()
      .describe(`Command that exits with 0 only while the fault is in effect. ${seen}`),
  }).optional();
const nodeFaultCommands = faultCommandsSchema(
  '`{node}`, `{host}`',
  'By default, the node must stop answering.',
);

export const attachFields = {
  at: z
    .record(
      z.string().regex(/^(?!clients$)[A-Za-z0-9][\w-]{0,31}$/),
      z
        .string({ error: ADDRESS_EXPECTATION })
        .refine(
          (address) =>
            ENDPOINT_PATTERN.test(address) && Number(ENDPOINT_PATTERN.exec(address)?.[3] ?? 1) < 65_536,
          {
            error: ADDRESS_EXPECTATION,
          },
        ),
      {
        error: ({ code }) =>
          code === 'invalid_key' ? NAME_EXPECTATION : 'a mapping such as { n1: db1.example }',
      },
    )
    .optional()
    .describe(
      'The address of each node of a system that is already running. Faultline then starts no nodes.',
    ),
  login: fields({
    user: text('a user name')
      .optional()
      .describe('The user, or an environment variable such as `${DB_USER}`.'),
    password: secretSchema
      .optional()
      .describe(
        'The environment variable that holds the password. With `compose`, also a setting of a service, such as `${db:POSTGRES_PASSWORD}`.',
      ),
    token: secretSchema
      .optional()
      .describe('The environment variable that holds a bearer token for HTTP requests.'),
    header: text('a header name').optional().describe('Sends `token` as the value of this header instead.'),
  })
    .optional()
    .describe('Credentials that clients and probes send.'),
  tls: z
    .union(
      [
        z.literal(true),
        fields({
          ca: pemFileSchema.optional().describe("The certificate authority. Defaults to Node.js's own list."),
          cert: pemFileSchema.optional().describe("The client's certificate."),
          key: pemFileSchema.optional().describe("The client's private key."),
          name: text('a host name')
            .optional()
            .describe("The name that the servers' certificates must have. Defaults to the host in `at`."),
        }),
      ],
      { error: 'true, or a mapping such as { ca: ca.pem }' },
    )
    .optional()
    .describe(
      'Connects to the nodes in `at`, or to nodes that run from images, with TLS, and verifies their certificates.',
    ),
  faults: fields({
    crash: nodeFaultCommands.describe('How to kill a node and start it again.'),
    pause: nodeFaultCommands.describe('How to suspend a node and resume it.'),
    partition: faultCommandsSchema('`{from}`, `{to}`, `{fromHost}`, `{toHost}`', 'Required.').describe(
      'How to cut and heal one direction of a link.',
    ),
  })
    .optional()
    .describe('Commands, run on this machine, that inject faults into the nodes in `at`.'),
};
