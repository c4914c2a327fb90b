/** Types that releases have exported, although only the built-in systems need them. */
import type * as contract from '../../systems/contract.ts';
import type * as program from '../../systems/program.ts';

/** @deprecated Internal to Faultline. */
export type RunShape = contract.RunShape;
/** @deprecated Internal to Faultline. */
export type RunTiming = contract.RunTiming;
/** @deprecated Internal to Faultline. */
export type SentStatement = contract.SentStatement;
/** @deprecated Internal to Faultline. */
export type SystemTraits = contract.SystemTraits;
/** @deprecated Internal to Faultline. */
export type Trace = contract.Trace;
/** @deprecated Internal to Faultline. */
export type WeakMode = contract.WeakMode;

/** @deprecated Internal to Faultline. */
export type Action = program.Action;
/** @deprecated Internal to Faultline. */
export type ActionSkipped = program.ActionSkipped;
/** @deprecated Internal to Faultline. */
export type AnySystem = program.AnySystem;
/** @deprecated Internal to Faultline. */
export type Command = program.Command;
/** @deprecated Internal to Faultline. */
export type Executable = program.Executable;
/** @deprecated Internal to Faultline. */
export type Job = program.Job;
/** @deprecated Internal to Faultline. */
export type Kind = program.Kind;
/** @deprecated Internal to Faultline. */
export type MembershipSteps = program.MembershipSteps;
/** @deprecated Internal to Faultline. */
export type NodeProgram = program.NodeProgram;
/** @deprecated Internal to Faultline. */
export type NodesByKind = program.NodesByKind;
/** @deprecated Internal to Faultline. */
export type PrintedStatus = program.PrintedStatus;
/** @deprecated Internal to Faultline. */
export type Program = program.Program;
/** @deprecated Internal to Faultline. */
export type ProgramNode = program.ProgramNode;
/** @deprecated Internal to Faultline. */
export type ProgramSystem = program.ProgramSystem;
/** @deprecated Internal to Faultline. */
export type ProgramVersion = program.ProgramVersion;
/** @deprecated Internal to Faultline. */
export type ReportedStatus = program.ReportedStatus;
/** @deprecated Internal to Faultline. */
export type RunOn = program.RunOn;
/** @deprecated Internal to Faultline. */
export type StopSignal = program.StopSignal;

// These values were exported only as types, for use with `typeof`.
/** @deprecated Internal to Faultline. */
export declare const ActionSkipped: typeof program.ActionSkipped;
/** @deprecated Internal to Faultline. */
export declare const bytesOf: typeof contract.bytesOf;
/** @deprecated Internal to Faultline. */
export declare const isProgram: typeof program.isProgram;
