/** The default length of each delay that the server times, read from the machines' files. Spec: DESIGN D21. @module */
import type { AnyStateMachine } from 'xstate';
import { defaultDelay } from '../engine/delays.ts';
import { notificationMachine } from '../account/notification.ts';
import { ledgerMachine } from '../inbox/ledger.ts';
import { readerMachine } from '../inbox/reader.ts';
import { textsMachine } from '../inbox/texts.ts';
import { loginMachine } from '../sessions/login.ts';
import { acknowledgedMachine } from '../resource/acknowledged.ts';
import { iqMachine } from '../resource/iq.ts';
import { routeMachine } from '../route.ts';
import { sessionMachine } from '../session.ts';
import { boshMachine } from '../streams/bosh.ts';
import { linkMachine } from '../streams/link.ts';
import { streamMachine } from '../streams/stream.ts';
import { transportMachine } from '../streams/transport.ts';

/** Keeps the machines' large types out of the declarations. */
const byName = <Name extends string>(machines: Readonly<Record<Name, AnyStateMachine>>) => machines;

/** The server has one length for each name, so of several machines with that delay one gives it. */
export const delayOwners = byName({
  pushDelay: notificationMachine,
  offlineWait: readerMachine,
  saveDelay: ledgerMachine,
  readTimeout: textsMachine,
  storeRetry: textsMachine,
  loginWait: loginMachine,
  loginTimeout: loginMachine,
  ackDelay: acknowledgedMachine,
  requestTimeout: iqMachine,
  drainTimeout: routeMachine,
  resumptionTimeout: sessionMachine,
  waitTimeout: boshMachine,
  inactivityTimeout: boshMachine,
  linkTimeout: linkMachine,
  unauthenticatedTimeout: streamMachine,
  closeTimeout: streamMachine,
  lingerTimeout: transportMachine,
  stallTimeout: transportMachine,
});

/** In milliseconds. */
export const machineDelays = Object.fromEntries(
  Object.entries(delayOwners).map(([name, machine]) => [name, defaultDelay(machine, name)]),
) as Readonly<Record<keyof typeof delayOwners, number>>;
