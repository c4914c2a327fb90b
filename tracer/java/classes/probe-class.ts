/**
 * Emits the class that probes call. It is in `java.lang`, which every module and class loader can see.
 *
 *     public final class FaultlineProbe {
 *       private static final int[] passes = new int[COUNTERS];
 *       private static native void pass(int probe);
 *
 *       public static void at(int probe) {
 *         int count = passes[probe & COUNTERS - 1]++;
 *         if (count >>> EXACT_PASS_BITS == 0 || (count & SAMPLING_INTERVAL - 1) == 0) pass(probe);
 *       }
 *     }
 */
import { CLASS_MAGIC } from './class-file.ts';
import { Constants, Writer } from './writer.ts';

const owner = 'java/lang/FaultlineProbe';
export const PROBE_METHOD = { owner, name: 'at', type: '(I)V' } as const;
export const NATIVE_METHOD = { owner, name: 'pass', type: '(I)V' } as const;
const PASSES = { owner, name: 'passes', type: '[I' } as const;

const COUNTERS = 1 << 19;
/** A native call at every pass would make a computation many times slower, so a site that is passed often is sampled. */
const EXACT_PASS_BITS = 14;
const SAMPLING_INTERVAL = 64;
/** The last version that needs no frames. */
const VERSION = 49;
const PUBLIC = 1;
const PRIVATE = 2;
const STATIC = 8;
const FINAL = 0x10;
const NATIVE = 0x100;
const MAX_STACK = 4;
const MAX_LOCALS = 2;

export function emitProbeClass(): Buffer {
  const pool = new Constants(1);
  const out = new Writer();
  const passes = pool.member('field', PASSES);
  const member = (
    access: number,
    { name, type }: { name: string; type: string },
    code?: number[][],
  ): void => {
    out
      .u2(access | STATIC)
      .u2(pool.text(name))
      .u2(pool.text(type))
      .u2(code === undefined ? 0 : 1);
    if (code !== undefined)
      out.u2(pool.text('Code')).sized(() =>
        out
          .u2(MAX_STACK)
          .u2(MAX_LOCALS)
          .sized(() => out.append(code.flat()))
          .u4(0),
      );
  };
  out
    .u2(PUBLIC | FINAL)
    .u2(pool.class(owner))
    .u2(pool.class('java/lang/Object'))
    .u2(0);
  out.u2(1);
  member(PRIVATE | FINAL, PASSES);
  out.u2(3);
  member(PRIVATE | NATIVE, NATIVE_METHOD);
  member(0, { name: '<clinit>', type: '()V' }, [
    [0x12, pool.integer(COUNTERS), 0xbc, 10], // ldc, newarray int
    [0xb3, 0, passes, 0xb1], // putstatic, return
  ]);
  // HotSpot inlines methods of up to 35 bytes everywhere.
  member(PUBLIC, PROBE_METHOD, [
    [0xb2, 0, passes], // getstatic
    [0x1a, 0x12, pool.integer(COUNTERS - 1), 0x7e], // iload_0, ldc, iand
    [0x5c, 0x2e, 0x59, 0x3c], // dup2, iaload, dup, istore_1
    [0x04, 0x60, 0x4f], // iconst_1, iadd, iastore
    [0x1b, 0x10, EXACT_PASS_BITS, 0x7c, 0x99, 0, 10], // iload_1, bipush, iushr, ifeq call
    [0x1b, 0x10, SAMPLING_INTERVAL - 1, 0x7e, 0x9a, 0, 7], // iload_1, bipush, iand, ifne end
    [0x1a, 0xb8, 0, pool.member('method', NATIVE_METHOD)], // call: iload_0, invokestatic
    [0xb1], // end: return
  ]);
  return new Writer()
    .u4(CLASS_MAGIC)
    .u4(VERSION)
    .u2(pool.count)
    .append(pool.writer.bytes)
    .append(out.bytes)
    .u2(0).bytes;
}
