/** Makes the core a host of the rules of delivery (machines/messages/host.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Limits, Ports, SessionTimer } from '../../../machines/messages/host.ts';
import { delayOf, expire } from '../../../machines/messages/stored.ts';
import { nextSlice } from '../../../machines/messages/turns.ts';
import type { Reach } from '../../../machines/whether.ts';
import { letGo } from '../accounts/account.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import { advanceOutbox, write } from '../kernel/write.ts';
import { admits } from '../privacy/filter.ts';
import { parcelOf } from '../state/parcel.ts';
import type { Parcel } from '../state/parcel.ts';
import type { Account, Entry, Resource } from '../state/resources.ts';
import type { OfflineMessage } from '../store/store.ts';
import type { Task } from '../store/task.ts';
import { isAnyComing } from './coming.ts';
import { passesBy } from './content.ts';
import { decisionOf } from './decision.ts';
import { carbonsOf, contentOf, heldOf, prepareRepeat, reachOrRefuse, store } from './deliver.ts';
import { prepareAside, stamp } from './offline.ts';
import { isRefusal, reachOf } from './reach.ts';
import { askSocket, copyOf, isToBeSent } from './receipts.ts';
import { mayBeReturn } from './returned.ts';
import { noteArrival } from './stall.ts';
import { awaitReceipt, readStored, removeStored, retaining, writeStored } from './stored.ts';
import { noteLeft } from './unreceived.ts';

/** In characters. The configuration can change while the server runs. */
const limitsOf = (host: InboxHost): Limits => ({
  held: 4_194_304,
  allHeld: 67_108_864,
  repeated: 4 * host.resumptionLimits.queue,
  slice: host.sizes.releaseBatch,
  get offlineWait() {
    return host.config.offlineWait;
  },
});

const timerNames = { offlineWait: 'wait', offlineWaitLimit: 'wait-limit', storeRetry: 'stored' } as const;

const timerOf = ({ generation }: Resource, timer: SessionTimer): string => `${timerNames[timer]} ${generation}`;

export const deliveryPortsOf = (host: InboxHost): Ports<Task> => ({
  limits: limitsOf(host),
  reachOf: (entry: Entry, message: Element) => reachOrRefuse(host, entry, message),
  wouldStore: (_, message: Element) => passesBy(message) === undefined,
  store: (entry: Entry, message: Element) => store(host, message, entry.to, entry),
  run: (task) => host.run(task),
  keep: (entry: Entry, message: Element) => heldOf(host, entry, message),
  repeat(entry: Entry, isOutdated) {
    const message = parse(entry.xml);
    return prepareRepeat(host, message, entry, isOutdated) ? message : undefined;
  },
  contentOf: (entry: Entry, message: Element, holders: readonly Resource[], isForAnybody) =>
    contentOf(host, entry, message, holders, isForAnybody),
  lateContentOf({ xml, at }: Entry) {
    const message = parse(xml);
    stamp(host, message, at);
    return { message, content: parcelOf(message) };
  },
  copyOf: (entry: Entry, route: Resource, content: Parcel, mark) => copyOf(host, entry, route, content, mark),
  write: (resource: Resource, parcel: Parcel) => write(host, resource, parcel),
  sizeOf: ({ xml }: Parcel) => xml.length,
  requestAck: (resource: Resource) => advanceOutbox(host, resource, { type: 'ack.wanted' }),
  dismiss: (resource: Resource) =>
    host.dismiss(resource, { condition: 'resource-constraint', text: 'Too much waits to be read' }),

  readStored: (resource: Resource, read) => readStored(host, resource, read),
  writeStored: (resource: Resource, message: OfflineMessage, mark) => writeStored(host, resource, message, mark),
  awaitReceipt: (resource: Resource, removal) => awaitReceipt(host, resource, removal),
  removeStored: (resource: Resource, removal) => removeStored(host, resource, removal),
  asideOf: (entry: Entry) => prepareAside(host, entry),

  startTimer(resource: Resource, timer) {
    const delayMs = delayOf(timer, host.ports.limits);
    host.startTimer(timerOf(resource, timer), timer, () => expire(host, resource, timer), delayMs);
  },
  cancelTimer: (resource: Resource, timer) => host.cancelTimer(timerOf(resource, timer)),

  decided: ({ to }: Entry, message: Element, reach: Reach<Resource>) =>
    host.onDecision?.(decisionOf(host, message, to, reach)),
  left(entry: Entry) {
    const { account, archived } = entry;
    host.missed.chats.left(entry);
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
    return isToKeep ? () => host.deliver(message, to) : undefined;
  },
  noteArrival: (resource: Resource) => noteArrival(host, resource),
  askSocket: (resource: Resource) => askSocket(host, resource),
  // The next slice is due when the store has answered all before it. A timer would not do: neither a stop nor a home
  // that moves waits for one.
  awaitSlice(account: Account) {
    const goOn = retaining(host, account, () => nextSlice(host, account));
    host.ask({ op: 'account.read', account: account.jid }, goOn, goOn);
  },
  throttle: (isOn) => host.throttle(isOn),
  isStopping: () => host.shutdown.hasTag('stopping'),
});
