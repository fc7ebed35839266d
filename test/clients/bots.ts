/** Small programs as people write them, for any library. None of them waits for a time, and each logs out as soon as
 *  its work is done. Their counterpart is a manager who gives orders. @module */
import type { Client } from './client.ts';

/** The two ends of a program. */
export interface Parties {
  readonly bot: Client;
  readonly botJid: string;
  /** Logs the bot in under a resource that the server names. */
  readonly logIn: (options: { readonly presence: boolean }) => Promise<unknown>;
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

const ordersOf = ({ botJid }: Parties): readonly string[] =>
  Array.from({ length: 10 }, (_, index) => `order ${index + 1} of ${botJid}`);

function countsOf(bodies: readonly string[], ...readers: readonly Client[]): Counts {
  const times = readers.flatMap((reader) => bodies.map((body) => reader.count({ kind: 'message', body })));
  const received = times.filter((count) => count > 0).length;
  return { received, lost: times.length - received, repeated: times.reduce((sum, count) => sum + count) - received };
}

/** The bot sends an order back, and the manager reads it. */
async function echo({ bot, manager, managerJid }: Parties, body: string): Promise<void> {
  await bot.see({ body });
  await bot.message(managerJid, body);
  await manager.see({ body });
}

/** An order is stored for the bot, which logs in, answers it and leaves. A repetition of an older one comes first. */
async function visit(parties: Parties, body: string, presence: boolean): Promise<void> {
  const { bot, botJid, logIn, manager } = parties;
  await manager.message(botJid, body);
  // The answer to a request shows that the message before it has been stored.
  await manager.roster();
  await logIn({ presence });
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
  for (const body of bodies) await manager.see({ body });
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
  await visit(parties, `last order of ${botJid}`, true);
  return countsOf(bodies, bot, manager);
};

/** Gets ten orders over ten logins. */
export const tenLogins =
  ({ presence }: { readonly presence: boolean }): Program =>
  async (parties) => {
    const bodies = ordersOf(parties);
    for (const body of bodies) await visit(parties, body, presence);
    return countsOf(bodies, parties.bot, parties.manager);
  };
