/** The compliance suites of 2023 at the advanced level, as XEP-0479 §2 has them, and why something in them is left out.
 *  @module */

/** A row of a suite. */
export interface SuiteRow {
  readonly suite: 'Core' | 'Web' | 'IM' | 'Mobile' | 'A/V calling';
  readonly feature: string;
  readonly providers: readonly string[];
  /** The suite asks it of clients only. */
  readonly isForClients?: true;
}

const rowsOf = (
  suite: SuiteRow['suite'],
  rows: readonly (readonly [feature: string, providers: string, of?: 'clients'])[],
): readonly SuiteRow[] =>
  rows.map(([feature, providers, of]) => ({
    suite,
    feature,
    providers: providers.split(', '),
    ...(of === 'clients' && { isForClients: true }),
  }));

/** Every row, in the order of the document. */
export const suites: readonly SuiteRow[] = [
  ...rowsOf('Core', [
    ['Core features', 'RFC 6120'],
    ['TLS', 'RFC 7590'],
    ['Direct TLS', 'XEP-0368'],
    ['Feature discovery', 'XEP-0030'],
    ['Feature broadcasts', 'XEP-0115'],
    ['Server extensibility', 'XEP-0114'],
    ['Event publishing', 'XEP-0163'],
  ]),
  ...rowsOf('Web', [
    ['Web connection mechanisms', 'RFC 7395, XEP-0206'],
    ['Connection mechanism discovery', 'XEP-0156', 'clients'],
  ]),
  ...rowsOf('IM', [
    ['Core features', 'RFC 6121'],
    ['The /me command', 'XEP-0245', 'clients'],
    ['User avatars', 'XEP-0084', 'clients'],
    ['User avatar compatibility', 'XEP-0398, XEP-0153'],
    ['vcard-temp', 'XEP-0054'],
    ['Outbound message synchronization', 'XEP-0280'],
    ['User blocking', 'XEP-0191'],
    ['Group chat', 'XEP-0045, XEP-0249'],
    ['Advanced group chat', 'XEP-0048, XEP-0313, XEP-0402, XEP-0410'],
    ['Persistent storage of private data via PubSub', 'XEP-0223'],
    ['Private XML storage', 'XEP-0049'],
    ['Stream management', 'XEP-0198'],
    ['Message acknowledgements', 'XEP-0184', 'clients'],
    ['History storage and retrieval', 'XEP-0313'],
    ['Chat states', 'XEP-0085', 'clients'],
    ['Message correction', 'XEP-0308', 'clients'],
    ['File upload', 'XEP-0363'],
    ['Direct file transfer', 'XEP-0234, XEP-0261', 'clients'],
  ]),
  ...rowsOf('Mobile', [
    ['Stream management', 'XEP-0198'],
    ['Client state indication', 'XEP-0352'],
    ['Third-party push notifications', 'XEP-0357'],
  ]),
  ...rowsOf('A/V calling', [
    ['Call setup', 'XEP-0167, XEP-0353', 'clients'],
    ['Transport', 'XEP-0176', 'clients'],
    ['Encryption', 'XEP-0320', 'clients'],
    ['STUN/TURN server discovery', 'XEP-0215'],
    ['Quality and performance improvements', 'XEP-0293, XEP-0294, XEP-0338, XEP-0339', 'clients'],
  ]),
];

/** Where many files are about a specification, the one to begin with. */
export const mainFiles: ReadonlyMap<string, string> = new Map([
  ['RFC 6120', 'machines/streams/stream.ts'],
  ['RFC 6121', 'machines/presence.ts'],
  ['RFC 7395', 'src/runtime/connection/websocket.ts'],
  ['XEP-0045', 'machines/rooms/room.ts'],
  ['XEP-0163', 'src/core/modules/features/pep/pep.ts'],
  ['XEP-0198', 'machines/resource/acknowledged.ts'],
  ['XEP-0206', 'src/runtime/bosh/connection.ts'],
  ['XEP-0313', 'src/core/modules/features/archive.ts'],
]);
