/**
 * The source of nondeterministic values: random tokens and the time. The primary generates the value once, when it
 * assigns the input a log position, and stores the value in the log.
 */
import type { Env } from '../contract.ts';
import type { Chance, Input } from './input.ts';

/** Returns the nondeterministic value for an input. Tokens have 64 bits, so collisions are unlikely. */
export function meet(input: Input, env: Env): Chance {
  switch (input[0]) {
    case 'draw':
      return word(env) + word(env);
    case 'tick':
      return Math.floor(env.now() * 1000);
    default:
      return null;
  }
}

function word(env: Env): string {
  return Math.floor(env.random('token') * 2 ** 32)
    .toString(16)
    .padStart(8, '0');
}
