/** Decodes the arguments of the system calls that create a thread or process. */
import { arch } from '../arch/index.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { readLong, type Memory } from './memory.ts';
import { REGISTER, type Tracee } from './tracee.ts';

const CLONE = syscallNumber('clone');
const CLONE3 = syscallNumber('clone3');
const VFORK = syscallNumber('vfork');
const CLONE_FLAGS = { sharesMemory: 0x100, setsParentTid: 0x100000, setsChildTid: 0x1000000 } as const;
/** Offsets in `clone_args`. */
const CLONE_ARGS = { childTid: 16, parentTid: 24, size: 32 } as const;

/**
 * Call when `parent` has created a thread or process. Returns whether the child shares its memory, and the
 * addresses at which the kernel has stored the child's id for each of the two.
 */
export function readCreation(
  parent: Tracee,
  memory: Memory,
): { sharesMemory: boolean; parentTid?: number; childTid?: number } {
  parent.loadRegisters();
  const call = parent.register(REGISTER.call);
  if (call !== CLONE && call !== CLONE3) return { sharesMemory: call === VFORK };
  const args = call === CLONE3 ? memory.readStruct(parent.arg(0), CLONE_ARGS.size) : undefined;
  const flags = args?.readInt32LE() ?? parent.intArg(0);
  return {
    sharesMemory: (flags & CLONE_FLAGS.sharesMemory) !== 0,
    ...((flags & CLONE_FLAGS.setsParentTid) !== 0 && {
      parentTid: args ? readLong(args, CLONE_ARGS.parentTid) : parent.arg(2),
    }),
    ...((flags & CLONE_FLAGS.setsChildTid) !== 0 && {
      childTid: args ? readLong(args, CLONE_ARGS.childTid) : parent.arg(arch.cloneChildIdArgument),
    }),
  };
}
