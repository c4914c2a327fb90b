/** Serves one connection of gdb's remote protocol, in all-stop mode. This file has the packets that move the run. */
import type { Socket } from 'node:net';
import { constants } from 'node:os';
import type { Resume, Watch } from '../../hosts/lockstep/debug-protocol.ts';
import { Reverse, type Return } from '../reverse.ts';
import type { Session } from '../session.ts';
import { endText, whereText } from '../stop-text.ts';
import { Connection, fromHex, hexNumbers } from './connection.ts';
import { gdbSignal } from './encoding.ts';
import { ERROR, Inspection, tidOf, type Routes } from './inspection.ts';
import { InsertedTraps } from './traps.ts';

const FEATURES = [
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
const TOO_FAR =
  'The previous instruction is too far back to step to. Set a breakpoint, and use reverse-continue.';

const byte = (value: number): string => value.toString(16).padStart(2, '0');

/** Resolves when gdb has left the run. */
export function serveGdb(socket: Socket, session: Session): Promise<void> {
  return new Stub(socket, session).serve().finally(() => socket.end());
}

class Stub {
  readonly #session: Session;
  readonly #connection: Connection;
  readonly #inspection: Inspection;
  readonly #reverse: Reverse;
  readonly #inserted = new InsertedTraps();
  #passed: readonly number[] = [];
  /** The thread that `bs` steps back. */
  #stepped: number | undefined;
  #hasLeft = false;

  constructor(socket: Socket, session: Session) {
    this.#session = session;
    this.#inspection = new Inspection(session);
    this.#reverse = new Reverse(session);
    this.#connection = new Connection(socket, () => this.#reverse.interrupt() || session.replay.interrupt());
  }

  async serve(): Promise<void> {
    const routes = [...this.#routes, ...this.#inspection.routes];
    for (
      let packet: string | undefined;
      !this.#hasLeft && (packet = await this.#connection.receive()) !== undefined;
    ) {
      const [pattern, answer] = routes.find(([each]) => each.test(packet!)) ?? [];
      const isOver = this.#session.end !== undefined && !/^(vKill|D|k)/.test(packet);
      // An empty reply says that the packet is not supported.
      const reply =
        answer === undefined ? '' : isOver ? ERROR : await answer(...pattern!.exec(packet)!.slice(1));
      if (reply !== undefined) this.#connection.send(reply);
    }
  }

  readonly #routes: Routes = [
    [/^qSupported/, () => FEATURES],
    [/^QStartNoAckMode$/, () => this.#confirm(() => (this.#connection.acknowledges = false))],
    [/^QPassSignals:(.*)/, (list) => this.#confirm(() => (this.#passed = linuxSignals(list)))],
    [/^Hc(.*)/, (id) => this.#confirm(() => (this.#stepped = tidOf(id)))],
    [/^(?:D|vKill)/, () => this.#confirm(() => (this.#hasLeft = true))],
    [/^k$/, () => void (this.#hasLeft = true)],
    [/^!$/, () => 'OK'],
    [/^qAttached/, () => '1'],
    [/^\?$/, () => this.#stopReply(this.#session.stop.signal ?? SIGTRAP)],
    [/^([Zz])([0-4],\w+,\w+)/, (letter, trap) => this.#changeTrap(letter === 'Z', trap)],
    [/^vCont\?$/, () => 'vCont;c;C;s;S'],
    [/^vCont;(.*)/, (actions) => this.#resume(threadsIn(actions))],
    [/^[cC]\w*$/, () => this.#resume({})],
    [/^[sS]\w*$/, () => this.#resume({ stepped: this.#stepped ?? this.#session.stop.tid })],
    [/^bc$/, () => this.#reverseContinue()],
    [
      /^bs$/,
      async () =>
        this.#returned(await this.#reverse.toPreviousInstruction(this.#stepped ?? this.#session.stop.tid)),
    ],
    [/^qRcmd,(.*)/, (command) => this.#monitor(fromHex(command).trim())],
  ];

  #confirm(action: () => unknown): string {
    action();
    return 'OK';
  }

  #changeTrap(isInserted: boolean, trap: string): string {
    const isDone = this.#inserted.change(isInserted, ...(hexNumbers(trap) as [number, number, number]));
    return isDone === undefined ? '' : isDone ? 'OK' : ERROR;
  }

  /** The signal of a `C` or `S` is ignored: the program gets the one that it got in the recording. */
  async #resume(threads: Pick<Resume, 'stepped' | 'only'>): Promise<string> {
    const stop = await this.#session.resume({
      kind: 'resume',
      traps: this.#inserted.traps,
      passed: this.#passed,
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
    const { breakpoints, watches } = this.#inserted.traps;
    const own = breakpoints.filter(
      (address) => loader === undefined || address < loader.start || address >= loader.end,
    );
    return this.#returned(await this.#reverse.toPreviousHit({ breakpoints: own, watches }));
  }

  #returned({ reason, watch }: Return): string {
    if (reason === 'too far') this.#connection.print(TOO_FAR);
    if (reason === 'start' || reason === 'too far') return this.#stopReply(SIGTRAP, 'replaylog:begin;');
    return this.#stopReply(
      reason === 'interrupt' ? SIGINT : SIGTRAP,
      reason === 'breakpoint' ? 'swbreak:;' : watchReason(watch),
    );
  }

  #stopReply(signal: number, reason = ''): string {
    const { tid } = this.#session.stop;
    this.#inspection.tid = tid;
    return `T${byte(signal === 0 ? 0 : gdbSignal(signal))}${reason}thread:${this.#inspection.idOf(tid)};`;
  }

  #exitReply(): string {
    const end = this.#session.end!;
    const isFailure = end.kind !== 'exited' && end.kind !== 'killed';
    const status =
      end.kind === 'exited'
        ? `W${byte(end.code)}`
        : `X${byte(gdbSignal(isFailure ? 'SIGKILL' : end.signal))}`;
    return `${status};process:${this.#inspection.process}`;
  }

  #monitor(command: string): string {
    this.#connection.print(
      command === 'when'
        ? whereText(this.#session.stop)
        : '"monitor when" prints the virtual time and the step',
    );
    return 'OK';
  }
}

function watchReason(watch: Watch | undefined): string {
  return watch === undefined
    ? ''
    : `${watch.includesReads ? 'awatch' : 'watch'}:${watch.address.toString(16)};`;
}

/** Parses the actions of `vCont`, such as `s:p64.65;c`. */
function threadsIn(actions: string): Pick<Resume, 'stepped' | 'only'> {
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
