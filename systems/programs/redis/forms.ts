/** Equivalent ways to send one Redis command. Each way exercises a different code path in the server and its log. */
import { createHash } from 'node:crypto';
import { ErrorReply, type RespValue } from '../wire/resp.ts';
import { firstReply, firstItem, singleCommand, type Batch, type CommandWords } from './batch.ts';
import { CAS_SCRIPT } from './commands.ts';
import { EXEC_CONFLICT } from './errors.ts';
import { synonymsOf } from './synonyms.ts';

/** `prefix` is that of a run on a running server. */
type CommandForm = (words: CommandWords, draw: (count: number) => number, prefix?: string) => Batch;

const LUA_CALL = 'return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))';
/**
 * A Lua loop that runs for tens of milliseconds. After `lua-time-limit`, the server handles other clients' events while
 * the script is still running.
 */
const LUA_BUSY_LOOP = 'for i = 1, 3000000 do end ';
/** One in this many commands of the form `slow-script` is slow, so that the server still makes progress. */
const SLOW_SCRIPT_ONE_IN = 16;

const SLOW_SCRIPTS = [
  (source: string): string => LUA_BUSY_LOOP + source,
  (source: string): string => `local reply = (function() ${source} end)() ${LUA_BUSY_LOOP}return reply`,
];

function wrapInLuaScript(
  [command, key, ...rest]: CommandWords,
  wrap = (source: string): string => source,
): Batch {
  return singleCommand(
    command === 'eval'
      ? [command, wrap(String(key)), ...rest]
      : ['eval', wrap(LUA_CALL), 1, key!, command!, ...rest],
  );
}

/** The name of the library and of its function. All users of a server share these names. */
export function libraryName(prefix = 'faultline_'): string {
  return `${prefix}call`;
}

function functionLibrary(name: string): string {
  return `#!lua name=${name}\nredis.register_function('${name}', function(KEYS, ARGV) ${LUA_CALL} end)`;
}

/** Sends `load` before `call`, because a restart or a failover may have discarded what an earlier request loaded. */
function loadThenCall(load: CommandWords, call: CommandWords): Batch {
  return {
    commands: [load, call],
    extractReply: ([loaded, reply = null]) =>
      loaded instanceof ErrorReply && reply instanceof ErrorReply && reply.message.includes('not found')
        ? loaded
        : reply,
  };
}

/** A compare-and-set by optimistic locking: reads the watched key, and writes it in a transaction. */
function watchedCas(key: string | number, expected: string | number, value: string | number): Batch {
  const ending = (reply: RespValue): Batch => ({ commands: [['unwatch']], extractReply: () => reply });
  return {
    commands: [
      ['watch', key],
      ['get', key],
    ],
    extractReply: firstReply,
    nextBatch(replies) {
      const error = replies.find((reply) => reply instanceof ErrorReply);
      if (error !== undefined) return ending(error);
      return replies[1] === expected ? wrapInTransaction([['set', key, value]]) : ending(0);
    },
  };
}

/** Wraps commands in MULTI and EXEC. The reply is the list of their replies. */
export function wrapInTransaction(commands: readonly CommandWords[]): Batch {
  return {
    commands: [['multi'], ...commands, ['exec']],
    extractReply(replies) {
      const executed = replies.at(-1) ?? null;
      const error = replies.find((reply) => reply instanceof ErrorReply);
      // If MULTI failed, the server ran the commands individually instead of atomically.
      if (replies[0] instanceof ErrorReply) return new ErrorReply(`ERR MULTI failed: ${replies[0].message}`);
      if (executed === null) return new ErrorReply(EXEC_CONFLICT);
      // A command that was rejected while it was queued discards the whole transaction.
      if (executed instanceof ErrorReply) return executed.message.startsWith('EXECABORT') ? error! : executed;
      const failed = Array.isArray(executed)
        ? (executed as readonly RespValue[]).find((reply) => reply instanceof ErrorReply)
        : undefined;
      // The other commands took effect, so this error must not look like a rejection.
      return failed === undefined
        ? executed
        : new ErrorReply(`ERR in a transaction: ${failed.message.replace(/user_script/g, 'script')}`);
    },
  };
}

export const COMMAND_FORMS: { readonly [name: string]: CommandForm } = {
  plain: (words) => singleCommand(words),
  synonyms(words, draw) {
    const others = synonymsOf(words);
    return others.length === 0 ? singleCommand(words) : others[draw(others.length)]!;
  },
  script: (words) => wrapInLuaScript(words),
  'cached-script'(words) {
    const [, source, ...rest] = wrapInLuaScript(words).commands[0]!;
    const hash = createHash('sha1').update(String(source)).digest('hex');
    return loadThenCall(['script', 'load', source!], ['evalsha', hash, ...rest]);
  },
  function([command, key, ...rest], _, prefix) {
    if (command === 'eval') return singleCommand([command, key!, ...rest]);
    const name = libraryName(prefix);
    return loadThenCall(
      ['function', 'load', 'replace', functionLibrary(name)],
      ['fcall', name, 1, key!, command!, ...rest],
    );
  },
  watch: (words) =>
    words[1] === CAS_SCRIPT ? watchedCas(words[3]!, words[4]!, words[5]!) : singleCommand(words),
  'slow-script': (words, draw) =>
    draw(SLOW_SCRIPT_ONE_IN) === 0
      ? wrapInLuaScript(words, SLOW_SCRIPTS[draw(SLOW_SCRIPTS.length)])
      : singleCommand(words),
  transaction(words) {
    const { commands, extractReply } = wrapInTransaction([words]);
    return { commands, extractReply: (replies) => firstItem(extractReply(replies)) };
  },
  pipeline: (words) => ({
    commands: [['ping'], words, ['ping']],
    extractReply: (replies) => firstReply(replies.slice(1)),
  }),
};

/** Parses the option `commands`. */
export function formNames(option: string): readonly string[] {
  return option === 'all' ? Object.keys(COMMAND_FORMS) : option.split(',').map((name) => name.trim());
}
