/** Wrong servers for `checkServer`: our own core, each with one mistake that an embedder may make. @module */
import type { ServerPart } from '../../../../properties/conformance/server/report.ts';
import { defaultDelays } from '../../../../src/core/config/config.ts';
import type { StoreReply } from '../../../../src/core/store/store.ts';
import type { Mutation, Wire } from './full-core.ts';

type WrongServer = readonly [part: ServerPart, mistake: string, make: () => Mutation, fault: RegExp];

const isMessage = (xml: string): boolean => xml.startsWith('<message');
const isLate = (xml: string): boolean => isMessage(xml) && xml.includes('<delay');
const isGoodbye = (xml: string): boolean => xml.startsWith('<presence') && /type=.unavailable/.test(xml);
const isRoomGoodbye = (xml: string): boolean => isGoodbye(xml) && /code=.110/.test(xml);

const configured = (config: NonNullable<Mutation['config']>) => (): Mutation => ({ config });
const delayed = (delays: Partial<typeof defaultDelays>) => configured({ delays: { ...defaultDelays, ...delays } });
/** Takes what a client sends for something else. */
const misreading = (right: RegExp, wrong: string) => (): Mutation => ({
  receive: (xml, wire) => wire.send(xml.replace(right, wrong)),
});
const writing = (isIt: (xml: string, wire: Wire) => boolean, times: number) => (): Mutation => ({
  write: (xml, wire) => Array.from({ length: isIt(xml, wire) ? times : 1 }, () => wire.hear(xml)),
});
/** Says yes to a request, and does nothing. */
const pretending = (id: string) => (): Mutation => ({
  receive: (xml, wire) => (xml.includes(`id="${id}"`) ? wire.hear(`<iq type="result" id="${id}"/>`) : wire.send(xml)),
});

const stored: readonly WrongServer[] = [
  ['stored messages', 'they wait for presence', configured({ offlineWait: undefined }), /has waited without presence/],
  ['stored messages', 'they wait longer than it says', configured({ offlineWait: 6_000 }), /has waited without/],
  ['stored messages', 'none is stored', configured({ offlineLimit: 0 }), /is returned to its sender/],
  ['stored messages', 'a client without presence keeps them', configured({ asideTime: 0 }), /only .* has had, without/],
  [
    'stored messages',
    'a login without presence uses them up',
    () => ({
      bound: (wire) => void [wire.send('<presence/>'), wire.send('<presence type="unavailable"/>')],
      write: (xml, wire) => xml.startsWith('<presence') || wire.hear(xml),
    }),
    /only .* has had, without presence/,
  ],
  [
    'stored messages',
    'they are never deleted',
    () => ({
      store(request, perform) {
        if (request.op !== 'inbox.save') return perform(request);
        const { head } = request.ledger;
        return perform({ ...request, ledger: { head, open: [{ after: 0, upTo: head }], aside: [], had: [] } });
      },
    }),
    /has received before|read twice/,
  ],
  [
    'stored messages',
    'the newest comes first',
    () => ({
      store(request, perform) {
        if (request.op !== 'inbox.read') return perform(request);
        const page = perform(request) as StoreReply<'inbox.read'>;
        const texts = page.messages.map(({ xml }) => xml).reverse();
        return { ...page, messages: page.messages.map((message, place) => ({ ...message, xml: texts[place] })) };
      },
    }),
    /which was sent later/,
  ],
  [
    'stored messages',
    'a live message overtakes them',
    () => {
      const held: (() => void)[] = [];
      const act = (run: () => unknown): void => void [run(), held.splice(0).forEach((write) => write())];
      let isLive = false;
      return {
        receive: (xml, wire) => act(() => [(isLive = isMessage(xml)), wire.send(xml), (isLive = false)]),
        write: (xml, wire) => (isLive && isLate(xml) ? held.push(() => wire.hear(xml)) : wire.hear(xml)),
      };
    },
    /which was sent later/,
  ],
  ['stored messages', 'each comes twice', writing(isLate, 2), /is read twice/],
  ['stored messages', 'a negative priority gets them', misreading(/>-1</, '>0<'), /has a negative priority/],
];

const invisible: readonly WrongServer[] = [
  ['invisibility', 'the command changes nothing', pretending('invisible'), /is invisible|which hides/],
  ['invisibility', 'the list changes nothing', pretending('list'), /which hides/],
  [
    'invisibility',
    'presence makes a client visible',
    () => ({
      receive(xml, wire) {
        if (xml.startsWith('<presence><'))
          wire.send('<iq id="x" type="set"><visible xmlns="urn:xmpp:invisible:1"/></iq>');
        return wire.send(xml);
      },
    }),
    /is invisible|which hides/,
  ],
  [
    'invisibility',
    'an invisible client has no route',
    () => {
      const hidden = new Set<Wire>();
      return {
        receive: (xml, wire) => void [xml.includes('<invisible') && hidden.add(wire), wire.send(xml)],
        write: (xml, wire) => (hidden.has(wire) && isMessage(xml)) || wire.hear(xml),
      };
    },
    /no client has heard message|does not hear message/,
  ],
];

/** Keeps the latest connection of each full JID, as a server does that looks its sessions up by address. */
const byAddress = (make: (latest: (wire: Wire) => Wire) => Mutation) => (): Mutation => {
  const wires = new Map<string, Wire>();
  const latest = (wire: Wire): Wire => wires.get(wire.jid) ?? wire;
  return { ...make(latest), bound: (wire) => wires.set(wire.jid, wire) };
};

const replaced: readonly WrongServer[] = [
  ['a replaced resource', 'it hears no conflict', writing((xml) => xml.includes('<conflict'), 0), /no stream error/],
  [
    'a replaced resource',
    'its stream stays open',
    () => {
      const told = new Set<Wire>();
      return { write: (xml, wire) => (xml.includes('<conflict') ? told.add(wire) : told.has(wire) || wire.hear(xml)) };
    },
    /its old stream stays open/,
  ],
  [
    'a replaced resource',
    'the end of its connection ends the new session',
    byAddress((latest) => ({ cut: (wire) => latest(wire).cut() })),
    /does not hear|no client has heard|never closed|still believes/,
  ],
  [
    'a replaced resource',
    "it is closed without its room's goodbye",
    () => {
      const closing = new Set<Wire>();
      return {
        receive: (xml, wire) => void [xml.startsWith('</') && closing.add(wire), wire.send(xml)],
        write: (xml, wire) => (isRoomGoodbye(xml) && !closing.has(wire)) || wire.hear(xml),
      };
    },
    /without having heard the goodbye of garden/,
  ],
  [
    'a replaced resource',
    'nobody else is told',
    () => {
      let isActing = false;
      return {
        receive: (xml, wire) => void [(isActing = true), wire.send(xml), (isActing = false)],
        write: (xml, wire) => (!isActing && isGoodbye(xml) && wire.jid.startsWith('romeo')) || wire.hear(xml),
      };
    },
    /still believes in juliet/,
  ],
];

const managed: readonly WrongServer[] = [
  ['stream management', 'a lost connection ends the session', delayed({ resumptionTimeout: 1 }), /has gone|<failed/],
  ['stream management', 'a session never expires', delayed({ resumptionTimeout: 1e9 }), /still believes|no client has/],
  [
    'stream management',
    'a resumption repeats all since the last <a/>',
    () => {
      let h = '0';
      return {
        receive(xml, wire) {
          h = xml.startsWith('<enable') ? '0' : (/^<a .*h="(\d+)"/.exec(xml)?.[1] ?? h);
          return wire.send(xml.replace(/^(<resume .*h=")\d+/, `$1${h}`));
        },
      };
    },
    /is read twice/,
  ],
  [
    'stream management',
    'what was written counts as received',
    () => {
      const [written, forgotten] = [new Map<Wire, string[]>(), new Set<string>()];
      return {
        receive: (xml, wire) => void [xml.startsWith('<presence><') && written.set(wire, []), wire.send(xml)],
        cut: (wire) => void [written.get(wire)?.forEach((id) => forgotten.add(id)), wire.cut()],
        write(xml, wire) {
          const id = isMessage(xml) ? /id=.(\d+)/.exec(xml)?.[1] : undefined;
          if (id !== undefined) written.get(wire)?.push(id);
          if (id === undefined || !forgotten.has(id)) wire.hear(xml);
        },
      };
    },
    /no client has heard message/,
  ],
  [
    'stream management',
    'the unacknowledged messages of a session also go to a resource that has them',
    () => {
      let written: (readonly [Wire, string])[] = [];
      return {
        write(xml, wire) {
          if (isMessage(xml)) written.push([wire, xml]);
          const again = xml.startsWith('</') && wire.jid.endsWith('/a') ? written.splice(0) : [];
          for (const [other, message] of again) if (other.jid.endsWith('/b')) other.hear(message);
          if (xml.startsWith('</')) written = written.filter(([other]) => other !== wire);
          wire.hear(xml);
        },
      };
    },
    /read twice by juliet@localhost\/b/,
  ],
  ['stream management', 'acknowledgements are ignored', misreading(/^<a .*/, '<r xmlns="urn:xmpp:sm:3"/>'), /before/],
  ['stream management', '<r/> has no answer', writing((xml) => xml.startsWith('<a '), 0), /in vain for <a\/>/],
  [
    'stream management',
    'it miscounts what it has handled',
    () => ({ write: (xml, wire) => wire.hear(xml.replace(/^(<resumed .*\bh=.)\d+/, (_, start) => `${start}0`)) }),
    /has sent \d+ stanzas/,
  ],
];

const silent: readonly WrongServer[] = [
  ['a silent room', 'it holds the stream', delayed({ drainTimeout: 60_000 }), /is never closed/],
  ['a silent room', 'nobody says its goodbye', writing(isRoomGoodbye, 0), /without having heard the goodbye of tomb/],
  ['a silent room', 'its goodbye is said twice', writing(isRoomGoodbye, 2), /goodbye of tomb\S+, and is not in it/],
];

export const wrongServers: readonly WrongServer[] = [...stored, ...invisible, ...replaced, ...managed, ...silent];
