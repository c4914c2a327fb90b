/** `faultline worker --queue URL`: runs seeds from a Redis queue. */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { availableParallelism } from 'node:os';
import { EXIT } from '../../exit-codes.ts';
import { printError } from '../../output.ts';
import type { WorkerCliOptions } from './worker.ts';
import { parseDurationArgument } from '../../options/parsers.ts';

const MAX_JOBS = 1024;
const QUEUE_VARIABLE = 'FAULTLINE_QUEUE';

export function queueOption(): Option {
  const option = new Option(
    '--queue <url>',
    'Redis server for a distributed campaign: redis://HOST:PORT, or rediss://HOST:PORT for TLS; defaults to $FAULTLINE_QUEUE',
  ).argParser(parseRedisUrl);
  // Treat an empty variable as unset.
  return process.env[QUEUE_VARIABLE] ? option.env(QUEUE_VARIABLE) : option;
}

export function workerCommand(): Command {
  return new Command('worker')
    .description('run seeds from a queue filled by "explore --queue"')
    .addOption(queueOption().makeOptionMandatory())
    .option('--jobs <count>', 'number of seeds to run at a time', parseJobCount, availableParallelism())
    .option('--allow-modules <dir>', 'allow plans to load custom systems from this copy of your project')
    .option(
      '--allow-programs <dir>',
      'allow plans to run any command on this machine; <dir> is the local copy of the project that the plans refer to; use only with a Redis server that you trust',
    )
    .addOption(
      new Option('--idle <duration>', 'exit after being idle for this long, such as 10m')
        .argParser(parseDurationArgument)
        .default(Infinity, 'wait indefinitely'),
    )
    .addHelpText(
      'after',
      `
Examples:
  faultline worker --queue redis://HOST:6379
  FAULTLINE_QUEUE=rediss://:PASSWORD@redis.example.org faultline worker --idle 10m
  faultline worker --queue redis://HOST:6379 --allow-modules ~/project

Requires BullMQ: npm install bullmq ioredis. A worker connects to the server and opens no ports.
On Ctrl-C it finishes its current seeds. If it is killed, another worker takes over those seeds.
Exit codes: 0 stopped or idle, 254 invalid arguments, 255 the server is unavailable.`,
    )
    .action(async (options: WorkerCliOptions) => {
      const { worker } = await import('./worker.ts');
      process.exitCode = await worker(options);
    });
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

function parseJobCount(text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && count <= MAX_JOBS) return count;
  throw new InvalidArgumentError(`expected an integer from 1 to ${MAX_JOBS}`);
}
