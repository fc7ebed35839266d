/** What the clients of an inbox do, and what happens to their lines. A line may be dead or slow without the server's
 *  knowledge. @module */
import type { Act } from './act.ts';
import type { Client, Fact } from './facts.ts';
import { check } from './judge.ts';
import { excuse } from './knowledge.ts';
import { judgeListing } from './owed.ts';
import type { Link } from './reference/protocol.ts';
import { common, minus } from './reference/sets.ts';
import type { World } from './world.ts';

/** Whether a client can send an element. One that is deaf sends `<session/>` first, and has missed all before it. */
export function speaks(world: World, client: Client): boolean {
  const { known } = world;
  if (client.isDead || client.link === 'detached') return false;
  if (!client.isDeaf) return true;
  client.isDeaf = false;
  known.count('missed by a deaf login', client.read.length);
  if (client.isNew) {
    known.retract(client);
    [client.missed, client.again] = [client.login.map(({ fact }) => fact), client.read];
    Object.assign(client, { read: [], unreceived: [], unseen: [], login: [], lagging: [], ripe: [] });
    for (const fact of client.again) {
      client.passed.delete(fact);
      fact.owed = [...minus(fact.owed, [client]), client];
    }
    known.observe();
  } else excuse(client.unseen.splice(0), 'left-unread');
  world.tell(client, { type: 'login.deaf' });
  return true;
}

/** An ordinary element, which is a sign of life. It may cross what the server has written. */
function says(world: World, client: Client): boolean {
  if (!speaks(world, client)) return false;
  if (!client.acks) world.known.endLogin(client);
  if (!client.isNew) world.known.makeCertain(client, client.agedDoubts);
  excuse(common(client.lagging, client.unseen), 'outrun');
  world.tell(client, { type: 'client.heard' });
  return true;
}

/** The kernel confirms, even on a dead line, or the client acknowledges. */
export function reads(world: World, client: Client, most: number): void {
  const { acks, early, unreceived, unseen } = client;
  if (client.link === 'detached' || (acks ? client.isDead : !client.isLive) || unreceived.length === 0) return;
  const count = Math.min(most, unreceived.length - early);
  if (acks) client.see(Math.min(unseen.length, unreceived.length - early - count));
  world.known.receive(client, early + count, !acks);
  world.known.observe();
  world.tell(client, { type: acks ? 'copies.acknowledged' : 'copies.confirmed', count });
}

export function changeLink(world: World, client: Client, link: Link): void {
  client.link = link;
  world.change(client, { type: 'link.changed', link });
}

/** An orderly end. The client has read all, unless it is deaf. */
export function leave(world: World, client: Client, drains = false): void {
  const [{ known }, { acks, early, unreceived, unseen }] = [world, client];
  if (client.isDead || client.link === 'detached') return;
  if (client.isDeaf) excuse(unseen, 'left-unread');
  else client.see(acks ? Math.min(unseen.length, unreceived.length - early) : 0);
  known.receive(client, acks ? early : unreceived.length, false);
  client.link = drains && client.link !== 'ended' ? 'draining' : 'ended';
  known.changes += 1;
  known.observe();
  world.tell(client, { type: 'client.left', link: client.link });
  if (client.link === 'ended') world.change(client, { type: 'socket.closed', isSilent: false });
}

/** Only a dead line ends in silence. Any other that ends without a closing tag or a FIN is reset. */
export function close(world: World, client: Client, isSilent: boolean): void {
  const [{ known }, certain] = [world, isSilent || client.isNew ? [] : client.agedDoubts];
  known.hasFailed = true;
  for (const { fact } of certain) excuse([fact], 'late-reset');
  known.makeCertain(client, certain);
  known.retract(client);
  world.change(client, { type: 'socket.closed', isSilent });
}

/** The client lists its stored messages, and may read and remove the first ones (XEP-0013). */
function fetchStored(world: World, client: Client, { n = 1 }: Act): void {
  const { known } = world;
  if (!says(world, client)) return;
  [client.isFetching, client.isWaiting] = [true, false];
  known.changes += 1;
  world.tell(client, { type: 'fetch.requested' });
  const positions = client.listed.filter((p) => world.factAt(p));
  const listed = positions.map((p) => world.factAt(p) as Fact);
  client.shown.push(...listed);
  judgeListing(known, client);
  for (const fact of listed.slice(0, n - 1)) {
    known.count('fetched and removed');
    check(!fact.receivers.includes(client.name), 'XEP-0013: a list has what the resourcepart has had');
    fact.seenBy.push(client.name);
    known.makeCertain(client, [{ fact }]);
    known.noteReceipt(client, { fact, isFinal: client.isAvailable, isSpare: false });
  }
  known.observe();
  world.tell(client, { type: 'fetch.removed', positions: positions.slice(0, n - 1) });
}

/** The acts of a client whose session has not ended. */
export const clientActs = {
  presence(world, client, { priority = null }) {
    if (!says(world, client)) return;
    if (client.hasOptedOut && priority === null) [client.isWaiting, client.readBeforeWait] = [true, client.read.length];
    client.priority = priority;
    world.change(client, { type: 'presence.changed', priority });
  },
  list(world, client, { denies = [] }) {
    if (!says(world, client)) return;
    client.denies = denies;
    world.change(client, { type: 'list.changed', denies });
  },
  speak: (world, client) => (client.isDeaf ? speaks : says)(world, client),
  enable(world, client) {
    if (!speaks(world, client) || client.acks) return;
    [client.acks, client.early] = [true, client.unreceived.length];
    world.tell(client, { type: 'acks.enabled' });
  },
  fetch: fetchStored,
  /** The client reads its archive. */
  query(world, client) {
    if (!says(world, client)) return;
    const isNew = (fact: Fact): boolean => fact.isAnswered && !client.read.includes(fact);
    const found = [...world.store.archive].filter(([, text]) => isNew(world.factOf(text)));
    client.fetched.push(...found.map(([, text]) => world.factOf(text)));
    world.tell(client, { type: 'archive.fetched', positions: found.map(([p]) => p) });
  },
  link(world, client, { link = 'open' }) {
    if (link === 'detached' && client.acks && client.isNew) {
      world.known.hasFailed = true;
      world.known.retract(client);
      client.early += client.login.length;
      client.unreceived.unshift(...client.login.splice(0));
    }
    changeLink(world, client, link === 'detached' && !client.acks ? 'stalled' : link);
  },
  die: (_, client) => (client.isDead = true),
  /** The server ends the session. */
  end(world, client, { n }) {
    if (client.isDead) world.known.count('written into a dead line', client.unseen.length);
    changeLink(world, client, n === 1 && !client.isDead ? 'draining' : 'ended');
  },
  waited(world, client) {
    client.isWaiting = false;
    world.tell(client, { type: 'wait.ended' });
  },
  /** The margin passes. A living client reads meanwhile what the kernel had, unless its line is slower than that. */
  margin(world, client, { n }) {
    const ripe = common(client.confirmedUnseen, client.ripe);
    if (!client.isDead && !client.isDeaf && n === 3) client.lagging = ripe;
    else if (!client.isDead && !client.isDeaf) client.see(client.unseen.length - ripe.length);
    client.ripe = client.confirmedUnseen;
    for (const doubt of client.doubts) doubt.margins += 1;
    world.tell(client, { type: 'margin.passed' });
  },
  /** Thirty seconds have passed since the login. */
  expire(world, client) {
    if (!client.isNew) return;
    world.known.endLogin(client);
    world.tell(client, { type: 'login.expired' });
  },
} satisfies Partial<Record<Act['type'], (world: World, client: Client, act: Act) => unknown>>;
