/** Our own core with all that `checkServer` can check: a clock, resumption, a room and a silent room. A mutation makes
 *  it wrong in one respect. @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { TestedClient, TestedServer } from '../../../../properties/index.ts';
import { contentsOf, writeRoom } from '../../../../properties/random/world/contents.ts';
import { Driver } from '../../../../properties/random/world/driver.ts';
import { parse } from '../../../../properties/random/world/parse.ts';
import { defaultConfig, defaultDelays } from '../../../../src/core/config/config.ts';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import { standardFeatures } from '../../../../src/core/modules/features/all.ts';
import type { Feature } from '../../../../src/core/kernel/feature.ts';
import { createCore } from '../../../../src/core/server.ts';
import type { StoreRequest } from '../../../../src/core/store/store.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';

/** One connection, as a mutation sees it. */
export interface Wire extends TestedClient {
  /** The full JID, or the bare JID of a connection that resumes. */
  readonly jid: string;
  /** Writes to the client. */
  hear(xml: string): void;
}

/** Each function stands in for what the right server does, which it gets as its last argument. */
export interface Mutation {
  readonly config?: Partial<CoreConfig>;
  bound?(wire: Wire): void;
  receive?(xml: string, wire: Wire): void;
  write?(xml: string, wire: Wire): void;
  cut?(wire: Wire): void;
  store?(request: StoreRequest, perform: (request: StoreRequest) => unknown): unknown;
}

export const offers = {
  offlineWaitMs: 3_000,
  replacement: true,
  resumptionMs: defaultDelays.resumptionTimeout,
  room: 'garden@rooms.localhost',
  silentRoom: 'tomb@silent.localhost',
};

/** Welcomes whoever joins, and answers nothing else. */
export const silentRooms: Feature = {
  name: 'silent-rooms',
  service: (host) => ({
    domain: 'silent.localhost',
    receive({ name, attrs: { from, to, type } }) {
      const self = `<x xmlns="${NS.mucUser}"><item affiliation="none" role="participant"/><status code="110"/></x>`;
      if (name === 'presence' && type === undefined)
        host.submit(parse(`<presence from="${to}" to="${from}">${self}</presence>`));
    },
  }),
};

/** Makes one with an empty store. */
export function fullCore(mutation: Mutation = {}): TestedServer {
  const contents = contentsOf(['juliet', 'romeo', 'nurse'].map((name) => `${name}@localhost` as BareJid));
  contents.perform(writeRoom(offers.room, 'prince@localhost' as BareJid));
  const settings = { domain: 'localhost', secret: 'what nobody outside this run knows' };
  const config = {
    ...defaultConfig,
    ...settings,
    rooms: { domain: 'rooms.localhost' },
    ...mutation.config,
  };
  const perform = (request: StoreRequest) => contents.perform(request);
  const deadlines = new Map<string, number>();
  let now = 0;
  const driver: Driver = new Driver(createCore(config, [...standardFeatures, silentRooms]), {
    carryOut(effects) {
      for (const effect of effects) {
        if (effect.type === 'report') throw effect.error;
        if (effect.type === 'startTimer') deadlines.set(effect.timer, now + effect.delayMs);
        if (effect.type === 'cancelTimer') deadlines.delete(effect.timer);
        driver.perform(effect);
      }
      for (const { request, operation } of effects.filter((effect) => effect.type === 'store')) {
        const reply = (mutation.store ?? perform)(operation, perform) as ReturnType<typeof perform>;
        driver.step({ type: 'store.replied', request, reply });
      }
    },
  });
  const open = (jid: string, hear: (xml: string) => void): TestedClient => {
    const [account, resource] = jid.split('/');
    const stream = driver.nextStream();
    const send = (xml: string): void =>
      xml.startsWith('</') ? driver.feed({ type: 'stream.ended', stream }) : driver.write(stream, xml);
    const wire: Wire = { jid, hear, send, cut: () => driver.feed({ type: 'stream.lost', stream }) };
    driver.logIn(stream, account as BareJid);
    driver.readers.set(stream, (xml) => (mutation.write ? mutation.write(xml, wire) : hear(xml)));
    if (resource !== undefined) {
      send(`<iq id="bind" type="set"><bind xmlns="${NS.bind}"><resource>${resource}</resource></bind></iq>`);
      mutation.bound?.(wire);
    }
    return {
      send: (xml) => (mutation.receive ? mutation.receive(xml, wire) : send(xml)),
      cut: () => (mutation.cut ? mutation.cut(wire) : wire.cut()),
    };
  };
  return {
    offers,
    connect: open,
    connectUnbound: open,
    advance(ms) {
      for (const end = now + ms; now < end;) {
        now = Math.min(end, ...deadlines.values());
        for (const [timer, at] of deadlines) if (at <= now && deadlines.delete(timer)) driver.expire(timer);
      }
    },
  };
}
