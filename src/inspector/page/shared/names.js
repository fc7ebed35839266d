/** The names of theorems and of design rules, which the sources cite by number. A number alone tells a newcomer
 *  nothing. @module */

/** @type {Readonly<Record<string, string>>} */
export const theoremNames = {
  T1: 'Delivery is independent of presence',
  T2: 'Goodbye before the route closes',
  T3: 'One fate for each message',
  T4: 'Messages keep their order',
  T5: 'No presence leaks',
  T6: 'Each departure is told once',
  T7: 'Subscriptions follow the RFC',
  T8: 'Every route ends',
  T9: 'Resumption loses nothing',
  T10: 'Nothing passes a block',
  T11: 'A cluster loses nothing',
  T12: 'Machines are well-formed',
  T13: 'Every device has every message',
  T14: 'Nobody waits for a flood',
  T15: 'An acknowledged message survives a restart',
  T16: 'Push wakes absent devices',
  T17: 'Nobody is left believing',
  T18: 'Nobody acts in another’s name',
};

/** Those of docs/explanation/design.md. @type {Readonly<Record<string, string>>} */
export const ruleNames = {
  D1: 'a route lasts as long as its session',
  D2: 'presence only picks the session',
  D3: 'the delivery table',
  D4: 'who hears of a departure',
  D5: 'routes drain before closing',
  D6: 'lost sessions can resume',
  D7: 'one fate for each message',
  D8: 'messages keep their order',
  D9: 'gaps in RFC 6121',
  D10: 'kept for an available client',
  D11: 'delivered means acknowledged',
  D12: 'fair turns',
  D13: 'one home for each account',
  D14: 'the real server is tested',
  D15: 'archiving is not delivery',
  D16: 'in doubt, repeat',
  D17: 'stored messages need no presence',
  D18: 'the machines are joined once',
  D19: 'once without presence',
  D20: 'receipts are exact',
  D21: 'a machine has one source',
  D22: 'a library may be deaf during its login',
  D23: 'every exception has a name',
  D24: 'one behaviour in every host',
  D25: "a room's event is stored once, and goes to every session",
  D26: 'a hook admits only with its documented result',
  D27: 'each domain is a whole server',
  D28: "the order of a sender's messages",
  D29: 'checks draw from the lists of the product',
  D30: 'only what the receiver can read',
  D31: 'a centre and modules',
  D32: 'a name is never inherited',
  D33: 'the inbox as a log',
};

/** The number of the theorem that a statement is a part of: `T3` for `T3 queue`.
 *  @param {string} statement */
export const numberOf = (statement) => /^T\d+\b/.exec(statement)?.[0];

/** A statement with the name of its theorem: `T3 queue` becomes `One fate for each message (T3 queue)`.
 *  @param {string} statement one without a number stays as it is */
export function titled(statement) {
  const name = theoremNames[numberOf(statement) ?? ''];
  return name === undefined ? statement : `${name} (${statement})`;
}

/** The same for a statement behind the name of its group and a colon.
 *  @param {string} name */
export const titledInGroup = (name) => name.replace(/(?<=: ).*/, titled);

/** Citations as plain text, with design rules by their names.
 *  @param {string} spec such as `RFC 6120 §4.4, DESIGN D5`
 *  @param {(title: string) => string} [marked] puts markup around the title of a rule */
export const withRuleTitles = (spec, marked = (title) => title) =>
  spec.replaceAll(/(?:DESIGN )?\b(D\d+)\b/g, (_, number) => marked(ruleTitle(number)));

/** How a design rule is shown.
 *  @param {string} number such as `D7` */
export const ruleTitle = (number) => `Design rule: ${ruleNames[number] ?? number}`;
