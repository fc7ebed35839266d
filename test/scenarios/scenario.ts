/** Dialogues in text, and how they are run. Not here: their lines and placeholders (docs/reference/scenarios.md), the
 *  servers (test/support/world). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { DOMAIN } from '../support/world/world.ts';
import type { Client, Controls, Place, World } from '../support/world/world.ts';

/** One line of a scenario, with the XML that follows it. */
interface Line {
  readonly number: number;
  readonly words: string;
  xml: string;
}

/** Reads a scenario; its name is its first comment. */
export function readScenario(text: string): { readonly title: string; readonly lines: readonly Line[] } {
  const lines: Line[] = [];
  let title = '';
  text.replace(/^\uFEFF/, '').split(/\r\n?|\n/).forEach((raw, index) => {
    if (raw.trim() === '') return;
    if (raw.startsWith('#')) title ||= raw.slice(1).trim();
    else if (/^\s/.test(raw)) {
      const last = lines.at(-1);
      if (last === undefined) throw new Error(`line ${index + 1}: XML belongs below a line that says what it is for`);
      last.xml += `${raw.trim()}\n`;
    } else lines.push({ number: index + 1, words: raw.trim(), xml: '' });
  });
  return { title, lines };
}

/** Runs a scenario in a world. Throws at the first line that does not come true.
 *  @param tell is told of the dialogue as it goes */
export async function runScenario(lines: readonly Line[], world: World, tell: (line: string) => void = () => {}): Promise<void> {
  if (lines.length === 0) throw new Error('the scenario has no steps, only comments or blank lines');
  const clients = new Map<string, Client>();
  const sessions = new Map<string, string>();
  const places = new Map<string, Place>();
  for (const line of lines) {
    try {
      await runLine(line, world, clients, places, sessions, tell);
      // Lines don't race, so a scenario means the same on each server.
      await world.pass?.(0);
    } catch (error) {
      throw new Error(`line ${line.number}: ${line.words}: ${(error as Error).message}`, { cause: error });
    }
  }
}

async function runLine({ words, xml }: Line, world: World, clients: Map<string, Client>, places: Map<string, Place>, sessions: Map<string, string>, tell: (line: string) => void): Promise<void> {
  const [who = '', ...rest] = words.split(' ');
  if (await control(words, world)) return tell(words);
  if (who === 'account') {
    const [account = '', , place = 'here'] = rest;
    places.set(account, place as Place);
    return world.account(account, place as Place);
  }
  const [, what = '', times = '1'] = /^(.*?)(?: (\d+) times)?$/.exec(rest.join(' ')) ?? [];
  if (who === 'the' && what === 'wires are cut') {
    world.cutWires?.();
    return tell(words);
  }
  const fill = (text: string): string => text.replace(/\{([^}]+)\}/g, (_, name: string) => world.domains[name] ?? sessions.get(name.replace('session of ', '')) ?? clientOf(clients, name).jid);
  if (what === 'connects') {
    const [name = '', resource] = who.replace(/#.*/, '').split('/');
    clients.set(who, await world.connect(name, resource, places.get(name) ?? 'here'));
    return tell(`${who} connects as ${clientOf(clients, who).jid}`);
  }
  if (what === 'logs in') {
    const [name = ''] = who.split(/[/#]/);
    clients.set(who, await world.logIn(name, places.get(name) ?? 'here'));
    return tell(`${who} logs in`);
  }
  const client = clientOf(clients, who);
  const next = async (): Promise<Element> => {
    const got = await hear(client, who, tell);
    if (got.name === 'enabled') sessions.set(who, got.attrs.id ?? '');
    return got;
  };
  switch (what) {
    case 'sends':
      tell(`${who} → ${fill(xml).trim()}`);
      return client.send(fill(xml).replaceAll('>\n<', '><').trim().repeat(Number(times)));
    case 'receives':
      for (const expected of stanzasOf(fill(xml).repeat(Number(times)))) must(await next(), expected);
      return;
    case 'receives in any order':
      return receiveAll(next, stanzasOf(fill(xml)));
    case 'receives nothing':
      return receiveNothing(client, world.domains[places.get(who.replace(/[/#].*/, '')) ?? 'here'] ?? DOMAIN);
    case 'is closed': {
      const last = await readPastRequests(client);
      if (last !== 'closed') throw new Error(`but it receives ${last.toString()}`);
      return tell(`${who} ← </stream:stream>`);
    }
    case 'closes':
      tell(`${who} → </stream:stream>`);
      return client.close();
    case 'is cut off':
      tell(`${who} is cut off`);
      return client.drop();
    case 'falls silent':
      tell(`${who} falls silent`);
      clients.set(who, { ...client, send: refuseSilent, next: refuseSilent, close: refuseSilent });
      return client.fallSilent();
    default:
      throw new Error('nobody knows what this means');
  }
}

/** @returns false unless the line is about the server, its store or the time */
async function control(words: string, world: World): Promise<boolean> {
  const [, seconds] = /^(\d+(?:\.\d+)?) seconds? pass(?:es)?$/.exec(words) ?? [];
  if (seconds === undefined && words !== 'strangers may ask') return fault(words, world);
  const done = seconds === undefined ? world.letStrangersAsk?.() : world.pass?.(Math.round(Number(seconds) * 1_000));
  if (done === undefined) throw new Error('this line works only on one whole server');
  await done;
  return true;
}

/** @returns false unless the line is one of those that only test/scenarios/faults has */
async function fault(words: string, { controls }: World): Promise<boolean> {
  const form = /^(?:the store (hangs|is taken|is late|answers)|account (\S+) is removed|the server stops)$/;
  const [line, state, name] = form.exec(words) ?? [];
  if (line === undefined) return false;
  if (controls === undefined) throw new Error('this line works only in test/scenarios/faults');
  if (state !== undefined) await controls.setStore(state as Parameters<Controls['setStore']>[0]);
  else if (name !== undefined) await controls.remove(name);
  else controls.stop();
  return true;
}

function refuseSilent(): never {
  throw new Error('but its line is silent');
}

function clientOf(clients: ReadonlyMap<string, Client>, name: string): Client {
  const client = clients.get(name);
  if (client === undefined) throw new Error(`${name} has not connected`);
  return client;
}

const stanzasOf = (xml: string): Element[] => parse(`<all>${xml}</all>`).getChildElements();

/** A server asks for an acknowledgement when it likes. */
async function readPastRequests(client: Client): Promise<Element | 'closed'> {
  const next = await client.next();
  return next !== 'closed' && next.name === 'r' ? readPastRequests(client) : next;
}

async function hear(client: Client, who: string, tell: (line: string) => void): Promise<Element> {
  const next = await readPastRequests(client);
  if (next === 'closed') throw new Error('but its stream is closed');
  tell(`${who} ← ${next.toString()}`);
  return next;
}

async function receiveAll(next: () => Promise<Element>, expected: Element[]): Promise<void> {
  const missing = [...expected];
  while (missing.length > 0) {
    const got = await next();
    const index = missing.findIndex((candidate) => differenceOf(got, candidate) === undefined);
    if (index < 0) throw new Error(`but it receives ${got.toString()}\nand not one of\n${missing.map(String).join('\n')}`);
    missing.splice(index, 1);
  }
}

let pings = 0;
async function receiveNothing(client: Client, domain: string): Promise<void> {
  pings += 1;
  client.send(`<iq id="nothing-${pings}" to="${domain}" type="get"><ping xmlns="urn:xmpp:ping"/></iq>`);
  const next = await readPastRequests(client);
  if (next === 'closed' || next.attrs.id !== `nothing-${pings}`) throw new Error(`but it receives ${next.toString()}`);
}

function must(got: Element, expected: Element): void {
  const difference = differenceOf(got, expected);
  if (difference !== undefined) throw new Error(`${difference}\nexpected ${expected.toString()}\nreceived ${got.toString()}`);
}

/** What of the expected is not there; undefined when all is. */
function differenceOf(got: Element, expected: Element): string | undefined {
  if (got.getName() !== expected.getName()) return `<${got.name}/> is no <${expected.name}/>`;
  for (const [name, value] of Object.entries(expected.attrs)) {
    const found = name === 'xmlns' ? got.getNS() : got.attrs[name];
    if (value === 'absent' ? found !== undefined : value === '*' ? found === undefined : found !== value) return `${name} is ${found ?? 'absent'}`;
  }
  const children = expected.getChildElements();
  if (children.length === 0 && expected.getText().trim() !== '' && expected.getText() !== '*' && expected.getText() !== got.getText()) return `the text is ${got.getText()}`;
  let from = 0;
  const there = got.getChildElements();
  for (const child of children) {
    const at = there.findIndex((candidate, index) => index >= from && differenceOf(candidate, child) === undefined);
    if (at < 0) return `no ${child.toString()}`;
    from = at + 1;
  }
  return undefined;
}
