/** Where system calls take or return the key, id or name of an IPC object. See `world/ipc-names.ts`. */
import { CallError, errno } from '../../kernel/libc.ts';
import { encodeInts } from '../../kernel/memory.ts';
import type { IpcKind } from '../../world/ipc-names.ts';
import { IPC_STAT } from '../lists.ts';
import type { Translator, TranslatorTable } from './translation.ts';

const IPC_PRIVATE = 0;
const GETPID = 11;
/** IPC_INFO and the commands of `ipcs`, which list the objects of the whole machine. */
const LISTING_COMMANDS: Readonly<Record<IpcKind, readonly number[]>> = {
  m: [3, 13, 14, 15],
  s: [3, 18, 19, 20],
  q: [3, 11, 12, 13],
};
/** The offsets of process ids in the result of IPC_STAT. */
const PID_OFFSETS: Readonly<Record<IpcKind, readonly number[]>> = { m: [80, 84], s: [], q: [96, 100] };
const MAX_NAME_LENGTH = 255;

export const ipcTranslators: TranslatorTable = {
  shmget: keyOf('m'),
  semget: keyOf('s'),
  msgget: keyOf('q'),
  shmat: idOf('m'),
  'semop semtimedop': idOf('s'),
  'msgsnd msgrcv': idOf('q'),
  shmctl: idOf('m', 1),
  semctl: idOf('s', 2),
  msgctl: idOf('q', 1),
  'mq_open mq_unlink': (thread, { ipc, clock }) => {
    const name = thread.memory.readString(thread.arg(0));
    if (name === '' || name.length > MAX_NAME_LENGTH) return undefined;
    return {
      args: { 0: clock.placeInSharedPage(Buffer.from(`${ipc.realQueueName(thread.process.group, name)}\0`)) },
    };
  },
};

function keyOf(kind: IpcKind): Translator {
  return (thread, { ipc }) => {
    const key = thread.intArg(0);
    const { group } = thread.process;
    return {
      args: { 0: key === IPC_PRIVATE ? key : ipc.realKey(group, key) },
      finish: (result) => (result < 0 ? result : ipc.add(thread, kind, result, key)),
    };
  };
}

/** `commandAt` is the position of a command, which its buffer follows. */
function idOf(kind: IpcKind, commandAt?: number): Translator {
  return (thread, { ipc, threads: { ids } }) => {
    const object = ipc.find(thread.process.group, kind, thread.intArg(0));
    const command = commandAt === undefined ? -1 : thread.intArg(commandAt);
    if (object === undefined || LISTING_COMMANDS[kind].includes(command)) throw new CallError(errno.EINVAL);
    return {
      args: { 0: object.realId },
      finish(result) {
        if (result > 0 && kind === 's' && command === GETPID) return ids.shown(result);
        if (result < 0 || command !== IPC_STAT) return result;
        const { memory } = thread;
        const status = thread.arg(commandAt! + 1);
        memory.store(status, encodeInts(object.key));
        for (const offset of PID_OFFSETS[kind])
          memory.store(status + offset, encodeInts(ids.shown(memory.load(status + offset, 4).readInt32LE())));
        return result;
      },
    };
  };
}
