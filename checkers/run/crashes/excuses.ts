/** Recognizes the errors that end a correct program or thread: those of the machine, and closed connections. */
import { endingOf, type ProcessExit } from './ending.ts';

const anyOf = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'));

/**
 * The ways in which runtimes report that a system call failed with EADDRINUSE, ENOSPC or ENOSYS. A program's own message
 * may use some of the same words, as in `slot 7 is already in use`.
 */
const FAILED_SYSTEM_CALL = anyOf(
  // Node.js, Ruby, and programs that print the error's name beside the call
  /\b(listen|bind) EADDRINUSE\b|\bE(NOSPC: no space left on device|NOSYS: function not implemented)|Errno::E(ADDRINUSE|NOSPC|NOSYS)\b/,
  // The C library's text, after `perror`, or in an exception of Python, Rust, Java or .NET
  /(?<!^panic|: panic)(: |\] |\) |"|\()(Address (already )?in use|No space left on device|Function not implemented)(?! \w)/,
  // Go, whose errors name the call
  /\b(bind|listen)\b.*: address already in use/,
  /\b(\w*write\w*|\w*sync|open\w*|create|close|flush|mkdir\w*|rename\w*|\w*link\w*|\w*truncate|\w*allocate|copy_file_range)\b.*: no space left on device/,
  /\b(io_uring\w*|io_setup|\w+at2?|f(allocate|lock|cntl)|m(map|lock\w*|advise)|\w*xattr|(epoll|inotify|pidfd|memfd|sched)_\w+|getrandom|statx|clone3|[gs]etsockopt|ioctl)\b.*: function not implemented/,
);

const SIGNALS_FROM_OUTSIDE = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];

const CLOSED_CONNECTION = anyOf(
  /BrokenPipe|[Bb]roken pipe|Connection(Reset|Aborted|Closed)|[Cc]onnection reset|\bECONNRESET\b|\bEPIPE\b/,
  /EOFError\b|\bIncompleteRead|\bRemoteDisconnected\b/, // Python, Ruby
  /\bEOFException\b|\bClosedChannelException\b|SocketException: (Socket|Connection) (is )?closed/, // Java
  /\bEndOfStreamException\b/, // .NET
  /\bUnexpectedEof\b|failed to fill whole buffer|\bIncompleteMessage\b/, // Rust
  /: (unexpected )?EOF( \[recovered.*)?$/, // Go
  /: +End of file\b/, // Asio
);
/** The end of a file on disk is no closed connection. */
const FILE_FRAME = /\b(RandomAccessFile|FileInputStream|FileChannel\w*|FileStream)\./;

const WORDS_BY_ERROR = {
  EADDRINUSE: /EADDRINUSE|address (already )?in use/i,
  ENOSPC: /ENOSPC|no space left/i,
  ENOSYS: /ENOSYS|function not implemented/i,
};

/** The names of the errors that a node's system calls have failed with. Undefined if its calls were not traced. */
export type CallErrors = readonly string[] | undefined;

/** Returns whether a line reports a system call that failed because of the machine. */
export function reportsMachineError(line: string, errors: CallErrors): boolean {
  return (
    FAILED_SYSTEM_CALL.test(line) &&
    Object.entries(WORDS_BY_ERROR).some(
      ([error, words]) => words.test(line) && errors?.includes(error) !== false,
    )
  );
}

/** Returns whether the machine or the plan is a more likely cause of an exit than the program. */
export function hasExternalCause(exit: ProcessExit, errors: CallErrors): boolean {
  const { problem, signal = '' } = endingOf(exit);
  return (
    problem !== undefined || SIGNALS_FROM_OUTSIDE.includes(signal) || reportsMachineError(exit.reason, errors)
  );
}

/** `following` holds the lines after the error, which begin with its stack. */
export function isClosedConnection(error: string, following: readonly string[]): boolean {
  const end = following.findIndex((line) => !/^(\s|Caused by: )/.test(line));
  const stack = end === -1 ? following : following.slice(0, end);
  const causes = [error, ...stack.filter((line) => /^(Caused by: |\s*---> )/.test(line))];
  return (
    causes.some((cause) => CLOSED_CONNECTION.test(cause)) && !stack.some((line) => FILE_FRAME.test(line))
  );
}
