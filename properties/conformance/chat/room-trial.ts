/** Finds out whether an adapter has a second room. One that was written for a single room may refuse another name, or
 *  ignore the name, and is right either way. Not here: the judge of the second room (second-room.ts). @module */
import { room, secondRoom, users } from './history.ts';
import type { Stage, Tab } from './stage.ts';

export class RoomTrial {
  /** Why the second room can't be checked; undefined if it can, or if the adapter has no rooms at all. */
  obstacle: string | undefined;

  /** Juliet is in the first room, and Romeo and the nurse are in the second; then Romeo moves to the first. A server
   *  that leaks in one direction has two rooms, and the histories will refute it. */
  async perform(stage: Stage): Promise<void> {
    const [juliet, romeo, nurse] = [
      await stage.connect(users[0], users[0]),
      await stage.connect(users[1], users[1]),
      await stage.connect(users[2], users[2]),
    ];
    if (juliet.driver.join === undefined || juliet.driver.sendToRoom === undefined) return;
    if (juliet.driver.leave === undefined) return void (this.obstacle = 'the clients have no leave');

    const judge = stage.judges.secondRoom;
    const move = ({ client, driver }: Tab, verb: 'join' | 'leave', name: string): Promise<void> =>
      stage.request(`${client.name} ${verb}s the ${name}`, () => driver[verb]?.(name));
    const say = async ({ client, driver }: Tab, name: string): Promise<(reader: Tab) => boolean> => {
      const text = judge.visited([]);
      await stage.request(`${client.name} sends ${text} to the ${name}`, () => driver.sendToRoom?.(name, text));
      return (reader) => judge.hasShown(reader.client, text);
    };

    // This stays if the adapter throws.
    this.obstacle = `a message to the ${secondRoom} does not arrive`;
    await move(juliet, 'join', room);
    for (const tab of [romeo, nurse]) await move(tab, 'join', secondRoom);
    const [readsFirst, readsSecond] = [await say(juliet, room), await say(nurse, secondRoom)];
    // Asked before Romeo joins the first room, which may send him its history.
    const [isServed, isShared] = [readsSecond(romeo), readsFirst(romeo) && readsSecond(juliet)];
    if (isShared) return void (this.obstacle = `the ${room} and the ${secondRoom} are one room`);
    if (!isServed) return;

    await move(romeo, 'join', room);
    await move(romeo, 'leave', secondRoom);
    const [stillReadsFirst, stillReadsSecond] = [await say(juliet, room), await say(nurse, secondRoom)];
    if (stage.world.faults.has('no errors')) return void (this.obstacle = `a visit to the ${secondRoom} fails`);
    const isWrongRoom = stillReadsSecond(romeo) && !stillReadsFirst(romeo);
    this.obstacle = isWrongRoom ? `leave always leaves the ${room}` : undefined;
  }
}
