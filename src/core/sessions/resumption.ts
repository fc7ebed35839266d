/** Sessions that outlive their streams: a client comes back over another one, and goes on where it was. Everything
 *  about a request is checked before anything of the session changes. Spec: XEP-0198 §3, §5. Not here: the counts
 *  (outbox.ts), when a session may be had (machines/session.ts), what is remembered of one that has ended (ended.ts).
 *  @module */
import { isWithin } from '../../../machines/resource/acknowledged.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import { defaultDelays } from '../config/config.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { Outbox } from '../state/outbox.ts';
import type { Account, Resource, Stream } from '../state/resources.ts';
import { MODULUS, countIn, isTrue } from '../stanzas/acknowledgements.ts';
import { advanceOutbox } from '../kernel/write.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { Element } from 'ltx';
import { endedAt, remember } from './ended.ts';

/** For how long after a failed resumption a client's stanzas may be repetitions; it resends them as soon as it has a
 *  new session. */
const repeatingMs = 60_000;

/** Enables stream management for a client, and gives it a resumption id if it asks for one.
 *  @param wanted its `<enable/>`
 *  @param answer takes `<enabled/>`, before anything is written that has waited for it */
export function enable(
  kernel: Kernel,
  resource: Resource,
  { attrs }: Element,
  answer: (enabled: Element) => void,
): void {
  const outbox = new Outbox(kernel, resource);
  const time = timeFor(kernel, attrs['max']);
  const isWanted = isTrue(attrs['resume']);
  // Nobody can log in as an anonymous user again.
  if (isWanted && time > 0 && resource.account.exists === true) {
    // Unpredictable, and known to this client alone (XEP-0198 §5). The first part names it in traces.
    const id = resource.stream.entropy.slice(0, 16) + resource.stream.entropy.slice(32);
    outbox.resumption = { id, time };
    kernel.resumable.set(id, resource);
  }
  resource.outbox = outbox;
  const { resumption } = outbox;
  const enabled = new Element('enabled', {
    xmlns: NS.streamManagement,
    ...(resumption && {
      id: resumption.id,
      resume: 'true',
      max: String(Math.floor(resumptionTimeOf(kernel, resource) / 1000)),
    }),
  });
  answer(enabled);
  kernel.advance(resource, { type: resumption === undefined ? 'acks.enabled' : 'resumption.enabled' });
}

/** Begins to count, once the client has been told so. */
export function beginCounting(kernel: Kernel, resource: Resource): void {
  advanceOutbox(kernel, resource, { type: 'counting.begun', modulus: MODULUS, window: kernel.sizes.clientWindow });
}

/** The resumption time in milliseconds: the seconds that the client asks for, up to a limit. */
function timeFor({ config, resumptionLimits: { longest } }: Kernel, max: string | undefined): number {
  const asked = max !== undefined && /^\d{1,9}$/.test(max) ? Number(max) * 1000 : config.delays.resumptionTimeout;
  return Math.min(asked, longest);
}

/** For how many milliseconds a session can be resumed. A device with push needs its session to be woken for what is
 *  said in its rooms, and may sleep for days. */
export function resumptionTimeOf({ config: { delays } }: Kernel, { outbox, push }: Resource): number {
  const time = outbox?.resumption?.time ?? delays.resumptionTimeout;
  const { pushResumptionTimeout = defaultDelays.pushResumptionTimeout } = delays;
  return push === undefined ? time : Math.max(time, pushResumptionTimeout);
}

/** Finds the session that a stream asks for, and claims it. */
export function resumeSession(kernel: Kernel, stream: Stream): void {
  const { previd = '' } = stream.resumeRequest?.attrs ?? {};
  const h = stream.resumeRequest === undefined ? undefined : countIn(stream.resumeRequest);
  if (h === undefined) return refuse(kernel, stream, 'bad-request');
  const resource = kernel.resumable.get(previd);
  // Another account's session is treated like one that never existed (XEP-0198 §5).
  if (resource?.outbox === undefined || resource.account.jid !== stream.account || resource.isDraining)
    return explain(kernel, stream, previd);
  if (!isWithin(resource.outbox.state.context, h)) return refuse(kernel, stream, 'item-not-found');
  const { claim } = resource;
  if (claim !== undefined) {
    // The claim is passed on and not dropped, or the session would count among those that are away in between.
    claim.stream.claims = undefined;
    kernel.wiring.stream(claim.stream, { type: 'stream.failed', condition: 'conflict' });
  }
  resource.claim = { stream, h };
  stream.claims = resource;
  stream.isBusy = true;
  kernel.advance(resource, { type: 'session.claimed' });
  // It has missed stanzas, so its client must begin anew, enter its rooms and ask their archives.
  if (resource.push?.state.context.isOverflowed === true)
    kernel.dismiss(resource, { condition: 'resource-constraint' });
  else proceed(kernel, resource);
}

/** Moves a session to the resuming stream once the old stream's stanzas are all handled, since `<resumed/>` reports
 *  their count. */
export function proceed(kernel: Kernel, resource: Resource): void {
  const { outbox, claim, stream: old } = resource;
  if (outbox?.isOwed === true) {
    conclude(kernel, resource);
    return refuseClaim(kernel, resource);
  }
  if (outbox === undefined || claim === undefined || old.tasks > 0) return;
  const { stream, h } = claim;
  resource.claim = undefined;
  old.resource = undefined;
  stream.claims = undefined;
  stream.resource = resource;
  resource.stream = stream;
  stream.repeatsUntil = old.repeatsUntil;
  outbox.returnedWith = h;
  kernel.wiring.stream(stream, { type: 'resume.succeeded' });
  kernel.advance(resource, { type: 'session.resumed' });
  if (stream.isBusy) kernel.wiring.whenIdle(stream);
}

/** `<resumed/>` (XEP-0198 §5). */
export function resumedXml({ outbox }: Resource): string {
  return serialize(
    new Element('resumed', {
      xmlns: NS.streamManagement,
      previd: outbox?.resumption?.id ?? '',
      h: String(outbox?.state.context.handled ?? 0),
    }),
  );
}

/** Drops the claim of a stream that ended before it had resumed its session. */
export function dropClaim(kernel: Kernel, resource: Resource): void {
  const { claim } = resource;
  if (claim === undefined) return;
  resource.claim = undefined;
  claim.stream.claims = undefined;
  kernel.advance(resource, { type: 'stream.lost' });
  limitAway(kernel, resource.account);
}

/** Limits the detached sessions of one account; the oldest is ended. Sessions that are being resumed don't count, and
 *  there is no limit during a handoff. */
export function limitAway(kernel: Kernel, { resources }: Account): void {
  if (kernel.shutdown.hasTag('moving')) return;
  const away = [...resources.values()].filter(({ isDetached, claim }) => isDetached && claim === undefined);
  if (away[0] !== undefined && away.length > kernel.resumptionLimits.sessions)
    kernel.dismiss(away[0], {
      condition: 'resource-constraint',
      text: 'More clients of the account are away than may',
    });
}

/** Concludes a session that ended without its client's knowledge. Once its stream's stanzas are all handled, their
 *  count is stored. */
export function conclude(kernel: Kernel, resource: Resource): void {
  const { outbox, stream: old } = resource;
  if (outbox === undefined) return;
  outbox.isOwed = old.tasks > 0;
  if (!outbox.isOwed) remember(kernel, resource);
}

/** Reports that count to a stream that has asked to resume meanwhile. The route must have closed, since the stream may
 *  bind the same full JID at once (XEP-0198 §9.2). */
export function refuseClaim(kernel: Kernel, resource: Resource): void {
  const { outbox, claim, route } = resource;
  if (outbox === undefined || outbox.isOwed || claim === undefined || !route.hasTag('closed')) return;
  resource.claim = undefined;
  claim.stream.claims = undefined;
  claim.stream.handledBefore = outbox.handled;
  refuse(kernel, claim.stream, 'item-not-found');
}

/** A client whose session has ended learns how much of what it sent was handled, if anybody remembers. */
function explain(kernel: Kernel, stream: Stream, id: string): void {
  const { account } = stream;
  if (account === undefined) return refuse(kernel, stream, 'item-not-found');
  stream.isBusy = true;
  const answer = (handled: number | undefined): void => {
    stream.handledBefore = handled;
    // In a cluster, a stanza that is not counted may have reached another home all the same.
    const mayRepeat = kernel.home !== undefined || (kernel.notes !== undefined && handled === undefined);
    if (mayRepeat) stream.repeatsUntil = kernel.at + repeatingMs;
    refuse(kernel, stream, 'item-not-found');
  };
  kernel.run(endedAt(kernel, account, id), answer, () => answer(undefined));
}

function refuse(kernel: Kernel, stream: Stream, condition: StanzaErrorCondition): void {
  kernel.wiring.stream(stream, { type: 'resume.failed', condition });
  if (stream.isBusy) kernel.wiring.whenIdle(stream);
}
