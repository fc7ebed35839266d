/** Messages that come from another home of a cluster. @module */
import type { ShardRequest } from '../core/shard-request.ts';
import type { Input, Order } from '../core/input.ts';

/** The attributes of the message that an errand brings, if it brings one. */
export function messageOfRequest(input: Input | Order): Readonly<Record<string, string | undefined>> | undefined {
  if (input.type !== 'errand.arrived') return undefined;
  const errand = input.errand as ShardRequest;
  return errand.type === 'stanza.route' && errand.stanza[0] === 'message' && errand.stanza[1].from !== undefined ? errand.stanza[1] : undefined;
}
