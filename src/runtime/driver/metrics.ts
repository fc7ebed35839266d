/** What a server counts, for whatever collects it: numbers by name and labels, and the text that Prometheus and OpenMetrics collectors
 *  read. No address, and nothing that a peer has chosen, is in it: labels come from short lists. Not here: who asks for it. @module */
import { isVerdictRequest } from '../../core/kernel/promised.ts';
import { isOperationRequest } from '../../core/application/operation.ts';
import { isSiblingRequest } from '../../core/application/sibling-call.ts';
import type { Effect } from '../../core/effect.ts';
import type { AnyOrder, Input } from '../../core/input.ts';
import type { Core } from '../../core/server.ts';

/** One number, and of what it is.
 *  @public */
export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** What is counted under one name.
 *  @public */
export interface Metric {
  readonly name: string;
  readonly help: string;
  /** A counter never falls while the server runs. */
  readonly type: 'counter' | 'gauge';
  readonly samples: readonly Sample[];
}

/** The counters: what they count, and by what. */
const counters = {
  waystate_connections_refused_total: ['Connections refused because of a limit.', 'reason'],
  waystate_conversations_forgotten_total: ['Unread conversations that have left a count because of its limit.', ''],
  waystate_aside_given_up_total: ['Set-aside messages that were given up because of offline.limit.', ''],
  waystate_offline_expired_total: ['Stored messages that were deleted because of offline.days.', ''],
  waystate_elements_received_total: ['First-level elements received from peers.', 'name'],
  waystate_elements_sent_total: ['First-level elements sent to peers.', 'name'],
  waystate_file_bytes_total: ['Bytes of files that users have sent and received.', 'direction'],
  waystate_files_uploaded_total: ['Uploads of files, by their outcome.', 'outcome'],
  waystate_invariants_broken_total: ['Internal errors of the server. Each is in the log as an error.', ''],
  waystate_links_failed_total: ['Failed attempts to connect to another server.', 'condition'],
  waystate_logins_total: ['Finished SASL exchanges.', 'outcome'],
  waystate_messages_total: ['Messages to accounts of this server and to other destinations.', 'fate'],
  waystate_store_failures_total: ['Failed requests to the store.', ''],
  waystate_store_requests_total: ['Requests to the store.', ''],
  waystate_streams_faulty_total: ['Streams that ended with a stream error. With internal-server-error, the server caused it; otherwise, the peer.', 'condition'],
  waystate_streams_lost_total: ['Closed streams, for any reason.', ''],
  waystate_streams_opened_total: ['Opened streams.', 'peer'],
  waystate_theorems_broken_total: ['Violations of a theorem that the monitors have found. Each is an error of the server.', 'theorem'],
} as const;

/** What {@link Core.census} counts, in words. */
const gauges: Readonly<Record<keyof ReturnType<Core['census']>, string>> = {
  streams: 'Streams of clients.',
  accounts: 'Accounts in memory.',
  resources: 'Bound resources.',
  timers: 'Running timers.',
  requests: 'Requests to the store that wait for an answer.',
  peers: 'Streams with other servers and components.',
  links: 'Links to other servers.',
  farewells: 'Full JIDs that wait for the last presence of a room.',
  directed: 'Addresses, including rooms, that have received directed presence from a connected resource.',
  held: 'Stanzas that are held back for a slow client, or behind stored messages.',
};

/** Whoever holds theorems against the core, and how often each was broken: `Monitors`.
 *  @public */
export interface Judged {
  lights(): readonly { readonly name: string; readonly violations: number }[];
}

type Counter = keyof typeof counters;

/** Counts what a server does, from its making on. Hand it to {@link startServer}, and ask it as often as you like.
 *  @example
 *  const core = createCore({ domain: 'capulet.lit', ...defaultConfig }, standardFeatures);
 *  const metrics = new Metrics(core);
 *  metrics.text().includes('waystate_resources 0'); // true
 *  metrics.values().find(({ name }) => name === 'waystate_streams')?.samples; // [{ labels: {}, value: 0 }]
 *  @public */
export class Metrics {
  readonly #core: Pick<Core, 'census' | 'observe'>;
  readonly #monitors: Judged | undefined;
  readonly #counts = new Map<Counter, Map<string, number>>();

  /** @param core whose state is counted, and whose messages
   *  @param monitors which watch the core; what they find is counted, too */
  constructor(core: Pick<Core, 'census' | 'observe'>, monitors?: Judged) {
    this.#core = core;
    this.#monitors = monitors;
    core.observe({
      onFate: ({ fate }) => this.#add('waystate_messages_total', fate),
      onGivenUp: ({ count }) => this.#add('waystate_aside_given_up_total', '', count),
      onExpiry: ({ count }) => this.#add('waystate_offline_expired_total', '', count),
      onConversationLimit: () => this.#add('waystate_conversations_forgotten_total', ''),
    });
  }

  /** Every metric, with as many samples as there is something to say of. */
  values(): readonly Metric[] {
    const census = this.#core.census();
    if (this.#monitors !== undefined) this.#counts.set('waystate_theorems_broken_total', new Map(this.#monitors.lights().map(({ name, violations }) => [name, violations])));
    const counted = Object.entries(counters).map(([name, [help, label]]): Metric => {
      const counts = this.#counts.get(name as Counter) ?? new Map<string, number>(label === '' ? [['', 0]] : []);
      return { name, help, type: 'counter', samples: [...counts].map(([of, value]) => ({ labels: label === '' ? {} : { [label]: of }, value })) };
    });
    const present = Object.entries(gauges).map(([what, help]): Metric => ({ name: `waystate_${what}`, help, type: 'gauge', samples: [{ labels: {}, value: census[what as keyof typeof gauges] ?? 0 }] }));
    return [...counted, ...present];
  }

  /** The same in Prometheus' text format, version 0.0.4: `Content-Type: text/plain; version=0.0.4`. */
  text(): string {
    return textOfMetrics(this.values());
  }

  /** A connection was kept out.
   *  @internal */
  refused(reason: string): void {
    this.#add('waystate_connections_refused_total', reason);
  }

  /** An upload has ended.
   *  @internal */
  upload(outcome: 'kept' | 'refused' | 'broken'): void {
    this.#add('waystate_files_uploaded_total', outcome);
  }

  /** A part of a file has come, or gone.
   *  @internal */
  moved(direction: 'received' | 'sent', bytes: number): void {
    this.#add('waystate_file_bytes_total', direction, bytes);
  }

  /** A step of the core.
   *  @internal */
  step(input: Input | AnyOrder, effects: readonly Effect[]): void {
    this.#received(input);
    for (const effect of effects) this.#ordered(effect);
  }

  #received(input: Input | AnyOrder): void {
    switch (input.type) {
      case 'stream.opened':
        return this.#add('waystate_streams_opened_total', input.peer ?? 'client');
      case 'stream.element':
        return this.#add('waystate_elements_received_total', kindOf(input.element.name));
      case 'stream.broken':
        return this.#add('waystate_streams_faulty_total', input.condition);
      case 'stream.lost':
        return this.#add('waystate_streams_lost_total', '');
      case 'sasl.succeeded':
        return this.#add('waystate_logins_total', 'succeeded');
      case 'sasl.failed':
        return this.#add('waystate_logins_total', input.condition);
      case 'connect.failed':
        return this.#add('waystate_links_failed_total', input.condition);
      case 'store.failed':
        return this.#add('waystate_store_failures_total', '');
    }
  }

  #ordered(effect: Effect): void {
    if (effect.type === 'send') this.#add('waystate_elements_sent_total', kindOf(/^<([^\s/>]*)/.exec(effect.xml)?.[1] ?? ''));
    else if (effect.type === 'store' && !isVerdictRequest(effect.operation) && !isOperationRequest(effect.operation)
      && !isSiblingRequest(effect.operation))
      this.#add('waystate_store_requests_total', '');
    else if (effect.type === 'report') this.#add('waystate_invariants_broken_total', '');
  }

  #add(name: Counter, of: string, count = 1): void {
    let counts = this.#counts.get(name);
    if (counts === undefined) this.#counts.set(name, counts = new Map());
    counts.set(of, (counts.get(of) ?? 0) + count);
  }
}

/** Peers can make up names; there are as many labels as kinds of stanza, and one for the rest. */
const kindOf = (name: string): string => (name === 'message' || name === 'presence' || name === 'iq' ? name : 'other');

/** Prometheus' text format.
 *  @internal */
export const textOfMetrics = (metrics: readonly Metric[]): string =>
  metrics.map(({ name, help, type, samples }) => `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${samples.map((sample) => lineOf(name, sample)).join('')}`).join('');

function lineOf(name: string, { labels, value }: Sample): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${text.replaceAll(/[\\"\n]/g, (sign) => (sign === '\n' ? '\\n' : `\\${sign}`))}"`);
  return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${value}\n`;
}

/** Labels the samples of each source with its name, and groups them by metric: the format wants all samples of one name
 *  together.
 *  @internal */
export function labelled(label: string, bySource: Iterable<readonly [string, readonly Metric[]]>): readonly Metric[] {
  const byName = new Map<string, Metric>();
  for (const [source, metrics] of bySource) {
    for (const metric of metrics) {
      const samples = metric.samples.map(({ labels, value }) => ({ labels: { [label]: source, ...labels }, value }));
      byName.set(metric.name, { ...metric, samples: [...(byName.get(metric.name)?.samples ?? []), ...samples] });
    }
  }
  return [...byName.values()];
}
