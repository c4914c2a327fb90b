/** Walks the Java stack of a thread that has left Java code, as it has at a system call and at a site. */
import { javaMachine } from '../../arch/index.ts';
import type { Frame } from '../../client/stacks/dump.ts';
import { unlessMalformed } from '../classes/class-file.ts';
import { OP } from '../classes/bytecode.ts';
import { findBlob, positionsInBlob } from './compiled-code.ts';
import { WORD, type HotSpot } from './hotspot.ts';
import { bytecodeOf, framesAt, type MethodPosition } from './methods.ts';

const MAX_FRAMES = 96;
/** The probes, and the adapters that Java's own stack traces leave out too. */
const HIDDEN_FRAME =
  /^java\.lang\.(?:FaultlineProbe|invoke\.(?:LambdaForm\$|\w+\$Holder)|Thread\.runWith)|\$\$Lambda/;

type Registers = Readonly<Record<'sp' | 'fp' | 'pc', number>>;

/** Returns the frames of a `JavaThread`, innermost first, up to one that cannot be read. */
export function readFrames(vm: HotSpot, thread: number): Frame[] {
  const frames: Frame[] = [];
  unlessMalformed(() => {
    for (const position of walk(vm, thread)) frames.push(...framesAt(vm, position));
  });
  return frames.filter((frame) => !HIDDEN_FRAME.test(frame.function!));
}

function* walk(vm: HotSpot, thread: number): Generator<MethodPosition> {
  const { frame } = javaMachine;
  const stubs = vm.pointer('AbstractInterpreter::_code');
  const interpreter = vm.pointer('StubQueue::_stub_buffer', stubs);
  const interpreterEnd = interpreter + vm.int('StubQueue::_buffer_limit', stubs);
  const callFromNative = vm.pointer('StubRoutines::_call_stub_return_address');
  const callerAt = (link: number, sp: number): Registers => ({
    sp,
    fp: vm.wordAt(link),
    pc: vm.wordAt(link + frame.returnAddress),
  });
  let registers = readAnchor(vm, vm.address('JavaThread::_anchor', thread));
  for (let left = MAX_FRAMES; left > 0 && registers !== undefined; left--) {
    const { sp, fp, pc } = registers;
    if (pc === callFromNative)
      registers = readAnchor(vm, vm.address('JavaCallWrapper::_anchor', vm.wordAt(fp + frame.callWrapper)));
    else if (interpreter <= pc && pc < interpreterEnd) {
      const method = vm.wordAt(fp + frame.method);
      const bytecode = vm.wordAt(fp + frame.bytecode);
      // The interpreter moves on to the next instruction before it waits for a monitor.
      const isAhead = left === MAX_FRAMES && vm.memory.read(bytecode - 1, 1)[0] === OP.monitorEnter;
      yield { method, offset: bytecode - Number(isAhead) - bytecodeOf(vm, method) };
      registers = callerAt(fp, vm.wordAt(fp + frame.callerSp));
    } else {
      const blob = findBlob(vm, pc);
      const size = blob === undefined ? 0 : vm.int('CodeBlob::_frame_size', blob) * WORD;
      if (size <= 0) return;
      yield* positionsInBlob(vm, blob!, pc, sp);
      registers = callerAt(sp + size - frame.linkBytes, sp + size);
    }
  }
}

/** An anchor records the last Java frame before native code. */
function readAnchor(vm: HotSpot, anchor: number): Registers | undefined {
  const sp = vm.pointer('JavaFrameAnchor::_last_Java_sp', anchor);
  if (sp === 0) return undefined;
  const pc = vm.pointer('JavaFrameAnchor::_last_Java_pc', anchor) || vm.wordAt(sp - WORD);
  return { sp, pc, fp: vm.pointer('JavaFrameAnchor::_last_Java_fp', anchor) };
}
