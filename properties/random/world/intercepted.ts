/** A core with an extension that is asked about every stanza, reads the store, and lets the stanza pass. The theorems
 *  must hold as without it (decision 0019). @module */
import { ask, createCore, parseBare, standardFeatures } from '../../../src/core/index.ts';
import type { Feature, StanzaVerdict, Task } from '../../../src/core/index.ts';
import { historyConfig, type CoreMaker } from './world.ts';

/** Lets every stanza pass, after one read of the store. */
export const interceptor: Feature = {
  name: 'interceptor',
  *stanza(_host, { from }): Task<StanzaVerdict> {
    const account = parseBare(from.bare);
    if (account !== undefined) yield* ask({ op: 'document.read', account, space: 'urn:example:interceptor', key: '' });
    return undefined;
  },
};

export const intercepted: CoreMaker = () => createCore(historyConfig, [...standardFeatures, interceptor]);
