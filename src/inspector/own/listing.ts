/** The user's machines as the inspector keeps them and as its page is told of them. Types only, which the page's
 *  modules share. @module */
import type { MachineModel } from '../../machine-formats/model.ts';
import type { MachineSheet } from '../data/sheets.ts';
import type { Outline } from './definition.ts';
import type { Finding } from './findings.ts';

/** A user's machine that was read. */
export interface OwnMachine {
  /** Differs between machines that differ. */
  readonly version: string;
  readonly outline: Outline;
  /** Missing if the outline is a problem. */
  readonly model?: MachineModel;
  readonly findings: readonly Finding[];
  /** Only of a machine from a file. */
  readonly provenance?: Provenance;
}

/** How a machine was got from a file. */
export interface Provenance {
  /** The file has run and created it, or its definition was read from the source. */
  readonly how: 'run' | 'source';
  /** Why the source was read. */
  readonly why?: string;
  /** Where `createMachine` is called, as `FILE:LINE`. */
  readonly place: string | undefined;
  /** The expressions that the source leaves open, each with its place. */
  readonly unknown: readonly string[];
  /** The defaults that stand for values which the source leaves open, such as `isReviewed = false`. */
  readonly assumptions?: readonly string[];
  /** Sentences about what XState would refuse, such as a target that does not exist, each with its place. */
  readonly mistakes?: readonly string[];
  /** Why it is read as a machine of XState 4, if it is. */
  readonly whyVersion4?: string;
  /** The name under which its file exports it. */
  readonly exportName?: string;
}

/** Has machines of the user, which may change while the inspector runs. */
export interface MachineSource {
  /** The machines, by the names that the page shows. */
  machines?(): ReadonlyMap<string, OwnMachine>;
  /** Sentences about what the page can't show at present, and why. */
  notices?(): readonly string[];
}

/** The answer to `/own-machines.json`, which the page asks again while machines can change. */
export interface OwnList {
  readonly machines: readonly { readonly name: string; readonly version: string; readonly summary: string }[];
  readonly notices: readonly string[];
}

/** The answer to `/own-machine.json?name=NAME`. A machine has a sheet unless its outline is a problem. */
export interface OwnDetails {
  readonly outline: Outline;
  readonly sheet?: MachineSheet;
  readonly provenance?: Provenance;
  readonly findings: readonly Finding[];
}
