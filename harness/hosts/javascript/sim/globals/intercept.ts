/** Like `replace.ts`, but also for the simulated code that runs on no node (`loading.ts`). Its files stand for its process. */
import type { FileCalls } from '../files/calls.ts';
import { filesInUse } from '../loading.ts';
import { replaceWith } from './replace.ts';

/** Calls `instead` in place of the function while simulated code runs. */
export function intercept(
  owner: object,
  name: string,
  instead: (files: FileCalls, args: readonly unknown[], original: () => unknown) => unknown,
): void {
  replaceWith(owner, name, {
    apply(target, self, args) {
      const original = (): unknown => Reflect.apply(target, self, args);
      const files = filesInUse();
      return files === undefined ? original() : instead(files, args, original);
    },
  });
}
