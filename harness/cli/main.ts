#!/usr/bin/env node
import { builtModule } from '../built.ts';
import type * as CheckScript from './check/script.ts';

// For a small history, loading the program takes longer than checking it, so `check` starts from a precompiled script.
const precompiledCheck =
  process.argv[2] === 'check' &&
  (await import('../precompiled.ts')).loadPrecompiled<typeof CheckScript>('check');
if (precompiledCheck) {
  // Help and usage errors run too little of the script to make a useful cache.
  const isHelp = process.argv.includes('--help') || process.argv.includes('-h');
  process.on('exit', (code) => code <= 2 && !isHelp && precompiledCheck.storeCache());
  precompiledCheck.exports.start();
} else await import(builtModule(import.meta.url, 'start').href);
