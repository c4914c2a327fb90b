/** `faultline worker --queue URL`: runs seeds from a Redis queue. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { availableParallelism } from 'node:os';
import { queueOption } from '../../options/queue-option.ts';
import type { WorkerCliOptions } from './worker.ts';
import { parseDurationArgument } from '../../options/parsers.ts';

const MAX_JOBS = 1024;

export function workerCommand(): Command {
  return new Command('worker')
    .description('run seeds from a queue filled by explore, exec or go-test with --queue')
    .addOption(queueOption().makeOptionMandatory())
    .option('--jobs <count>', 'number of seeds to run at a time', parseJobCount, availableParallelism())
    .option(
      '--allow-modules <dir>',
      'allow plans to load systems, workloads and procedures from this copy of your project',
    )
    .option(
      '--allow-programs <dir>',
      'allow plans, exec and go-test to run any command on this machine; <dir> is the local copy of their project; use only with a Redis server that you trust',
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

function parseJobCount(text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && count <= MAX_JOBS) return count;
  throw new InvalidArgumentError(`expected an integer from 1 to ${MAX_JOBS}`);
}
