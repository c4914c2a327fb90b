/** Finds the *blob* of generated code at an address, and the methods that the JIT compiler has inlined there. */
import { Reader } from '../classes/class-file.ts';
import { WORD, type HotSpot } from './hotspot.ts';
import { readCompressed, type MethodPosition } from './methods.ts';

const FREE_SEGMENT = 0xff;
/** Three compressed integers. */
const MAX_SCOPE_BYTES = 15;

export function findBlob(vm: HotSpot, pc: number): number | undefined {
  const heaps = vm.pointer('CodeCache::_heaps');
  const count = vm.int(['GrowableArrayBase::_len', 'GenericGrowableArray::_len'], heaps);
  for (const heap of vm.wordsAt(vm.pointer('GrowableArray<int>::_data', heaps), count)) {
    const space = vm.address('CodeHeap::_memory', heap);
    const start = vm.pointer('VirtualSpace::_low', space);
    if (pc < start || pc >= vm.pointer('VirtualSpace::_high', space)) continue;
    const map = vm.pointer('VirtualSpace::_low', vm.address('CodeHeap::_segmap', heap));
    const segmentBytes = 2 ** vm.int('CodeHeap::_log2_segment_size', heap);
    // Each segment's byte tells how many segments to go back toward the start of the blob.
    for (let segment = Math.floor((pc - start) / segmentBytes); ;) {
      const distance = vm.memory.read(map + segment, 1).readUInt8();
      if (distance === FREE_SEGMENT) return undefined;
      if (distance === 0) return start + segment * segmentBytes + vm.sizeOf('HeapBlock');
      segment -= distance;
    }
  }
  return undefined;
}

/** Returns the positions of a frame with the return address `pc`, innermost first. A stub has none. */
export function positionsInBlob(vm: HotSpot, blob: number, pc: number, sp: number): MethodPosition[] {
  const kind = vm.memory.readString(vm.pointer('CodeBlob::_name', blob));
  if (kind === 'native nmethod')
    return [{ method: vm.pointer(['nmethod::_method', 'CompiledMethod::_method'], blob), offset: 0 }];
  if (kind !== 'nmethod') return [];
  const parts = partsOf(vm, blob);
  // Deoptimization replaces the return address, and saves the original in the frame.
  let scope =
    scopeAt(vm, parts, pc) ??
    scopeAt(vm, parts, vm.wordAt(sp + vm.int('nmethod::_orig_pc_offset', blob))) ??
    0;
  const positions: MethodPosition[] = [];
  while (scope > 0) {
    const reader = new Reader(vm.memory.read(parts.scopes + scope, MAX_SCOPE_BYTES));
    const caller = readCompressed(vm, reader);
    const method = readCompressed(vm, reader);
    const offset = readCompressed(vm, reader);
    positions.push({ method: vm.wordAt(parts.metadata + (method - 1) * WORD), offset: offset - 1 });
    scope = caller < scope ? caller : 0;
  }
  return positions;
}

type Parts = Readonly<Record<'code' | 'pcs' | 'pcsEnd' | 'scopes' | 'metadata', number>>;

function scopeAt(vm: HotSpot, { code, pcs, pcsEnd }: Parts, pc: number): number | undefined {
  const table = vm.memory.read(pcs, pcsEnd - pcs);
  for (let at = 0; at < table.length; at += vm.sizeOf('PcDesc'))
    if (table.readInt32LE(vm.address('PcDesc::_pc_offset', at)) === pc - code)
      return table.readInt32LE(vm.address('PcDesc::_scope_decode_offset', at));
  return undefined;
}

/** Java 23 moved the debug information out of the blob, and Java 25 the metadata. */
function partsOf(vm: HotSpot, blob: number): Parts {
  const pcsOffset = vm.int('nmethod::_scopes_pcs_offset', blob);
  if (!vm.has('nmethod::_immutable_data'))
    return {
      code: vm.pointer('CodeBlob::_code_begin', blob),
      pcs: blob + pcsOffset,
      pcsEnd: blob + vm.int('nmethod::_dependencies_offset', blob),
      scopes: vm.pointer('CompiledMethod::_scopes_data_begin', blob),
      metadata: blob + vm.int('nmethod::_metadata_offset', blob),
    };
  const data = vm.pointer('nmethod::_immutable_data', blob);
  const scopes = data + vm.int('nmethod::_scopes_data_offset', blob);
  const metadata = vm.has('CodeBlob::_mutable_data')
    ? vm.pointer('CodeBlob::_mutable_data', blob) + vm.int('CodeBlob::_relocation_size', blob)
    : blob + vm.int('CodeBlob::_data_offset', blob) + vm.short('nmethod::_metadata_offset', blob);
  return {
    code: blob + vm.int('CodeBlob::_code_offset', blob),
    pcs: data + pcsOffset,
    pcsEnd: scopes,
    scopes,
    metadata,
  };
}
