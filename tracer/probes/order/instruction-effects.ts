/** Tells what a thread that stands at a site is about to do. */
import { arch, operands } from '../../arch/index.ts';
import { processor } from '../../arch/processor.ts';
import type { Access } from '../../arch/operand-reader.ts';
import { SITE_FLAGS } from '../../binaries/sites.ts';
import type { Effect, SharedObject } from '../../client/order/protocol.ts';
import { mappingsOf, type Mapping } from '../../kernel/maps.ts';
import type { Thread } from '../../world/thread.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { BreakpointHit } from '../breakpoints/probe.ts';
import { JavaLibrary } from '../../java/classes/library.ts';
import { javaEffect } from './java-points.ts';
import { goFunctionsOf, selectedChannels } from './go-runtime.ts';

const INSTRUCTION_BYTES = 32;
/** A smaller argument is a number. */
const LOWEST_ADDRESS = 0x10000;
export const NO_EFFECT: Effect = { kind: 'other', objects: [], isReadOnly: true };

const sharedMappings = new WeakMap<AddressSpace, readonly Mapping[]>();

/** The thread's registers must be loaded. */
export function instructionEffect(thread: Thread, { space, file, site }: BreakpointHit): Effect {
  const { binary, base } = file;
  if (binary instanceof JavaLibrary) return javaEffect(thread, binary, site) ?? NO_EFFECT;
  const pc = file.addressOf(site);
  const flags = binary.sites.flags[site]!;
  const bytes = thread.memory.readStruct(pc, INSTRUCTION_BYTES);
  const { length } = arch.breakpoint.instruction;
  bytes.set(binary.sites.bytes.subarray(site * length, (site + 1) * length));
  const access = accessAt(thread, bytes, pc);
  if (access === undefined) return NO_EFFECT;
  const { instruction, address, size, isWrite } = access;
  const isVariable = (at: number): boolean =>
    at >= LOWEST_ADDRESS &&
    Number.isSafeInteger(at) &&
    !binary.segments.some(
      ({ start, end, isWritable }) => !isWritable && start <= at - base && at - base < end,
    );
  const objectsAt = (addresses: readonly number[], byteCount = 1): SharedObject[] =>
    addresses.filter(isVariable).map((at) => memoryObject(thread, space, at, byteCount));
  const isTailCall =
    instruction.flow === 'jump' &&
    instruction.target !== undefined &&
    arch.code.isLibraryStub(thread.memory.read(instruction.target, INSTRUCTION_BYTES));
  if (instruction.flow === 'call' || isTailCall) {
    const callee = (instruction.target ?? NaN) - base;
    // Only Go's runtime has no sites that show what it uses.
    if (binary.isGo && !(binary.sites.addresses[binary.firstSiteFrom(callee)]! - callee > INSTRUCTION_BYTES))
      return NO_EFFECT;
    // Functions of locks, channels and streams take their object first.
    const goArgument = operands.goArguments[callee === goFunctionsOf(file).tryReceive ? 1 : 0]!;
    const first = thread.register(binary.isGo ? goArgument : operands.firstArgument);
    const isSelect = callee === goFunctionsOf(file).select;
    const candidates = isSelect ? selectedChannels(thread) : [first];
    const isMapped = (at: number): boolean => isVariable(at) && thread.memory.read(at, 1).length === 1;
    return { kind: 'call', objects: objectsAt(candidates.filter(isMapped)), isReadOnly: false };
  }
  if (address === undefined || !(instruction.isAtomic || (flags & SITE_FLAGS.memory) !== 0)) return NO_EFFECT;
  const kind = instruction.isAtomic ? 'atomic' : isWrite ? 'write' : 'read';
  return { kind, objects: objectsAt([address], size), isReadOnly: kind === 'read' };
}

/** Returns the memory access of the exclusive loop that the thread is about to enter, if any. Such a loop can hold no breakpoint. */
export function atomicLoopEffect(thread: Thread, { space, file, site }: BreakpointHit): Effect | undefined {
  if ((file.binary.sites.flags[site]! & SITE_FLAGS.sync) === 0) return undefined;
  const register = (index: number): number => processor.readRegister(thread.tid, index);
  const pc = register(arch.registers.pc);
  const access = operands.accessOf(thread.memory.readStruct(pc, INSTRUCTION_BYTES), pc, register);
  if (access?.address === undefined || !access.instruction.isAtomic || access.instruction.isSteppable)
    return undefined;
  return {
    kind: 'atomic',
    objects: [memoryObject(thread, space, access.address, access.size)],
    isReadOnly: false,
  };
}

/** The call of a helper for an atomic operation counts as the helper's instruction, which uses the same registers. */
function accessAt(thread: Thread, bytes: Buffer, pc: number): Access | undefined {
  const register = (index: number): number => thread.register(index);
  const access = operands.accessOf(bytes, pc, register);
  const target = access?.instruction.target;
  if (target === undefined || arch.code.findOutlinedAtomic === undefined) return access;
  const callee = thread.memory.readStruct(target, INSTRUCTION_BYTES);
  const offset = arch.code.findOutlinedAtomic(callee);
  return offset === undefined
    ? access
    : operands.accessOf(callee.subarray(offset), target + offset, register);
}

function memoryObject(
  { tid, process }: Thread,
  space: AddressSpace,
  address: number,
  size: number,
): SharedObject {
  if (space.sharesMemory && !sharedMappings.has(space))
    sharedMappings.set(
      space,
      mappingsOf(tid).filter(({ permissions }) => permissions.endsWith('s')),
    );
  const shared = sharedMappings.get(space)?.find(({ start, end }) => start <= address && address < end);
  const objectIn = (region: string, start: number): SharedObject => ({
    kind: 'memory',
    name: `0x${address.toString(16)}`,
    key: `${region} ${start}`,
    range: { region, start, end: start + size },
  });
  if (shared === undefined) return objectIn(String(process.id), address);
  // Anonymous mappings all have this name. They are inherited, so their addresses tell them apart.
  const isAnonymous = shared.path.startsWith('/dev/zero');
  return objectIn(shared.path, isAnonymous ? address : address - shared.start + shared.offset);
}
