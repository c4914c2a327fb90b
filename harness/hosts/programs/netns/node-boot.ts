/**
 * What a node's machine forgets when it loses power: its boot id, `/dev/shm` and System V IPC objects. Programs use
 * these to decide whether the page cache, and with it their unsynced data, has survived.
 */
import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../../systems/contract.ts';
import type { NodeBoot } from '../nodes/backend.ts';
import { runSetup } from '../../../../platform/sandbox/setup-command.ts';
import { SHARED_MEMORY } from './mounts.ts';

const BOOT_ID = '/proc/sys/kernel/random/boot_id';
/** Bind-mounts each pair of arguments up to `--`, and runs the rest. */
const BIND_SCRIPT =
  'while [ "$1" != -- ]; do mount -n -c --bind "$1" "$2" || exit; shift 2; done; shift; exec "$@"';

/** `folder` is a new folder in memory. `hidesSharedMemory` is false if the run needs files in the machine's `/dev/shm`. */
export async function bootNode(
  node: NodeId,
  folder: string,
  hidesSharedMemory: boolean,
): Promise<Omit<NodeBoot, 'silence'>> {
  const bootId = join(folder, 'boot_id');
  const memory = join(folder, 'shm');
  const ipc = join(folder, 'ipc');
  let boots = 0;
  const boot = async (): Promise<void> => {
    // The same in every run, so that a deterministic run repeats.
    const digits = createHash('md5').update(`${node} ${boots++}`).digest('hex');
    writeFileSync(bootId, `${digits.replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-')}\n`);
    await runSetup(['unshare', `--ipc=${ipc}`, 'true']);
  };
  mkdirSync(memory, { recursive: true });
  chmodSync(memory, 0o1777);
  writeFileSync(ipc, '');
  await boot();
  chmodSync(bootId, 0o644);
  return {
    wrapper(root) {
      // A container gets an empty `/dev/shm` of its own with every start.
      const shared = root === undefined && hidesSharedMemory ? [memory, SHARED_MEMORY] : [];
      const binds = [bootId, (root ?? '') + BOOT_ID, ...shared];
      return [
        'nsenter',
        `--ipc=${ipc}`,
        'unshare',
        '--mount',
        'sh',
        '-c',
        BIND_SCRIPT,
        'faultline',
        ...binds,
        '--',
      ];
    },
    async restart() {
      for (const name of readdirSync(memory)) rmSync(join(memory, name), { recursive: true, force: true });
      await runSetup(['umount', '-n', '--lazy', ipc]);
      await boot();
    },
  };
}
