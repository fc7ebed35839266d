/** The buttons of the board "The whole server", and the act of each. The page is built from this list, so that a test
 *  which draws from it presses all that a visitor can. Not here: the elements (page/views/play). @module */
import { Element } from 'ltx';
import { serialize } from '../../core/xml/writer.ts';
import type { Act, Client } from './acts.ts';

/** The room that everybody can enter, on a server that stands alone. */
export const room = 'verona@rooms.localhost';

/** What the fields of a client's card hold. */
export type Fields = Readonly<Record<'priority' | 'to' | 'text' | 'xml', string>>;

/** A button of a client's card. */
export interface ClientButton {
  readonly title: string;
  readonly hint?: string;
  /** Whether the card shows the button; while the client is connected, unless given. */
  readonly when?: (client: Client) => boolean;
  readonly act: (who: string, fields: Fields) => Act;
}

const nameOf = (who: string): string => who.replace(/\/.*/, '');
const sends =
  (xmlOf: (fields: Fields, who: string) => string): ClientButton['act'] =>
  (who, fields) => ({ do: 'send', who, xml: xmlOf(fields, who) });
const does =
  (kind: 'enter' | 'close' | 'cut' | 'return'): ClientButton['act'] =>
  (who) => ({ do: kind, who });

const available = ({ priority }: Fields): string =>
  Number(priority) === 0 ? '<presence/>' : `<presence><priority>${Number(priority)}</priority></presence>`;

function message({ to, text }: Fields): string {
  const element = new Element('message', { to, type: to === room ? 'groupchat' : 'chat' });
  element.c('body').t(text);
  return serialize(element);
}

/** The rows of a client's card: buttons, and the fields that they read. */
export const cardRows: readonly (readonly (ClientButton | keyof Fields)[])[] = [
  [
    { title: 'Available', act: sends(available) },
    'priority',
    { title: 'Unavailable', act: sends(() => '<presence type="unavailable"/>') },
  ],
  ['to', 'text', { title: 'Send', act: sends(message) }],
  [
    { title: 'Enter the room', act: does('enter') },
    { title: 'Leave it', act: sends((_, who) => `<presence to="${room}/${nameOf(who)}" type="unavailable"/>`) },
  ],
  [
    { title: 'Close the stream', act: does('close') },
    { title: 'Cut the line', act: does('cut') },
    {
      title: 'Make it resumable',
      hint: 'Then its session waits while its line is gone (XEP-0198 §5).',
      when: ({ isHere, isResumable }) => isHere && !isResumable,
      act: sends(() => '<enable xmlns="urn:xmpp:sm:3" resume="true"/>'),
    },
  ],
  ['xml', { title: 'Send XML', act: (who, { xml }) => ({ do: 'send', who, xml: xml.trim(), isTyped: true }) }],
  [
    { title: 'Let it come back', when: ({ isHere, isResumable }) => !isHere && isResumable, act: does('return') },
    { title: 'Connect again', when: ({ isHere, isResumable }) => !isHere && !isResumable, act: does('return') },
  ],
];

/** Whether a client's card shows a button. */
export const isOffered = ({ when }: ClientButton, client: Client): boolean => when?.(client) ?? client.isHere;

/** The choices of a client's field `to`. */
export const recipientsOf = (who: string, everybody: readonly string[]): readonly string[] => [
  ...new Set([
    ...everybody
      .filter((each) => each !== who)
      .flatMap((each) => [`${nameOf(each)}@localhost`, each.replace('/', '@localhost/')]),
    room,
    `${nameOf(who)}@localhost`,
  ]),
];

/** The clock's buttons.
 *  @param next the timer that runs out next */
export const clockButtons = (
  next: { readonly name: string; readonly inMs: number } | undefined,
): readonly { readonly title: string; readonly act: Act }[] =>
  [
    { title: '+1 s', ms: 1_000 },
    { title: '+10 s', ms: 10_000 },
    { title: '+10 min', ms: 600_000 },
    ...(next ? [{ title: `To the next timer: ${next.name}, in ${next.inMs / 1000} s`, ms: next.inMs }] : []),
  ].map(({ title, ms }) => ({ title, act: { do: 'wait', ms } }));

/** The act of "Connect another". */
export const connecting = (who: string): Act => ({ do: 'connect', who: who.trim(), mayReturn: false });

/** Who is there at the beginning: connected, and without presence. */
export const beginning: readonly Act[] = ['juliet/balcony', 'romeo/orchard'].map(connecting);
