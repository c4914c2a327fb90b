/** Tells from the symbol of a C++ or Rust function whether it is the program's own code, and whether it synchronizes threads. */
import { isStandardName, plainName } from './function-names.ts';
import { findLambdaName } from './itanium-names.ts';

/** GoogleTest, Rust's test harness, and the crates that the harness and Rust's backtraces are built from. */
const SUPPORT_NAMESPACE = /^<?&?(?:testing|test|getopts|addr2line|gimli|miniz_oxide|object|rustc_demangle)::/;
/** An optimizer inlines the program's closures into these. */
const CLOSURE_CALLER = /\bFnOnce\b.*::call_once|::(?:__rust_begin_short_backtrace|_M_run|_M_invoke)$/;
const SYNCHRONIZING_FUNCTION = new RegExp(
  [
    /^<?&?(?:std|core|alloc)::(?:sync|thread)::/,
    /^std::(?:__1::)?(?:(?:__)?atomic|\w*mutex::|(?:unique|shared|scoped)_lock::|lock_guard::|condition_variable)/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

/** Returns whether a function is part of a standard library or a test framework, although it is compiled into the program. */
export function isSupportCode(symbol: string): boolean {
  const name = plainName(symbol);
  if (!isStandardName(name) && !SUPPORT_NAMESPACE.test(name)) return false;
  return !CLOSURE_CALLER.test(name) && findLambdaName(symbol) === undefined;
}

/** Without optimization, as in `cargo test`, each use of an atomic or a lock is a call of such a function. */
export const isSyncFunction = (symbol: string): boolean => SYNCHRONIZING_FUNCTION.test(plainName(symbol));
