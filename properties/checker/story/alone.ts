/** The words for a run of one machine, or of two of a kind that talk to each other. No client reads anything in it, so
 *  the story says what the machine orders. @module */
import { userOf } from '../../../src/core/traces/stanza-words.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { list } from './telling.ts';
import type { Cast, Told } from './telling.ts';

const [JULIET, ROMEO, SERVER] = ['juliet@localhost/phone', 'romeo@localhost/phone', 'Server'];

/** The machines that belong to no user. */
const ofServer = ['link', 'peer', 'component', 'room', 'home', 'shutdown'];

/** The label of a move through a machine's table is its event as JSON. */
function wordsOf(label: string): string {
  if (!label.startsWith('{')) return label.replace(/^\w+(\.\w+)+\b/, 'the event $&');
  const { type, ...fields } = JSON.parse(label) as Record<string, unknown>;
  const details = Object.entries(fields).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  return [`the event ${String(type)}`, ...details].join(', ');
}

/** @param isPair two such machines run, under the names `u` and `v` */
export function castOfAlone(machine: string, isPair: boolean): Cast {
  const owner = ofServer.includes(machine) ? SERVER : JULIET;
  const peer = machine === 'subscription' ? ROMEO : SERVER;
  const clients = new Map(Object.entries(isPair ? { u: owner, v: peer } : { somebody: owner }));
  const nameOf = (client = ''): string => (client === SERVER ? 'the server' : userOf(client));
  const named = (text: string): string => text.replace(/\b(u|v|somebody)\b/g, (name) => nameOf(clients.get(name)));

  function tell({ label, transitions, shown }: TraceStep): Told {
    const orders = transitions.map(({ of, effects, ignored }) => {
      const types = effects.length === 0 ? 'nothing' : list.format(effects.map(({ type }) => type));
      return `${named(of)}’s ${machine} machine ${ignored ? 'ignores that' : `orders ${types}`}`;
    });
    // A table's move shows what is wrong with the state that it leads to.
    const faults = label.startsWith('{') ? shown.map(({ what }) => what) : [];
    return { does: named(wordsOf(label)), read: [], unseen: faults.length > 0 ? faults : orders };
  }
  const owners = list.format([...clients.values()].map(nameOf));
  const situation = `Only the ${machine} ${isPair ? 'machines' : 'machine'} of ${owners} ${isPair ? 'run' : 'runs'}`;
  return { clients, machines: [machine], situation, named, tell };
}
