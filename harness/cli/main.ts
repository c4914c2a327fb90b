#!/usr/bin/env node
import { builtModule, precompiled } from '../built.ts';
import type * as CheckScript from './check/script.ts';

// For a small history, loading the program takes longer than checking it, so `check` starts from a precompiled script.
const script = process.argv[2] === 'check' && precompiled<typeof CheckScript>('check');
if (script) script.exports.start();
else await import(builtModule(import.meta.url, 'start').href);
