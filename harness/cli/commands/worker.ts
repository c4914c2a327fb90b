/** `faultline worker --queue URL` */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { availableParallelism } from 'node:os';
import { parseDuration } from '../../plan/units.ts';
import { EXIT } from '../exit-codes.ts';
import { complain } from '../output.ts';
import type { WorkerCliOptions } from '../worker.ts';

const MAX_JOBS = 1024;
const QUEUE = 'FAULTLINE_QUEUE';

export function queueOption(): Option {
  const option = new Option(
    '--queue <url>',
    'the Redis server of the campaign, as redis://HOST:PORT, or rediss://HOST:PORT for TLS; also from FAULTLINE_QUEUE',
  ).argParser(toServer);
  // Set to nothing it is as good as not set.
  return process.env[QUEUE] ? option.env(QUEUE) : option;
}

export function workerCommand(): Command {
  return new Command('worker')
    .description(
      'run seeds for explorations that were started with --queue, on as many machines as there are',
    )
    .addOption(queueOption().makeOptionMandatory())
    .option('--jobs <count>', 'how many threads', toJobs, availableParallelism())
    .option(
      '--allow-modules <dir>',
      'also run systems of your own that plans name, if they are in this copy of the project',
    )
    .option(
      '--idle <duration>',
      'end when there was nothing to do for so long, e.g. 10m; by default it waits',
      toDuration,
      Infinity,
    )
    .addHelpText(
      'after',
      `
Examples:
  faultline worker --queue redis://HOST:6379
  FAULTLINE_QUEUE=rediss://:PASSWORD@redis.example.org faultline worker --idle 10m
  faultline worker --queue redis://HOST:6379 --allow-modules ~/project

Needs BullMQ: npm install bullmq ioredis. A worker listens on nothing; it connects to the server. Ctrl-C finishes what it
has in hand; what a killed worker had goes to another one.

Exit codes: 0 ended or idle, 254 bad arguments, 255 the server can't be used.`,
    )
    .action(async (options: WorkerCliOptions) => {
      const { worker } = await import('../worker.ts');
      process.exitCode = await worker(options);
    });
}

function toServer(text: string): string {
  if (isServer(text)) return text;
  const expected = 'expected redis://HOST:PORT[/DATABASE], or rediss://… for TLS';
  const advice = text.includes('@') ? '; in a password write / ? # % as %2F %3F %23 %25' : '';
  // An InvalidArgumentError would make Commander print the address, with its password.
  complain(`--queue or ${QUEUE}: ${expected}${advice}`);
  throw new CommanderError(EXIT.usage, 'faultline.queue', expected);
}

function isServer(text: string): boolean {
  if (!/^rediss?:\/\/[^/]/.test(text)) return false;
  try {
    const { username, password, pathname } = new URL(text);
    decodeURIComponent(`${username}:${password}`); // as the client will; throws on a bare %
    return /^(\/\d*)?\/?$/.test(pathname);
  } catch {
    return false;
  }
}

function toJobs(text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && count <= MAX_JOBS) return count;
  throw new InvalidArgumentError(`expected a whole number from 1 to ${MAX_JOBS}`);
}

function toDuration(text: string): number {
  const parsed = parseDuration(text, { positive: true });
  if ('problem' in parsed) throw new InvalidArgumentError(parsed.problem);
  return parsed.value;
}
