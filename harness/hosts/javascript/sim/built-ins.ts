/**
 * What the simulator does with each export of each built-in module, with each global, and with the members of the globals that
 * have a clock or a generator. Constants are left out. `built-ins.test.ts` fails if Node.js has a name that is missing here.
 *
 * - `pure`: it is passed through, because it reads no clock, draws nothing and does not wait for the machine.
 * - `replaced`: the simulator has a function in its place. It may refuse some arguments.
 * - `derived`: it is simulated or refused through its members, through the node's own `process` and modules, or through what it calls.
 * - `refused`: a call ends the run, and names it.
 */
export type Treatment = 'pure' | 'replaced' | 'derived' | 'refused';

const NAMES: { readonly [owner: string]: { readonly [treatment in Treatment]?: string } } = {
  'node:_http_agent': {
    pure: `hasPendingRead`,
    derived: `Agent globalAgent`,
  },
  'node:_http_client': {
    derived: `ClientRequest`,
  },
  'node:_http_common': {
    pure: `_checkInvalidHeaderChar _checkIsHttpToken calculateLenientFlags chunkExpression continueExpression freeParser
      HTTPParser isLenient kIncomingMessage kSkipPendingData methods parsers prepareError`,
  },
  'node:_http_incoming': {
    pure: `asciiEqualIgnoreCase getRawHeader kDetachAbortSignal kHeadersCount readStart readStop`,
    derived: `IncomingMessage`,
  },
  'node:_http_outgoing': {
    pure: `isValidHeaderName isValidHeaderValue kHighWaterMark kUniqueHeaders parseUniqueHeadersOption validateHeaderName
      validateHeaderValue`,
    derived: `OutgoingMessage`,
  },
  'node:_http_server': {
    pure: `httpServerPreClose kConnectionsCheckingInterval kServerResponse STATUS_CODES storeHTTPOptions`,
    derived: `_connectionListener Server ServerResponse setupConnectionsTracking`,
  },
  'node:_tls_common': {
    pure: `createSecureContext SecureContext translatePeerCertificate`,
  },
  'node:_tls_wrap': {
    derived: `connect createServer Server TLSSocket`,
  },
  'node:assert': {
    pure: `Assert AssertionError deepEqual deepStrictEqual doesNotMatch doesNotReject doesNotThrow equal fail ifError match
      notDeepEqual notDeepStrictEqual notEqual notStrictEqual ok partialDeepStrictEqual rejects strict strictEqual throws`,
  },
  'node:async_hooks': {
    replaced: `createHook`,
    derived: `AsyncLocalStorage AsyncResource asyncWrapProviders executionAsyncId executionAsyncResource triggerAsyncId`,
  },
  'node:buffer': {
    pure: `atob btoa Buffer constants INSPECT_MAX_BYTES isAscii isLatin1 isUtf8 kMaxLength kStringMaxLength transcode`,
    replaced: `File resolveObjectURL`,
    derived: `Blob`,
  },
  'node:child_process': {
    derived: `ChildProcess`,
    refused: `_forkChild exec execFile execFileSync execSync fork spawn spawnSync`,
  },
  'node:cluster': {
    pure: `_events _eventsCount _maxListeners isMaster isPrimary isWorker schedulingPolicy settings workers`,
    derived: `disconnect setupMaster setupPrimary Worker`,
    refused: `fork`,
  },
  'node:console': {
    derived: `_ignoreErrors _stderr _stderrErrorHandler _stdout _stdoutErrorHandler _times assert clear Console context count
      countReset createTask debug dir dirxml error group groupCollapsed groupEnd info log profile profileEnd table time
      timeEnd timeLog timeStamp trace warn`,
  },
  'node:constants': {
    pure: `defaultCipherList defaultCoreCipherList`,
  },
  'node:crypto': {
    pure: `argon2Sync Certificate checkPrimeSync Cipheriv constants createCipheriv createDecipheriv createHash createHmac
      createMac createPrivateKey createPublicKey createSecretKey createVerify Decipheriv fips getCipherInfo getCiphers
      getCurves getFips getHashes getMacs hash Hash hkdfSync Hmac parsePKCS12 pbkdf2Sync privateDecrypt
      privateEncrypt publicDecrypt scryptSync secureHeapUsed setEngine setFips timingSafeEqual Verify X509Certificate`,
    replaced: `argon2 checkPrime createDiffieHellman decapsulate diffieHellman generateKey generateKeyPair generateKeyPairSync
      generateKeySync generatePrime generatePrimeSync hkdf pbkdf2 prng pseudoRandomBytes publicEncrypt
      randomBytes randomFill randomFillSync randomInt randomUUID randomUUIDv7 rng scrypt sign verify`,
    derived: `createDiffieHellmanGroup createECDH createSign DiffieHellman DiffieHellmanGroup ECDH getDiffieHellman getRandomValues
      KeyObject Sign subtle webcrypto`,
    refused: `encapsulate`,
  },
  'node:dgram': {
    refused: `createSocket Socket`,
  },
  'node:diagnostics_channel': {
    derived: `boundedChannel BoundedChannel channel Channel hasSubscribers subscribe tracingChannel unsubscribe`,
  },
  'node:dns': {
    replaced: `getDefaultResultOrder getServers lookup setDefaultResultOrder setServers`,
    derived: `promises`,
    refused: `lookupService resolve resolve4 resolve6 resolveAny resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr
      Resolver resolveSoa resolveSrv resolveTlsa resolveTxt reverse`,
  },
  'node:dns/promises': {
    replaced: `getDefaultResultOrder getServers lookup setDefaultResultOrder setServers`,
    refused: `lookupService resolve resolve4 resolve6 resolveAny resolveCaa resolveCname resolveMx resolveNaptr resolveNs resolvePtr
      Resolver resolveSoa resolveSrv resolveTlsa resolveTxt reverse`,
  },
  'node:domain': {
    derived: `_stack active`,
    refused: `create createDomain Domain`,
  },
  'node:events': {
    pure: `addAbortListener captureRejections captureRejectionSymbol defaultMaxListeners errorMonitor EventEmitter
      EventEmitterAsyncResource getEventListeners getMaxListeners init kMaxEventTargetListeners
      kMaxEventTargetListenersWarned listenerCount on once setMaxListeners usingDomains`,
  },
  'node:fs': {
    pure: `_toUnixTimestamp constants Dirent`,
    replaced: `access accessSync appendFile appendFileSync chmod chmodSync chown chownSync close closeSync copyFile copyFileSync cp
      cpSync createReadStream createWriteStream exists existsSync fchmod fchmodSync fchown fchownSync fdatasync fdatasyncSync
      fstat fstatSync fsync fsyncSync ftruncate ftruncateSync futimes futimesSync lchown lchownSync link linkSync lstat
      lstatSync lutimes lutimesSync mkdir mkdirSync mkdtemp mkdtempDisposableSync mkdtempSync mkstemp mkstempSync open
      openAsBlob openAsBlobSync opendir opendirSync openSync read readdir readdirSync readFile readFileSync readlink
      readlinkSync readSync readv readvSync realpath realpathSync rename renameSync rm rmdir rmdirSync rmSync stat statfs
      statfsSync statSync symlink symlinkSync truncate truncateSync unlink unlinkSync Utf8Stream utimes utimesSync write
      writeFile writeFileSync writeSync writev writevSync`,
    derived: `Dir FileReadStream FileWriteStream glob globSync lchmod lchmodSync promises ReadStream Stats unwatchFile WriteStream`,
    refused: `watch watchFile`,
  },
  'node:fs/promises': {
    pure: `constants`,
    replaced: `access appendFile chmod chown copyFile cp lchmod lchown link lstat lutimes mkdir mkdtemp mkdtempDisposable mkstemp open
      opendir readdir readFile readlink realpath rename rm rmdir stat statfs symlink truncate unlink utimes writeFile`,
    derived: `glob`,
    refused: `watch`,
  },
  'node:http': {
    pure: `CloseEvent isValidHeaderName isValidHeaderValue maxHeaderSize MessageEvent METHODS setGlobalProxyFromEnv
      setMaxIdleHTTPParsers STATUS_CODES validateHeaderName validateHeaderValue websocketMask websocketUnmask`,
    derived: `_connectionListener Agent ClientRequest createServer get globalAgent IncomingMessage OutgoingMessage request Server
      ServerResponse WebSocket`,
  },
  'node:http2': {
    pure: `constants getDefaultSettings getPackedSettings getUnpackedSettings sensitiveHeaders`,
    derived: `createSecureServer createServer Http2ServerRequest Http2ServerResponse`,
    refused: `connect performServerHandshake`,
  },
  'node:https': {
    derived: `Agent createServer get globalAgent request Server`,
  },
  'node:inspector': {
    pure: `close console DOMStorage Network NetworkResources url`,
    derived: `Session`,
    refused: `open waitForDebugger`,
  },
  'node:module': {
    pure: `_findPath _initPaths _nodeModulePaths _pathCache _preloadModules _readPackage _resolveFilename _resolveLookupPaths
      _stat builtinModules constants findPackageJSON findSourceMap flushCompileCache getCompileCacheDir
      globalPaths isBuiltin runMain SourceMap stripTypeScriptTypes wrap wrapper`,
    replaced: `_load enableCompileCache getSourceMapsSupport register registerHooks setSourceMapsSupport syncBuiltinESMExports`,
    derived: `_cache _extensions createRequire Module`,
  },
  'node:net': {
    pure: `_normalizeArgs BlockList getDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout isIP isIPv4 isIPv6
      setDefaultAutoSelectFamily setDefaultAutoSelectFamilyAttemptTimeout SocketAddress`,
    derived: `connect createConnection createServer Server Socket Stream`,
    refused: `_createServerHandle _TransferredBoundSocket BoundSocket`,
  },
  'node:os': {
    pure: `arch availableParallelism constants devNull endianness machine platform release totalmem type version`,
    replaced: `cpus freemem getPriority homedir hostname loadavg networkInterfaces setPriority tmpdir uptime userInfo`,
  },
  'node:path': {
    pure: `_makeLong basename delimiter dirname extname format isAbsolute join matchesGlob normalize parse posix relative resolve
      sep toNamespacedPath win32`,
  },
  'node:perf_hooks': {
    pure: `constants`,
    replaced: `createSlidingWindowHistogram eventLoopUtilization monitorEventLoopDelay timerify`,
    derived: `createHistogram importHistogram Performance performance PerformanceEntry PerformanceMark PerformanceMeasure
      PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming`,
  },
  'node:process': {
    pure: `_eval _exiting _preload_modules _print_eval
      _startProfilerIdleNotifier _stopProfilerIdleNotifier _tickCallback
      allowedNodeEnvironmentFlags arch argv0 config constrainedMemory debugPort domain execPath features
      moduleLoadList platform ref release unref version versions`,
    replaced: `_getActiveHandles _getActiveRequests _rawDebug abort availableMemory binding chdir cpuUsage cwd dlopen exit
      getActiveResourcesInfo getBuiltinModule getegid geteuid getgid getgroups getuid
      hasUncaughtExceptionCaptureCallback hrtime initgroups kill loadEnvFile
      memoryUsage nextTick openStdin reallyExit resourceUsage setegid seteuid setgid setgroups setSourceMapsEnabled setuid
      setUncaughtExceptionCaptureCallback threadCpuUsage umask uptime`,
    derived: `_events _eventsCount _fatalException _maxListeners argv channel connected disconnect emitWarning env execArgv exitCode
      finalization mainModule pid ppid report send sourceMapsEnabled stderr stdin stdout title`,
    refused: `_debugEnd _debugProcess _kill _linkedBinding addUncaughtExceptionCaptureCallback execve`,
  },
  'node:punycode': {
    pure: `decode encode toASCII toUnicode ucs2 version`,
  },
  'node:querystring': {
    pure: `decode encode escape parse stringify unescape unescapeBuffer`,
  },
  'node:readline': {
    pure: `clearLine clearScreenDown createInterface cursorTo emitKeypressEvents Interface moveCursor promises`,
  },
  'node:readline/promises': {
    pure: `createInterface Interface Readline`,
  },
  'node:repl': {
    pure: `_builtinLibs builtinModules isValidSyntax Recoverable writer`,
    refused: `REPLServer start`,
  },
  'node:stream': {
    pure: `_isArrayBufferView _isUint8Array _uint8ArrayToBuffer addAbortSignal compose destroy Duplex duplexPair finished
      getDefaultHighWaterMark isDestroyed isDisturbed isErrored isReadable isWritable PassThrough pipeline promises Readable
      setDefaultHighWaterMark Stream Transform Writable`,
  },
  'node:stream/consumers': {
    pure: `arrayBuffer blob buffer bytes json text`,
  },
  'node:stream/promises': {
    pure: `finished pipeline`,
  },
  'node:stream/web': {
    pure: `ByteLengthQueuingStrategy CountQueuingStrategy ReadableByteStreamController ReadableStream ReadableStreamBYOBReader
      ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader ReadableStreamTee
      TextDecoderStream TextEncoderStream TransformStream TransformStreamDefaultController WritableStream
      WritableStreamDefaultController WritableStreamDefaultWriter`,
    derived: `CompressionStream DecompressionStream`,
  },
  'node:string_decoder': {
    pure: `StringDecoder`,
  },
  'node:timers': {
    replaced: `clearImmediate clearInterval clearTimeout setImmediate setInterval setTimeout`,
    derived: `promises`,
  },
  'node:timers/promises': {
    replaced: `setImmediate setInterval setTimeout`,
    derived: `scheduler`,
  },
  'node:tls': {
    pure: `checkServerIdentity convertALPNProtocols
      createSecureContext getCertificateCompressionAlgorithms getCiphers
      rootCertificates SecureContext setDefaultCACertificates`,
    replaced: `getCACertificates`,
    derived: `createServer Server TLSSocket`,
    refused: `connect`,
  },
  'node:trace_events': {
    pure: `getEnabledCategories`,
    replaced: `createTracing`,
  },
  'node:tty': {
    replaced: `isatty`,
    derived: `ReadStream WriteStream`,
  },
  'node:url': {
    pure: `domainToASCII domainToUnicode fileURLToPath fileURLToPathBuffer format parse pathToFileURL resolve resolveObject Url
      URLPattern URLSearchParams urlToHttpOptions`,
    derived: `URL`,
  },
  'node:util': {
    pure: `_errnoException _exceptionWithHostPort _extend aborted callbackify convertProcessSignalToExitCode debug debuglog
      deprecate diff format formatWithOptions getCallSites getSystemErrorMap getSystemErrorMessage getSystemErrorName
      inherits inspect isArray isDeepStrictEqual isPartialDeepStrictEqual markPromiseAsHandled MIMEParams MIMEType parseEnv
      promisify stripVTControlCharacters styleText TextDecoder TextEncoder toUSVString transferableAbortController
      transferableAbortSignal types`,
    replaced: `parseArgs`,
    refused: `debounce setTraceSigInt throttle`,
  },
  'node:util/types': {
    pure: `isAnyArrayBuffer isArgumentsObject isArrayBuffer isArrayBufferView isAsyncFunction isBigInt64Array isBigIntObject
      isBigUint64Array isBooleanObject isBoxedPrimitive isCryptoKey isDataView isDate isExternal isFloat16Array
      isFloat32Array isFloat64Array isGeneratorFunction isGeneratorObject isInt16Array isInt32Array isInt8Array isKeyObject
      isMap isMapIterator isModuleNamespaceObject isNativeError isNumberObject isPromise isProxy isRegExp isSet isSetIterator
      isSharedArrayBuffer isStringObject isSymbolObject isTypedArray isUint16Array isUint32Array isUint8Array
      isUint8ClampedArray isWeakMap isWeakSet`,
  },
  'node:v8': {
    pure: `cachedDataVersionTag DefaultDeserializer DefaultSerializer deserialize Deserializer isStringOneByteRepresentation
      serialize Serializer startupSnapshot`,
    replaced: `getCppHeapStatistics getHeapCodeStatistics getHeapSpaceStatistics getHeapStatistics setFlagsFromString
      setHeapProfileNearHeapLimit setHeapSnapshotNearHeapLimit stopCoverage takeCoverage`,
    derived: `promiseHooks`,
    refused: `GCProfiler getHeapSnapshot queryObjects startCpuProfile startHeapProfile writeHeapSnapshot`,
  },
  'node:vm': {
    pure: `constants isContext`,
    replaced: `createContext runInNewContext`,
    derived: `compileFunction createScript runInContext runInThisContext Script`,
    refused: `measureMemory`,
  },
  'node:wasi': {
    refused: `WASI`,
  },
  'node:worker_threads': {
    pure: `isInternalThread isMarkedAsUntransferable markAsUncloneable markAsUntransferable resourceLimits threadName`,
    replaced: `getEnvironmentData setEnvironmentData`,
    derived: `isMainThread locks MessagePort moveMessagePortToContext parentPort receiveMessageOnPort threadId workerData`,
    refused: `BroadcastChannel MessageChannel postMessageToThread Worker`,
  },
  'node:zlib': {
    pure: `brotliCompressSync brotliDecompressSync codes constants crc32 crc32c createZipArchiveSync deflateRawSync deflateSync
      getMaxZipContentSize gunzipSync gzipSync inflateRawSync inflateSync setMaxZipContentSize unzipSync zstdCompressSync
      zstdDecompressSync`,
    derived: `BrotliCompress brotliCompress BrotliDecompress brotliDecompress createBrotliCompress createBrotliDecompress
      createDeflate createDeflateRaw createGunzip createGzip createInflate createInflateRaw createUnzip createZipArchive
      createZstdCompress createZstdDecompress Deflate deflate DeflateRaw deflateRaw Gunzip gunzip Gzip gzip Inflate inflate
      InflateRaw inflateRaw Unzip unzip ZipBuffer ZipEntry ZipFile ZstdCompress zstdCompress ZstdDecompress zstdDecompress`,
    refused: `zipFiles`,
  },
  'node:ffi': {
    pure: `suffix types`,
    derived: `dlclose dlsym exportArrayBuffer exportArrayBufferView exportBuffer exportString getCurrentEventLoop getFloat32
      getFloat64 getInt16 getInt32 getInt64 getInt8 getRawPointer getUint16 getUint32 getUint64 getUint8 setFloat32
      setFloat64 setInt16 setInt32 setInt64 setInt8 setUint16 setUint32 setUint64 setUint8 toArrayBuffer toBuffer toString`,
    refused: `dlopen DynamicLibrary`,
  },
  'node:sea': {
    pure: `getAsset getAssetAsBlob getAssetKeys getRawAsset isSea`,
  },
  'node:sqlite': {
    pure: `constants`,
    replaced: `backup Database DatabaseSync`,
    derived: `Session Statement StatementSync`,
  },
  'node:test': {
    derived: `after afterEach assert before beforeEach describe expectFailure getTestContext it mock only run skip snapshot suite
      test todo`,
  },
  'node:test/reporters': {
    pure: `dot junit lcov spec tap`,
  },
  globalThis: {
    pure: `AbortController AggregateError Array ArrayBuffer AsyncDisposableStack atob BigInt BigInt64Array BigUint64Array Boolean
      btoa Buffer ByteLengthQueuingStrategy CountQueuingStrategy CryptoKey DataView decodeURI decodeURIComponent
      DisposableStack DOMException encodeURI encodeURIComponent Error escape eval EvalError EventTarget Float16Array
      Float32Array Float64Array Function Infinity Int16Array Int32Array Int8Array isFinite isNaN Iterator JSON Map NaN
      Number Object parseFloat parseInt Promise Proxy QuotaExceededError RangeError
      ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
      ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp Set SharedArrayBuffer String
      structuredClone SuppressedError Symbol SyntaxError TextDecoder TextDecoderStream TextEncoder TextEncoderStream
      TransformStream TransformStreamDefaultController TypeError Uint16Array Uint32Array Uint8Array Uint8ClampedArray
      undefined unescape URIError URLPattern URLSearchParams WeakMap WeakSet WritableStream WritableStreamDefaultController
      WritableStreamDefaultWriter`,
    replaced: `clearImmediate clearInterval clearTimeout Date Event fetch File queueMicrotask setImmediate setInterval setTimeout
      WeakRef`,
    derived: `AbortSignal Atomics Blob CloseEvent CompressionStream console crypto Crypto CustomEvent DecompressionStream ErrorEvent
      FinalizationRegistry FormData global globalThis Headers Intl localStorage Math MessageEvent MessagePort Navigator
      navigator Performance performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
      PerformanceObserverEntryList PerformanceResourceTiming process Request Response sessionStorage Storage SubtleCrypto
      Temporal URL WebAssembly WebSocket`,
    refused: `BroadcastChannel MessageChannel`,
  },
  performance: {
    pure: `addEventListener clearResourceTimings dispatchEvent onresourcetimingbufferfull removeEventListener
      setResourceTimingBufferSize`,
    replaced: `clearMarks clearMeasures eventLoopUtilization getEntries getEntriesByName getEntriesByType mark markResourceTiming
      measure now timerify toJSON`,
    derived: `nodeTiming timeOrigin`,
  },
  'Storage.prototype': {
    pure: `clear getItem key removeItem`,
    refused: `setItem`,
  },
  crypto: {
    replaced: `getRandomValues randomUUID`,
    derived: `subtle`,
  },
  navigator: {
    pure: `hardwareConcurrency language languages platform userAgent`,
    derived: `locks`,
  },
  Math: {
    pure: `abs acos acosh asin asinh atan atan2 atanh cbrt ceil clz32 cos cosh exp expm1 f16round floor fround hypot imul log
      log10 log1p log2 max min pow round sign sin sinh sqrt tan tanh trunc`,
    replaced: `random`,
  },
  Date: {
    pure: `UTC`,
    replaced: `now parse`,
  },
  'Temporal.Now': {
    replaced: `instant plainDateISO plainDateTimeISO plainTimeISO timeZoneId zonedDateTimeISO`,
  },
  Atomics: {
    pure: `add and compareExchange exchange isLockFree load notify or pause store sub wait xor`,
    refused: `waitAsync`,
  },
  AbortSignal: {
    pure: `abort any`,
    replaced: `timeout`,
  },
  URL: {
    pure: `canParse parse`,
    replaced: `createObjectURL revokeObjectURL`,
  },
  WebAssembly: {
    pure: `CompileError compileStreaming Exception Global Instance instantiateStreaming JSTag LinkError Memory promising
      RuntimeError SuspendError Suspending Table Tag validate`,
    replaced: `compile instantiate Module`,
  },
};

/** The modules that have the exports of another. */
const ALIASES: { readonly [module: string]: string } = {
  'node:assert/strict': 'node:assert',
  'node:inspector/promises': 'node:inspector',
  'node:path/posix': 'node:path',
  'node:path/win32': 'node:path',
  'node:sys': 'node:util',
};

export const OWNERS: readonly string[] = [...Object.keys(NAMES), ...Object.keys(ALIASES)];

/** `owner` is a module, such as `node:fs`, or a global object. Returns undefined for an unknown one. */
export function treatmentsOf(owner: string): ReadonlyMap<string, Treatment> | undefined {
  if (!OWNERS.includes(owner)) return undefined;
  return new Map(
    Object.entries(NAMES[ALIASES[owner] ?? owner]!).flatMap(([treatment, list]) =>
      list.split(/\s+/).map((name) => [name, treatment as Treatment] as const),
    ),
  );
}
