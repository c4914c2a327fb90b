/**
 * Process of one node's disk: a FUSE file system mounted over its own backing folder, so that files have the same paths
 * with or without disk faults.
 *
 *   node disk-main.js FOLDER SYNC_LATENCY [--log-names]
 */
import { spawn } from 'node:child_process';
import { openSync, read, writevSync } from 'node:fs';
import { constants } from 'node:os';
import { serveHost } from '../nodes/helper-side.ts';
import type { DiskCalls } from './control.ts';
import { errnoOf } from '../../../../platform/disk/errno.ts';
import { Files } from '../../../../platform/disk/files.ts';
import { flipStoredBit } from '../../../../platform/disk/flip.ts';
import { OperationGate } from '../../../../platform/disk/gate.ts';
import { DiskHealth } from '../../../../platform/disk/health.ts';
import { summarizeDataLoss } from '../../../../platform/disk/losses.ts';
import { MAX_REQUEST_BYTES, readRequest } from '../../../../platform/disk/protocol.ts';
import { FuseRequestHandler } from '../../../../platform/disk/requests.ts';

const { ENODEV, ENOENT, EINTR, EAGAIN } = constants.errno;

const [folder = '', latency, flag] = process.argv.slice(2);
process.umask(0); // the kernel has already applied the program's umask
process.chdir(folder); // after the mount, the backing folder is reachable only through the working directory
const fuseDevice = openSync('/dev/fuse', 'r+');
const requestBuffer = Buffer.alloc(MAX_REQUEST_BYTES);

const diskHealth = new DiskHealth(Number(latency));
const files = new Files('.', { logsNames: flag === '--log-names' });
const operationGate = new OperationGate();
const requests = new FuseRequestHandler({ files, health: diskHealth, gate: operationGate, root: '.', send });

const { ready, refuse } = serveHost<DiskCalls>({
  trouble: (diskFault) => diskHealth.setFault(diskFault),
  counters: () => diskHealth.counters,
  settle(scope) {
    files.makeDurable(scope);
    if (scope !== 'wipe') operationGate.restartTrace();
  },
  powerOff(loses, seed) {
    diskHealth.setPower(false);
    operationGate.releaseAll(true);
    return summarizeDataLoss(loses, files.losePower(loses, seed), !requests.isSyncfsIntercepted);
  },
  failWaitingSyncs() {
    operationGate.releaseAll(true);
    diskHealth.failWaitingSyncs();
  },
  powerOn() {
    files.invalidateKernelCache();
    requests.isSyncfsIntercepted = false;
    diskHealth.setPower(true);
    files.forgetFailedSyncs();
  },
  watch: (id, moment) => operationGate.watch(id, moment),
  release: (id) => (id === null ? operationGate.releaseAll(false) : operationGate.release(id)),
  trace: () => operationGate.trace,
  flip: (relativePosition, options) => flipStoredBit('.', relativePosition, options),
});

const ownerOptions = `user_id=${process.getuid?.()},group_id=${process.getgid?.()}`;
const options = `fd=3,rootmode=40000,${ownerOptions},allow_other,default_permissions`;
const mount = spawn('mount', ['-i', '-t', 'fuse', 'faultline', folder, '-o', options], {
  stdio: ['ignore', 'ignore', 'pipe', fuseDevice],
});
let mountErrors = '';
mount.stderr?.on('data', (text) => (mountErrors += text));
mount.once('error', (error) => refuse(error.message));
mount.once('close', (code) => {
  if (code !== 0) refuse(mountErrors.trim() || `mount ended with ${code}`);
  else {
    serveRequests();
    ready();
  }
});

/** Serves requests one at a time, in order. A delayed sync does not block the others. */
function serveRequests(): void {
  read(fuseDevice, requestBuffer, 0, requestBuffer.length, null, (error, length) => {
    if (error === null) requests.answer(readRequest(requestBuffer.subarray(0, length)));
    else if (errnoOf(error) === ENODEV) process.kill(process.pid, 'SIGKILL'); // the file system was unmounted
    else if (![ENOENT, EINTR, EAGAIN].includes(errnoOf(error))) throw error;
    serveRequests();
  });
}

function send(message: Uint8Array[]): void {
  try {
    writevSync(fuseDevice, message);
  } catch (error) {
    if (errnoOf(error) !== ENOENT) throw error; // ENOENT: the requesting process was killed
  }
}
