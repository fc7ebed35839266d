/** The joined machines of a resource as one JSON document: the tables that `stepResource` runs, and the answers of the
 *  functions behind `recipientsOf`. docs/reference/export.md describes the format. @module */
import { definitionOf } from '../plain.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import { expansions } from '../../../machines/resource/expansions.ts';
import { messageTypes, routeViewOf } from '../../../machines/resource/recipients.ts';
import * as rules from '../../../machines/resource/rules.ts';
import type { MessageType } from '../../../machines/vocabulary.ts';
import { whetherToBare, whetherToFull } from '../../../machines/whether.ts';
import { which } from '../../../machines/which.ts';
import { wires } from '../../../machines/wires.ts';
import { evaluate } from '../expression.ts';
import type { Readable } from '../expression.ts';
import { tableOf } from '../table.ts';
import type { Table } from '../table.ts';

export function tableNamed(name: string): Table {
  const entry = catalogue.find((each) => each.name === name);
  if (entry === undefined) throw new Error(`there is no machine ${name}`);
  return tableOf(entry);
}

/** Names the branch of a table that an event takes. */
export function branchOf({ machine, cells, guards }: Table, from: Readable & { event: { type: string } }): string {
  const branches = cells[from.state]?.[from.event.type] ?? [];
  const turn = branches.findIndex(({ guard }) => guard === undefined || evaluate(definitionOf(guards, guard), from));
  return `${machine} ${from.state} ${from.event.type} ${turn}`;
}

/** The tables by the names that wires use. */
export const resourceTables = () => ({
  session: tableNamed('session'),
  presence: tableNamed('presence'),
  route: tableNamed('route'),
  directed: tableNamed('directed-presence'),
  visit: tableNamed('visit'),
});

const byName = <Name extends string, Value>(names: readonly Name[], valueOf: (name: Name) => Value) =>
  Object.fromEntries(names.map((name) => [name, valueOf(name)]));

/** What happens to a type of message, asked of the functions that decide it. */
function decisionsFor(type: MessageType) {
  const eligible = { isDraining: false, hasOptedOut: false };
  const cases = (decide: (routes: (typeof eligible)[]) => { readonly reach: string }) => ({
    ifEligible: decide([eligible]).reach === 'eligible' ? { reach: 'deliver' } : decide([eligible]),
    otherwise: decide([]),
  });
  const available = (priority: number) => ({ isAvailable: true, priority });
  return {
    toBare: cases((routes) => whetherToBare(type, routes)),
    toMissing: cases((routes) => whetherToFull(type, undefined, routes)),
    byPriority: which(type, [available(0), available(1)]).length === 1,
  };
}

/** What `resource.composition.json` holds. */
export function compositionOf() {
  const machines = resourceTables();
  const statesOf = ({ states }: Table): readonly string[] => Object.keys(states);
  const { stream, session, visit, route } = wires;
  return {
    format: 'waystate-composition',
    version: 1,
    ofResource: ['session', 'presence', 'route'],
    ofRoom: ['directed', 'visit'],
    entries: rules.entries,
    streamRules: rules.streamRules,
    expansions,
    wires: { stream, session, visit, route },
    withheld: rules.withheld,
    ignoredIfUnchanged: rules.ignoredIfUnchanged,
    retention: {
      machine: 'visit',
      states: byName(statesOf(machines.visit), (value) => rules.retentionOf({ value })),
      mostAnswered: rules.MOST_ANSWERED,
    },
    rebinding: rules.rebinding,
    recipients: {
      views: byName(statesOf(machines.route), (ofRoute) =>
        byName(statesOf(machines.presence), (ofPresence) => routeViewOf(ofRoute, ofPresence)),
      ),
      types: byName(messageTypes, decisionsFor),
      otherType: messageTypes[0],
    },
    machines,
  };
}
