/** Tells from the name of a Go function whether it is the program's own code, and whether it synchronizes goroutines. */

/** The top-level folders of the standard library, and the prefixes of symbols that the compiler generates. */
const STANDARD_PACKAGES = new Set(
  `archive arena bufio bytes cmp compress container context crypto database debug embed encoding errors expvar flag fmt
  go hash html image index internal io iter log maps math mime net os path plugin reflect regexp runtime simd slices
  sort strconv strings structs sync syscall testing text time type unicode unique unsafe vendor weak`.split(
    /\s+/,
  ),
);
/** Code that runs inside the scheduler, in signal handlers, or between `vfork` and `exec`. */
const RUNTIME_PACKAGE = /^(?:runtime(?:\/.*)?|internal\/(?!sync$|poll$|singleflight$).*|syscall|type|go|)$/;
/** These run several steps that another goroutine can come between. */
const COMPOSITE_PRIMITIVES = /^sync\.\(\*(?:WaitGroup|RWMutex|Cond)\)\./;
const SYNCHRONIZING_FUNCTION = new RegExp(
  [
    /^runtime\.(?:chansend|chanrecv|closechan|selectgo|selectnb|newproc$)/,
    /^(?:internal\/)?sync[./]|^context\./,
    /^time\.(?:Sleep|After|Tick|NewTi|\(\*Ti(?:mer|cker)\))/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

/** `own` code gets sites by default, `standard` code only on request, and `runtime` code never. */
export type GoOrigin = 'own' | 'standard' | 'runtime';

/** Returns `net/http` for `net/http.(*Server).Serve`, and '' for an assembly routine without a package. */
export function packageOf(name: string): string {
  const baseName = name.replace(/[[(:].*/, '.');
  return baseName.slice(0, Math.max(0, baseName.indexOf('.', baseName.lastIndexOf('/') + 1)));
}

/** Returns the packages that have tests among the functions of a binary. */
export function testedPackages(names: readonly string[]): ReadonlySet<string> {
  const tests = names.filter((name) => /^[^(]*\.Test[A-Z]\w*$/.test(name));
  return new Set(tests.flatMap((name) => [packageOf(name), packageOf(name).replace(/_test$/, '')]));
}

/** Returns a classifier for the functions of one binary. A standard package counts as own code in its own tests. */
export function createGoOriginClassifier(names: readonly string[]): (name: string) => GoOrigin {
  const tested = testedPackages(names);
  return (name) => {
    const path = packageOf(name);
    if (RUNTIME_PACKAGE.test(path)) return 'runtime';
    return isStandard(path) && !tested.has(path) && !COMPOSITE_PRIMITIVES.test(name) ? 'standard' : 'own';
  };
}

export const isStandard = (path: string): boolean => STANDARD_PACKAGES.has(path.split('/')[0]!);
export const isSynchronizingFunction = (name: string): boolean => SYNCHRONIZING_FUNCTION.test(name);
/** A closure is often the first function of a goroutine. */
export const isClosure = (name: string): boolean => /\.(?:func|gowrap)\d+(?:\.\d+)*$/.test(name);
