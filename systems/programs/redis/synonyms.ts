/** Other Redis commands with the same effect as a given command. */
import { ErrorReply, type RespValue } from '../wire/resp.ts';
import { firstReply, firstItem, single, type Batch, type CommandWords } from './batch.ts';
import { CAS, RELEASE_SCRIPT } from './commands.ts';

const DAY_SECONDS = 86_400;
/** Long enough to end a compact encoding. */
const LONG_VALUE = 'x'.repeat(200);
/** Repeats an argument of a variadic command, to send many arguments with the effect of one. */
const repeatArgument = (word: string | number): CommandWords => Array.from({ length: 200 }, () => word);
const zeroIfNull = (reply: RespValue): RespValue => (reply === null ? 0 : 1);

type Table = { readonly [command: string]: (key: string | number, rest: CommandWords) => readonly Batch[] };

/** Commands that every supported release has. */
const SYNONYMS: Table = {
  get: (key) => [
    single(['mget', key], firstItem),
    single(['getex', key]),
    single(['getex', key, 'persist']),
    single(['getex', key, 'ex', 30 * DAY_SECONDS]),
  ],
  set: (key, rest) => [
    single(['mset', key, ...rest]),
    single(['getset', key, ...rest]),
    single(['set', key, ...rest, 'get']),
    single(['set', key, ...rest, 'keepttl']),
    single(['setex', key, 30 * DAY_SECONDS, ...rest]),
    single(['set', key, ...rest, 'px', 30 * DAY_SECONDS * 1000]),
  ],
  setnx: (key, rest) => [single(['msetnx', key, ...rest]), single(['set', key, ...rest, 'nx'], zeroIfNull)],
  del: (key) => [single(['unlink', key]), single(['getdel', key]), single(['expireat', key, 1])],
  sadd: (key, [element]) => [single(['sadd', key, ...repeatArgument(element!)])],
  hset: (key, [field]) => [
    single(['hsetnx', key, field!, '']),
    single(['hmset', key, ...repeatArgument(field!)]),
    single(['hset', key, field!, LONG_VALUE]),
    single(['hincrby', key, field!, 1]),
    single(['hincrbyfloat', key, field!, 0.5]),
  ],
  zadd: (key, [, element]) => [
    single(['zadd', key, 'nx', 1, element!]),
    single(['zadd', key, 'gt', 'incr', '-inf', element!]),
    single(['zincrby', key, 0.5, element!]),
    single(['geoadd', key, 0, 0, element!]),
  ],
  lpush: (key, rest) => [single(['rpush', key, ...rest])],
  xadd: (key, rest) => [
    single(['xadd', key, 'maxlen', '~', 1e9, ...rest]),
    single(['xadd', key, 'minid', 0, '*', 'padding', LONG_VALUE, ...rest.slice(1)]),
  ],
  zrange: (key) => [
    single(['zrangebyscore', key, '-inf', '+inf']),
    single(['zrevrange', key, 0, -1]),
    single(['zunion', 1, key]),
  ],
  xrange: (key) => [single(['xrevrange', key, '+', '-'])],
  smembers: (key) => [
    single(['sunion', key]),
    single(['sinter', key]),
    single(['sdiff', key]),
    single(['sort', key, 'alpha']),
  ],
  lpop: (key) => [
    single(['lpop', key, 1], firstItem),
    single(['lmove', key, `{${key}}:taken`, 'left', 'right']),
    single(['blpop', key, 0.05], (reply) => (Array.isArray(reply) ? firstReply(reply.slice(1)) : null)),
  ],
  incr: (key) => [single(['incrby', key, 1]), single(['decrby', key, -1])],
  incrby: (key, [amount]) => [
    single(['decrby', key, -Number(amount)]),
    single(['incrbyfloat', key, amount!]),
  ],
};

/** LMPOP returns the key and a list of elements. */
const poppedElement = (reply: RespValue): RespValue =>
  Array.isArray(reply) ? firstItem(firstReply(reply.slice(1))) : null;
/** The reply is that of the first command. The others change only expiry times, so they may fail. */
const withFollowUps = (...commands: readonly CommandWords[]): Batch => ({ commands, replyIn: firstReply });

/** Commands and options that only some releases of Redis or Valkey have. */
const NEWER_SYNONYMS: Table = {
  set: (key, rest) => [single(['msetex', 1, key, ...rest, 'ex', 30 * DAY_SECONDS])],
  setnx: (key, rest) => [single(['msetex', 1, key, ...rest, 'nx'])],
  del: (key) => [single(['delex', key])],
  eval(script, [, key, ...values]) {
    if (script === CAS) return [single(['set', key!, values[1]!, 'ifeq', values[0]!], zeroIfNull)];
    if (script !== RELEASE_SCRIPT) return [];
    return [single(['delex', key!, 'ifeq', values[0]!]), single(['delifeq', key!, values[0]!])];
  },
  hset(key, [field]) {
    const fields = ['fields', 1, field!];
    const [write, expire] = [
      ['hset', key, field!, ''],
      ['hexpire', key, 30 * DAY_SECONDS, ...fields],
    ];
    return [
      withFollowUps(write, expire),
      withFollowUps(write, expire, ['hpersist', key, ...fields]),
      withFollowUps(write, expire, ['hgetex', key, 'persist', ...fields]),
      single(['hsetex', key, 'ex', 30 * DAY_SECONDS, ...fields, '']),
      single(['hsetex', key, 'fnx', 'keepttl', ...fields, LONG_VALUE]),
    ];
  },
  xadd: (key, rest) => [
    single(['xadd', key, 'acked', 'maxlen', '~', 1e9, ...rest]),
    single(['xadd', key, 'idmpauto', 'producer', ...rest]),
  ],
  smembers: (key) => [single(['sort_ro', key, 'alpha'])],
  lpop: (key) => [
    single(['lmpop', 1, key, 'left'], poppedElement),
    single(['blmpop', 0.05, 1, key, 'left'], poppedElement),
  ],
  incrby: (key, [amount]) => [single(['increx', key, 'byint', amount!, 'ex', 30 * DAY_SECONDS], firstItem)],
};

/** The errors with which a server rejects a command or an option that it lacks, before the command has any effect. */
const UNSUPPORTED_ERROR = /^ERR (unknown command|syntax error|wrong number of arguments|Invalid stream ID)/;

/** Returns the synonyms of a command. If the server lacks a synonym, that batch continues with the command itself. */
export function synonymsOf(words: CommandWords): readonly Batch[] {
  const [command, key, ...rest] = words;
  const from = (table: Table): readonly Batch[] =>
    Object.hasOwn(table, command!) ? table[command!]!(key!, rest) : [];
  const next = ([reply]: readonly RespValue[]): Batch | undefined =>
    reply instanceof ErrorReply && UNSUPPORTED_ERROR.test(reply.message) ? single(words) : undefined;
  return [...from(SYNONYMS), ...from(NEWER_SYNONYMS).map((batch) => ({ ...batch, next }))];
}
