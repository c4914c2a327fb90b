/** Where system calls take or return the id of a process or thread. See `world/process-ids.ts`. */
import { encodeInts } from '../../kernel/memory.ts';
import type { Thread } from '../../world/thread.ts';
import { FCNTL, GET_OWNER_IOCTLS, SET_OWNER_IOCTLS, TERMINAL_GROUP_IOCTLS } from '../lists.ts';
import { controlMessages, readMessageHeader, SCM_CREDENTIALS } from '../network/messages.ts';
import type { Translator, TranslatorTable } from './translation.ts';

/** A 32-bit id at an offset in the structure that an argument points to. */
type Field = readonly [argument: number, offset: number];

interface IdPlaces {
  readonly args?: readonly number[];
  readonly result?: true;
  /** Read by the kernel. */
  readonly input?: Field;
  /** Written by the kernel. */
  readonly output?: Field;
}

const P_PID = 1;
const P_PGID = 2;
const PRIO_USER = 2;
const IOPRIO_WHO_USER = 3;
const SOL_SOCKET = 1;
const SO_PEERCRED = 17;
const FCNTL_PLACES: Readonly<Record<number, IdPlaces>> = {
  [FCNTL.setOwner]: { args: [2] },
  [FCNTL.getOwner]: { result: true },
  [FCNTL.setOwnerExtended]: { input: [2, 4] },
  [FCNTL.getOwnerExtended]: { output: [2, 4] },
  [FCNTL.testLock]: { output: [2, 24] },
  [FCNTL.testFileLock]: { output: [2, 24] },
};

export const processIdTranslators: TranslatorTable = {
  'getpid gettid getppid getpgrp setsid set_tid_address': idsAt({ result: true }),
  'getpgid getsid wait4': idsAt({ args: [0], result: true }),
  [`kill tkill rt_sigqueueinfo pidfd_open prlimit64 get_robust_list process_vm_readv process_vm_writev
    sched_getaffinity sched_setaffinity sched_getscheduler sched_setscheduler sched_getparam sched_setparam
    sched_getattr sched_setattr sched_rr_get_interval`]: idsAt({ args: [0] }),
  'tgkill rt_tgsigqueueinfo setpgid kcmp': idsAt({ args: [0, 1] }),
  ptrace: idsAt({ args: [1] }),
  'capget capset': idsAt({ input: [0, 4] }),
  waitid: idsAt((thread) => ({
    args: [P_PID, P_PGID].includes(thread.intArg(0)) ? [1] : [],
    output: [2, 16],
  })),
  'getpriority setpriority': idsAt((thread) => (thread.intArg(0) === PRIO_USER ? undefined : { args: [1] })),
  'ioprio_get ioprio_set': idsAt((thread) =>
    thread.intArg(0) === IOPRIO_WHO_USER ? undefined : { args: [1] },
  ),
  fcntl: idsAt((thread) => FCNTL_PLACES[thread.intArg(1)]),
  ioctl: idsAt((thread) => {
    const request = thread.intArg(1);
    if ([...SET_OWNER_IOCTLS, TERMINAL_GROUP_IOCTLS.set].includes(request)) return { input: [2, 0] };
    const readers = [...GET_OWNER_IOCTLS, TERMINAL_GROUP_IOCTLS.get, TERMINAL_GROUP_IOCTLS.getSession];
    return readers.includes(request) ? { output: [2, 0] } : undefined;
  }),
  sendmsg: idsAt((thread) => {
    if (thread.descriptor(0)?.kind !== 'socket') return undefined;
    const messages = controlMessages(thread, readMessageHeader(thread, thread.arg(1)));
    const credentials = messages.find(({ type }) => type === SCM_CREDENTIALS);
    return credentials && { input: [1, credentials.address - thread.arg(1)] };
  }),
  getsockopt: idsAt((thread) =>
    thread.intArg(1) === SOL_SOCKET && thread.intArg(2) === SO_PEERCRED ? { output: [3, 0] } : undefined,
  ),
};

function idsAt(places: IdPlaces | ((thread: Thread) => IdPlaces | undefined)): Translator {
  return (thread, { threads: { ids } }) => {
    const found = ids.areReal ? undefined : typeof places === 'function' ? places(thread) : places;
    if (found === undefined) return undefined;
    const { memory } = thread;
    const addressOf = (field: Field | undefined): number =>
      field === undefined || thread.arg(field[0]) === 0 ? 0 : thread.arg(field[0]) + field[1];
    const read = (address: number): number =>
      address === 0 ? 0 : memory.readStruct(address, 4).readInt32LE();
    const input = addressOf(found.input);
    const output = addressOf(found.output);
    const given = read(input);
    const shown = (id: number): number => (id === -1 ? id : Math.sign(id) * ids.shown(Math.abs(id)));
    return {
      args: Object.fromEntries((found.args ?? []).map((index) => [index, ids.real(thread.intArg(index))])),
      prepare() {
        if (given !== 0) memory.write(input, encodeInts(ids.real(given)));
      },
      finish(result) {
        if (given !== 0) memory.write(input, encodeInts(given));
        if (result >= 0 && read(output) !== 0) memory.write(output, encodeInts(shown(read(output))));
        return found.result && result > 0 ? ids.shown(result) : result;
      },
    };
  };
}
