/**
 * The source of nondeterministic values: random tokens and the time. The primary generates the value once, when it
 * assigns the input a log position, and stores the value in the log.
 */
import type { Env } from '../contract.ts';
import type { NondeterministicValue, Input } from './input.ts';

/** Returns the nondeterministic value for an input. Tokens have 64 bits, so collisions are unlikely. */
export function drawNondeterministicValue(input: Input, env: Env): NondeterministicValue {
  switch (input[0]) {
    case 'draw':
      return randomHexWord(env) + randomHexWord(env);
    case 'tick':
      return Math.floor(env.now() * 1000);
    default:
      return null;
  }
}

function randomHexWord(env: Env): string {
  return Math.floor(env.random('token') * 2 ** 32)
    .toString(16)
    .padStart(8, '0');
}
