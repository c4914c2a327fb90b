/** The helper process's end of its connection to the host (`helper.ts`). */
import { connect } from '../../../../platform/node/rpc.ts';

export interface HelperOwner {
  readonly events: { ready(): void; failed(reason: string): void };
}

export interface StartupCallbacks {
  ready(): void;
  /** Reports why the helper cannot start, and kills the process. */
  refuse(reason: string): void;
}

/** Kills this process. An orderly exit would hang while another thread is blocked reading the device. */
const killSelf = (): void => void process.kill(process.pid, 'SIGKILL');

/** Handles the host's calls, and kills the process when the host's end of the channel closes. */
export function serveHost<Calls extends object>(calls: Calls): StartupCallbacks {
  const host = connect<HelperOwner>(process, { calls });
  process.on('disconnect', killSelf);
  return {
    ready: () => void host.emit('ready'),
    refuse: (reason) => void host.emit('failed', reason).then(killSelf),
  };
}
