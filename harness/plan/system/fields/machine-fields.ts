/** Schema of the `system` fields for nodes on other machines. */
import { z } from 'zod';
import { strictObjectSchema, nonEmptyStringSchema } from '../../fields/fields.ts';
import { commandLineSchema } from '../command-line.ts';

const DESTINATION_ERROR_TEXT = 'a machine as ssh knows it, such as db1 or admin@db1.example';
const MACHINES_ERROR_TEXT =
  'a list of machines such as [db1, db2, db3], or a file with one machine on each line';
const HOST_ERROR_TEXT = 'a host name or an IPv4 address';
const PATH_ERROR_TEXT = 'a path in the data folder, such as logs/*.log';

// A leading dash would make the destination an option of ssh.
const destinationSchema = z
  .string({ error: DESTINATION_ERROR_TEXT })
  .regex(/^[\w[][\w@.:/%+[\]-]*$/, { error: DESTINATION_ERROR_TEXT });

const machineSchema = strictObjectSchema({
  ssh: destinationSchema.describe('The machine as `ssh` knows it.'),
  ip: z
    .ipv4({ error: 'an IPv4 address' })
    .optional()
    .describe(
      'The address on which the node listens. Defaults to the address at which the SSH connection arrives.',
    ),
  at: z
    .string({ error: HOST_ERROR_TEXT })
    .regex(/^[\w.-]+$/, { error: HOST_ERROR_TEXT })
    .optional()
    .describe('The host that clients connect to, if NAT forwards it to `ip`. Defaults to `ip`.'),
});

export const machineFields = {
  machines: z
    .union(
      [
        nonEmptyStringSchema(MACHINES_ERROR_TEXT),
        z
          .array(
            z.union([destinationSchema, machineSchema], {
              error: `${DESTINATION_ERROR_TEXT}, or a mapping of ssh, ip, at`,
            }),
          )
          .min(1, { error: 'at least one machine' }),
      ],
      { error: MACHINES_ERROR_TEXT },
    )
    .optional()
    .describe(
      'The [machines](machines.md) on which the nodes run, one for each node: a list, or a file with one machine on each line.',
    ),
  ssh: commandLineSchema
    .optional()
    .describe('The command that connects to `machines`, such as `ssh -F ./ssh-config`. Defaults to `ssh`.'),
  upload: z
    .array(nonEmptyStringSchema('the path of a file or folder'), { error: 'a list of files and folders' })
    .optional()
    .describe('Files and folders to copy to each of `machines`. Commands that name them use the copies.'),
  download: z
    .array(
      z.string({ error: PATH_ERROR_TEXT }).regex(/^(?!\/|.*\.\.)[\w.*?/-]+$/, { error: PATH_ERROR_TEXT }),
      {
        error: 'a list of paths',
      },
    )
    .optional()
    .describe(
      "Files and folders in each node's data folder to copy from `machines` to the run folder. Accepts `*` and `?`.",
    ),
};
