/**
 * What the simulator does with each built-in module, and with each export of `process`, `os` and `util`:
 *
 * - `pure`: it computes, or describes the machine in a way that does not change.
 * - `node`: its state and its effects belong to the node that uses it. Parts of such a module may be refused.
 * - `refused`: it may be loaded, but using it ends the run.
 * - `caveat`: it is not simulated, and using it gives the run a caveat.
 */
export type Treatment = 'pure' | 'node' | 'refused' | 'caveat';

function table(names: Partial<Record<Treatment, string>>): ReadonlyMap<string, Treatment> {
  return new Map(
    Object.entries(names).flatMap(([treatment, list]) =>
      list.split(/\s+/).map((name) => [name, treatment as Treatment] as const),
    ),
  );
}

export const BUILT_IN_MODULES = table({
  pure: `assert assert/strict buffer constants events path/posix path/win32 punycode querystring readline readline/promises sea stream
    stream/consumers stream/promises stream/web string_decoder url util/types _stream_duplex _stream_passthrough _stream_readable
    _stream_transform _stream_writable`,
  node: `async_hooks console crypto diagnostics_channel dns dns/promises fs fs/promises http module net os path perf_hooks process sqlite sys
    timers timers/promises tty util v8 vm worker_threads zlib _http_agent _http_client _http_common _http_incoming _http_outgoing
    _http_server`,
  refused: `child_process cluster dgram http2 https repl test/reporters tls wasi _stream_wrap _tls_common _tls_wrap`,
  caveat: `domain ffi inspector inspector/promises test trace_events`,
});

export const BUILT_IN_EXPORTS = {
  process: table({
    pure: `allowedNodeEnvironmentFlags arch argv0 assert config constrainedMemory debugPort domain execPath features getegid geteuid getgid
      getgroups getuid moduleLoadList platform ref release sourceMapsEnabled unref version versions _eval _exiting _preload_modules
      _print_eval _startProfilerIdleNotifier _stopProfilerIdleNotifier _tickCallback`,
    node: `abort argv availableMemory channel chdir connected cpuUsage cwd disconnect dlopen emitWarning env execArgv exit exitCode finalization
      getActiveResourcesInfo getBuiltinModule hasUncaughtExceptionCaptureCallback hrtime kill loadEnvFile mainModule memoryUsage nextTick
      openStdin pid ppid reallyExit resourceUsage send setSourceMapsEnabled setUncaughtExceptionCaptureCallback stderr stdin stdout
      threadCpuUsage title umask uptime _events _eventsCount _fatalException _getActiveHandles _getActiveRequests _maxListeners _rawDebug`,
    refused: `addUncaughtExceptionCaptureCallback execve _debugEnd _debugProcess _kill _linkedBinding`,
    caveat: `binding initgroups report setegid seteuid setgid setgroups setuid`,
  }),
  os: table({
    pure: `arch availableParallelism constants devNull endianness EOL machine platform release totalmem type userInfo version`,
    node: `cpus freemem getPriority homedir hostname loadavg networkInterfaces setPriority tmpdir uptime`,
  }),
  util: table({
    pure: `aborted callbackify convertProcessSignalToExitCode debug debuglog deprecate diff format formatWithOptions getCallSite getCallSites
      getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect isArray isBoolean isBuffer isDate isDeepStrictEqual
      isError isFunction isNull isNullOrUndefined isNumber isObject isPartialDeepStrictEqual isPrimitive isRegExp
      isString isSymbol isUndefined log markPromiseAsHandled MIMEParams MIMEType parseEnv promisify stripVTControlCharacters styleText
      TextDecoder TextEncoder toUSVString transferableAbortController transferableAbortSignal types _errnoException _exceptionWithHostPort _extend`,
    node: `parseArgs`,
    refused: `debounce setTraceSigInt throttle`,
  }),
};
