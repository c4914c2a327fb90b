/** The entry point of the worker thread of `supervised.ts`. */
import { builtModule } from '../../../platform/node/built.ts';
import type * as Precompiled from '../../../platform/node/precompiled.ts';
import type * as Serve from './serve.ts';

// A static import would split the loader into two files of the bundle, and every check would load both.
const precompiledModuleLoader = (await import(
  builtModule(import.meta.url, '../../../platform/node/precompiled').href
)) as typeof Precompiled;
const { serve } = (await precompiledModuleLoader.runPrecompiled(
  builtModule(import.meta.url, 'serve'),
  'check',
)) as typeof Serve;
serve();
