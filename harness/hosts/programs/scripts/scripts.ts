/** Runs the scripts of a plan on a host of programs, and passes the calls of their stand-ins to the right run. */
import { dirname } from 'node:path';
import { CLIENTS, type Endpoint } from '../../../../nemesis/host.ts';
import type { Script, ScriptEnd, ScriptTools } from '../../../../nemesis/procedures/operator.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { errorText } from '../../../../nemesis/holds.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import { SSH_ERROR, type Call } from './call.ts';
import { Places } from './places.ts';
import { ScriptRun, type ScriptSetting } from './script-run.ts';

export interface ScriptsOptions extends Omit<ScriptSetting, 'places' | 'units'> {
  readonly support: ContainerSupport;
  readonly needed: readonly string[];
  /** The working directory of a script. Defaults to its own folder. */
  readonly planFolder: string | undefined;
}

export class Scripts {
  readonly #options: ScriptsOptions;
  readonly #setting: ScriptSetting;
  readonly #runs = new Map<string, ScriptRun>();
  #runCount = 0;

  constructor(options: ScriptsOptions) {
    this.#options = options;
    const places = new Places({ ...options, onCall: (call, place) => this.#dispatch(call, place) });
    this.#setting = { ...options, places, units: new Map() };
  }

  /** Rejects with `SetupError` if this machine cannot confine a script. */
  async prepare(): Promise<void> {
    await this.#setting.places.wrapperFor(CLIENTS, '/').catch((error: unknown) => {
      throw new SetupError(`a script cannot be kept from this machine's files: ${errorText(error)}`);
    });
  }

  async run(script: Script, tools: ScriptTools): Promise<ScriptEnd> {
    const id = String(++this.#runCount);
    const run = new ScriptRun(id, script, tools, this.#setting);
    this.#runs.set(id, run);
    try {
      return await run.perform(this.#options.planFolder ?? dirname(script.path));
    } finally {
      this.#runs.delete(id);
    }
  }

  close(): void {
    this.#setting.places.close();
  }

  #dispatch(call: Call, place: Endpoint): void {
    const run = call.script === '' ? [...this.#runs.values()].at(-1) : this.#runs.get(call.script);
    if (run === undefined) call.exit(SSH_ERROR);
    else void run.answer(call, place);
  }
}
