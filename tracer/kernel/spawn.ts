/** Starts a process with `posix_spawn`. Node.js would use `fork`, whose cost grows with the tracer's memory. */
import { processor } from '../arch/processor.ts';
import { throwIfError, libcFunction, sys } from './libc.ts';

const F_DUPFD_CLOEXEC = 1030;
/** Resets all signal handlers and the signal mask, and starts a session. */
const SPAWN_FLAGS = 0x4 | 0x8 | 0x80;
/** Larger than the C library's structures. */
const STRUCT_SIZE = 1024;

const posixSpawn = {
  spawn: libcFunction('int posix_spawn(void *, const char *, void *, void *, const char **, const char **)'),
  initActions: libcFunction('int posix_spawn_file_actions_init(void *)'),
  addDup2: libcFunction('int posix_spawn_file_actions_adddup2(void *, int, int)'),
  destroyActions: libcFunction('int posix_spawn_file_actions_destroy(void *)'),
  initAttributes: libcFunction('int posix_spawnattr_init(void *)'),
  setFlags: libcFunction('int posix_spawnattr_setflags(void *, short)'),
  setDefaults: libcFunction('int posix_spawnattr_setsigdefault(void *, void *)'),
};

const spawnAttributes = Buffer.alloc(STRUCT_SIZE);
posixSpawn.initAttributes(spawnAttributes);
posixSpawn.setFlags(spawnAttributes, SPAWN_FLAGS);
posixSpawn.setDefaults(spawnAttributes, Buffer.alloc(128, 0xff));

/** Runs `/bin/sh -c script args...`, with `fds` as its descriptors 0, 1, 2 and so on. Returns its process id. */
export function spawnShell(
  script: string,
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  fds: readonly number[],
): number {
  const actions = Buffer.alloc(STRUCT_SIZE);
  posixSpawn.initActions(actions);
  // Copies above the targets, so that setting one descriptor cannot replace the source of another.
  const copies = fds.map((fd) => throwIfError('fcntl', sys.fcntl(fd, F_DUPFD_CLOEXEC, fds.length)));
  copies.forEach((copy, target) => posixSpawn.addDup2(actions, copy, target));
  const pid = new Int32Array(1);
  const argv = ['/bin/sh', '-c', script, 'faultline', ...args, null];
  const variables = [...Object.entries(env).map(([name, value]) => `${name}=${value}`), null];
  processor.suspendTraps();
  const error = posixSpawn.spawn(pid, '/bin/sh', actions, spawnAttributes, argv, variables);
  posixSpawn.destroyActions(actions);
  for (const copy of copies) sys.close(copy);
  throwIfError('starting /bin/sh', -error);
  return pid[0]!;
}
