/** The option `--queue`. */
import { CommanderError, Option } from 'commander';
import { EXIT } from '../exit-codes.ts';
import { printError } from '../output.ts';

const QUEUE_VARIABLE = 'FAULTLINE_QUEUE';

export function queueOption(): Option {
  const option = new Option(
    '--queue <url>',
    'Redis server for a distributed campaign: redis://HOST:PORT, or rediss://HOST:PORT for TLS; defaults to $FAULTLINE_QUEUE',
  ).argParser(parseRedisUrl);
  // Treat an empty variable as unset.
  return process.env[QUEUE_VARIABLE] ? option.env(QUEUE_VARIABLE) : option;
}

/** Tests go to a queue only on request, because a job that sets the variable for `explore` may also run them. */
export function testQueueOption(): Option {
  const description =
    'run the seeds on the workers of this Redis server, such as redis://HOST:PORT; without a URL, uses $FAULTLINE_QUEUE';
  return new Option('--queue [url]', description)
    .preset('')
    .argParser((url) => parseRedisUrl(url || (process.env[QUEUE_VARIABLE] ?? '')));
}

function parseRedisUrl(text: string): string {
  if (isRedisUrl(text)) return text;
  const expected = 'expected redis://HOST:PORT[/DATABASE], or rediss://… for TLS';
  const advice = text.includes('@') ? '; in a password write / ? # % as %2F %3F %23 %25' : '';
  // Report the error directly: Commander would print the invalid argument, which may contain a password.
  printError(`--queue or ${QUEUE_VARIABLE}: ${expected}${advice}`);
  throw new CommanderError(EXIT.usage, 'faultline.queue', expected);
}

function isRedisUrl(text: string): boolean {
  if (!/^rediss?:\/\/[^/]/.test(text)) return false;
  try {
    const { username, password, pathname } = new URL(text);
    decodeURIComponent(`${username}:${password}`); // throws on a bare %, which the Redis client would reject too
    return /^(\/\d*)?\/?$/.test(pathname);
  } catch {
    return false;
  }
}
