/**
 * Reads the system call of an operation. The tracer's log has it only as text, with its paths and its result:
 * `mkdir("out") = EEXIST`. An operation on memory has no call.
 */
import type { Operation } from '../../../tracer/index.ts';

export const callName = ({ call = '' }: Operation): string => /^\w*/.exec(call)![0];

/** Returns the error that the call returned, such as `EBADF`. */
export const errorOf = ({ call = '' }: Operation): string | undefined => / = (E[A-Z]+)$/.exec(call)?.[1];

export const hasFailed = (operation: Operation): boolean => errorOf(operation) !== undefined;

/** Whether an argument is a path. A call on a descriptor has none, or an empty one. */
export const namesPath = ({ call = '' }: Operation): boolean => /"[^", ]/.test(call.replaceAll('""', ''));
