/** Serves one connection of gdb's remote protocol, in all-stop mode. This file has the packets that move the run. */
import type { Socket } from 'node:net';
import { constants } from 'node:os';
import type { ResumeCommand, WatchedRange } from '../../../../tracer/index.ts';
import { ReverseExecutor, type ReverseStop } from '../reverse.ts';
import type { Session } from '../session.ts';
import { endText, formatStopPosition } from '../stop-text.ts';
import { Connection, fromHex, hexNumbers } from './connection.ts';
import { gdbSignal } from './encoding.ts';
import { ERROR_REPLY, Inspection, tidOf, type PacketHandlers } from './inspection.ts';
import { InsertedTraps } from './traps.ts';

const SUPPORTED_FEATURES = [
  'PacketSize=40000',
  ...[
    'QStartNoAckMode',
    'QPassSignals',
    'multiprocess',
    'swbreak',
    'hwbreak',
    'vContSupported',
    'ReverseContinue',
    'ReverseStep',
  ].map((name) => `${name}+`),
  ...['features', 'exec-file', 'threads', 'siginfo', 'auxv'].map((object) => `qXfer:${object}:read+`),
].join(';');
const { SIGINT, SIGTRAP } = constants.signals;
const DYNAMIC_LOADER = /\/ld-[^/]*\.so[.\d]*$/;
const REVERSE_STEP_LIMIT_MESSAGE =
  'The previous instruction is too far back to step to. Set a breakpoint, and use reverse-continue.';

const hexByte = (value: number): string => value.toString(16).padStart(2, '0');

/** Resolves when gdb has left the run. */
export function serveGdb(socket: Socket, session: Session): Promise<void> {
  return new Stub(socket, session).serve().finally(() => socket.end());
}

class Stub {
  readonly #session: Session;
  readonly #connection: Connection;
  readonly #inspection: Inspection;
  readonly #reverseExecution: ReverseExecutor;
  readonly #insertedTraps = new InsertedTraps();
  #passedSignals: readonly number[] = [];
  /** The thread that `bs` steps back. */
  #steppedThread: number | undefined;
  #isDetached = false;

  constructor(socket: Socket, session: Session) {
    this.#session = session;
    this.#inspection = new Inspection(session);
    this.#reverseExecution = new ReverseExecutor(session);
    this.#connection = new Connection(
      socket,
      () => this.#reverseExecution.interrupt() || session.replay.interrupt(),
    );
  }

  async serve(): Promise<void> {
    const routes = [...this.#packetHandlers, ...this.#inspection.packetHandlers];
    for (
      let packet: string | undefined;
      !this.#isDetached && (packet = await this.#connection.receive()) !== undefined;
    ) {
      const [pattern, answer] = routes.find(([each]) => each.test(packet!)) ?? [];
      const isOver = this.#session.end !== undefined && !/^(vKill|D|k)/.test(packet);
      // An empty reply says that the packet is not supported.
      const reply =
        answer === undefined ? '' : isOver ? ERROR_REPLY : await answer(...pattern!.exec(packet)!.slice(1));
      if (reply !== undefined) this.#connection.send(reply);
    }
  }

  readonly #packetHandlers: PacketHandlers = [
    [/^qSupported/, () => SUPPORTED_FEATURES],
    [/^QStartNoAckMode$/, () => this.#runAndConfirm(() => (this.#connection.isAckEnabled = false))],
    [/^QPassSignals:(.*)/, (list) => this.#runAndConfirm(() => (this.#passedSignals = linuxSignals(list)))],
    [/^Hc(.*)/, (id) => this.#runAndConfirm(() => (this.#steppedThread = tidOf(id)))],
    [/^(?:D|vKill)/, () => this.#runAndConfirm(() => (this.#isDetached = true))],
    [/^k$/, () => void (this.#isDetached = true)],
    [/^!$/, () => 'OK'],
    [/^qAttached/, () => '1'],
    [/^\?$/, () => this.#stopReply(this.#session.stop.signal ?? SIGTRAP)],
    [/^([Zz])([0-4],\w+,\w+)/, (letter, trap) => this.#changeTrap(letter === 'Z', trap)],
    [/^vCont\?$/, () => 'vCont;c;C;s;S'],
    [/^vCont;(.*)/, (actions) => this.#resume(parseResumeActions(actions))],
    [/^[cC]\w*$/, () => this.#resume({})],
    [/^[sS]\w*$/, () => this.#resume({ stepped: this.#steppedThread ?? this.#session.stop.tid })],
    [/^bc$/, () => this.#reverseContinue()],
    [
      /^bs$/,
      async () =>
        this.#reverseStopReply(
          await this.#reverseExecution.rewindToPreviousInstruction(
            this.#steppedThread ?? this.#session.stop.tid,
          ),
        ),
    ],
    [/^qRcmd,(.*)/, (command) => this.#runMonitorCommand(fromHex(command).trim())],
  ];

  #runAndConfirm(action: () => unknown): string {
    action();
    return 'OK';
  }

  #changeTrap(isInserted: boolean, trap: string): string {
    const isDone = this.#insertedTraps.change(isInserted, ...(hexNumbers(trap) as [number, number, number]));
    return isDone === undefined ? '' : isDone ? 'OK' : ERROR_REPLY;
  }

  /** The signal of a `C` or `S` is ignored: the program gets the one that it got in the recording. */
  async #resume(threads: Pick<ResumeCommand, 'stepped' | 'only'>): Promise<string> {
    const stop = await this.#session.resume({
      kind: 'resume',
      traps: this.#insertedTraps.traps,
      passed: this.#passedSignals,
      ...threads,
    });
    if (stop === undefined) return this.#exitReply();
    if (stop.end !== undefined) this.#connection.print(endText(stop.end));
    if (stop.reason === 'breakpoint') return this.#stopReply(SIGTRAP, 'swbreak:;');
    const signal = stop.reason === 'end' ? 0 : stop.reason === 'interrupt' ? SIGINT : SIGTRAP;
    return this.#stopReply(stop.signal ?? signal, watchReason(stop.watch));
  }

  /** gdb follows libraries with breakpoints in the dynamic loader. Going back to those would only cost replays. */
  async #reverseContinue(): Promise<string> {
    const { replay, stop } = this.#session;
    const loader = (await replay.query('code', stop.tid))?.find(({ path }) => DYNAMIC_LOADER.test(path));
    const { breakpoints, watches } = this.#insertedTraps.traps;
    const programBreakpoints = breakpoints.filter(
      (address) => loader === undefined || address < loader.start || address >= loader.end,
    );
    return this.#reverseStopReply(
      await this.#reverseExecution.rewindToPreviousHit({ breakpoints: programBreakpoints, watches }),
    );
  }

  #reverseStopReply({ reason, watch }: ReverseStop): string {
    if (reason === 'too far') this.#connection.print(REVERSE_STEP_LIMIT_MESSAGE);
    if (reason === 'start' || reason === 'too far') return this.#stopReply(SIGTRAP, 'replaylog:begin;');
    return this.#stopReply(
      reason === 'interrupt' ? SIGINT : SIGTRAP,
      reason === 'breakpoint' ? 'swbreak:;' : watchReason(watch),
    );
  }

  #stopReply(signal: number, reason = ''): string {
    const { tid } = this.#session.stop;
    this.#inspection.tid = tid;
    return `T${hexByte(signal === 0 ? 0 : gdbSignal(signal))}${reason}thread:${this.#inspection.formatThreadId(tid)};`;
  }

  #exitReply(): string {
    const end = this.#session.end!;
    const isFailure = end.kind !== 'exited' && end.kind !== 'killed';
    const status =
      end.kind === 'exited'
        ? `W${hexByte(end.code)}`
        : `X${hexByte(gdbSignal(isFailure ? 'SIGKILL' : end.signal))}`;
    return `${status};process:${this.#inspection.pidHex}`;
  }

  #runMonitorCommand(command: string): string {
    this.#connection.print(
      command === 'when'
        ? formatStopPosition(this.#session.stop)
        : '"monitor when" prints the virtual time and the step',
    );
    return 'OK';
  }
}

function watchReason(watch: WatchedRange | undefined): string {
  return watch === undefined
    ? ''
    : `${watch.includesReads ? 'awatch' : 'watch'}:${watch.address.toString(16)};`;
}

/** Parses the actions of `vCont`, such as `s:p64.65;c`. */
function parseResumeActions(actions: string): Pick<ResumeCommand, 'stepped' | 'only'> {
  const parsed = actions
    .split(';')
    .map((action) => ({ steps: /^s/i.test(action), tid: tidOf(action.split(':')[1]) }));
  return {
    stepped: parsed.find(({ steps }) => steps)?.tid,
    only: parsed.length === 1 ? parsed[0]!.tid : undefined,
  };
}

function linuxSignals(list: string): number[] {
  const listed = list.split(';').map((number) => parseInt(number, 16));
  return Object.values(constants.signals).filter((signal) => listed.includes(gdbSignal(signal)));
}
