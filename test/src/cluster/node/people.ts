/** People and rooms that each have a home of their own, and what homes ask each other. @module */
import type { Element } from 'ltx';
import { expect, onTestFinished, vi } from 'vitest';
import { RequestSender } from '../../../../src/cluster/node/request-sender.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { all } from '../../../support/world/all.ts';
import { Clustered } from '../../../support/world/clustered.ts';
import type { ClusterOptions } from '../../../support/world/clustered.ts';
import type { Client } from '../../../support/world/world.ts';

/** Juliet, Romeo and the nurse are connected; none has the first shard, or another's. */
export async function apart(
  options: ClusterOptions = {},
): Promise<{ world: Clustered; juliet: Client; romeo: Client; nurse: Client }> {
  const world = new Clustered({ shards: 12, ...options });
  const names = ['juliet', 'romeo', 'nurse'];
  expect(new Set([0, world.shardOf(hall), ...names.map((name) => world.shardOf(`${name}@localhost`))]).size).toBe(5);
  for (const name of names) await world.account(name);
  return {
    world,
    juliet: await world.connect('juliet', 'balcony'),
    romeo: await world.connect('romeo', 'orchard'),
    nurse: await world.connect('nurse', 'chamber'),
  };
}

export const hall = 'hall@rooms.localhost';

export const joining = (nick: string, room = hall): string =>
  `<presence to="${room}/${nick}"><x xmlns="${NS.muc}"/></presence>`;

/** Makes a persistent room, and stays in it. */
export const founding = (room = hall): string =>
  `${joining('Owner', room)}<iq id="c" type="set" to="${room}"><query xmlns="${NS.mucOwner}">`
  + `<x xmlns="jabber:x:data" type="submit"><field var="FORM_TYPE"><value>${NS.muc}#roomconfig</value></field>`
  + '<field var="muc#roomconfig_persistentroom"><value>1</value></field></x></query></iq>';

export const blocking = (jid: string, verb = 'block'): string =>
  `<iq id="b" type="set"><${verb} xmlns="${NS.blocking}"><item jid="${jid}"/></${verb}></iq>`;

/** @returns all that the client has heard until nothing more comes */
export function say(client: Client, xml: string): Promise<Element[]> {
  client.send(xml);
  return all(client);
}

/** One sees the other. */
export async function subscribe(seer: Client, seen: Client): Promise<void> {
  await say(seer, `<presence to="${seen.jid}" type="subscribe"/>`);
  await say(seen, `<presence to="${seer.jid}" type="subscribed"/>`);
}

export const presenceIn = (heard: readonly Element[]): string[] =>
  heard.filter(({ name }) => name === 'presence').map(({ attrs }) => `${attrs.from} ${attrs.type ?? 'available'}`);

export const bodiesIn = (heard: readonly Element[]): string[] =>
  heard.flatMap((stanza) => stanza.getChildText('body') ?? []);

/** @returns the shards that have been sent requests of a kind since this call */
export function watchRequests(): (type: string) => number[] {
  const asked = vi.spyOn(RequestSender.prototype, 'ask');
  onTestFinished(() => asked.mockRestore());
  return (type) => asked.mock.calls.flatMap(([, shard, request]) => (request.type === type ? shard : []));
}
