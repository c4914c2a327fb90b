/** Starts the first traced process. Its filter and settings pass to all of its descendants. */
import { processor } from '../arch/processor.ts';
import { afterExec } from './exec.ts';
import { seccompFilter } from '../kernel/filter.ts';
import { errno, throwIfError, sys } from '../kernel/libc.ts';
import { encodeLongs } from '../kernel/memory.ts';
import { spawnShell } from '../kernel/spawn.ts';
import { PTRACE_EVENT, isStop, stopEvent } from '../kernel/stops.ts';
import type { Group } from '../world/thread.ts';
import { REGISTER } from '../kernel/tracee.ts';
import type { World } from '../world/world.ts';

const PTRACE_SEIZE = 0x4206;
/** System call stops are marked; fork, vfork, clone, exec and seccomp are reported; tracees die with the tracer. */
const TRACE_OPTIONS = 0x1 | 0x2 | 0x4 | 0x8 | 0x10 | 0x80 | 0x100000;
const AF_UNIX = 1;
const STREAM_CLOSED_ON_EXEC = 0x80001;
const PR_SET_NO_NEW_PRIVS = 38;
/** SPEC_ALLOW avoids the speculation barriers that older kernels turn on with a filter. */
const SET_MODE_FILTER = 1;
const SPEC_ALLOW = 4;

export interface RootOptions {
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** The tracer's descriptors that become 0, 1, 2 and so on. */
  readonly stdio: readonly number[];
  readonly group: Group;
}

export function startRoot(world: World, { argv, env, stdio, group }: RootOptions): void {
  const ends = new Int32Array(2);
  throwIfError('socketpair', sys.socketpair(AF_UNIX, STREAM_CLOSED_ON_EXEC, 0, ends));
  const [gate = 0, shellEnd = 0] = ends;
  // The shell waits until it is traced. If the tracer is killed before that, the shell ends too.
  const fd = stdio.length;
  const pid = spawnShell(`echo >&${fd} && read -r _ <&${fd} && exec ${fd}<&- && exec "$@"`, argv, env, [
    ...stdio,
    shellEnd,
  ]);
  sys.close(shellEnd);
  while (sys.read(gate, Buffer.alloc(1), 1) === -errno.EINTR);
  throwIfError('ptrace', sys.ptrace(PTRACE_SEIZE, pid, 0, TRACE_OPTIONS));
  const thread = world.threads.addProcess(pid, group);
  world.root = thread.process;
  sys.write(gate, Buffer.from('\n'), 1);
  sys.close(gate);
  for (let status = thread.nextStop(); stopEvent(status) !== PTRACE_EVENT.exec; status = thread.resume()) {
    // The shell has printed why it cannot run the command.
    if (!isStop(status)) return world.threads.processEnded(thread, status);
  }
  afterExec(thread, world, (inject) => {
    const filter = seccompFilter(!world.isolation.fixedAddresses);
    const address = thread.register(REGISTER.sp) - filter.length - 1024;
    thread.memory.write(address, Buffer.concat([encodeLongs(filter.length / 8, address + 16), filter]));
    throwIfError(
      'prctl',
      processor.trapCounter((...args) => inject(...args, 0)),
    );
    throwIfError('prctl', inject('prctl', PR_SET_NO_NEW_PRIVS, 1, 0));
    throwIfError('seccomp', inject('seccomp', SET_MODE_FILTER, SPEC_ALLOW, address));
  });
}
