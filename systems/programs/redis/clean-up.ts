/** Removes what a run has loaded into running Redis servers. */
import type { OptionValues } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { ErrorReply } from '../wire/resp.ts';
import { formNames, libraryName } from './forms.ts';
import { sendCommand } from './probes.ts';

/** The library was never loaded here, the node is a replica, or the release has no functions. */
const NOTHING_TO_DELETE = /Library not found|^READONLY|unknown command/;

export async function deleteLibrary(env: ProgramEnv, options: OptionValues): Promise<readonly string[]> {
  if (!formNames(String(options['commands'])).includes('function')) return [];
  const name = libraryName(env.prefix);
  const replies = await Promise.all(
    env.nodes.map((node) => sendCommand(env, node, ['function', 'delete', name])),
  );
  return env.nodes.flatMap((node, at) => {
    const reply = replies[at];
    if (reply === 'OK' || (reply instanceof ErrorReply && NOTHING_TO_DELETE.test(reply.message))) return [];
    return [`a function library may remain on ${node}; remove it with FUNCTION DELETE ${name}`];
  });
}
