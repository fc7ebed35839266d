/** Small programs as people write them, for any library. None of them waits for a time, and each logs out as soon as
 *  its work is done. Their counterpart is a manager who gives orders. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { openSlowLine } from '../../network/slow-line.ts';
import type { Client, Defaults } from '../client.ts';

export interface Effort {
  /** How often a program with several logins logs in. */
  readonly logins: number;
  /** How long a program waits for a message before it goes on without it. */
  readonly patienceMs: number;
}

/** The two ends of a program. */
export interface Parties extends Effort {
  readonly bot: Client;
  readonly botJid: string;
  readonly service: string;
  /** Logs the bot in, at `service` unless another address is given. */
  readonly logIn: (steps: Defaults, through?: string) => Promise<unknown>;
  /** Is logged in, and serves other programs at the same time. */
  readonly manager: Client;
  readonly managerJid: string;
}

export interface Counts {
  readonly received: number;
  readonly lost: number;
  readonly repeated: number;
}

export type Program = (parties: Parties) => Promise<Counts>;

const roundTripMs = 300;
const trafficIntervalMs = 250;

const orderOf = ({ botJid }: Parties, index: number): string => `order ${index + 1} of ${botJid}`;

const ordersOf = (parties: Parties, length = 10): readonly string[] =>
  Array.from({ length }, (_, index) => orderOf(parties, index));

/** An order counts as received if each of the readers has it. */
function countsOf(bodies: readonly string[], ...readers: readonly Client[]): Counts {
  const times = bodies.map((body) => readers.map((reader) => reader.count({ kind: 'message', body })));
  const lost = times.filter((counts) => counts.includes(0)).length;
  const repeated = times.flat().reduce((sum, count) => sum + Math.max(0, count - 1), 0);
  return { received: bodies.length - lost, lost, repeated };
}

const arrives = (reader: Client, body: string, { patienceMs }: Effort): Promise<boolean> =>
  reader.see({ body }, patienceMs).then(
    () => true,
    () => false,
  );

/** The bot sends an order back, and the manager reads it. */
async function echo(parties: Parties, body: string): Promise<void> {
  const { bot, manager, managerJid } = parties;
  if (!(await arrives(bot, body, parties))) return;
  await bot.message(managerJid, body);
  await arrives(manager, body, parties);
}

/** An order is stored for the bot, which logs in, answers it and leaves. A repetition of an older one comes first. */
async function visit(parties: Parties, body: string, steps: Defaults): Promise<void> {
  const { bot, botJid, logIn, manager } = parties;
  await manager.message(botJid, body);
  // The answer to a request shows that the message before it has been stored.
  await manager.roster();
  await logIn(steps);
  await echo(parties, body);
  await bot.disconnect();
}

/** Logs in, sends ten messages and logs out. */
export const sender: Program = async (parties) => {
  const { bot, logIn, manager, managerJid } = parties;
  const bodies = ordersOf(parties);
  await logIn({ presence: false });
  for (const body of bodies) await bot.message(managerJid, body);
  await bot.disconnect();
  await Promise.all(bodies.map((body) => arrives(manager, body, parties)));
  await manager.roster();
  return countsOf(bodies, manager);
};

/** Answers a burst of ten messages. One more login shows whether any of them comes again. */
export const echoBot: Program = async (parties) => {
  const { bot, botJid, logIn, manager } = parties;
  const bodies = ordersOf(parties);
  await logIn({ presence: true });
  await Promise.all(bodies.map((body) => manager.message(botJid, body)));
  for (const body of bodies) await echo(parties, body);
  await bot.disconnect();
  await visit(parties, `last order of ${botJid}`, { presence: true });
  return countsOf(bodies, bot, manager);
};

/** Gets one stored order at each login. */
export const visits =
  (steps: Defaults): Program =>
  async (parties) => {
    const bodies = ordersOf(parties, parties.logins);
    for (const body of bodies) await visit(parties, body, steps);
    return countsOf(bodies, parties.bot, parties.manager);
  };

/** Logs in over a slow line while orders keep coming, fetches its roster, and sends presence. It logs out when it has
 *  read the first order that was sent after its presence had arrived. */
export const slowLogins: Program = async (parties) => {
  const { bot, botJid, logIn, manager } = parties;
  const service = new URL(parties.service);
  const line = await openSlowLine(Number(service.port), roundTripMs);
  service.port = String(line.port);
  let sent = 0;
  const sendOrder = async (): Promise<string> => {
    const body = orderOf(parties, sent++);
    await manager.message(botJid, body);
    return body;
  };
  try {
    for (let count = 0; count < parties.logins; count += 1) {
      const loggedIn = logIn({ roster: true, presence: true }, service.href).then(() => true);
      while (!(await Promise.race([loggedIn, sleep(trafficIntervalMs, false)]))) await sendOrder();
      await line.drain();
      await arrives(bot, await sendOrder(), parties);
      await bot.disconnect();
      // Some libraries don't wait for the server's closing tag, and the next order is not meant to cross the logout.
      await line.drain();
    }
  } finally {
    await line.stop();
  }
  return countsOf(ordersOf(parties, sent), bot);
};
