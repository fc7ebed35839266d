/** Turns the effects of one event of a session into stanzas. What could come back to an account at once waits for the
 *  end of the step. Not here: which effects an event has (machines/account/), those of messages (ports.ts). @module */
import { Element } from 'ltx';
import type { Performer, SessionEffect } from '../../../machines/account/lifecycle.ts';
import type { Snapshot } from '../../../machines/engine/interpreter.ts';
import type { Cause } from '../../../machines/resource/composition.ts';
import type { Sent } from '../../../machines/resource/run.ts';
import { timers } from '../../../machines/resource/timers.ts';
import type { StreamEvent } from '../../../machines/streams/stream.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { notificationWires } from '../../../machines/wires.ts';
import type { Kernel, Occasion } from '../kernel/kernel.ts';
import { write } from '../kernel/write.ts';
import { releasePresence } from '../messages/held.ts';
import * as presence from '../presence/broadcast.ts';
import { routeDirected } from '../presence/directed.ts';
import { followDirected, noteVisited, partFromRoom } from '../presence/told.ts';
import { admits } from '../privacy/filter.ts';
import * as end from '../sessions/end.ts';
import { conclude, refuseClaim } from '../sessions/resumption.ts';
import { parseJid } from '../stanzas/jid.ts';
import { goodbye, unavailableFrom } from '../stanzas/unavailable.ts';
import { parcelOf } from '../state/parcel.ts';
import type { Resource } from '../state/resources.ts';
import { serialize } from '../xml/writer.ts';

export class Effects implements Performer {
  readonly #kernel: Kernel;
  readonly #resource: Resource;
  readonly #occasion: Occasion;
  readonly #wasShown: boolean;
  #stanza: Element | undefined;
  /** Whether the last visit that has taken an event was unrequested before. */
  #wasUnrequested = false;
  /** A goodbye waits for the end of the step. */
  #hasSpoken = false;
  /** Those who were told directly, and hear the broadcast too. */
  #knowing: ReadonlySet<string> | undefined;

  constructor(kernel: Kernel, resource: Resource, occasion: Occasion = {}) {
    this.#kernel = kernel;
    this.#resource = resource;
    this.#occasion = occasion;
    this.#stanza = occasion.stanza;
    this.#wasShown = resource.isShown;
  }

  /** The presence for an effect. After a delay or `always`, the client may have sent none, or the opposite. */
  #available(): Element {
    if (this.#stanza !== undefined && this.#stanza.attrs.type === undefined) return this.#stanza;
    return (this.#stanza = this.#resource.lastPresence ?? new Element('presence', { from: this.#resource.jid }));
  }

  #unavailable(): Element {
    return this.#stanza?.attrs.type === undefined ? (this.#stanza = unavailableFrom(this.#resource)) : this.#stanza;
  }

  perform(effect: SessionEffect, { to, event }: Cause<string>): void {
    const [kernel, resource] = [this.#kernel, this.#resource];
    switch (effect.type) {
      case 'echoAvailable':
        return presence.echo(kernel, resource, this.#available());
      case 'broadcastAvailable':
        return presence.broadcast(kernel, resource, this.#available());
      case 'echoUnavailable':
        return presence.echo(kernel, resource, this.#unavailable());
      case 'broadcastUnavailable':
        return presence.broadcast(kernel, resource, this.#unavailable());
      case 'endDirected':
        return this.#findKnowing();
      case 'sendProbes':
        return presence.answerOwnProbes(kernel, resource);
      case 'deliverRequests':
        return presence.deliverRequests(kernel, resource);
      case 'routePresence':
      case 'sendUnavailable':
        return this.#sendDirected(effect.room, effect.type === 'routePresence', event.type);
      case 'deliverAnswer':
        return this.#occasion.deliver?.();
      case 'speakForRoom':
        return this.#speakFor(effect.room as BareJid, event.type);
      case 'deliverQueue':
        return end.deliverQueue(kernel, resource);
      case 'redistributeQueue':
        return to === 'route' ? conclude(kernel, resource) : undefined;
      case 'closeRoute':
        return end.closeRoute(kernel, resource, this.#hasSpoken);
      default:
        return effect satisfies never;
    }
  }

  releaseQueue(): void {
    end.releaseOutbox(this.#kernel, this.#resource);
  }

  performInner(effect: string, { room, event }: Cause<string>): void {
    const [kernel, resource] = [this.#kernel, this.#resource];
    switch (effect) {
      case 'flushPresence':
        return resource.isHeldBack ? releasePresence(kernel, resource) : undefined;
      case 'endPresence':
        return end.endRequests(kernel, resource);
      case 'drainRoute':
        return end.stopIntake(kernel, resource);
      case 'takeStream':
        return end.dropUnhandled(resource);
      case 'awaitAck':
        return end.awaitAck(kernel, resource);
      case 'sendPing':
      case 'sendLookup':
        return kernel.reconciler?.checkRoom(resource, room as BareJid, effect === 'sendPing' ? 'ping' : 'lookup');
      case 'settleAnswer':
        if (event.type === 'session.replacing') return;
        return partFromRoom(kernel, resource, room as BareJid, !('isInDoubt' in event));
    }
  }

  moved({ to, event, room = '' }: Sent, before: Snapshot): void {
    const [kernel, resource] = [this.#kernel, this.#resource];
    switch (to) {
      case 'session':
        return this.#tellPush(before, event.type);
      case 'presence':
        return before.hasTag('getsPresence') && !resource.hearsPresence ? presence.stopHearing(resource) : undefined;
      case 'route':
        return end.followRoute(kernel, resource, before as Resource['route']);
      case 'directed':
        return followDirected(kernel, resource, room);
      case 'visit': {
        const visit = resource.visits?.get(room);
        this.#wasUnrequested = before.hasTag('unrequested');
        if (visit?.state.context.visits === 0 || event.type === 'room.entered') delete visit?.unreachableSince;
      }
    }
  }

  presenceChanged(): void {
    presence.followPresence(this.#kernel, this.#resource, this.#wasShown, this.#occasion.stanza);
  }

  tellStream(event: StreamEvent): () => void {
    const [kernel, resource] = [this.#kernel, this.#resource];
    const { stream } = resource;
    // This one ends the session, behind the event that `awaitAck` has queued.
    if (event.type === 'stream.suspended') return () => kernel.wiring.stream(stream, event);
    let perform = (): void => {};
    // A stream that loses its session is owed nothing, and one that is lost has said so itself.
    if (event.type === 'session.taken') kernel.wiring.stream(stream, event);
    else if (event.type !== 'stream.lost') kernel.wiring.stream(stream, event, (effects) => (perform = effects));
    return () => (perform(), event.type === 'route.closed' && refuseClaim(kernel, resource));
  }

  knows(address: string): boolean {
    return this.#knowing?.has(address) === true;
  }

  /** Who hears the broadcast is settled before anybody is told, since a bare JID that was withdrawn from does not. */
  #findKnowing(): void {
    const [kernel, resource] = [this.#kernel, this.#resource];
    if (resource.directed === undefined || !this.#wasShown) return;
    const addresses = [...resource.directed.keys()];
    this.#knowing = new Set(addresses.filter((each) => presence.hearsBroadcast(kernel, resource, each)));
  }

  #sendDirected(address: string, isOwn: boolean, cause: string): void {
    const [kernel, resource, occasion] = [this.#kernel, this.#resource, this.#occasion];
    const to = parseJid(address);
    if (to === undefined) return;
    noteVisited(kernel, resource, to);
    const stanza = (isOwn ? occasion.stanza : undefined) ?? this.#unavailable();
    const route = () => routeDirected(kernel, resource, to, stanza, cause as never);
    if (isOwn) return kernel.steps.defer(() => void (occasion.task = route()));
    const task = route();
    if (task !== undefined) kernel.run(task);
  }

  #tellPush(before: Snapshot, cause: string): void {
    const { push, session, claim, hasEnded } = this.#resource;
    if (push === undefined) return;
    // It is the server that ends the session, while its client may not notice.
    const isGivenUp = cause === 'session.abandoned' || cause === timers.resumptionTimeout.event.type;
    if (hasEnded && (!this.#kernel.shutdown.hasTag('serving') || (isGivenUp && claim === undefined)))
      push.advance({ type: 'session.terminated' });
    for (const tag of session.tags) {
      const notice = before.tags.has(tag) ? undefined : notificationWires[tag];
      if (notice !== undefined) this.#resource.push?.advance(notice);
    }
  }

  /** Sends the client a goodbye in a room's name; straight to the stream where the route closes. */
  #speakFor(room: BareJid, cause: string): void {
    const [kernel, resource, isUnrequested] = [this.#kernel, this.#resource, this.#wasUnrequested];
    const { stream, visits, jid } = resource;
    const stanza = goodbye(room, visits?.get(room)?.nick ?? '', jid);
    if (cause === 'session.replacing') {
      releasePresence(kernel, resource);
      return write(kernel, resource, parcelOf(stanza));
    }
    if (cause !== 'wait.ended' && !isUnrequested) return kernel.inboxes.put(resource, parcelOf(stanza));
    if (stream.state.hasTag('closed')) return;
    this.#hasSpoken = true;
    kernel.steps.defer(() => {
      // A room of this server has said its own goodbye by now (events.ts).
      const isDue = isUnrequested ? admits(kernel, resource, stanza) : visits?.has(room) === true;
      if (isDue) kernel.send(stream, serialize(stanza));
    });
  }
}
