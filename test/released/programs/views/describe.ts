/** An extension that reads all that describes a session, under the names and with the types of commit 86051ed. */
import type { Feature, IqRequest } from 'waystate/core';

type Resource = NonNullable<IqRequest['resource']>;
type Text = string | undefined;

function addresses({ jid, resourcepart, client, generation }: Resource): [string, string, Text, number] {
  return [jid, resourcepart, client, generation];
}

function account({ account: own }: Resource): unknown {
  const flags: [boolean | undefined, boolean] = [own.exists, own.isLeaving];
  const groups: Iterable<Resource>[] = [own.resources.values(), own.shown(), own.listening()];
  return {
    jid: own.jid satisfies string, flags, names: [...own.resources.keys()] satisfies string[],
    groups: groups.map((group) => [...group].map(({ resourcepart }) => resourcepart)),
    contacts: [own.roster?.version satisfies number | undefined, [...own.roster?.records.keys() ?? []]],
    lists: [own.privacy?.default satisfies Text, [...own.privacy?.lists.keys() ?? []]],
  };
}

function presence({ lastPresence, priority, activeList, directed }: Resource): [Text, number, Text, string[]] {
  return [lastPresence?.getChild('show')?.getText(), priority, activeList, [...directed?.keys() ?? []]];
}

function machines(of: Resource): unknown[] {
  const session: 'connected' | 'resumable' | 'detached' | 'returning' | 'ended' = of.session.value;
  const flush: 'reading' | 'leaving' | 'congested' | undefined = of.flush;
  return [
    session, of.presence.value, of.roster.value, of.route.value, of.route.context.owed satisfies number,
    of.stream.state.value, of.outbox?.state.value, flush, of.requests.size, of.deferred?.size,
  ];
}

function flags(of: Resource): boolean[] {
  return [
    of.isAvailable, of.isShown, of.hearsPresence, of.hasOptedOut, of.isInterested, of.isDraining, of.isDetached,
    of.isReachable, of.hasCarbons, of.knowsLists, of.knowsBlocked,
  ];
}

function stream(resource: Resource): [Text[], boolean[]] {
  const of = resource.stream;
  return [
    [typeof of.id, of.origin, of.account, of.client, of.lang, of.peer, of.version],
    [
      of.channel.secure, of.resource === resource, of.isBound, of.isOpen, of.isEnded, of.isBusy, of.isPaused,
      of.isSilent,
    ],
  ];
}

function acknowledgements({ outbox }: Resource): unknown {
  if (outbox === undefined) return undefined;
  const numbers: (number | undefined)[] = [outbox.handled, outbox.expiresAt, outbox.resumption?.time];
  return [numbers, outbox.length > 0, outbox.isDetached satisfies boolean];
}

const parts = { addresses, account, presence, machines, flags, stream, acknowledgements };

export const describe: Feature = {
  name: 'describe',
  iq: [{
    name: 'describe', xmlns: 'urn:example:describe', types: ['get'], to: ['own'],
    answer(_host, { payload, resource }) {
      const read = Object.entries(parts).map(([name, part]) => [name, resource && part(resource)]);
      payload.t(JSON.stringify(Object.fromEntries(read)));
      return payload;
    },
  }],
};
