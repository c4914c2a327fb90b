/**
 * Numeric codes for the kinds of operation; `Effect` in `checkers/porcupine/src/model.ts` defines them. A *reject* is a failed cas, an
 * *attempt* is a cas of unknown outcome, and an *update* derives the next state from the current one, as an append
 * does. Kinds up to and including `PURE` never change the state. Kinds from `WRITE` on may change it.
 */
export const NOOP = 0;
export const READ = 1;
export const FAILED_CAS = 2;
/** The model declares only that the operation does not change the state. */
export const PURE = 3;
export const WRITE = 4;
export const CAS = 5;
export const UNKNOWN_CAS = 6;
export const UPDATE = 7;

/** A state-dependent change other than an append. The numeric operation tables (`rows.ts`) support only appends. */
export const OTHER = 8;
/** The model declares no effect for the operation. */
export const OPAQUE = 9;
/** The model threw an error. */
export const MODEL_ERROR = 10;
/** The model's `step` contradicts its declared effect. */
export const CONTRADICTORY = 11;

/** Sentinel for a missing state, operation or version. */
export const NONE = -1;
