/** Programs that only start others. A debugger and a dump look past them. */
import { basename } from 'node:path';
import { splitWords } from './syscall-names.ts';

const LAUNCHERS = new Set(
  splitWords(`sh dash bash ash zsh busybox env nice nohup timeout sleep xargs make ctest
    nsenter unshare setpriv chroot ip mount tini dumb-init gosu su-exec`),
);

export const isLauncher = (executable: string): boolean => LAUNCHERS.has(basename(executable));
