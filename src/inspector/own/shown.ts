/** What the page and the command line show of a user's machine: its model for the drawing, its tables, its probable
 *  mistakes, or the reason why it can't be shown. @module */
import { createHash } from 'node:crypto';
import { modelOfMachine } from '../../machine-formats/model.ts';
import type { MachineModel, MachineState } from '../../machine-formats/model.ts';
import type { MachineSheet, StateSheet } from '../data/sheets.ts';
import type { Outline } from './definition.ts';
import { findingsOf } from './findings.ts';
import type { Finding } from './findings.ts';
import type { OwnMachine } from './listing.ts';
import { machineOf } from './machine.ts';

/** A digest of an outline. */
export const versionOf = (outline: Outline): string =>
  createHash('sha256').update(JSON.stringify(outline)).digest('base64url').slice(0, 16);

/** Reads a machine, and never throws: an invalid definition becomes a problem.
 *  @param options `isChild`: another machine starts and stops it, so it needs no way out of its last state */
export function ownMachine(name: string, outline: Outline, { isChild = false } = {}): OwnMachine {
  const version = versionOf(outline);
  if ('problem' in outline) return { version, outline, findings: [] };
  try {
    const machine = machineOf(outline.definition);
    const model = modelOfMachine(name, machine);
    const all = isWhole(model) ? findingsOf(machine) : [];
    const findings = all.filter(({ kind }) => !isChild || kind !== 'dead end');
    return { version, outline, findings, model: marked(model, findings) };
  } catch (error) {
    return {
      version,
      findings: [],
      outline: { problem: `XState can't read the machine: ${(error as Error).message}` },
    };
  }
}

/** What the source has left unknown, or has wrong, may be the very transition that a state seems to lack. */
const isWhole = ({ states }: MachineModel): boolean =>
  !states.some(({ marks }) => marks?.includes('unknown') || marks?.includes('mistaken'));

function marked(model: MachineModel, findings: readonly Finding[]): MachineModel {
  const kinds = new Map(findings.map(({ state, kind }) => [state, kind]));
  const states = model.states.map((state) => {
    const kind = kinds.get(state.id);
    if (kind === undefined) return state;
    return { ...state, notes: [...(state.notes ?? []), kind], marks: [...(state.marks ?? []), kind.replace(' ', '-')] };
  });
  return { ...model, states };
}

const sections = (cited: string): readonly string[] => (cited === '' ? [] : cited.split(', '));

/** A state in the form in which the page knows those of Waystate's machines. */
export function stateSheetOf({ id, description, spec, kind, isInitial }: MachineState): StateSheet {
  return { path: id, description, spec: sections(spec), isFinal: kind === 'final', isInitial };
}

/** A model in the form in which the page knows Waystate's machines.
 *  @param name under which the page links to it */
export function sheetOf(name: string, { about, spec, states, transitions }: MachineModel): MachineSheet {
  return {
    name,
    about,
    spec,
    states: states.map((state) => ({
      ...stateSheetOf(state),
      description: [state.description, (state.notes ?? []).join('; ')].filter((text) => text !== '').join(' · '),
      marks: [state.kind, ...(state.marks ?? [])],
      ...(state.place !== undefined && { place: state.place }),
    })),
    transitions: transitions.map(
      ({ id, source, event, target, moreTargets, guard, effects, spec: cited, place, branch, isReentering }) => ({
        id,
        source,
        event,
        ...(target !== undefined && { target }),
        ...(moreTargets && { moreTargets }),
        ...(guard !== undefined && { guard }),
        effects,
        spec: sections(cited),
        ...(place !== undefined && { place }),
        ...(branch !== undefined && { branch }),
        ...(isReentering && { isReentering }),
      }),
    ),
    wires: [],
  };
}
