/** The plan's `inherit`: the environment variables that programs get from the shell, in lockstep. */
import { z } from 'zod';
import { isSystemPath } from '../../hosts/system-path.ts';
import type { Plan } from '../plan.ts';

/** What the dynamic loader, the runtimes and the built-in servers read. */
const SERVER_VARIABLES =
  'LD_* MALLOC_* GLIBC_TUNABLES *SAN_OPTIONS GOGC GODEBUG GOMAXPROCS GOMEMLIMIT GOTRACEBACK GOFAIL_* ETCD_* ERL_* WEED_* MONGO* XDG_CACHE_HOME';
const NAME_ERROR_TEXT = 'the name of a variable, such as JAVA_HOME or APP_*';

export const inheritSchema = z
  .array(z.string({ error: NAME_ERROR_TEXT }).regex(/^[\w*]+$/, { error: NAME_ERROR_TEXT }), {
    error: 'a list of variables',
  })
  .describe(
    'The environment variables that programs inherit in lockstep. `*` is any text. Defaults to all, except for an installed built-in system.',
  );

/** Returns patterns of names. Code of the user's may read any variable, so it gets all unless the plan lists some. */
export function inheritedVariablePatterns({ inherit, system, workload }: Plan): readonly string[] {
  const { described, extension, program, bin } = system;
  const hasUserCode =
    (described ?? extension ?? program ?? bin) !== undefined ||
    [system.name, workload.name].some(isSystemPath);
  const used = JSON.stringify(described ?? extension ?? {}).match(/(?<=\$\{?)[A-Za-z_]\w*/g) ?? [];
  return [...(inherit ?? (hasUserCode ? ['*'] : SERVER_VARIABLES.split(' '))), ...used];
}
