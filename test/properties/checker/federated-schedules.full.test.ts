/** The search through the schedules of two cores loses no class of schedules, and its model of the rooms agrees with
 *  the real ones. Not here: the theorems and the wrong servers, which `npm run explore` checks (../commands).
 *  @module */
import { describe, expect, test } from 'vitest';
import { compareRooms } from '../../../properties/checker/schedules/compare.ts';
import { countsOf } from '../../../properties/checker/schedules/counts.ts';
import { commutes, isMishap } from '../../../properties/checker/schedules/moves.ts';
import type { Move } from '../../../properties/checker/schedules/moves.ts';
import type { Programme } from '../../../properties/checker/schedules/programme.ts';
import { programmeNamed } from '../../../properties/checker/schedules/programmes/all.ts';
import { roomProgrammes } from '../../../properties/checker/schedules/programmes/rooms.ts';
import { schedulesOf } from '../../../properties/checker/schedules/schedules.ts';
import { federatedTheorems } from '../../../properties/checker/schedules/theorems/all.ts';
import { World } from '../../../properties/checker/schedules/world.ts';
import { wrongSites } from '../../../properties/checker/schedules/wrong-sites.ts';
import { isWhole } from '../../support/effort.ts';

const names = federatedTheorems.map(({ name }) => name);
const isPlayed = (programme: Programme): boolean => isWhole || countsOf(programme).schedules < 100;

describe('of two schedules that differ only in the order of steps of different servers one is played', () => {
  const whole = ['directed presence across, and then the end', 'a message that comes back', 'a remote room with two occupants, in a room of ours', 'unavailable and the end in one write', 'a block across'];
  /** What each server does, in its order, and what goes wrong, before which of the steps of both. */
  const classOf = (moves: readonly Move[]): string => JSON.stringify(['verona.test', 'mantua.test'].map((site) => moves.filter((move) => move.site === site)).concat([moves.flatMap((move, place) => (isMishap(move) ? [{ ...move, place }] : []))]));

  test.each(whole.filter((name) => isPlayed(programmeNamed(name))))('%s: each class of schedules is there, and the clients hear the same in all of it', (name) => {
    const programme = programmeNamed(name);
    const isCalm = programme.mayExpire === undefined && programme.mayFallSilent === undefined;
    const heard = new Map<string, string>();
    const reduced = [...schedulesOf(() => new World(programme), commutes)];
    const outcomes = (run: (typeof reduced)[number]['run']): string => JSON.stringify(run.sessions.map((session) => session.heard.map(({ xml }) => xml)));
    for (const { moves, run } of schedulesOf(() => new World(programme))) {
      const before = heard.get(classOf(moves));
      expect(before ?? outcomes(run)).toBe(outcomes(run));
      heard.set(classOf(moves), outcomes(run));
    }
    expect(new Set(reduced.map(({ run }) => outcomes(run)))).toEqual(new Set(heard.values()));
    if (!isCalm) return;
    expect(new Set(reduced.map(({ moves }) => classOf(moves)))).toEqual(new Set(heard.keys()));
    expect(reduced.length).toBe(heard.size);
  });
});

describe('the model of the rooms and the rooms of this project', () => {
  /** Where a room answers late because its own server is slow, or its server stops, the model shows more than we do. */
  const isWider = ['the server of the rooms stops', 'a remote room with two occupants', 'two rooms of the own server', 'a room of the own server, and the same full JID again'];

  test.each(roomProgrammes.filter(isPlayed))('$name: nobody hears of our rooms what the model would not let them hear, and the other way round', (programme) => {
    const { both, onlyModel, onlyReal } = compareRooms(programme);
    expect(both).toBeGreaterThan(0);
    expect(onlyReal).toEqual([]);
    expect(onlyModel.length > 0).toBe(isWider.includes(programme.name));
  });
});

test('every theorem refutes a wrong server', () => {
  const refuted = new Set(wrongSites.flatMap(({ refutes }) => refutes));
  expect(names.filter((name) => !refuted.has(name))).toEqual([]);
});
