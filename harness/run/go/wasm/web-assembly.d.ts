/** The part of the WebAssembly API that is used here. TypeScript declares it only together with the DOM. */
declare namespace WebAssembly {
  type Module = object;
  const Module: { imports(module: Module): { readonly name: string }[] };
  class Instance {
    constructor(module: Module, imports: object);
    readonly exports: { readonly [name: string]: unknown };
  }
  interface Memory {
    readonly buffer: ArrayBuffer;
  }
  class RuntimeError extends Error {}
  function compile(bytes: Uint8Array): Promise<Module>;
}
