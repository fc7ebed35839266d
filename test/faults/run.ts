/** `npm run faults -- --rounds 100 --seed 7`: real processes under faults. Where nodes are to be parted it makes a
 *  network, and runs itself on the hub of that. Not here: the rounds (rounds.ts). @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Command, InvalidArgumentError, Option } from 'commander';
import { kinds, needsNetwork } from './faults.ts';
import { missingPrograms } from './needs.ts';
import { Network } from './network.ts';
import { play } from './rounds.ts';
import type { Plan } from './rounds.ts';
import { Site, forms } from './site.ts';

function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('It must be a whole number from 1.');
  return Number(text);
}

const command = new Command('npm run faults --')
  .option('--rounds <number>', 'five have each kind of fault once', count, 5)
  .option('--seed <text>', 'decides the faults', '1')
  .addOption(
    new Option('--form <name>', 'the server; all but nodes are only stopped and killed')
      .choices(Object.keys(forms))
      .default('nodes'),
  )
  .option('--remote', 'people of a second server take part')
  .option('--lease-ms <number>', 'nodes.leaseMs; faults last about as long', count, 1_000)
  .addOption(new Option('--kinds <kinds...>', 'the faults').choices(kinds).default(kinds, 'all'))
  .option('--settings <json>', 'further keys for the configuration of the nodes', (text) => JSON.parse(text) as object)
  .option('--before <directory>', 'the first node runs this checkout, such as one of the last release')
  .addOption(new Option('--network <name>').hideHelp());
const options = command.parse().opts<
  Plan & {
    form: keyof typeof forms;
    remote?: boolean;
    leaseMs: number;
    settings?: object;
    before?: string;
    network?: string;
  }
>();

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
if (missing !== undefined) command.error(missing);
process.exit((await run()) ? 0 : 1);
