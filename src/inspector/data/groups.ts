/** The groups in which the inspector and the manual list the machines. @module */

/** The machines that the two guarantees are about. */
export const lifecycles: readonly string[] = ['session', 'presence', 'route'];

const members: Readonly<Record<string, readonly string[]>> = {
  'The three lifecycles': lifecycles,
  Resource: ['visit', 'directed-presence', 'acknowledged', 'roster', 'iq'],
  Messages: ['message', 'ledger', 'reader', 'texts', 'delivery', 'login'],
  Account: ['subscription', 'missed', 'notification', 'removal'],
  Streams: ['stream', 'transport', 'stall', 'bosh', 'link', 'peer', 'component'],
  Rooms: ['room', 'occupant', 'residence', 'subscriber'],
  Server: ['home', 'shutdown'],
};

/** Sorts machines by group, and adds its title to each. One that no group names comes last, under "Others". */
export function grouped<T extends { readonly name: string }>(machines: readonly T[]): (T & { group: string })[] {
  const listed = Object.values(members).flat();
  const others = machines.map(({ name }) => name).filter((name) => !listed.includes(name));
  return Object.entries({ ...members, Others: others }).flatMap(([group, names]) =>
    names.flatMap((name) => machines.filter((each) => each.name === name)).map((each) => ({ ...each, group })),
  );
}
