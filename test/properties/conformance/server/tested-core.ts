/** Our own core as a server that is checked through the adapter, with a store that answers at once. @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { TestedServer } from '../../../../properties/index.ts';
import { Client } from '../../../../properties/random/world/client.ts';
import { contentsOf } from '../../../../properties/random/world/contents.ts';
import { Driver } from '../../../../properties/random/world/driver.ts';
import { realCore } from '../../../../properties/random/world/world.ts';

/** Makes one with an empty store. */
export function testedCore(): TestedServer {
  const contents = contentsOf(['juliet', 'romeo', 'nurse'].map((name) => `${name}@localhost` as BareJid));
  const driver: Driver = new Driver(realCore(), {
    carryOut(effects) {
      for (const effect of effects) {
        if (effect.type === 'report') throw effect.error;
        driver.perform(effect);
      }
      for (const { request, operation } of effects.filter((effect) => effect.type === 'store'))
        driver.step({ type: 'store.replied', request, reply: contents.perform(operation) });
    },
  });
  return {
    advance() {},
    connect(jid, hear) {
      const client = new Client(driver, jid, { heard: ({ xml }) => hear(xml) });
      client.connect();
      return {
        send: (xml) => (xml.startsWith('</') ? client.end('close') : client.send(xml)),
        cut: () => client.end('cut'),
      };
    },
  };
}
