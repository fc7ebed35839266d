/** What a judge of the simulation is shown: all that clients send and read, and each rest. @module */
import type { Phase } from './specification/log.ts';
import type { Login } from './client/device.ts';
import type { Notification } from './client/push-service.ts';
import type { Message, Session, Submission } from './client/session.ts';
import type { Heard } from './client/stream.ts';

export type { Phase };

export interface Judge {
  sent?(message: Message): void;
  /** The embedding program has sent a message. */
  submitted?(message: Submission): void;
  heard?(session: Session, heard: Heard): void;
  /** A client has closed its stream of its own accord. */
  closed?(session: Session): void;
  /** A client has connected, to log in. */
  loggingIn?(login: Login): void;
  /** A login has ended; `session` is undefined where it has failed. */
  loggedIn?(login: Login, session: Session | undefined): void;
  /** A push service has read a notification. */
  notified?(notification: Notification): void;
  /** Nothing is under way. */
  rested?(phase: Phase): void;
}
