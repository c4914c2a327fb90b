import type { Processor } from '../architecture.ts';
import { createStepEmulator, emulate } from './emulation.ts';
import {
  hasRead64BitRegisters,
  readFloatRegisters,
  readRegister,
  readRegisters,
  writeRegister,
  writeRegisters,
} from './ptrace.ts';

const PR_SET_TSC = 26;
const PR_TSC_SIGSEGV = 2;
const PR_PAC_SET_ENABLED_KEYS = 60;
const ALL_ADDRESS_KEYS = 15;

const trapCounter: Processor['trapCounter'] = (run) => run('prctl', PR_SET_TSC, PR_TSC_SIGSEGV);

export const arm64Processor: Processor = {
  readRegisters,
  readFloatRegisters,
  writeRegisters,
  readRegister,
  writeRegister,
  runs64BitCode: hasRead64BitRegisters,
  trapCounter,
  afterExec(run) {
    trapCounter(run);
    // The keys that sign return addresses are random. The call fails harmlessly on a processor without them.
    run('prctl', PR_PAC_SET_ENABLED_KEYS, ALL_ADDRESS_KEYS);
  },
  emulate,
  createStepEmulator,
  // The kernel answers reads of the identification registers itself, so they are among the hidden features instead.
  trapIdentification() {},
  // The tracer sets no traps for itself.
  withTraps: (work) => work(),
  renewTraps() {},
  suspendTraps() {},
  // `readRegisters` leaves out the flag of a step.
  hideSingleStep() {},
};
