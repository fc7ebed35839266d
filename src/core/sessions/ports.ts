/** Gives the host of the resources what it may use of the core (resource/ports.ts). @module */
import { takeOver } from '../../../machines/messages/sessions.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { releasePresence } from '../messages/held.ts';
import {
  answerOwnProbes,
  broadcast,
  deliverRequests,
  echo,
  followPresence,
  hearsBroadcast,
  stopHearing,
} from '../presence/broadcast.ts';
import { addressesOf, routeDirected } from '../presence/directed.ts';
import { speakForRoom } from '../presence/rooms.ts';
import { forget, note, noteVisited, partFromRoom, toldInRoom } from '../presence/told.ts';
import type { ResourcePorts } from '../resource/ports.ts';
import {
  awaitAck,
  beginDrain,
  closeRoute,
  deliverQueue,
  dropUnhandled,
  endRequests,
  followRoute,
  redistributeQueue,
  releaseOutbox,
  stopIntake,
} from './end.ts';
import { refuseClaim, resumptionTimeOf } from './resumption.ts';

export const portsOf = (kernel: Kernel): ResourcePorts => ({
  effects: {
    sendProbes: (resource) => answerOwnProbes(kernel, resource),
    deliverRequests: (resource) => deliverRequests(kernel, resource),
    deliverOffline: (resource) => takeOver(kernel, resource),
    flushPresence: (resource) => void (resource.isHeldBack && releasePresence(kernel, resource)),
    endPresence: (resource) => endRequests(kernel, resource),
    drainRoute: (resource) => stopIntake(kernel, resource),
    takeStream: dropUnhandled,
    awaitAck: (resource) => awaitAck(kernel, resource),
    releaseQueue: (resource) => releaseOutbox(kernel, resource),
    deliverQueue: (resource) => deliverQueue(kernel, resource),
    redistributeQueue: (resource) => redistributeQueue(kernel, resource),
    closeRoute: (resource) => closeRoute(kernel, resource),
  },
  session: {
    stepStream: (stream, event) => void kernel.wiring.stream(stream, event),
    isServing: () => kernel.shutdown.hasTag('serving'),
    resumptionTime: (resource) => resumptionTimeOf(kernel, resource),
    routeChanged: (resource, before) => followRoute(kernel, resource, before),
    drainBegun: (resource) => beginDrain(kernel, resource),
    removed: (resource) => refuseClaim(kernel, resource),
  },
  presence: {
    stopHearing,
    echo: (resource, stanza) => echo(kernel, resource, stanza),
    broadcast: (resource, stanza) => broadcast(kernel, resource, stanza),
    hearsBroadcast: (resource, address) => hearsBroadcast(kernel, resource, address),
    changed: (resource, before, event, stanza) => followPresence(kernel, resource, before, event, stanza),
    addresses: (resource) => addressesOf(kernel, resource),
    stepDirected: (resource, address, event) => note(kernel, resource, address, event),
    sendDirected: (resource, to, stanza, event) => routeDirected(kernel, resource, to, stanza, event),
  },
  rooms: {
    resourceAt: ({ bare, resource = '' }) => kernel.accounts.get(bare)?.resources.get(resource),
    isTold: (resource, occupant) => toldInRoom(resource, occupant) !== undefined,
    visited: (resource, occupant, formerNick) => noteVisited(kernel, resource, occupant, formerNick),
    refused: (resource, { full, bare }) => forget(kernel, resource, full ?? bare),
    parted: (resource, room, isKnown) => partFromRoom(kernel, resource, room, isKnown),
    check: (resource, room, question) => kernel.reconciler?.checkRoom(resource, room, question),
    speak: (resource, goodbye, manner) => speakForRoom(kernel, resource, goodbye, manner),
  },
});
