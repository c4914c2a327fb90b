/**
 * Calls C functions through Koffi. Only its prebuilt binaries are dependencies: the package `koffi`, which merely loads
 * one, has an install script, at which npm warns and pnpm fails.
 */
import { createRequire } from 'node:module';

export const FFI_PACKAGE = `@koromix/koffi-${process.platform}-${process.arch}`;

type ForeignFunction = (...args: unknown[]) => number;

/** The part of https://koffi.dev that is used here. All foreign functions have integer results. */
export interface Ffi {
  /** With null, returns the symbols of the running process. */
  load(path: null): {
    func(prototype: string): ForeignFunction;
    func(name: string, result: string, parameters: readonly string[]): ForeignFunction;
  };
  errno(): number;
  view(address: bigint, length: number): ArrayBuffer;
  proto(result: string, parameters: readonly string[]): object;
  call(address: bigint, type: object, ...args: unknown[]): unknown;
}

export function isFfiInstalled(): boolean {
  try {
    return createRequire(import.meta.url).resolve(FFI_PACKAGE) !== '';
  } catch {
    return false;
  }
}

/** Throws if the optional package is not installed. */
export function loadFfi(): Ffi {
  return createRequire(import.meta.url)(FFI_PACKAGE) as Ffi;
}

function failWithoutFfi(): never {
  throw new Error(`${FFI_PACKAGE} is not installed`);
}

/** Declares functions that throw when they are called. */
export const MISSING_FFI: Ffi = {
  load: () => ({ func: () => failWithoutFfi }),
  errno: failWithoutFfi,
  view: failWithoutFfi,
  proto: failWithoutFfi,
  call: failWithoutFfi,
};
