/** The XML namespaces the core speaks, by the name it uses for them. Each is defined by the
 *  specification named beside it. @module */

/** Every namespace, by name.
 *  @example
 *  element.is('query', NS.roster); */
export const NS = {
  // RFC 6120
  client: 'jabber:client',
  server: 'jabber:server',
  streams: 'http://etherx.jabber.org/streams',
  tls: 'urn:ietf:params:xml:ns:xmpp-tls',
  sasl: 'urn:ietf:params:xml:ns:xmpp-sasl',
  bind: 'urn:ietf:params:xml:ns:xmpp-bind',
  stanzas: 'urn:ietf:params:xml:ns:xmpp-stanzas',
  xmppStreams: 'urn:ietf:params:xml:ns:xmpp-streams',
  // RFC 3921 §3, RFC 6121 §2 and §3.4, RFC 7395
  session: 'urn:ietf:params:xml:ns:xmpp-session',
  roster: 'jabber:iq:roster',
  rosterver: 'urn:xmpp:features:rosterver',
  preApproval: 'urn:xmpp:features:pre-approval',
  framing: 'urn:ietf:params:xml:ns:xmpp-framing',
  // Namespaces in XML 1.0 §3
  xml: 'http://www.w3.org/XML/1998/namespace',
  xmlns: 'http://www.w3.org/2000/xmlns/',
  dataForms: 'jabber:x:data', // XEP-0004
  last: 'jabber:iq:last', // XEP-0012
  component: 'jabber:component:accept', // XEP-0114
  admin: 'http://jabber.org/protocol/admin', // XEP-0133
  discoInfo: 'http://jabber.org/protocol/disco#info', // XEP-0030
  discoItems: 'http://jabber.org/protocol/disco#items',
  muc: 'http://jabber.org/protocol/muc', // XEP-0045
  mucUser: 'http://jabber.org/protocol/muc#user',
  mucAdmin: 'http://jabber.org/protocol/muc#admin',
  /** Requests that only the server itself sends to its rooms. */
  roomsBackend: 'urn:waystate:rooms',
  restriction: 'urn:waystate:restriction',
  mucSub: 'urn:xmpp:mucsub:0', // ejabberd's MUC/Sub
  roomOverflow: 'urn:waystate:mucsub:0',
  mucOwner: 'http://jabber.org/protocol/muc#owner',
  mucRequest: 'http://jabber.org/protocol/muc#request',
  mucRoomConfig: 'http://jabber.org/protocol/muc#roomconfig',
  mucRoomInfo: 'http://jabber.org/protocol/muc#roominfo',
  privacy: 'jabber:iq:privacy', // XEP-0016
  private: 'jabber:iq:private', // XEP-0049
  commands: 'http://jabber.org/protocol/commands', // XEP-0050
  vcardTemp: 'vcard-temp', // XEP-0054
  vcardUpdate: 'vcard-temp:x:update', // XEP-0153
  resultSets: 'http://jabber.org/protocol/rsm', // XEP-0059
  pubsub: 'http://jabber.org/protocol/pubsub', // XEP-0060
  pubsubOwner: 'http://jabber.org/protocol/pubsub#owner',
  pubsubEvent: 'http://jabber.org/protocol/pubsub#event',
  pubsubErrors: 'http://jabber.org/protocol/pubsub#errors',
  pubsubNodeConfig: 'http://jabber.org/protocol/pubsub#node_config',
  pubsubPublishOptions: 'http://jabber.org/protocol/pubsub#publish-options',
  pubsubMetaData: 'http://jabber.org/protocol/pubsub#meta-data',
  register: 'jabber:iq:register', // XEP-0077
  registerFeature: 'http://jabber.org/features/iq-register',
  chatStates: 'http://jabber.org/protocol/chatstates', // XEP-0085
  version: 'jabber:iq:version', // XEP-0092
  caps: 'http://jabber.org/protocol/caps', // XEP-0115
  offline: 'msgoffline', // XEP-0160
  retrieval: 'http://jabber.org/protocol/offline', // XEP-0013
  invisible: 'urn:xmpp:invisible:1', // XEP-0186
  blocking: 'urn:xmpp:blocking', // XEP-0191
  blockingErrors: 'urn:xmpp:blocking:errors',
  reporting: 'urn:xmpp:reporting:1', // XEP-0377
  streamManagement: 'urn:xmpp:sm:3', // XEP-0198
  ping: 'urn:xmpp:ping', // XEP-0199
  time: 'urn:xmpp:time', // XEP-0202
  delay: 'urn:xmpp:delay', // XEP-0203
  externalServices: 'urn:xmpp:extdisco:2', // XEP-0215
  dialback: 'jabber:server:dialback', // XEP-0220
  dialbackFeature: 'urn:xmpp:features:dialback',
  conference: 'jabber:x:conference', // XEP-0249
  carbons: 'urn:xmpp:carbons:2', // XEP-0280
  bidi: 'urn:xmpp:bidi', // XEP-0288
  bidiFeature: 'urn:xmpp:features:bidi',
  forward: 'urn:xmpp:forward:0', // XEP-0297
  archive: 'urn:xmpp:mam:2', // XEP-0313
  markers: 'urn:xmpp:chat-markers:0', // XEP-0333
  hints: 'urn:xmpp:hints', // XEP-0334
  clientState: 'urn:xmpp:csi:0', // XEP-0352
  push: 'urn:xmpp:push:0', // XEP-0357
  stanzaIds: 'urn:xmpp:sid:0', // XEP-0359
  upload: 'urn:xmpp:http:upload:0', // XEP-0363
  uploadPurpose: 'urn:xmpp:http:upload:purpose:0',
  preauth: 'urn:xmpp:pars:0', // XEP-0379
  bind2: 'urn:xmpp:bind:0', // XEP-0386
  sasl2: 'urn:xmpp:sasl:2', // XEP-0388
  invite: 'urn:xmpp:invite', // XEP-0401
  occupantIds: 'urn:xmpp:occupant-id:0', // XEP-0421
  retraction: 'urn:xmpp:message-retract:1', // XEP-0424
  moderation0: 'urn:xmpp:message-moderate:0',
  retraction0: 'urn:xmpp:message-retract:0',
  fastening: 'urn:xmpp:fasten:0',
  correction: 'urn:xmpp:message-correct:0',
  moderation: 'urn:xmpp:message-moderate:1', // XEP-0425
  outOfBand: 'jabber:x:oob', // XEP-0066
  urlData: 'http://jabber.org/protocol/url-data', // XEP-0103
  json: 'urn:xmpp:json:0', // XEP-0335
  references: 'urn:xmpp:reference:0', // XEP-0372
  mediaSharing: 'urn:xmpp:sims:1', // XEP-0385
  jsonMessage: 'urn:xmpp:json-msg:0', // XEP-0432
  fileMetadata: 'urn:xmpp:file:metadata:0', // XEP-0446
  fileSharing: 'urn:xmpp:sfs:0', // XEP-0447
  reply: 'urn:xmpp:reply:0', // XEP-0461
  saslCb: 'urn:xmpp:sasl-cb:0', // XEP-0440
  reactions: 'urn:xmpp:reactions:0', // XEP-0444
  invitedRegistration: 'urn:xmpp:ibr-token:0', // XEP-0445
  streamLimits: 'urn:xmpp:stream-limits:0', // XEP-0478
  shapeLimits: 'urn:waystate:limits:0',
  saslUpgrade: 'urn:xmpp:sasl:upgrade:0', // XEP-0480
  scramUpgrade: 'urn:xmpp:scram-upgrade:0',
  fast: 'urn:xmpp:fast:0', // XEP-0484
  displayed: 'urn:xmpp:mds:displayed:0', // XEP-0490
  avatarData: 'urn:xmpp:avatar:data', // XEP-0084
  avatarMetadata: 'urn:xmpp:avatar:metadata',
  bookmarkStorage: 'storage:bookmarks', // XEP-0048
  bookmarks: 'urn:xmpp:bookmarks:1', // XEP-0402
  bytestreams: 'http://jabber.org/protocol/bytestreams', // XEP-0065
  privilege: 'urn:xmpp:privilege:2', // XEP-0356
  caps2: 'urn:xmpp:caps', // XEP-0390
  hashes: 'urn:xmpp:hashes:2', // XEP-0300
} as const;
