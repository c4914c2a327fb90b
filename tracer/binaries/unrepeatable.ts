/** Finds the instructions of a binary whose results differ between runs although they cannot be made to fault. */
import { createCodeSearch, decodeFunctionsAt } from './code-search.ts';
import type { ElfFile, Segment } from './elf.ts';

/** A FIPS module of BoringSSL or AWS-LC hashes its code in memory, and aborts if it has changed. */
const SELF_CHECK_TEXT = 'FIPS integrity test';

/** Returns their positions in the file. Every traced program pays for this, so it decodes only functions that may have one. */
export const unrepeatableOffsets = createCodeSearch('traps', findOffsets);

function findOffsets(file: ElfFile, code: readonly Segment[]): number[] {
  const candidates = code.flatMap((segment) =>
    file.arch.code.findUnrepeatable(file.bytesOf(segment)).map((offset) => segment.start + offset),
  );
  const offsets = decodeFunctionsAt(file, candidates)
    .flat()
    .filter(
      ({ address, isReached, isSteppable }) =>
        isReached && !isSteppable && file.arch.code.trapFor(file.bytesAt(address)),
    )
    .map(({ address }) => {
      const { start, offset } = file.segmentAt(address)!;
      return address - start + offset;
    });
  const checksItself =
    offsets.length > 0 && file.segments.some((segment) => file.bytesOf(segment).includes(SELF_CHECK_TEXT));
  return checksItself ? [] : offsets;
}
