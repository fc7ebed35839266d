/** What one subscription stanza does to a roster item. Spec: RFC 6121 §3, §A.2, §A.3. Not here: the sessions that read
 *  of it (contacts.ts). @module */

/** What one roster says of one contact (RFC 6121 §A.1). */
export interface Item {
  to: boolean;
  from: boolean;
  pendingOut: boolean;
  pendingIn: boolean;
  isApproved: boolean;
  isListed: boolean;
}

export const noItem: Readonly<Item> = {
  to: false,
  from: false,
  pendingOut: false,
  pendingIn: false,
  isApproved: false,
  isListed: false,
};

export const TYPES = ['subscribe', 'subscribed', 'unsubscribe', 'unsubscribed'] as const;
export type SubscriptionType = (typeof TYPES)[number];

export interface Outcome {
  readonly item: Item;
  /** What the contact reads. */
  readonly routed: readonly SubscriptionType[];
  /** Whether the user's clients read the stanza. */
  readonly isDelivered?: boolean;
}

/** What the user sends. */
export function sent(item: Item, type: SubscriptionType | 'remove'): Outcome {
  const { to, from, pendingIn, pendingOut } = item;
  const outcome = (changes: Partial<Item>, ...routed: readonly (SubscriptionType | false)[]): Outcome => ({
    item: { ...item, ...changes },
    routed: routed.filter((each) => each !== false),
  });
  switch (type) {
    case 'subscribe':
      return outcome({ pendingOut: !to, isListed: true }, type);
    case 'unsubscribe':
      return outcome({ to: false, pendingOut: false }, type);
    case 'subscribed':
      if (pendingIn) return outcome({ from: true, pendingIn: false, isListed: true }, type);
      return outcome(from ? {} : { isApproved: true, isListed: true });
    case 'unsubscribed':
      return outcome({ from: false, pendingIn: false, isApproved: false }, (from || pendingIn) && type);
    case 'remove':
      return outcome(noItem, (to || pendingOut) && 'unsubscribe', (from || pendingIn) && 'unsubscribed');
  }
}

/** What the contact sends. */
export function received(item: Item, type: SubscriptionType): Outcome {
  const { to, from, pendingIn, pendingOut, isApproved } = item;
  const delivered = (changes: Partial<Item>, ...routed: readonly SubscriptionType[]): Outcome => {
    return { item: { ...item, ...changes }, routed, isDelivered: true };
  };
  if (type === 'subscribe' && (from || isApproved)) return { item: { ...item, from: true }, routed: ['subscribed'] };
  if (type === 'subscribe' && !pendingIn) return delivered({ pendingIn: true });
  if (type === 'subscribed' && pendingOut) return delivered({ to: true, pendingOut: false });
  if (type === 'unsubscribed' && (to || pendingOut)) return delivered({ to: false, pendingOut: false });
  if (type === 'unsubscribe' && (from || pendingIn))
    return delivered({ from: false, pendingIn: false }, 'unsubscribed');
  return { item, routed: [] };
}

/** Whether a roster keeps anything of a contact. */
export const isKept = (item: Item): boolean => Object.values(item).includes(true);

/** An item as a client reads it. */
export function textOf({ to, from, pendingOut, isApproved, isListed }: Item): string {
  const subscription = to ? (from ? 'both' : 'to') : from ? 'from' : 'none';
  return isListed ? `${subscription}${pendingOut ? ' subscribe' : ''}${isApproved ? ' true' : ''}` : 'remove';
}
