/** Makes the core the host of its accounts (machines/account/). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { noteAccount } from '../../../machines/account/advance.ts';
import type { TimerKind } from '../../../machines/account/lifecycle.ts';
import type { EarlyMessage, Limits } from '../../../machines/messages/host.ts';
import { readsBehindCursor } from '../../../machines/messages/pages.ts';
import type { Reach } from '../../../machines/whether.ts';
import { letGo } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { advanceOutbox, screen, write } from '../kernel/write.ts';
import { isToBeSaid } from '../messages/held.ts';
import { admits } from '../privacy/filter.ts';
import { parcelAs, parcelOf } from '../state/parcel.ts';
import type { Parcel, WrittenMessage } from '../state/parcel.ts';
import type { Account, Entry, Resource } from '../state/resources.ts';
import type { OfflineMessage } from '../store/store.ts';
import { isAnyComing } from '../messages/coming.ts';
import { readmit, reportUnsent, requeueEarly } from '../messages/congested.ts';
import { passesBy } from '../messages/content.ts';
import { decisionOf } from '../messages/decision.ts';
import { carbonsOf, contentOf, heldOf, prepareRepeat, reachOrRefuse, store } from '../messages/deliver.ts';
import { prepareAside, stamp } from '../messages/offline.ts';
import { isRefusal, reachOf } from '../messages/reach.ts';
import { askSocket, copyOf, isToBeSent } from '../messages/receipts.ts';
import { mayBeReturn } from '../messages/returned.ts';
import { awaitReceipt, readStored, removeStored, retaining, writeStored } from '../messages/stored.ts';
import { noteLeft, updateLater } from '../messages/unreceived.ts';
import { serialize } from '../xml/writer.ts';
import { Effects } from './effects.ts';
import { CoreInboxes, socketOf } from './inboxes.ts';
import { cancelTimer, startTimer } from './timers.ts';
import { occupantCopyOf } from '../messages/room-events.ts';

/** In characters. The configuration can change while the server runs. */
const limitsOf = (host: Kernel): Limits => ({
  held: 4_194_304,
  allHeld: 67_108_864,
  repeated: 4 * host.resumptionLimits.queue,
  slice: host.sizes.releaseBatch,
  get offlineWait() {
    return host.config.offlineWait;
  },
});

/** The two directions between the core and the rules of delivery. */
export const hostOf = (host: Kernel) => ({ inboxes: new CoreInboxes(host), ports: portsOf(host) });

const portsOf = (host: Kernel): Kernel['ports'] => ({
  limits: limitsOf(host),
  reachOf: (entry: Entry, message: Element) => reachOrRefuse(host, entry, message),
  wouldStore: (_, message: Element) => passesBy(message) === undefined,
  store: (entry: Entry, message: Element) => store(host, message, entry.to, entry),
  run: (task) => host.run(task),
  keep: (entry: Entry, message: Element) => heldOf(host, entry, message),
  repeat(entry: Entry, isOutdated) {
    const message = parse(entry.xml);
    // The sessions in the room have had their copies.
    delete entry.event?.occupants;
    return prepareRepeat(host, message, entry, isOutdated) ? message : undefined;
  },
  contentOf: (entry: Entry, message: Element, holders: readonly Resource[], isForAnybody) =>
    contentOf(host, entry, message, holders, isForAnybody),
  lateContentOf({ xml, at }: Entry) {
    const message = parse(xml);
    stamp(host, message, at);
    return { message, content: parcelOf(message) };
  },
  copyOf: (entry: Entry, route: Resource, content: Parcel, mark) =>
    copyOf(host, entry, route, occupantCopyOf(host, entry, route) ?? content, mark),
  write: (resource: Resource, parcel: Parcel) => write(host, resource, parcel),
  sizeOf: ({ xml }: Parcel) => xml.length,
  requestAck: (resource: Resource) => advanceOutbox(host, resource, { type: 'ack.wanted' }),
  acknowledge: (resource: Resource, h) => advanceOutbox(host, resource, { type: 'ack.received', h }),
  dismiss: (resource: Resource) =>
    host.dismiss(resource, { condition: 'resource-constraint', text: 'Too much waits to be read' }),

  readStored: (resource: Resource, read) => readStored(host, resource, read, readsBehindCursor(resource)),
  writeStored: (resource: Resource, message: OfflineMessage, mark) => writeStored(host, resource, message, mark),
  awaitReceipt: (resource: Resource, removal) => awaitReceipt(host, resource, removal),
  removeStored: (resource: Resource, removal) => removeStored(host, resource, removal),
  asideOf: (entry: Entry) => prepareAside(host, entry),

  writeAgain(resource: Resource, { kind, xml, at }: WrittenMessage) {
    const message = parse(xml);
    stamp(host, message, at);
    write(host, resource, parcelAs({ ...kind, isDelayed: true }, serialize(message)));
    return resource.outbox?.state.context.sent ?? 0;
  },
  requeueEarly: (resource: Resource, early: EarlyMessage<WrittenMessage>) => requeueEarly(host, resource, early),

  startTimer: (resource: Resource, timer: TimerKind) => startTimer(host, resource, timer),
  cancelTimer: (resource: Resource, timer: TimerKind) => cancelTimer(host, resource, timer),
  performerOf: (resource: Resource, _event, occasion) => new Effects(host, resource, occasion),

  decided: ({ to }: Entry, message: Element, reach: Reach<Resource>) =>
    host.onDecision?.(decisionOf(host, message, to, reach)),
  left(entry: Entry) {
    const { account, archived } = entry;
    host.missed.chats.left(entry);
    if (entry.event !== undefined) host.roomEvents?.unreceived.left(entry);
    noteLeft(host, account.jid, archived);
    letGo(host, account);
  },
  isAnyComing,
  carbonsOf: (entry: Entry, message: Element, routes: readonly Resource[], isForAnybody, xml) =>
    carbonsOf(host, entry, message, routes, isForAnybody, xml),
  mayKeep: ({ account }: Entry, message: Element) => account.privacy === undefined || admits(host, account, message),
  filterOf({ account, xml }: Entry) {
    const message = account.privacy && parse(xml);
    return message && ((session) => admits(host, session as Resource, message));
  },
  isOverflowed: ({ push }: Resource) => push?.state.context.isOverflowed === true,
  isDisconnected: ({ socket, outbox }: Resource) => socket?.isLost === true && outbox === undefined,
  sending: isToBeSent,
  // An error whose session has ended while it was held back goes to the archive (returned.ts).
  takeBack({ to }: Entry, message: Element) {
    const reach = mayBeReturn(host, message, to) ? reachOf(host, message, to) : undefined;
    const isToKeep = reach !== undefined && isRefusal(reach) && reach.reason.code === 'no-such-session';
    if (isToKeep) host.deliver(message, to);
    return isToKeep;
  },
  screen(resource: Resource) {
    const isAdmitted = (parcel: object): boolean => isToBeSaid(host, resource, parcel as Parcel);
    screen(host, resource, isAdmitted);
    return isAdmitted;
  },
  restore: (account: Account, saved, at) => host.wiring.restore(account, saved, at),
  openSocket: (resource: Resource) =>
    !resource.acknowledges && resource.stream.confirms ? socketOf(host, resource) : undefined,
  presumed(entry: Entry) {
    if (entry.archived !== undefined) updateLater(host, entry.account.jid);
  },
  reportUnsent: (resource: Resource, parcels: readonly Parcel[]) => reportUnsent(host, resource, parcels),
  readmit: (resource: Resource, parcel: Parcel) => readmit(host, resource, parcel),
  askSocket: (resource: Resource) => askSocket(host, resource),
  // The next slice is due when the store has answered all before it. A timer would not do: neither a stop nor a home
  // that moves waits for one.
  awaitSlice(account: Account) {
    const goOn = retaining(host, account, () => noteAccount(host, account, { type: 'slice.due' }));
    host.ask({ op: 'account.read', account: account.jid }, goOn, goOn);
  },
  throttle: (isOn) => host.throttle(isOn),
  isStopping: () => host.shutdown.hasTag('stopping'),
});
