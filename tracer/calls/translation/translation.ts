/** Translates between the names that programs use and the kernel's. Handlers see only the kernel's. */
import type { ArgumentChanges } from '../../kernel/tracee.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { Handler } from '../handler.ts';

export interface Translation {
  readonly args?: ArgumentChanges;
  /** Fills the memory that `args` point to. Called again after each wait, because other threads share that memory. */
  prepare?(): void;
  /** Translates what the call has returned or stored. */
  finish?(result: number): number;
}

/** Returns undefined if the call needs no translation. */
export type Translator = (thread: Thread, world: World) => Translation | undefined;

/** Translators by the names of their system calls. A key may list several names. */
export type TranslatorTable = Readonly<Record<string, Translator>>;

export function withTranslation(handler: Handler, translate: Translator): Handler {
  return {
    ...handler,
    handle(thread, world) {
      const translation = translate(thread, world);
      return translation === undefined
        ? handler.handle(thread, world)
        : serveTranslated(thread, translation, () => handler.handle(thread, world));
    },
  };
}

function* serveTranslated(thread: Thread, translation: Translation, handle: () => Outcome | Task): Task {
  const restore = thread.replaceCall(thread.syscall, translation.args ?? {});
  let outcome: Outcome;
  try {
    translation.prepare?.();
    const started = handle();
    outcome = typeof started === 'object' ? yield* prepareAfterWaits(started, translation) : started;
    if (outcome === PASS_THROUGH) outcome = thread.execute();
  } finally {
    restore();
  }
  return typeof outcome === 'number' ? (translation.finish?.(outcome) ?? outcome) : outcome;
}

export function* prepareAfterWaits(task: Task, translation: Translation): Task {
  try {
    for (let next = task.next(); ;) {
      if (next.done === true) return next.value;
      const wakeup = yield next.value;
      translation.prepare?.();
      next = task.next(wakeup);
    }
  } finally {
    task.return(0);
  }
}
