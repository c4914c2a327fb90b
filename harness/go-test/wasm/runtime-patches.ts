/**
 * Connects `templates/go-test/scheduler.go` to the Go runtime. The patched copies of the standard library's files
 * reach the compiler through `go build -overlay`, so the Go installation is not modified.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { templateFolder } from '../../templates.ts';
import { GoTestError, type Toolchain } from '../toolchain.ts';

const NEWEST_TESTED = 'go1.26.3';

/** A file below `GOROOT/src`, a pattern that must occur in it, and the replacement. */
type Patch = readonly [file: string, pattern: RegExp, replacement: string];

/** Inserts code at the start of a function, on the same line so that stack traces keep their line numbers. */
const atStart = (file: string, name: string, code: string): Patch => [
  file,
  new RegExp(`^func ${name}\\(.*\\{$`, 'm'),
  `$& ${code};`,
];

/** Declares a function that the scheduler implements. */
const declare = (file: string, name: string): Patch => [file, /$/, `\nfunc ${name}()\n`];

/** A plain load is atomic in WebAssembly, which has one thread. */
const atomicLoad = (type: string): readonly Patch[] => [
  ['sync/atomic/asm.s', new RegExp(`^TEXT ·Load${type}\\(SB\\).*\\n.*`, 'm'), '\n'],
  [
    'sync/atomic/doc.go',
    new RegExp(`^(?://go:noescape\\n)?(func Load${type}\\(.*)$`, 'm'),
    '$1 { faultlineBeforeLoad(); return *addr }',
  ],
];

const PATCHES: readonly Patch[] = [
  // Patches that hand goroutine scheduling to the virtual-time scheduler.
  atStart('runtime/proc.go', 'runqput', 'if faultlineEnqueue(gp) { return }'),
  atStart('runtime/proc.go', 'globrunqput', 'if faultlineEnqueue(gp) { return }'),
  atStart('runtime/proc.go', 'newproc', 'faultlineStarting = true'),
  ['runtime/proc.go', /:= beforeIdle\(now, pollUntil\)/, ':= (*g)(nil), faultlineIdle(pollUntil)'],
  // Park the signal goroutine: signals never arrive, and the runtime would wait for them in a busy loop.
  atStart('runtime/lock_wasip1.go', 'notetsleepg', 'if n == &sig.note { faultlinePark() }'),
  // Patches that replace the clock with virtual time.
  atStart('runtime/os_wasip1.go', 'nanotime1', 'return faultlineNow'),
  atStart('runtime/os_wasip1.go', 'walltime1', 'return faultlineWalltime()'),
  atStart('time/time.go', 'Now', 'faultlineBeforeNow()'),
  declare('time/time.go', 'faultlineBeforeNow'),
  // Patches that derive random numbers from the seed.
  atStart('runtime/rand.go', 'rand', 'return faultlineRuntimeStream.next()'),
  ['runtime/select.go', /cheaprandn\(/, 'faultlineBelow('],
  ['math/rand/rand.go', / runtime\.rand$/m, ' runtime.faultlineProgramRand'],
  ['math/rand/v2/rand.go', / runtime\.rand$/m, ' runtime.faultlineProgramRand'],
  // Patches that let the scheduler preempt busy loops.
  atStart('runtime/select.go', 'selectgo', 'faultlinePoll()'),
  atStart('runtime/chan.go', 'selectnbrecv', 'faultlinePoll()'),
  atStart('runtime/chan.go', 'selectnbsend', 'faultlinePoll()'),
  atStart('runtime/time.go', 'timeSleep', 'faultlinePoll()'),
  atStart('time/time.go', 'Since', 'faultlineBeforeNow()'),
  atStart('sync/mutex.go', '\\(m \\*Mutex\\) Lock', 'faultlineBeforeLock()'),
  atStart('sync/rwmutex.go', '\\(rw \\*RWMutex\\) RLock', 'faultlineBeforeLock()'),
  declare('sync/mutex.go', 'faultlineBeforeLock'),
  ...atomicLoad('Int32'),
  declare('sync/atomic/doc.go', 'faultlineBeforeLoad'),
];

/** Writes the patched files to `scratch` and returns the path of the overlay that lists them. */
export function writeOverlay(
  { root, version }: Pick<Toolchain, 'root' | 'version'>,
  scratch: string,
): string {
  const texts = new Map<string, string>();
  for (const [file, pattern, replacement] of PATCHES) {
    const path = join(root, 'src', file);
    const text = texts.get(path) ?? (existsSync(path) ? readFileSync(path, 'utf8') : '');
    if (text === '' || !pattern.test(text)) {
      throw new GoTestError(
        `${version} is not supported, because its ${file} has changed. ` +
          `Set GOTOOLCHAIN=${NEWEST_TESTED} to make go download and use a supported version.`,
      );
    }
    texts.set(path, text.replace(pattern, replacement));
  }
  const scheduler = readFileSync(join(templateFolder('go-test'), 'scheduler.go'), 'utf8');
  texts.set(join(root, 'src', 'runtime', 'faultline.go'), scheduler);
  const replaced = [...texts].map(([path, text], index) => {
    const copy = join(scratch, `overlay-${index}${path.slice(path.lastIndexOf('.'))}`);
    writeFileSync(copy, text);
    return [path, copy];
  });
  const overlay = join(scratch, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replaced) }));
  return overlay;
}
