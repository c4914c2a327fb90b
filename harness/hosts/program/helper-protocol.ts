/** IPC protocol between the host and its helper processes. */

/** Argument and result types of each request. Both are serialised as JSON. */
export type Questions<Q> = { readonly [name in keyof Q]: { ask: unknown; answer: unknown } };

export interface Question {
  readonly id: number;
  readonly name: string;
  readonly ask: unknown;
}

export type Answer =
  | { readonly id: number; readonly answer: unknown }
  | { readonly id: number; readonly error: string };

/** Helper side: handles requests, and kills the process when the host's end of the channel closes. */
export function answerQuestions<Q extends Questions<Q>>(answers: {
  readonly [name in keyof Q]: (ask: Q[name]['ask']) => Q[name]['answer'] | Promise<Q[name]['answer']>;
}): void {
  process.on('message', async (raw) => {
    const { id, name, ask } = raw as Question;
    try {
      tell({ id, answer: await answers[name as keyof Q](ask as never) });
    } catch (error) {
      tell({ id, error: error instanceof Error ? error.message : String(error) });
    }
  });
  // A device read blocked in another thread would prevent an orderly exit.
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
}

/** Helper side: reports readiness, as the answer to request 0. */
export function ready(): void {
  tell({ id: 0, answer: null });
}

/** Helper side: reports a startup failure and kills the process. */
export function refuse(reason: string): void {
  process.send?.({ id: 0, error: reason } satisfies Answer, () => process.kill(process.pid, 'SIGKILL'));
}

function tell(answer: Answer): void {
  process.send?.(answer, () => undefined); // ignore errors if the host is gone
}
