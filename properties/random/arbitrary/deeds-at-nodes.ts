/** What is done with nodes while a history is played, beside the rest (XEP-0163, XEP-0060): only `publications` has it.
 *  Not here: how it is written (world/node-stanzas.ts). @module */

/** The nodes that people have: two of no meaning, and the one of their pictures (XEP-0084). */
export const NODES = ['tune', 'diary', 'urn:xmpp:avatar:metadata'] as const;

/** Who may read a node (XEP-0060 §4.5). */
export const MODELS = ['open', 'presence', 'roster', 'whitelist'] as const;

/** The group whose members may read a node of the model `roster`. */
export const GROUP = 'friends';

/** What a client does at the nodes of publish-subscribe. */
export type DeedAtNodes =
  /** Is available, and announces of which nodes it wants to hear (XEP-0115). */
  | { readonly do: 'interested'; readonly nodes: readonly string[]; readonly priority: number }
  | { readonly do: 'publish'; readonly node: string }
  /** Takes back the newest item that the user has published there. */
  | { readonly do: 'retract'; readonly node: string }
  | { readonly do: 'delete'; readonly node: string }
  /** Says who may read a node, and makes it where it isn't there. */
  | { readonly do: 'access'; readonly node: string; readonly model: (typeof MODELS)[number] }
  | { readonly do: 'items' | 'follow' | 'unfollow'; readonly to: string; readonly node: string }
  /** Asks what somebody has, and about one node. */
  | { readonly do: 'discover'; readonly to: string; readonly node: string }
  | { readonly do: 'vcard'; readonly to: string }
  /** Puts a contact into the group, or out of it. */
  | { readonly do: 'group'; readonly to: string; readonly isMember: boolean };

/** One of them as a person reads it. */
export function wordsAtNodes(deed: DeedAtNodes): string {
  switch (deed.do) {
    case 'interested':
      return (
        `available, priority ${deed.priority}, `
        + `wants to hear of ${deed.nodes.length === 0 ? 'no nodes' : deed.nodes.join(', ')}`
      );
    case 'publish':
      return `publishes an item at ${deed.node}`;
    case 'retract':
      return `takes back its last item at ${deed.node}`;
    case 'delete':
      return `deletes ${deed.node}`;
    case 'access':
      return `has ${deed.node} under the access model ${deed.model}`;
    case 'items':
      return `reads ${deed.node} of ${deed.to}`;
    case 'follow':
      return `subscribes to ${deed.node} of ${deed.to}`;
    case 'unfollow':
      return `subscribes no more to ${deed.node} of ${deed.to}`;
    case 'discover':
      return `asks ${deed.to} for its nodes, and about ${deed.node}`;
    case 'vcard':
      return `reads the vCard of ${deed.to}`;
    case 'group':
      return `puts ${deed.to} ${deed.isMember ? 'into' : 'out of'} the group ${GROUP}`;
  }
}
