/** Returns the workload fields that map function names to the operation names of the Maelstrom client. */
import type { Workload } from '../types.ts';

export function translateFunctions(words: {
  readonly [f: string]: string;
}): Pick<Workload, 'needs' | 'words' | 'toClient' | 'fromClient'> {
  return {
    needs: Object.values(words),
    words,
    toClient: (invocation) => ({ ...invocation, f: words[invocation.f] ?? invocation.f }),
    fromClient: (_, completion) => completion,
  };
}
