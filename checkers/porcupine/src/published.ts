/** The entry point `faultline/porcupine`. Every name here is a promise to users; `index.ts` serves the harness. */
import * as internal from './index.ts';

export {
  atomicCounter,
  bag,
  checkEvents,
  checkOperations,
  checkPartitions,
  checkRecording,
  counter,
  fencedMutex,
  fifoQueue,
  ILLEGAL,
  kv,
  log,
  MalformedAnnotation,
  MalformedHistory,
  models,
  multiRegister,
  mutex,
  online,
  ownedMutex,
  priorityQueue,
  Recording,
  reentrantMutex,
  register,
  semaphore,
  set,
  stack,
  startingIn,
  stringAppend,
  toModel,
  uniqueIds,
  verifyWitness,
} from './index.ts';
export type {
  AlgorithmName,
  Annotation,
  Answer,
  AtomicCounterState,
  BagState,
  CheckOptions,
  CheckProgress,
  CheckedHistory,
  CheckedPartition,
  ChosenAlgorithm,
  CostlyOperation,
  CounterInput,
  Counterexample,
  Effect,
  Event,
  FencedMutexOptions,
  FencedState,
  FinalConfiguration,
  GivenOperation,
  Illegal,
  InFlightOperation,
  KeptOperation,
  KvInput,
  KvOutput,
  KvState,
  List,
  LockInput,
  LogInput,
  LogState,
  Model,
  ModelEntry,
  ModelOptions,
  MultiRegisterInput,
  MultiRegisterOptions,
  MultiRegisterState,
  MutexState,
  NondeterministicModel,
  OnlineChecker,
  OnlineEvent,
  OnlineKeyVerdict,
  OnlineOptions,
  OnlineUnknownReason,
  OnlineVerdict,
  OnlineViolation,
  Operation,
  Operations,
  Partition,
  PriorityQueueInput,
  QueueInput,
  QueueState,
  RecordingOptions,
  ReentrantState,
  RegisterInput,
  RegisterOutput,
  SemaphoreInput,
  SetInput,
  SetState,
  StackInput,
  States,
  StringAppendInput,
  TextMap,
  UniqueIdsInput,
  UniqueIdsState,
  UnknownReason,
  Value,
  Verdict,
} from './index.ts';

/** @deprecated Internal to Faultline. */
export const adviceOnEqual: typeof internal.adviceOnEqual = internal.adviceOnEqual;
/** @deprecated Internal to Faultline. */
export const betterResult: typeof internal.betterResult = internal.betterResult;
/** @deprecated Internal to Faultline. */
export const hashOfContent: typeof internal.hashOfContent = internal.hashOfContent;
/** @deprecated Internal to Faultline. */
export const INTERCHANGEABLE_WITH: typeof internal.INTERCHANGEABLE_WITH = internal.INTERCHANGEABLE_WITH;
/** @deprecated Internal to Faultline. */
export const isBuiltIn: typeof internal.isBuiltIn = internal.isBuiltIn;
/** @deprecated Internal to Faultline. */
export const labelOfKey: typeof internal.labelOfKey = internal.labelOfKey;
/** @deprecated Internal to Faultline. */
export const mapModel: typeof internal.mapModel = internal.mapModel;
/** @deprecated Internal to Faultline. */
export const ModelAudit: typeof internal.ModelAudit = internal.ModelAudit;
/** @deprecated Internal to Faultline. */
export const sameContent: typeof internal.sameContent = internal.sameContent;
/** @deprecated Internal to Faultline. */
export const splitByModel: typeof internal.splitByModel = internal.splitByModel;
/** @deprecated Internal to Faultline. */
export const splittersOf: typeof internal.splittersOf = internal.splittersOf;
/** @deprecated Internal to Faultline. */
export const validateMembers: typeof internal.validateMembers = internal.validateMembers;
/** @deprecated Internal to Faultline. */
export type ModelAudit<S, I, O> = internal.ModelAudit<S, I, O>;
