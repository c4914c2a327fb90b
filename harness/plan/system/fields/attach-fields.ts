/** Schema of the `system` fields for a system that is already running. */
import { z } from 'zod';
import { SETTING_REFERENCE_PATTERN } from '../compose/login.ts';
import { strictObjectSchema, nonEmptyStringSchema } from '../../fields/fields.ts';
import { ENDPOINT_PATTERN, VARIABLE_REFERENCE } from '../../../hosts/settings/attach.ts';
import { commandLineSchema } from '../command-line.ts';

const ADDRESS_ERROR_TEXT = 'an address such as db1.example or 10.0.0.1:2379';
const SECRET_ERROR_TEXT =
  'an environment variable such as "${DB_PASSWORD}", because the plan is saved with each run';
const NAME_ERROR_TEXT = 'a node name made of letters, digits, "-" and "_"';

const secretSchema = z
  .string({ error: SECRET_ERROR_TEXT })
  .regex(new RegExp(`${VARIABLE_REFERENCE.source}|${SETTING_REFERENCE_PATTERN.source}`), {
    error: SECRET_ERROR_TEXT,
  });
const pemFileSchema = nonEmptyStringSchema('the path of a PEM file');

const faultCommandsSchema = (placeholders: string, seen: string) =>
  strictObjectSchema({
    start: commandLineSchema.describe(
      `Command that injects the fault. Placeholders: ${placeholders}, \`{folder}\`.`,
    ),
    stop: commandLineSchema.describe('Command that undoes the fault. It also runs if Faultline is killed.'),
    seen: commandLineSchema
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
        .string({ error: ADDRESS_ERROR_TEXT })
        .refine(
          (address) =>
            ENDPOINT_PATTERN.test(address) && Number(ENDPOINT_PATTERN.exec(address)?.[3] ?? 1) < 65_536,
          {
            error: ADDRESS_ERROR_TEXT,
          },
        ),
      {
        error: ({ code }) =>
          code === 'invalid_key' ? NAME_ERROR_TEXT : 'a mapping such as { n1: db1.example }',
      },
    )
    .optional()
    .describe(
      'The address of each node of a system that is already running. Faultline then starts no nodes.',
    ),
  login: strictObjectSchema({
    user: nonEmptyStringSchema('a user name')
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
    header: nonEmptyStringSchema('a header name')
      .optional()
      .describe('Sends `token` as the value of this header instead.'),
  })
    .optional()
    .describe('Credentials that clients and probes send.'),
  tls: z
    .union(
      [
        z.literal(true),
        strictObjectSchema({
          ca: pemFileSchema.optional().describe("The certificate authority. Defaults to Node.js's own list."),
          cert: pemFileSchema.optional().describe("The client's certificate."),
          key: pemFileSchema.optional().describe("The client's private key."),
          name: nonEmptyStringSchema('a host name or an IP address')
            .optional()
            .describe(
              "The name or IP address that the servers' certificates must have. Defaults to the node's name, or to its host in `at`.",
            ),
        }),
      ],
      { error: 'true, or a mapping such as { ca: ca.pem }' },
    )
    .optional()
    .describe('Connects to the nodes with TLS, and verifies their certificates.'),
  faults: strictObjectSchema({
    crash: nodeFaultCommands.describe('How to kill a node and start it again.'),
    pause: nodeFaultCommands.describe('How to suspend a node and resume it.'),
    partition: faultCommandsSchema('`{from}`, `{to}`, `{fromHost}`, `{toHost}`', 'Required.').describe(
      'How to cut and heal one direction of a link.',
    ),
  })
    .optional()
    .describe('Commands, run on this machine, that inject faults into the nodes in `at`.'),
};
