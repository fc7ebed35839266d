/** The part of a transcript that a bug report shows: all that reproduces a fault, and of the answers only those that
 *  bear on it. @module */
import type { Discrepancy } from '../server/discrepancy.ts';
import type { Entry, Transcript } from './transcript.ts';

const bareOf = (jid: string): string => jid.split('/', 1)[0] ?? jid;
const kindOf = (xml = ''): string | undefined => /^<(message|presence|iq)\b/.exec(xml)?.[1];
const attributeOf = (xml: string, name: string): string | undefined =>
  new RegExp(`^<[^>]* ${name}="([^"]*)"`).exec(xml)?.[1];

/** The entries of the history's acts, and those of its ending. Without a stanza at fault, these are all. */
export function excerptOf({ parts, addresses }: Transcript, { stanza }: Discrepancy): readonly [Entry[], Entry[]] {
  const kind = kindOf(stanza?.xml);
  if (stanza === undefined || kind === undefined) return parts;
  const atFault = addresses.sent(stanza.xml);
  const [reader, from = '', to] = [
    addresses.there(stanza.reader),
    attributeOf(atFault, 'from'),
    attributeOf(atFault, 'to'),
  ];
  /** Errors and the elements of the stream may explain any fault. */
  const matters = ({ does, xml = '' }: Entry): boolean => {
    if (does !== 'receives' || kindOf(xml) === undefined || attributeOf(xml, 'type') === 'error') return true;
    if (kindOf(xml) !== kind) return false;
    // A room's goodbye follows from the presence that it has received.
    return kind !== 'presence' || [from, reader].map(bareOf).includes(bareOf(attributeOf(xml, 'from') ?? from));
  };
  // A stored message comes to its addressee, and an error to its sender, who is then the reader.
  const accounts = (kind === 'message' ? [reader, to ?? reader] : [reader, from]).map(bareOf);
  const ending = parts[1].filter((entry) => accounts.includes(bareOf(entry.who)) && matters(entry));
  const isClosing = ({ xml }: Entry): boolean => xml === '</stream:stream>';
  const end = kind === 'presence' ? ending.length : ending.findLastIndex((entry) => !isClosing(entry)) + 1;
  return [parts[0].filter(matters), ending.slice(0, end)];
}
