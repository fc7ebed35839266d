/** Random runs of the buttons of the board "The whole server", and the servers that run a saved scenario. @module */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { Act } from '../../../../src/inspector/play/acts.ts';
import * as buttons from '../../../../src/inspector/play/buttons.ts';
import { PlayServer } from '../../../../src/inspector/play/server.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { hostFor, isForHosts } from '../../../scenarios/host.ts';
import { readScenario, runScenario } from '../../../scenarios/scenario.ts';
import { Clustered } from '../../../support/world/clustered.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import { Sockets } from '../../../support/world/sockets.ts';
import type { World } from '../../../support/world/world.ts';

/** Texts that mean something in a scenario or in XML. */
const texts = [
  'Ay me!',
  '',
  ' ',
  '*',
  '...',
  'absent',
  '{juliet/balcony}',
  '<b>&amp;"\'',
  '\uE000x}',
  '$&',
  ' a\tb ',
  '\u0001',
];
const names = ['nurse/chamber', 'juliet/phone', 'Juliet/balcony', 'account/x', 'the/1'];

/** One press: which of the offered buttons, and what the fields hold. */
const press = (typed: readonly string[]) =>
  fc.record({
    button: fc.noBias(fc.nat(9_999)),
    priority: fc.constantFrom('0', '', '1', '-1', '200', '0.5'),
    to: fc.noBias(fc.nat(99)),
    text: fc.constantFrom(...texts),
    xml: fc.constantFrom('', ...typed),
    name: fc.constantFrom(...names),
  });
type Press = ReturnType<typeof press> extends fc.Arbitrary<infer Value> ? Value : never;

/** @param typed what the visitor may type as XML */
export const presses = (typed: readonly string[]): fc.Arbitrary<Press[]> =>
  fc.array(press(typed), { maxLength: 60, size: 'max' });

/** Each button that the page shows now, with the act that it would cause. */
function offered(server: PlayServer, { name, to, ...fields }: Press): readonly { title: string; act: Act }[] {
  const everybody = server.clients.map(({ who }) => who);
  const ofClients = server.clients.flatMap((client) => {
    const recipients = buttons.recipientsOf(client.who, everybody);
    const filled = { ...fields, to: recipients[to % recipients.length] ?? '' };
    return buttons.cardRows
      .flat()
      .filter((each) => typeof each !== 'string')
      .filter((button) => buttons.isOffered(button, client))
      .map(({ title, act }) => ({ title, act: act(client.who, filled) }));
  });
  const another = { title: 'Connect another', act: buttons.connecting(name) };
  return [...ofClients, ...buttons.clockButtons(server.nextTimer), another];
}

/** Presses buttons, from the board's beginning on.
 *  @param pressed gets the title of each button that has acted */
export async function played(run: readonly Press[], pressed = new Set<string>()): Promise<PlayServer> {
  const server = new PlayServer(memoryStore(), Date.UTC(2027, 0, 1));
  for (const act of buttons.beginning) await server.act(act);
  for (const each of run) {
    const all = offered(server, each);
    const { title, act } = all[each.button % all.length]!;
    await server.act(act).then(
      () => pressed.add(title.replace(/:.*/, '')),
      (error: Error) => expect(error.message).toMatch(/^This is not well-formed|is connected already/),
    );
  }
  return server;
}

/** The servers that run each file in test/scenarios; undefined where a runner skips the scenario. */
const runners: Readonly<Record<string, (text: string) => Promise<World | undefined>>> = {
  'the core in process': async () => new InProcess(),
  'a server over sockets': () => Sockets.start(),
  'a stanza host': async (text) => (isForHosts(text) ? hostFor(text) : undefined),
  'a stanza host with late callbacks': async (text) => (isForHosts(text) ? hostFor(text, true) : undefined),
  'three nodes': async () => new Clustered({ shards: 2 }),
  'three nodes with an archive': async () => new Clustered({ config: { archive: {} } }),
};

/** Runs a scenario on each of the servers. */
export async function runEverywhere(text: string): Promise<void> {
  for (const [name, start] of Object.entries(runners)) {
    const world = await start(text);
    if (world === undefined) continue;
    try {
      await runScenario(readScenario(text).lines, world);
    } catch (error) {
      throw new Error(`on ${name}: ${(error as Error).message}\n\n${text}`, { cause: error });
    } finally {
      await world.dispose();
    }
  }
}
