/** One server during the benchmark, and the generator that drives it: each a process on a core of its
 *  own. @module */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Accounts, Job, Outcome, Restarted } from './load/job.ts';
import type { Sizes } from './plan.ts';
import { spawnChild, start } from './server.ts';
import type { Ensemble, Pin, Recipe, Running, Terms } from './server.ts';
import { scenarios } from './plan.ts';

const GENERATOR = fileURLToPath(new URL('load/main.ts', import.meta.url));
const DEADLINE_MS = 600_000;

/** A server that is started when it is needed and keeps its folder until the end. */
export class Contestant {
  readonly name: string;
  readonly #recipe: Recipe | Ensemble;
  readonly #directory: string;
  readonly #pin: Pin;
  readonly #terms: Terms;
  #running: Running<number | readonly number[]> | undefined;

  constructor(recipe: Recipe | Ensemble, folder: string, pin: Pin, terms: Terms = {}) {
    this.name = recipe.name;
    this.#recipe = recipe;
    this.#directory = join(folder, recipe.name);
    this.#pin = pin;
    this.#terms = terms;
  }

  /** Whether the server can take part in a scenario. */
  knows(scenario: string): boolean {
    if (scenarios.find(({ name }) => name === scenario)?.notFor?.includes(this.name) === true) return false;
    return this.#recipe.scenarios?.includes(scenario) ?? true;
  }

  /** Starts the server unless it runs. */
  async start(): Promise<Running<number | readonly number[]>> {
    const where = [this.#directory, this.#pin, this.#terms] as const;
    this.#running ??= await ('start' in this.#recipe ? this.#recipe.start(...where) : start(this.#recipe, ...where));
    return this.#running;
  }

  /** Creates accounts over the wire (XEP-0077). */
  async register(accounts: Accounts, sizes: Sizes): Promise<void> {
    await this.#generate('register', accounts, sizes);
  }

  /** Carries out a scenario. Rejects with the generator's reason when it fails. */
  run(scenario: string, sizes: Sizes, accounts: Accounts = {}): Promise<Outcome> {
    return scenario === 'restart' ? this.#restart() : this.#generate(scenario, accounts, sizes);
  }

  /** Ends the server; the next scenario finds a fresh one with the same accounts. */
  async stop(signal?: NodeJS.Signals): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    await running?.stop(signal);
  }

  async #restart(): Promise<Outcome> {
    await this.start();
    return { restart: { value: (await this.#crash()).startMs } };
  }

  /** Kills the server, and starts it again. */
  async #crash(): Promise<Restarted> {
    await this.stop('SIGKILL');
    const { pid, port, startMs } = await this.start();
    return { pid, port, startMs };
  }

  async #generate(scenario: string, accounts: Accounts, sizes: Sizes): Promise<Outcome> {
    const { pid, port } = await this.start();
    const { certificate, archive = false } = this.#terms;
    const tls = certificate !== undefined;
    const job = { scenario, port, pid, domain: 'localhost', tls, archive, accounts, ...sizes };
    return generate(this.#pin, job, () => this.#crash());
  }
}

/** @param crash called when the generator asks for it */
function generate(pin: Pin, job: Job, crash: () => Promise<Restarted>): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    const argv = [...pin('generator'), process.execPath, GENERATOR, JSON.stringify(job)];
    const child = spawnChild(argv, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'], timeout: DEADLINE_MS });
    child.on('message', () => void crash().then((restarted) => child.send(restarted), reject));
    let output = '';
    let complaint = '';
    child.stdout?.on('data', (data: Buffer) => { output += data.toString(); });
    child.stderr?.on('data', (data: Buffer) => { complaint += data.toString(); });
    child.once('error', reject);
    child.once('close', (code, signal) => {
      if (code === 0) resolve(JSON.parse(output) as Outcome);
      else reject(new Error(complaint.trim() || `the generator ended with ${signal ?? code}`));
    });
  });
}
