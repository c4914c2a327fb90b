/**
 * The tracer's process. Serves one `TracerRequest` at a time, until the harness closes its end. Must run in a sandbox.
 *
 *   node tracer-main.js START (a `TracerStart` as JSON)
 */
import { setImmediate } from 'node:timers/promises';
import { onSlowStep } from '../../platform/node/slow-steps.ts';
import { restoreCertificates } from '../../platform/sandbox/certificates.ts';
import { isInitProcess } from '../../platform/sandbox/enter.ts';
import { useCacheLock } from '../binaries/site-cache.ts';
import { REQUEST_FD, type TracerReply, type TracerRequest, type TracerStart } from '../client/protocol.ts';
import { mountAlias } from './alias.ts';
import { Baseline } from './baseline.ts';
import type { IdleDriver } from './idle-driver.ts';
import { isolateTracer } from './isolation.ts';
import { errno, POLLIN, POLLOUT, signals, sys } from '../kernel/libc.ts';
import { installWatchdog } from '../kernel/stops.ts';
import { pinToProcessor } from './pinning.ts';
import { Run } from './run.ts';
import { Descriptor } from '../world/descriptors.ts';
import { writeSync } from 'node:fs';

const LOCK_EX = 2;
const WAIT_ALL = 0x40000000;

if (!isInitProcess(process.ppid)) throw new Error('the tracer changes mounts, so it runs only in a sandbox');
// A full disk is no defect of the tracer, so it gets no stack.
process.on('uncaughtExceptionMonitor', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'ENOSPC') return;
  writeSync(2, `${error.message}\n`);
  process.exit(1);
});
restoreCertificates();
const start = JSON.parse(process.argv[2]!) as TracerStart;
isolateTracer(start);
if (start.alias !== undefined && start.isolation.mounts) mountAlias(start.alias);
installWatchdog();
const harnessChannel = new Descriptor(REQUEST_FD);
onSlowStep(send);
useCacheLock((fd) => {
  while (sys.flock(fd, LOCK_EX) === -errno.EINTR);
});
const baseline = new Baseline();
let idleDriver: IdleDriver | undefined;

for (let request; (request = receive()) !== undefined; await setImmediate()) {
  const { action } = request;
  pinToProcessor(request.cpu, idleDriver?.pid);
  const run = new Run(start, request, idleDriver);
  const summary = action === 'trace' ? run.trace() : undefined;
  idleDriver = action === 'trace' ? run.keepDriver() : run.startDriver();
  run.close(idleDriver !== undefined);
  const isClean = baseline.restore(idleDriver?.pid);
  send({ summary, isReusable: isClean, hasDriver: idleDriver !== undefined });
}
// Collect the driver, so that its CPU time counts as that of the harness's descendants.
if (idleDriver !== undefined) sys.kill(idleDriver.pid, signals.SIGKILL);
while (idleDriver !== undefined && sys.wait4(-1, null, WAIT_ALL, null) !== -errno.ECHILD);
process.exit();

/** Reads one line. Returns undefined at the end of the input. */
function receive(): TracerRequest | undefined {
  const chunks: Buffer[] = [];
  while (chunks.at(-1)?.includes('\n') !== true) {
    while (!harnessChannel.isReady(POLLIN, -1));
    const chunk = Buffer.allocUnsafe(4096);
    const length = sys.read(REQUEST_FD, chunk, chunk.length);
    if (length <= 0) return undefined;
    chunks.push(chunk.subarray(0, length));
  }
  return JSON.parse(Buffer.concat(chunks).toString()) as TracerRequest;
}

/** A string announces a slow step. */
function send(reply: TracerReply | string): void {
  for (let rest = Buffer.from(`${JSON.stringify(reply)}\n`); rest.length > 0;) {
    while (!harnessChannel.isReady(POLLOUT, -1));
    const written = sys.write(REQUEST_FD, rest, rest.length);
    if (written < 0) return;
    rest = rest.subarray(written);
  }
}
