/** The events that can be observed in a simulated cluster, and their text in a log. @module */
import type { Element } from 'ltx';
import type { ShardRequest } from '../../../src/core/kernel/shard-request.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import type { HomeConfig } from '../../../src/core/store/shards.ts';
import { unpack } from '../../../src/core/xml/packed.ts';
import { DOMAIN, wordsOf } from './plan.ts';
import type { Happening } from './plan.ts';

export type Request = StoreRequest | StoreRequest;

/** A request that a home has sent. Numbers grow in the order of asking. */
export interface Asked {
  readonly number: number;
  readonly by: HomeConfig;
  readonly shard: number;
  readonly request: ShardRequest;
  isAnswered: boolean;
}

export type Event =
  | { readonly type: 'happened'; readonly happening: Happening }
  | { readonly type: 'remarked'; readonly text: string }
  | { readonly type: 'reported'; readonly error: string }
  | { readonly type: 'committed'; readonly home: HomeConfig; readonly request: Request }
  /** A home writes to a stream, or closes it. */
  | { readonly type: 'written'; readonly stream: string; readonly xml: string | undefined }
  | { readonly type: 'asked' | 'answered'; readonly asked: Asked }
  | { readonly type: 'arrived'; readonly asked: Asked; readonly home: HomeConfig }
  | { readonly type: 'said'; readonly who: string; readonly xml: string }
  /** `acknowledged`: a client learns that this stanza of its own is handled. */
  | { readonly type: 'heard' | 'acknowledged'; readonly who: string; readonly element: Element };

export const nameOf = ({ shard, epoch }: HomeConfig): string => `home ${shard}.${epoch}`;

const brief = (text: string): string =>
  text
    .replaceAll('\\"', '"')
    .replace(/ xmlns(:\w+)?="[^"]*"| xml:lang="en"/g, '')
    .replaceAll(`@${DOMAIN}`, '')
    .slice(0, 200);

export const requestText = ({ number, request }: Asked): string =>
  `request ${number} ${brief('stanza' in request ? unpack(request.stanza).toString() : JSON.stringify(request))}`;

export function lineOf(event: Event): string | undefined {
  switch (event.type) {
    case 'written':
      return undefined;
    case 'happened':
      return `! ${wordsOf(event.happening)}`;
    case 'remarked':
      return `! ${event.text}`;
    case 'reported':
      return `! ${event.error}`;
    case 'committed':
      return `${nameOf(event.home)} commits ${brief(JSON.stringify(event.request))}`;
    case 'asked':
      return `${nameOf(event.asked.by)} gives shard ${event.asked.shard} ${requestText(event.asked)}`;
    case 'arrived':
      return `${nameOf(event.home)} takes request ${event.asked.number}`;
    case 'answered':
      return `${nameOf(event.asked.by)} has the answer to request ${event.asked.number}`;
    case 'said':
      return `${event.who} says ${brief(event.xml)}`;
    case 'heard':
      return `${event.who} hears ${brief(event.element.toString())}`;
    case 'acknowledged':
      return `${event.who} knows that ${event.element.attrs.id} is handled`;
  }
}
