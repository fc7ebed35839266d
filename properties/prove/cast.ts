/** The words for the steps of a proof, whose resource or visit is Juliet's. @module */
import type { Cast } from '../checker/story/telling.ts';

/** The owner of all machines in the steps of a proof. */
export const CLIENT = 'juliet';
const JULIET = 'juliet@localhost/phone';

/** What she reads, by the way's word for it. */
const readings: Readonly<Record<string, string>> = {
  welcome: 'You have joined the room',
  goodbye: 'You have left the room',
  refusal: 'The room refuses you',
  available: 'You are available',
  unavailable: 'You are unavailable',
  close: 'The stream is closed',
};

/** @param machines those that the proof has */
export const castOfProof = (machines: readonly string[]): Cast => ({
  clients: new Map([[CLIENT, JULIET]]),
  ...(!machines.includes('session') && { machines, situation: 'Nothing has happened yet' }),
  named: (text) => text.replace(CLIENT, 'Juliet'),
  tell({ label, shown }) {
    const read = shown.flatMap(({ what }) => (what in readings ? [[JULIET, readings[what] as string] as const] : []));
    const [, act] = /^the client (.*)/.exec(label) ?? [];
    return { ...(act === undefined ? { does: label } : { by: JULIET, does: act }), read, unseen: [] };
  },
});
