/** Reads the archive of an account or a room for backend code, which may read all. Spec: XEP-0313 §4. Not here: the
 *  query (../archive/query.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { runQuery } from '../../archive/lookup.ts';
import { idsOf } from '../../archive/marked.ts';
import { pageLengthOf } from '../../config/config.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { StanzaError } from '../../stanzas/error.ts';
import type { Task } from '../../store/task.ts';

/** An archived message under its stanza id. `sender` is who has said it in a room. */
export interface ReadMessage {
  readonly id: string;
  readonly at: number;
  readonly xml: string;
  readonly sender: string | undefined;
}

/** @param xml a `<query/>` */
export function* readArchive(kernel: Kernel, owner: BareJid, xml: string): Task<unknown> {
  if (kernel.config.archive === undefined) return new StanzaError('feature-not-implemented', 'Archives are off.');
  const ids = idsOf(kernel, owner);
  const result = yield* runQuery(parse(xml), owner, ids, pageLengthOf(kernel.config));
  if (result instanceof StanzaError) return result;
  const messages = result.read.messages.map((each): ReadMessage => ({
    id: ids.idOfMessage(each),
    at: each.at,
    xml: each.xml,
    sender: each.sender,
  }));
  return { messages, more: result.read.more };
}
