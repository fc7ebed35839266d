/** The configuration of the core's services beside chat: rooms, archive, publishing, files, calls. A service exists
 *  when it is configured. Not here: everything else (config.ts). @module */

/** The rooms that this server hosts (XEP-0045). */
export interface RoomsConfig {
  /** The domainpart of the rooms, prepared and enforced; another than the accounts'. */
  readonly domain: string;
  /** A limit that is left out has the default of its key in docs/reference/config.md. */
  readonly limits?: Partial<RoomLimits>;
  /** Milliseconds after which a new room that nobody has configured is open to others, as it is; 300,000 unless given
   *  (XEP-0045 §10.1.1). */
  readonly openAfterMs?: number;
  /** Who may create a room: `anyone` (the default), `local` users and components, or the server's `admins`. Others get
   *  `not-allowed` (XEP-0045 §10.1.1). Administrators and backend code always may. */
  readonly creators?: 'anyone' | 'local' | 'admins';
  /** Whether the rooms that backend code creates count towards `limits.rooms`; false unless given. */
  readonly countServerRooms?: boolean;
  /** The options with which a room begins. */
  readonly defaults?: RoomDefaults;
}

/** The options of new rooms, named as in `RoomSettings`. Their owners can change them. */
export interface RoomDefaults {
  /** Unless given, true only with `archived: true`, since a temporary room has no archive. */
  readonly persistent?: boolean;
  readonly archived?: boolean;
  readonly public?: boolean;
  readonly membersOnly?: boolean;
  readonly moderated?: boolean;
  readonly whois?: 'moderators' | 'anyone';
  readonly allowInvites?: boolean;
  readonly changeSubject?: boolean;
  readonly privateMessages?: 'anyone' | 'participants' | 'moderators' | 'none';
  readonly language?: string;
  /** `limits.occupants` holds if it is lower. */
  readonly maxUsers?: number;
}

/** What the rooms may grow to; what is too much is refused, with `resource-constraint` where XEP-0045 names no other
 *  error. */
export interface RoomLimits {
  /** Rooms that users have created, those that are only stored among them; all rooms with `countServerRooms`. */
  readonly rooms: number;
  /** Rooms of one creator. */
  readonly roomsOfCreator: number;
  /** Rooms that users of other servers have created, all together; half of `rooms`, rounded down, unless given. */
  readonly roomsOfRemoteUsers?: number;
  /** Occupants of one room; its owners may ask for fewer (XEP-0045 §7.2.9). */
  readonly occupants: number;
  /** Places beyond that for those who administer the room. */
  readonly reservedPlaces: number;
  /** Sessions of one user in one room, under whatever nicks. */
  readonly sessions: number;
  /** Messages of one room's history, and the characters of all of them. */
  readonly history: number;
  readonly historyCharacters: number;
  /** Affiliations of one room. */
  readonly affiliations: number;
  /** Items of one administrative request; items of one page of a list of rooms. */
  readonly items: number;
  /** Fields of a form that is submitted, and characters of one of its values. */
  readonly fields: number;
  readonly fieldCharacters: number;
  readonly nickCharacters: number;
  readonly subjectCharacters: number;
  /** Characters of an occupant's presence, as it is written. */
  readonly presenceCharacters: number;
  /** Requests between occupants of one room that are not answered yet, private messages whose error would be known
   *  as one, and invitations that may be declined or come back. */
  readonly pending: number;
  /** Stanzas that wait while a room is being loaded. */
  readonly waiting: number;
}

/** The limits of rooms, unless they are told otherwise.
 *  @example
 *  const rooms: RoomsConfig = { domain: 'rooms.capulet.lit', limits: { history: 2 * defaultRoomLimits.history } };
 *  const secret = 'known to nobody else';
 *  createCore({ domain: 'capulet.lit', ...defaultConfig, secret, rooms }, standardFeatures);
 *  rooms.limits; // { history: 100 } */
export const defaultRoomLimits: RoomLimits = {
  rooms: 1_000,
  roomsOfCreator: 50,
  occupants: 500,
  reservedPlaces: 10,
  sessions: 20,
  history: 50,
  historyCharacters: 262_144,
  affiliations: 1_000,
  items: 200,
  fields: 64,
  fieldCharacters: 4_096,
  nickCharacters: 128,
  subjectCharacters: 4_096,
  presenceCharacters: 16_384,
  pending: 200,
  waiting: 500,
};

/** Whose messages are archived, and for how long (XEP-0313). */
export interface ArchiveConfig {
  /** Messages of accounts; true unless given. */
  readonly accounts?: boolean;
  /** What is said in rooms that are persistent; true unless given. */
  readonly rooms?: boolean;
  /** Milliseconds after which a message is removed; 30 days unless given. */
  readonly time?: number;
}

/** What accounts may publish (XEP-0163). */
export interface PubsubConfig {
  /** The domainpart of a service where accounts of this server make nodes for everybody (XEP-0060), prepared and
   *  enforced; another than the accounts'. None without it. */
  readonly domain?: string;
  /** Unless given, `nodes` and `people` are 500, `items` 1,000, and `itemCharacters` 131,072. */
  readonly limits?: Partial<PubsubLimits>;
  /** With false, the three places of bookmarks are not kept the same (XEP-0402 §5.3, XEP-0411). */
  readonly convertsBookmarks?: boolean;
  /** With false, a published picture and that of the vCard are not kept the same (XEP-0398). */
  readonly convertsAvatars?: boolean;
}

/** What one account may publish; whoever wants more is told the number. */
export interface PubsubLimits {
  readonly nodes: number;
  /** Items of one node. */
  readonly items: number;
  /** Characters of one item. */
  readonly itemCharacters: number;
  /** Affiliations, and subscriptions, of one node. */
  readonly people: number;
}

/** The limits of nodes, unless they are told otherwise.
 *  @example
 *  const pubsub: PubsubConfig = { limits: { nodes: 2 * defaultPubsubLimits.nodes } };
 *  pubsub.limits; // { nodes: 1000 } */
export const defaultPubsubLimits: PubsubLimits = { nodes: 500, items: 1_000, itemCharacters: 131_072, people: 500 };

/** Files that people send each other (XEP-0363). Who moves the bytes has the same (`files` of `startServer`). */
export interface FilesConfig {
  /** The domainpart of the upload service, prepared and enforced; `upload.` and the accounts' domain unless given. */
  readonly domain?: string;
  /** The address that the names of files are added to. A function is asked for each file.
   *  @param isSecure whether the client that wants it has TLS */
  readonly url: string | ((isSecure: boolean) => string);
  /** Bytes of one file; 1,073,741,824 unless given. */
  readonly maxBytes?: number;
  /** Bytes of all files of one account; 5,368,709,120 unless given. */
  readonly accountBytes?: number;
  /** Milliseconds for which a file is kept at least; it is removed within a day and an hour then. 30 days unless
   *  given. */
  readonly time?: number;
}

/** The limits of files, complete. A file that is larger than all that an account may have is too large. */
export function filesOf({
  maxBytes = 1_073_741_824,
  accountBytes = 5_368_709_120,
  time = 2_592_000_000,
}: Omit<FilesConfig, 'url'>): Required<Pick<FilesConfig, 'maxBytes' | 'accountBytes' | 'time'>> {
  return { maxBytes: Math.min(maxBytes, accountBytes), accountBytes, time };
}

/** Where clients find the server that helps them to call each other (XEP-0215). */
export interface CallsConfig {
  /** The name or IP address of the STUN and TURN server. */
  readonly host: string;
  /** For STUN over UDP, and TURN over UDP and TCP; 3478 unless given. */
  readonly port?: number;
  /** For TURN over TLS. */
  readonly tlsPort?: number;
  /** The TURN server's `static-auth-secret`. Without it, clients are offered only STUN. */
  readonly secret?: string;
}

/** The types of requests that a privilege covers. */
export type PrivilegeAccess = 'none' | 'get' | 'set' | 'both';

/** What a component may do for the accounts of the server (XEP-0356); nothing unless given. */
export interface Privileges {
  /** Whether it may read rosters, and change them. */
  readonly roster?: PrivilegeAccess;
  /** Whether a component that may read rosters is told of each change; true unless given. */
  readonly rosterPush?: boolean;
  /** With `outgoing`, it may send messages in the name of an account or of the server. */
  readonly message?: 'none' | 'outgoing';
  /** It gets the presence of all accounts, or with `roster` also that of their contacts, if it may read rosters. */
  readonly presence?: 'none' | 'managed_entity' | 'roster';
  /** The requests that it may send in the name of an account, by the namespace of their payload. */
  readonly iq?: Readonly<Record<string, PrivilegeAccess>>;
}

/** Where clients find the proxy for file transfers (XEP-0065). */
export interface TransferProxyConfig {
  /** The domain of the service. */
  readonly domain: string;
  /** The name or the IP address, and the port, to which clients connect. */
  readonly host: string;
  readonly port: number;
}
