/** Reads the shared rosters of ejabberd's dump. There a group names the groups that its members see; here the members
 *  of a group see each other. So only a group that all its members see becomes one, and the report names the rest.
 *  @module */
import { detached } from '../../core/xml/detached.ts';
import type { Collector } from '../collect/collector.ts';
import { addGroup, everybody } from '../collect/groups.ts';
import { atomOf, isTuple, listOf, propertiesOf, textOf } from '../syntax/erlang.ts';
import { userOf } from './ejabberd-terms.ts';
import type { Fields } from './ejabberd-terms.ts';

interface Group {
  label: string;
  /** The names of the groups that the members see; undefined while the group has no record, or is disabled. */
  sees?: readonly string[];
  readonly members: Set<string>;
}

export class DumpedGroups {
  readonly #collector: Collector;
  readonly #groups = new Map<string, Group>();

  constructor(collector: Collector) {
    this.#collector = collector;
  }

  readGroup(fields: Fields): void {
    const group = this.#groupOf(fields);
    const written = listOf(fields['opts']);
    if (group === undefined || written.some((option) => atomOf(option) === 'disabled')) return;
    const options = propertiesOf(written.filter(isTuple));
    // Older releases call the label `name`.
    group.label = detached(textOf(options.get('label') ?? options.get('name') ?? '')) || group.label;
    group.sees = listOf(options.get('displayed_groups') ?? []).map((name) => this.#nameOf(textOf(name)));
    if (atomOf(options.get('all_users')) === 'true') group.members.add(everybody);
    if (atomOf(options.get('online_users')) === 'true')
      this.#collector.tally.warn('No group here can stand for whoever is online, as these did:', group.label);
  }

  readMember(fields: Fields): void {
    this.#groupOf(fields)?.members.add(detached(userOf(fields['us']).join('@')));
  }

  /** Adds the groups, after the last record. */
  finish(): void {
    const views = [...this.#groups.values()].flatMap((viewers) =>
      (viewers.sees ?? []).flatMap((name) => {
        const seen = this.#groups.get(name);
        if (seen === undefined && name.includes('@')) this.#warn(viewers.label, name);
        return seen?.sees === undefined || seen.members.size === 0 ? [] : [{ viewers, seen }];
      }),
    );
    const mutual = [...new Set(views.filter(({ viewers, seen }) => contains(viewers, seen)).map(({ seen }) => seen))];
    for (const { label, members } of mutual) addGroup(this.#collector, label, members);
    for (const { viewers, seen } of views)
      if (viewers.members.size > 0 && !mutual.some((group) => contains(group, viewers) && contains(group, seen)))
        this.#warn(viewers.label, seen.label);
  }

  #warn(viewers: string, seen: string): void {
    const text =
      'A group here is shown only to its own members. Put these into one group if they are to see each other:';
    this.#collector.tally.warn(text, `${viewers} saw ${seen}`);
  }

  /** A group may be named with its domain. */
  #nameOf(text: string): string {
    const own = `@${this.#collector.options.domain}`;
    return detached(text.endsWith(own) ? text.slice(0, -own.length) : text);
  }

  #groupOf(fields: Fields): Group | undefined {
    const [text, host] = userOf(fields['group_host']);
    if (!this.#collector.isDomain(host)) return undefined;
    const name = detached(text);
    if (!this.#groups.has(name)) this.#groups.set(name, { label: name, members: new Set() });
    return this.#groups.get(name);
  }
}

const contains = ({ members }: Group, other: Group): boolean =>
  members.has(everybody) || [...other.members].every((member) => members.has(member));
