/** The addresses and settings that the models share. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import { DOMAINS } from '../simulator/world.ts';

export const [DOMAIN] = DOMAINS;
export const JULIET = `juliet@${DOMAIN}` as BareJid;
export const ROMEO = `romeo@${DOMAIN}` as BareJid;
export const NURSE = `nurse@${DOMAIN}` as BareJid;
export const ROOM = `hall@rooms.${DOMAIN}`;
/** The component that speaks for everybody elsewhere. */
export const GATEWAY = `gateway.${DOMAIN}`;

export const DAY_MS = 86_400_000;
/** More than the 64 KiB that may wait in the process for a client that doesn't acknowledge. */
export const FULL_SOCKET = 70_000;

/** After this time, a reset takes back nothing that the kernel has confirmed before (decision 0056). */
export const SETTLED_MS = 15_000;

/** A client may stop reading for a whole history, and is not given up for its silence. */
export const patient = { 'limits.silenceMs': 3_600_000 };

/** Longer than the steps of a history take together, so that it runs out only where a model waits for that. */
export const DRAIN_MS = 120_000;
export const patience = { ...patient, drainTimeoutMs: DRAIN_MS };
