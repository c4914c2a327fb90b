/**
 * Runs a command in a pseudo-terminal and feeds its output to a headless xterm, so that tests can compare screens
 * instead of escape sequences.
 */
import { spawn } from '@lydell/node-pty';
import headless from '@xterm/headless';
import type { EventEmitter } from 'node:events';
import { readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';

/** The sequence with which `harness/views/tui/ink/full-screen.tsx` ends each frame. */
const END_FRAME = '\x1b[?2026l';

export interface TerminalOptions {
  readonly columns: number;
  readonly rows: number;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
}

export interface CellStyle {
  /** The text color: `#rrggbb`, a 256-color index, or undefined for the terminal's default. */
  readonly foreground: Colour;
  readonly background: Colour;
  readonly bold: boolean;
  readonly dim: boolean;
  readonly inverse: boolean;
}

export type Colour = string | number | undefined;

/** Adjacent cells in a row that have the same style. */
export interface StyledRun {
  /** The column of the first cell, starting at 0. */
  readonly column: number;
  readonly width: number;
  readonly text: string;
  readonly style: CellStyle;
}

function colourOf(isDefault: boolean, isRgb: boolean, colour: number): Colour {
  if (isDefault) return undefined;
  return isRgb ? `#${colour.toString(16).padStart(6, '0')}` : colour;
}

/** Reads a terminal that has hung up until it fails with EIO, which marks the end of its output. */
function drainOutput(fd: number, receive: (bytes: Buffer) => void): void {
  const buffer = Buffer.alloc(4096);
  for (;;) {
    let length: number;
    try {
      length = readSync(fd, buffer);
    } catch {
      return;
    }
    if (length === 0) return;
    receive(buffer.subarray(0, length));
  }
}

export class Terminal {
  /** Resolves to the exit code, or to 128 plus the signal number. */
  readonly whenExited: Promise<number>;
  /** The command's process ID. */
  readonly pid: number;
  readonly #pty: ReturnType<typeof spawn>;
  readonly #screen: InstanceType<typeof headless.Terminal>;
  readonly #changeListeners = new Set<() => void>();
  #rawOutput = '';
  /** The number of output chunks that the emulator has not processed yet. */
  #pendingChunkCount = 0;
  /** The output length at the last resize. Frames before that point have the old size. */
  #outputLengthAtResize = 0;
  #hasExited = false;

  constructor(file: string, args: readonly string[], { columns, rows, cwd, env }: TerminalOptions) {
    this.#screen = new headless.Terminal({ cols: columns, rows, allowProposedApi: true, scrollback: 5000 });
    // Remove variables such as `CI` that would make the command act non-interactively.
    const { CI: _, NO_COLOR: __, FORCE_COLOR: ___, ...inherited } = process.env;
    this.#pty = spawn(file, [...args], {
      name: 'xterm-256color',
      cols: columns,
      rows,
      encoding: null,
      ...(cwd !== undefined && { cwd }),
      env: { ...inherited, ...env },
    });
    this.pid = this.#pty.pid;
    const decoder = new StringDecoder();
    const receive = (bytes: string | Buffer): void => {
      const data = decoder.write(bytes);
      this.#rawOutput += data;
      this.#pendingChunkCount++;
      this.#screen.write(data, () => {
        this.#pendingChunkCount--;
        for (const listener of [...this.#changeListeners]) listener();
      });
    };
    this.#pty.onData(receive);
    // After a hangup, libuv takes a short read for the end of the stream, although a terminal may hold more output.
    const master = this.#pty as unknown as EventEmitter & { readonly fd: number };
    master.on('end', () => drainOutput(master.fd, receive));
    this.whenExited = new Promise((resolve) => {
      this.#pty.onExit(({ exitCode, signal }) => {
        // Wait until the emulator has processed the last output.
        this.#screen.write('', () => {
          this.#hasExited = true;
          resolve(signal ? 128 + signal : exitCode);
          for (const listener of [...this.#changeListeners]) listener();
        });
      });
    });
  }

  /** Returns one string per terminal row, without trailing spaces. */
  lines(): readonly string[] {
    const { active } = this.#screen.buffer;
    return Array.from(
      { length: this.#screen.rows },
      (_, row) => active.getLine(active.baseY + row)?.translateToString(true) ?? '',
    );
  }

  /** Returns the screen as a single string. */
  text(): string {
    return this.lines().join('\n');
  }

  /** Returns each row as runs of cells with the same style. */
  styledRows(): readonly (readonly StyledRun[])[] {
    const { active } = this.#screen.buffer;
    return Array.from({ length: this.#screen.rows }, (_, row) => {
      const line = active.getLine(active.baseY + row);
      const runs: { column: number; width: number; text: string; style: CellStyle }[] = [];
      for (let column = 0; column < this.#screen.cols; column++) {
        const cell = line?.getCell(column);
        if (cell === undefined || cell.getWidth() === 0) continue; // the second cell of a wide character
        const style: CellStyle = {
          foreground: colourOf(cell.isFgDefault(), cell.isFgRGB(), cell.getFgColor()),
          background: colourOf(cell.isBgDefault(), cell.isBgRGB(), cell.getBgColor()),
          bold: cell.isBold() !== 0,
          dim: cell.isDim() !== 0,
          inverse: cell.isInverse() !== 0,
        };
        const last = runs.at(-1);
        const text = cell.getChars() || ' ';
        if (last !== undefined && JSON.stringify(last.style) === JSON.stringify(style)) {
          last.text += text;
          last.width += cell.getWidth();
        } else runs.push({ column, width: cell.getWidth(), text, style });
      }
      return runs;
    });
  }

  /** Returns all output so far, including escape sequences. */
  rawOutput(): string {
    return this.#rawOutput;
  }

  /** Sends input. Use escape sequences for special keys, such as `\x1b[A` for the up arrow. */
  type(keys: string): void {
    this.#pty.write(keys);
  }

  resize(columns: number, rows: number): void {
    this.#outputLengthAtResize = this.#rawOutput.length;
    this.#screen.resize(columns, rows);
    this.#pty.resize(columns, rows);
  }

  /**
   * Resolves to the screen text once it matches `expected`. Rejects, with the screen in the message, if the timeout passes
   * or the command exits first.
   */
  async waitForScreen(
    expected: string | RegExp | ((screen: string) => boolean),
    timeout = 120_000,
  ): Promise<string> {
    const shows = (screen: string): boolean =>
      typeof expected === 'function'
        ? expected(screen)
        : typeof expected === 'string'
          ? screen.includes(expected)
          : expected.test(screen);
    return new Promise((resolve, reject) => {
      const settle = (done: () => void): void => {
        clearTimeout(timer);
        this.#changeListeners.delete(style);
        done();
      };
      const style = (): void => {
        const screen = this.text();
        if (shows(screen)) settle(() => resolve(screen));
        else if (this.#hasExited)
          settle(() => reject(new Error(`the command ended and never showed ${expected}:\n${screen}`)));
      };
      const timer = setTimeout(
        () => settle(() => reject(new Error(`not shown in ${timeout} ms: ${expected}\n${this.text()}`))),
        timeout,
      );
      this.#changeListeners.add(style);
      style();
    });
  }

  /** Like `waitForScreen`, but matches only a complete frame drawn at the current size. */
  async frame(expected: string | RegExp | ((screen: string) => boolean), timeout?: number): Promise<string> {
    const shows = (screen: string): boolean =>
      typeof expected === 'function'
        ? expected(screen)
        : typeof expected === 'string'
          ? screen.includes(expected)
          : expected.test(screen);
    return this.waitForScreen(
      (screen) =>
        this.#pendingChunkCount === 0 &&
        this.#rawOutput.length > this.#outputLengthAtResize &&
        this.#rawOutput.endsWith(END_FRAME) &&
        shows(screen),
      timeout,
    ).catch((error: unknown) => {
      throw new Error(`no frame with ${expected}`, { cause: error });
    });
  }

  /** Sends a signal to the command. */
  signal(name: NodeJS.Signals): void {
    this.#pty.kill(name);
  }

  /** Kills the command if it is still running. */
  close(): void {
    if (!this.#hasExited) this.#pty.kill('SIGKILL');
    this.#screen.dispose();
  }
}
