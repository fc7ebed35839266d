/** Judges what a server may not lose in a crash. It may repeat messages. Spec: XEP-0198 §4, T15. Not here: the rules
 *  of a server that keeps running (custody.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { PlayedRun } from './play.ts';

/** The ids of the messages that the server has taken over: by an acknowledgement before the next crash, or, if it has
 *  no stream management, by coming to rest before it. */
function owedIn({ messages, moments, offers }: PlayedRun): readonly number[] {
  const ids = messages.map((_, index) => index + 1);
  return ids.filter((id) => {
    const later = moments.filter(({ sent }) => sent >= id);
    const crash = later.find(({ deed }) => deed.do === 'restart');
    if (crash === undefined) return true;
    if (offers.resumptionMs === undefined) return crash !== later[0];
    return crash.sessions.some(({ handedOver }) => handedOver.includes(id));
  });
}

/** Names a message that neither its recipient has read, nor its sender as an error. */
export function restartFault(run: PlayedRun): string | undefined {
  const isHeard = (id: number, account = '', isError: boolean): boolean =>
    run.sessions
      .flatMap(({ jid, heard }) => (bareOf(jid) === bareOf(account) ? heard.filter((item) => item !== 'closed') : []))
      .some(({ name, attrs }) => name === 'message' && attrs.id === String(id) && (attrs.type === 'error') === isError);
  const lost = owedIn(run).find((id) => {
    const { by, to } = run.messages[id - 1] ?? {};
    return !isHeard(id, to, false) && !isHeard(id, by, true);
  });
  return lost === undefined ? undefined : `the server has taken message ${lost}, and neither delivers nor returns it`;
}

/** How many messages the server had taken over before a crash. */
export function messagesBeforeCrash(run: PlayedRun): number {
  const { sent = 0 } = run.moments.findLast(({ deed }) => deed.do === 'restart') ?? {};
  return owedIn(run).filter((id) => id <= sent).length;
}
