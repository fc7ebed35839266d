/** The row and the column of each state among its siblings, which all pictures of Waystate's machines keep. They are
 *  written down, because a computed arrangement changes with the window and with any edit. @module */

/** By machine, or by machine and parent state: the rows, with a dot for an empty cell. A state that isn't listed gets
 *  a row of its own, below the state that comes before it in the file. */
const arrangements: Readonly<Partial<Record<string, readonly string[]>>> = {
  session: ['connected', 'resumable detached', '. returning', 'ended'],
  presence: ['connected hidden', 'available invisible', 'availableNegative invisibleNegative', 'ended'],
  route: ['open detached', 'draining retired', 'closed'],
  stream: ['negotiating', 'bound suspended', 'draining', 'closing', 'closed'],
  'stream.negotiating': [
    'opened securing',
    'secured unsecured',
    'authenticating unauthenticated',
    'completing authenticated',
    '. binding',
  ],
  'directed-presence': ['untold', 'told withdrawn'],
  subscription: ['none nonePendingOut to', 'nonePendingIn nonePendingOutIn toPendingIn', 'from fromPendingOut both'],
  iq: ['pending', 'answered expired'],
  'visit.outside': ['none unrequested', 'left', 'inDoubt spokenFor'],
  'visit.visiting': ['asked present', 'leaving'],
  delivery: ['live waiting', 'reading postponed', 'confirming congested', 'closed'],
  login: ['complete bound', 'establishing silent', 'listening unacknowledged'],
  receiver: ['bound addressed', 'joined available', 'fetching'],
  inbox: ['accepted lost', 'queued sent', 'storing written', '. seen', 'stored received', 'returned aside'],
  acknowledged: ['off', 'counting due', 'waiting asking', 'released'],
  stall: ['reading blocked', 'overdue stalled'],
  notification: ['idle pending', 'detached', 'ended'],
  'notification.detached': ['expected asleep'],
  link: ['idle', 'opening', 'up suspended', 'closing leaving'],
  'link.opening': ['connecting securing', 'opened requesting', 'authenticating proving', 'restarted managing'],
  'peer.negotiating': ['opened securing', 'offered authenticated'],
  'component.negotiating': ['opened challenged'],
  transport: ['open halfClosed', 'ending', 'gone', 'lost'],
  'transport.ending': ['closing leaving', 'closed lingering'],
  'bosh.open': ['idle unacknowledged', 'abandoned holding', 'closing terminating'],
  room: ['locked', 'temporary persistent', 'destroyed'],
  'occupant.present': ['participant', 'visitor moderator'],
  residence: ['absent asking', 'occupied idle', 'retained'],
  'missed.behind': ['missed sent', 'notified'],
  removal: ['registered suspended', 'running', 'removed'],
  'removal.running': ['storing', 'fencing contacts', 'deleting rooms'],
  home: ['opening', 'serving draining', '. drained', '. settling', 'closing packing', 'closed'],
  shutdown: ['serving stopping', '. stopped', 'moving'],
};

/** The place of a state in a diagram's grid. */
export interface Cell {
  readonly row: number;
  readonly column: number;
}

interface State {
  readonly path: string;
  readonly isInitial: boolean;
  readonly isFinal: boolean;
}

type Row = readonly (State | undefined)[];

const nameOf = ({ path }: State): string => path.slice(path.lastIndexOf('.') + 1);

/** The initial state comes first and the final ones last, whatever is written. */
function rowsOf(written: readonly string[], siblings: readonly State[]): Row[] {
  const rows: Row[] = written.map((row) =>
    row.split(' ').map((name) => siblings.find((each) => nameOf(each) === name)),
  );
  const rowOf = (state: State | undefined): number => (state ? rows.findIndex((row) => row.includes(state)) : -1);
  for (const [index, state] of siblings.entries())
    if (rowOf(state) < 0) rows.splice(rowOf(siblings[index - 1]) + 1, 0, [state]);
  const top = rows.find((row) => row[0]?.isInitial) ?? siblings.filter(({ isInitial }) => isInitial);
  const partOf = (state: State): number => (state.isFinal ? 2 : top.includes(state) ? 0 : 1);
  return [0, 1, 2]
    .flatMap((part) => rows.map((row) => row.map((state) => (state && partOf(state) === part ? state : undefined))))
    .filter((row) => row.some(Boolean));
}

/** @param states in the order of the file
 *  @returns by path, and the siblings in reading order */
export function placesOf(machine: string, states: readonly State[]): ReadonlyMap<string, Cell> {
  const cells = new Map<string, Cell>();
  const levelOf = ({ path }: State): string => `${machine}.${path}`.replace(/\.[^.]*$/, '');
  for (const level of new Set(states.map(levelOf))) {
    const siblings = states.filter((state) => levelOf(state) === level);
    for (const [row, items] of rowsOf(arrangements[level] ?? [], siblings).entries())
      for (const [column, state] of items.entries()) if (state) cells.set(state.path, { row, column });
  }
  return cells;
}
