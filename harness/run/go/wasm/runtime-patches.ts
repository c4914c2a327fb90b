/** Connects `templates/go-test/scheduler.go` to the Go runtime. */
import { insertAtFunctionStart, type SourcePatch, type PatchSet } from './overlay.ts';

/** Declares a function that the scheduler implements. */
const declareImport = (file: string, name: string): SourcePatch => [file, /$/, `\nfunc ${name}()\n`];

/** A plain load is atomic in WebAssembly, which has one thread. */
const atomicLoad = (type: string): readonly SourcePatch[] => [
  ['sync/atomic/asm.s', new RegExp(`^TEXT ·Load${type}\\(SB\\).*\\n.*`, 'm'), '\n'],
  [
    'sync/atomic/doc.go',
    new RegExp(`^(?://go:noescape\\n)?(func Load${type}\\(.*)$`, 'm'),
    '$1 { faultlineBeforeLoad(); return *addr }',
  ],
];

const SCHEDULER_PATCHES: readonly SourcePatch[] = [
  // Patches that hand goroutine scheduling to the virtual-time scheduler.
  insertAtFunctionStart('runtime/proc.go', 'runqput', 'if faultlineEnqueue(gp) { return }'),
  insertAtFunctionStart('runtime/proc.go', 'globrunqput', 'if faultlineEnqueue(gp) { return }'),
  insertAtFunctionStart('runtime/proc.go', 'newproc', 'faultlineStarting = true'),
  ['runtime/proc.go', /:= beforeIdle\(now, pollUntil\)/, ':= (*g)(nil), faultlineIdle(pollUntil)'],
  // Park the signal goroutine: signals never arrive, and the runtime would wait for them in a busy loop.
  insertAtFunctionStart('runtime/lock_wasip1.go', 'notetsleepg', 'if n == &sig.note { faultlinePark() }'),
  // Patches that replace the clock with virtual time.
  insertAtFunctionStart('runtime/os_wasip1.go', 'nanotime1', 'return faultlineNow'),
  insertAtFunctionStart('runtime/os_wasip1.go', 'walltime1', 'return faultlineWalltime()'),
  insertAtFunctionStart('time/time.go', 'Now', 'faultlineBeforeNow()'),
  declareImport('time/time.go', 'faultlineBeforeNow'),
  // Patches that derive random numbers from the seed.
  insertAtFunctionStart('runtime/rand.go', 'rand', 'return faultlineRuntimeStream.next()'),
  ['runtime/select.go', /cheaprandn\(/, 'faultlineBelow('],
  ['math/rand/rand.go', / runtime\.rand$/m, ' runtime.faultlineProgramRand'],
  ['math/rand/v2/rand.go', / runtime\.rand$/m, ' runtime.faultlineProgramRand'],
  // Patches that let the scheduler preempt busy loops.
  insertAtFunctionStart('runtime/select.go', 'selectgo', 'faultlinePoll()'),
  insertAtFunctionStart('runtime/chan.go', 'selectnbrecv', 'faultlinePoll()'),
  insertAtFunctionStart('runtime/chan.go', 'selectnbsend', 'faultlinePoll()'),
  insertAtFunctionStart('runtime/time.go', 'timeSleep', 'faultlinePoll()'),
  insertAtFunctionStart('time/time.go', 'Since', 'faultlineBeforeNow()'),
  insertAtFunctionStart('sync/mutex.go', '\\(m \\*Mutex\\) Lock', 'faultlineBeforeLock()'),
  insertAtFunctionStart('sync/rwmutex.go', '\\(rw \\*RWMutex\\) RLock', 'faultlineBeforeLock()'),
  declareImport('sync/mutex.go', 'faultlineBeforeLock'),
  ...atomicLoad('Int32'),
  declareImport('sync/atomic/doc.go', 'faultlineBeforeLoad'),
];

export const RUNTIME_PATCHES: PatchSet = {
  patches: SCHEDULER_PATCHES,
  addedFiles: { 'runtime/faultline.go': 'scheduler.go' },
};
