/** Edits of the machines' files after which the server behaves as before. @module */
import { catalogue, machineFile } from '../../machines/catalogue.ts';
import { nodesOf } from '../../machines/engine/interpreter.ts';
import type { Edit, EditedCheckout } from './edited-checkout.ts';

/** The roster stores the state of a subscription by name, and the exported rules name one of directed presence. */
const named = ['subscription', 'directed-presence'];

/** Appends `Renamed` to the name of each state of the other machines. */
export function renameStates(copy: EditedCheckout): void {
  for (const { name, step } of catalogue.filter((each) => !named.includes(each.name))) {
    const states = nodesOf(step.machine.root).flatMap(({ path }) => path.slice(-1));
    renameIn(copy, machineFile(name), states);
  }
  renameIn(copy, 'machines/streams/closing.ts', ['closing', 'closed']);
}

function renameIn(copy: EditedCheckout, file: string, states: readonly string[]): void {
  const state = `\\b(?<![#-])(${states.join('|')})\\b`;
  const renamed = (text: string): string => text.replace(new RegExp(state, 'g'), '$1Renamed');
  const text = copy.read(file).replace(/(?<=(target|initial): )'[^']+'|'#[^']+'|stateIn\(.*?\)/g, renamed);
  copy.write(file, text.replace(new RegExp(`(?<=^ +)${state}(?=: \\{)`, 'gm'), '$1Renamed'));
}

/** Gives the login a state `relistening`, which equals `listening`. */
export const equalLoginState: readonly Edit[] = [
  [
    "'element.received': { target: 'listening', meta: wait },",
    "'element.received': { target: 'relistening', meta: wait },",
  ],
  [
    '    unacknowledged: {',
    `    relistening: {
      tags: 'listening',
      description: 'The client has spoken after a silence.',
      meta: receipt,
      on: beforeCounts,
      after: { loginTimeout: { ...trusted, meta: wait } },
    },
    unacknowledged: {`,
  ],
];

/** Gives the session a state `acknowledging` for a client that has enabled acknowledgements. The state takes them for
 *  granted, which is true in every run, and which no invariant of the proofs says. */
export const acknowledgingSession: readonly Edit[] = [
  ["'acks.enabled': { meta", "'acks.enabled': { target: 'acknowledging', meta"],
  [
    '    resumable: {\n',
    `    acknowledging: {
      tags: 'connected',
      description: 'The client acknowledges stanzas.',
      meta: { spec: 'XEP-0198 §3' },
      on: {
        'acks.enabled': { meta: { spec: 'XEP-0198 §3' }, actions: 'noteAcknowledged' },
        'resumption.enabled': { target: 'resumable', meta: { spec: 'XEP-0198 §3' } },
        'stream.ended': { target: 'ended', meta: leaving, actions: [...draining, 'releaseQueue'] },
        'stream.lost': { target: 'ended', meta: abandoning, actions: retiring },
        'resource.replaced': { target: 'ended', meta: replacing, actions: retiring },
        'session.abandoned': { target: 'ended', meta: { ...abandoning, ...embedded }, actions: retiring },
      },
    },
    resumable: {
`,
  ],
];
