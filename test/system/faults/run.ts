/** `npm run faults -- --rounds 100 --seed 7`: real processes under faults. Where nodes are to be parted it makes a
 *  network, and runs itself on the hub of that. Not here: the rounds (rounds.ts). @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readCommandLine, refuse } from '../../../properties/support/command-line.ts';
import { kinds, needsNetwork } from './faults.ts';
import { missingPrograms } from './needs.ts';
import { Network } from './network.ts';
import { play } from './rounds.ts';
import type { Plan } from './rounds.ts';
import { Site, forms } from './site.ts';

const { values } = readCommandLine({
  name: 'faults',
  about: 'Runs real server processes on this machine under faults, and checks what their clients see.',
  options: {
    rounds: { type: 'integer', min: 1, default: 5, about: 'five have each kind of fault once' },
    seed: { type: 'integer', min: 0, default: 1, about: 'decides the faults' },
    form: {
      type: 'string',
      value: 'NAME',
      choices: Object.keys(forms) as (keyof typeof forms)[],
      default: 'nodes',
      about: 'the server; all but nodes are only stopped and killed',
    },
    remote: { type: 'boolean', about: 'people of a second server take part' },
    'without-presence': { type: 'boolean', about: 'people take part who send no presence' },
    siblings: { type: 'boolean', about: 'half of the people are of a second domain of the server' },
    'lease-ms': { type: 'integer', min: 1, default: 1_000, about: 'nodes.leaseMs; faults last about as long' },
    kinds: { type: 'list', value: 'KIND', choices: kinds, default: kinds, about: 'the faults' },
    settings: { type: 'string', value: 'JSON', about: 'further keys for the configuration of the nodes' },
    network: { type: 'string', hidden: true, about: 'the network on whose hub this process runs' },
  },
});
const options = {
  ...values,
  withoutPresence: values['without-presence'],
  leaseMs: values['lease-ms'],
  settings: settingsIn(values.settings ?? '{}'),
};

function settingsIn(text: string): object {
  try {
    const settings: unknown = JSON.parse(text);
    if (settings instanceof Object && !Array.isArray(settings)) return settings;
  } catch {
    // The sentence below covers this too.
  }
  return refuse('--settings must be an object in JSON.');
}

async function runHere(plan: Plan, network?: Network): Promise<boolean> {
  const site = new Site({ ...options, shards: 6, network });
  const { isRight, conclusion } = await site.unlessInterrupted(play(site, plan));
  console.log(conclusion);
  await site.dispose({ keepsLogs: !isRight });
  return isRight;
}

async function runInNetwork(): Promise<boolean> {
  const network = new Network(`waystate-${process.pid}`);
  process.on('exit', () => network.dispose());
  try {
    network.create();
  } catch (error) {
    console.log(
      'No node is parted: that needs root, '
        + `iproute2 and nftables (${(error as Error).message.trim().split('\n').at(-1)}).`,
    );
    const rest = options.kinds.filter((kind) => !needsNetwork(kind));
    return rest.length > 0 && runHere({ ...options, kinds: rest });
  }
  const [program = '', ...args] = [...network.on('hub'), ...process.argv, '--network', network.name];
  const child = spawn(program, args, { stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  return (await once(child, 'close'))[0] === 0;
}

function run(): Promise<boolean> {
  if (options.network !== undefined) return runHere(options, new Network(options.network));
  return options.form === 'nodes' && options.kinds.some(needsNetwork) ? runInNetwork() : runHere(options);
}

const missing = 'nodes' in forms[options.form] ? missingPrograms() : undefined;
if (missing !== undefined) console.error(missing);
process.exit(missing === undefined && (await run()) ? 0 : 1);
