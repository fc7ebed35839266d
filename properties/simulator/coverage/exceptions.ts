/** The inputs and transitions that a run need not reach, each with its reason. All others must occur in every run.
 *  @module */
import rare from './rare.json' with { type: 'json' };

export interface Exception {
  /** `impossible`: the server never does it. `elsewhere`: the simulation doesn't reach it, and other checks do. `rare`:
   *  it occurs, but not in every run; `--thorough` must reach it. */
  readonly kind: 'impossible' | 'elsewhere' | 'rare';
  readonly reason: string;
}

/** Each of the names is the beginning of those that it stands for, as `npm run properties -- --coverage` lists them. */
const named: readonly (Exception & { readonly names: readonly string[] })[] = [
  { kind: 'elsewhere', reason: 'only in a cluster', names: ['errand.arrived', 'home: '] },
  {
    kind: 'impossible',
    reason: 'for programs that embed the machine; the core ends such a session by session.abandoned',
    names: [
      'session: resumable / resource.replaced',
      'session: detached / resource.replaced',
      'session: detached / after resumptionTimeout',
      'session: returning / resource.replaced',
      'route: detached / route.abandoned',
    ],
  },
  {
    kind: 'impossible',
    reason: 'for programs that embed the machine; the core claims a session first, and routes stanzas itself',
    names: ['session: detached / session.resumed', 'stream: bound / stanza.received'],
  },
  {
    kind: 'elsewhere',
    reason: 'needs a port on loopback, where SASL may come before TLS',
    names: ['stream: negotiating.unsecured / auth.requested → ', 'stream: negotiating.unauthenticated / tls.requested'],
  },
  {
    kind: 'elsewhere',
    reason: 'needs another server than Waystate: one that refuses TLS, proves more domains later, or closes first',
    names: [
      'peer: negotiating.offered / key.rejected',
      'peer: established / key.',
      'link: opening.requesting / tls.refused',
      'link: opening.authenticating / sasl.failed',
      'link: opening / stream.ended',
      'link: up / stream.ended',
    ],
  },
  {
    kind: 'elsewhere',
    reason: 'the generator did not reach it in 1,200 histories; the machine’s golden table and mutants cover it',
    names: [
      'occupant: present / session.failed',
      'occupant: present.moderator / role.changed → present.participant',
      'transport: open / peer.hungUp → halfClosed',
      'transport: halfClosed / socket.closed → gone',
      'transport: halfClosed / disconnect.requested → ending.leaving',
      'transport: halfClosed / peer.silent → gone',
      'transport: halfClosed / peer.failed',
      'transport: ending.closing / peer.hungUp → ending.leaving',
      'transport: gone / peer.failed',
      'transport: gone / peer.closed',
      'link: opening / after linkTimeout → leaving',
      'link: leaving / after closeTimeout → idle',
      'link: leaving / connection.refused → idle',
      'acknowledged: asking / ack.received',
      'delivery: reading / socket.drained',
      'delivery: confirming / reading.ended → live',
      'delivery: confirming / reading.ended → congested',
      'route: detached / answer.owed',
      'farewell: present / room.refused',
      'subscription: nonePendingIn / inbound.subscribed',
      'session: returning / stream.lost → detached',
      'stream: negotiating.unauthenticated / auth.requested',
      'stream: suspended / stream.lost → closed',
      'stream: suspended / resource.replaced → closed',
      'stream: draining / stream.lost → closed',
      'stream: draining / resource.replaced → closing',
    ],
  },
];

export function exceptionOf(name: string): Exception | undefined {
  const found = named.find(({ names }) => names.some((each) => name.startsWith(each)));
  return (
    found ?? ((rare as string[]).includes(name) ? { kind: 'rare', reason: 'in under 1 % of histories' } : undefined)
  );
}
