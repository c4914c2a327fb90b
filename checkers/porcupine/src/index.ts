/** What the harness imports. Users get only the names in `published.ts`. */
export { MalformedAnnotation, type Annotation } from './annotation.ts';
export { betterResult } from './check.ts';
export { ModelAudit } from './custom/audit.ts';
export {
  checkEvents,
  checkOperations,
  checkPartitions,
  checkRecording,
  isBuiltIn,
  online,
} from './custom/checks.ts';
export {
  findMisnamedMembers,
  labelOfKey,
  mapModel,
  splitByModel,
  splittersOf,
  validateMembers,
  withProvenHints,
} from './custom/members.ts';
export { MalformedHistory, type Event } from './events.ts';
export { ILLEGAL } from './model.ts';
export type {
  Effect,
  GivenOperation,
  Illegal,
  Model,
  Operation,
  Operations,
  Partition,
  Verdict,
} from './model.ts';
export { kv, type KvInput, type KvOutput, type KvState } from './models/kv.ts';
export { startingIn, toModel, type NondeterministicModel, type States } from './nondeterministic.ts';
export { bag, type BagState } from './models/bag.ts';
export { atomicCounter, type AtomicCounterState } from './models/atomic-counter.ts';
export { counter, type CounterInput } from './models/counter.ts';
export { fencedMutex, type FencedMutexOptions, type FencedState } from './models/fenced-mutex.ts';
export type { LockInput } from './models/holder.ts';
export type { List } from './models/list.ts';
export { log, type LogInput, type LogState } from './models/log.ts';
export { models, type ModelEntry, type ModelOptions } from './models/models.ts';
export {
  multiRegister,
  type MultiRegisterOptions,
  type MultiRegisterState,
} from './models/multi-register.ts';
export type { MultiRegisterInput } from './models/register-accesses.ts';
export { mutex, ownedMutex, type MutexState } from './models/mutex.ts';
export type { Answer } from './models/observe.ts';
export { priorityQueue, type PriorityQueueInput } from './models/priority-queue.ts';
export { fifoQueue, type QueueInput, type QueueState } from './models/queue.ts';
export { reentrantMutex, type ReentrantState } from './models/reentrant-mutex.ts';
export { semaphore, type SemaphoreInput } from './models/semaphore.ts';
export { set, type SetInput, type SetState } from './models/set.ts';
export { stack, type StackInput } from './models/stack.ts';
export { stringAppend, type StringAppendInput } from './models/string-append.ts';
export type { TextMap } from './models/text-map.ts';
export { uniqueIds, type UniqueIdsInput, type UniqueIdsState } from './models/unique-ids.ts';
export { register, type RegisterInput, type RegisterOutput } from './models/register.ts';
export type { Value } from './models/value.ts';
export type { OnlineChecker, OnlineEvent } from './online/online.ts';
export type {
  OnlineKeyVerdict,
  OnlineOptions,
  OnlineUnknownReason,
  OnlineVerdict,
  OnlineViolation,
} from './online/result.ts';
export type {
  AlgorithmName,
  CheckedHistory,
  CheckedPartition,
  CheckOptions,
  CheckProgress,
  ChosenAlgorithm,
  CostlyOperation,
  Counterexample,
  EarlierOperations,
  FinalConfiguration,
  InFlightOperation,
  KeptOperation,
  SearchReason,
  UnknownReason,
} from './result.ts';
export { Recording, type RecordingOptions } from './recording.ts';
export { INTERCHANGEABLE_WITH } from './structures/key.ts';
export { verifyWitness } from './verify.ts';
export { adviceOnEqual, hashOfContent, sameContent } from './structures/content.ts';
