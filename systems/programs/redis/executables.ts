/** The executables of Redis. A Valkey release has the same programs under its own names. */
import type { Executable } from '../../program.ts';

export const REDIS_SERVER: Executable = {
  name: 'redis-server',
  aliases: ['valkey-server'],
  version: ['--version'],
  package: 'redis-server',
};

export const REDIS_CLI: Executable = { name: 'redis-cli', aliases: ['valkey-cli'], package: 'redis-tools' };
