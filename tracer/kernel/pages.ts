/** The sizes of pages and addresses, which depend on how the kernel was built. */
import { libcFunction } from './libc.ts';
import { isFfiInstalled } from '../../platform/node/ffi.ts';

const AT_PAGESZ = 6;
/** Points into the stack, which lies at the top of the address space. */
const AT_RANDOM = 25;
/** Without the foreign functions nothing is traced, so any size will do. */
const getauxval = isFfiInstalled() ? libcFunction('long getauxval(long)') : () => 4096;

export const PAGE_BYTES = getauxval(AT_PAGESZ);
/** The power of two below which the kernel places mappings. */
export const ADDRESS_LIMIT = 2 ** getauxval(AT_RANDOM).toString(2).length;

export const alignDown = (address: number, unit: number): number => address - (address % unit);
export const alignUp = (address: number, unit: number): number => alignDown(address + unit - 1, unit);
