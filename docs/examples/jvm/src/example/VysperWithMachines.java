package example;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.vysper.xml.fragment.Renderer;
import org.apache.vysper.xmpp.addressing.Entity;
import org.apache.vysper.xmpp.delivery.failure.DeliveryFailureStrategy;
import org.apache.vysper.xmpp.delivery.failure.IgnoreFailureStrategy;
import org.apache.vysper.xmpp.modules.roster.RosterException;
import org.apache.vysper.xmpp.modules.roster.RosterItem;
import org.apache.vysper.xmpp.modules.roster.persistence.RosterManager;
import org.apache.vysper.xmpp.server.SessionContext.SessionTerminationCause;
import org.apache.vysper.xmpp.stanza.MessageStanza;
import org.apache.vysper.xmpp.stanza.PresenceStanza;
import org.apache.vysper.xmpp.stanza.PresenceStanzaType;
import org.apache.vysper.xmpp.stanza.Stanza;
import org.apache.vysper.xmpp.stanza.StanzaBuilder;
import org.apache.vysper.xmpp.stanza.XMPPCoreStanza;
import org.apache.vysper.xmpp.state.resourcebinding.ResourceState;
import waystate.Effect;
import waystate.Event;
import waystate.Machines;
import waystate.Message;

/**
 * Vysper, in which the machines decide about messages, presence and the end of a session. Logins, XML, rosters,
 * subscriptions and rooms stay Vysper's. Vysper has no stream management, and names each resource itself.
 */
final class VysperWithMachines extends Vysper {
  private static final String MUC_USER = "http://jabber.org/protocol/muc#user";

  private final class User {
    final Machines.Account account = machines.newAccount(Map.of());
    final MemoryStore store = new MemoryStore();
    final Map<String, Future<?>> timers = new HashMap<>();
    /** By resourcepart, which Vysper never gives twice, and which is therefore the session's id too. */
    final Map<String, Login> logins = new LinkedHashMap<>();
    List<Machines.Session> sessions = List.of();
  }

  /** With its address in each room, and those who have its broadcast or its directed presence. */
  private record Login(Stream stream, Map<String, Entity> occupants, Set<Entity> watchers, Set<Entity> directed) {}

  private final Machines machines;
  private final Map<Entity, User> users = new HashMap<>();

  VysperWithMachines(Machines machines) {
    this.machines = machines;
    // The first steps load much of GraalJS, and no client should wait for that.
    var trial = machines.newAccount(Map.of());
    List.of(Event.bound("1", "1"), Event.available("1", 0), Event.streamEnded("1")).forEach(trial::step);
  }

  // Stanzas become events.

  @Override
  void bound(Stream stream) {
    String id = stream.jid.getResource();
    userOf(stream.jid).logins.put(id, new Login(stream, new HashMap<>(), new HashSet<>(), new HashSet<>()));
    advance(stream.jid, Event.bound(id, id), null);
  }

  @Override
  void ended(Stream stream, boolean isOrderly) {
    String id = stream.jid.getResource();
    advance(stream.jid, isOrderly ? Event.streamEnded(id) : Event.streamLost(id), null);
  }

  @Override
  void receive(Stream stream, XMPPCoreStanza stanza) {
    Entity jid = stream.jid;
    Entity to = stanza.getTo();
    String id = jid.getResource();
    boolean isAvailable = stanza.getType() == null;
    if (stanza instanceof MessageStanza) {
      route(to == null ? jid.getBareJID() : to, stanza);
    } else if (!isAvailability(stanza)) {
      boolean isRequest = "get".equals(stanza.getType()) || "set".equals(stanza.getType());
      if (isRequest && stanza.getInnerElementsNamed("ping").isEmpty()) advance(jid, Event.requestReceived(id), null);
      super.receive(stream, stanza);
    } else if (to == null) {
      int priority = ((PresenceStanza) stanza).getPrioritySafe();
      advance(jid, isAvailable ? Event.available(id, priority) : Event.unavailable(id), stanza);
    } else if (isRoom(to)) {
      String room = to.getBareJID().toString();
      if (isAvailable) loginOf(jid).occupants.putIfAbsent(room, to);
      advance(jid, isAvailable ? Event.directedAvailable(id, room) : Event.directedUnavailable(id, room), stanza);
    } else {
      if (isAvailable) loginOf(jid).directed.add(to);
      else loginOf(jid).directed.remove(to);
      tell(to, stanza);
    }
  }

  @Override
  void relay(Entity to, Stanza stanza, DeliveryFailureStrategy onFailure) {
    Entity from = stanza.getFrom();
    if (isRoom(to)) {
      super.relay(to, stanza, onFailure);
    } else if (MessageStanza.isOfType(stanza)) {
      accept(to, stanza, false);
    } else if (PresenceStanza.isOfType(stanza) && isRoom(from)) {
      receiveFromRoom(to, stanza);
    } else if (isAvailability(stanza)) {
      // Vysper shows a resource to a new subscriber, who is then owed its goodbye.
      if (loginOf(from) != null) loginOf(from).watchers.add(to);
      tell(to, stanza);
    } else {
      super.relay(to, stanza, onFailure);
    }
  }

  private void accept(Entity to, Stanza stanza, boolean isReturned) {
    if (!accounts.verifyAccountExists(to.getBareJID())) {
      bounce(stanza, false);
      return;
    }
    var message = new Message(new Renderer(stanza).getComplete(), System.currentTimeMillis());
    String type = stanza.getAttributeValue("type");
    Event event = Event.messageAccepted(message, stanza.getFrom().toString(), type, to.getResource());
    advance(to, event.with("isReturned", isReturned), null);
  }

  private void receiveFromRoom(Entity to, Stanza presence) {
    String room = presence.getFrom().getBareJID().toString();
    String type = presence.getAttributeValue("type");
    List<String> codes = presence.getInnerElementsNamed("x", MUC_USER).stream()
        .flatMap(x -> x.getInnerElementsNamed("status").stream())
        .map(status -> status.getAttributeValue("code"))
        .toList();
    if ("error".equals(type)) {
      advance(to, Event.roomRefused(to.getResource(), room, true), presence);
    } else if (!codes.contains("110") || codes.contains("303")) {
      loop.defer(() -> tell(to, presence)); // It keeps its place among the room's answers.
    } else if (type == null) {
      if (loginOf(to) != null) loginOf(to).occupants.put(room, presence.getFrom());
      advance(to, Event.roomEntered(to.getResource(), room), presence);
    } else {
      advance(to, Event.roomLeft(to.getResource(), room), presence);
    }
  }

  // The machines decide, and the server carries out their effects.

  /** Takes an event once the effects at hand are done. {@code cause} is the presence that has led to it, or null. */
  private void advance(Entity jid, Event event, Stanza cause) {
    loop.defer(() -> {
      User user = userOf(jid);
      Machines.Step step = user.account.step(event);
      user.sessions = step.sessions();
      for (Effect effect : step.effects()) Loop.runLogged(() -> perform(jid, user, effect, cause));
      user.logins.keySet().retainAll(user.sessions.stream().map(Machines.Session::session).toList());
    });
  }

  private void perform(Entity jid, User user, Effect effect, Stanza cause) {
    if (effect instanceof Effect.ForSession own) {
      perform(user.logins.get(own.session()), own, cause);
    } else if (effect instanceof Effect.Request request) {
      advance(jid, user.store.answer(request), null);
    } else if (effect instanceof Effect.Return back) {
      bounce(Xml.parse(back.message().xml()), back.isReturned());
    } else if (effect instanceof Effect.StartTimer start) {
      user.timers.put(start.timer(), loop.schedule(start.delayMs(), () -> {
        user.timers.remove(start.timer());
        advance(jid, Event.timerExpired(start.timer()), null);
      }));
    } else if (effect instanceof Effect.CancelTimer cancel && user.timers.containsKey(cancel.timer())) {
      user.timers.remove(cancel.timer()).cancel(false);
    } else if (effect instanceof Effect.Unknown unknown) {
      System.err.println("This server does not carry out the effect " + unknown.type());
    }
  }

  private void perform(Login login, Effect.ForSession effect, Stanza cause) {
    Stream stream = login.stream;
    Entity jid = stream.jid;
    boolean isOwn = cause != null && jid.equals(cause.getFrom()) && cause.getAttribute("type") != null;
    Stanza goodbye = isOwn ? cause : unavailable(jid).build();
    if (effect instanceof Effect.Write write) {
      stream.write(stanzaOf(write));
    } else if (effect instanceof Effect.EchoAvailable || effect instanceof Effect.DeliverAnswer) {
      stream.write(addressed(cause, jid));
    } else if (effect instanceof Effect.EchoUnavailable) {
      stream.write(addressed(goodbye, jid));
    } else if (effect instanceof Effect.BroadcastAvailable) {
      noteAvailability(jid, (PresenceStanza) cause);
      Set<Entity> subscribers = selfAndContacts(jid, RosterItem::hasFrom);
      login.watchers.addAll(subscribers);
      subscribers.forEach(to -> tell(to, cause));
    } else if (effect instanceof Effect.BroadcastUnavailable) {
      noteAvailability(jid, null);
      login.watchers.forEach(to -> tell(to, goodbye));
      login.watchers.clear();
    } else if (effect instanceof Effect.SendProbes) {
      selfAndContacts(jid, RosterItem::hasTo).forEach(contact -> probe(contact, stream));
    } else if (effect instanceof Effect.DeliverRequests) {
      offline.getStanzasForBareJID(jid.getBareJID().toString()).forEach(request -> route(jid, request));
    } else if (effect instanceof Effect.EndDirected) {
      login.directed.forEach(to -> tell(to, goodbye));
      login.directed.clear();
    } else if (effect instanceof Effect.RoutePresence) {
      route(cause.getTo(), cause);
    } else if (effect instanceof Effect.SendUnavailable leave) {
      Entity occupant = login.occupants.get(leave.room());
      route(occupant, addressed(goodbye, occupant));
    } else if (effect instanceof Effect.SpeakForRoom silent) {
      Stanza x = Xml.parse("<x xmlns='" + MUC_USER + "'><item affiliation='none' role='none'/>"
          + "<status code='110'/><status code='333'/></x>");
      stream.write(addressed(unavailable(login.occupants.get(silent.room())).addPreparedElement(x).build(), jid));
    } else if (effect instanceof Effect.CloseRoute) {
      stream.endSession(SessionTerminationCause.SERVER_SHUTDOWN); // With this cause, Vysper sends no presence.
    }
  }

  private static Stanza stanzaOf(Effect.Write write) {
    var message = StanzaBuilder.createClone(Xml.parse(write.message().xml()), true, null);
    String stamp = Instant.ofEpochMilli(write.message().acceptedAt()).toString();
    if (!write.isDelayed()) return message.build();
    return message.startInnerElement("delay", "urn:xmpp:delay").addAttribute("stamp", stamp).endInnerElement().build();
  }

  private void bounce(Stanza message, boolean isReturned) {
    if ("error".equals(message.getAttributeValue("type"))) return;
    var reply = StanzaBuilder.createDirectReply(XMPPCoreStanza.getWrapper(message), false, "error");
    if (message.getTo() == null) reply.addAttribute("from", DOMAIN.toString());
    Stanza error = Xml.parse(
        "<error type='cancel'><service-unavailable xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error>");
    Stanza answer = reply.addPreparedElement(error).build();
    Entity sender = message.getFrom();
    if (isRoom(sender)) route(sender, answer);
    else accept(sender, answer, isReturned);
  }

  /** Writes presence to the session of a full JID, or to those of a user that hear presence, but not to its sender. */
  private void tell(Entity to, Stanza presence) {
    User user = users.get(to.getBareJID());
    if (user == null) return;
    for (Machines.Session session : user.sessions) {
      Stream stream = user.logins.get(session.session()).stream;
      boolean isAddressed = to.isResourceSet() ? to.equals(stream.jid) : session.hearsPresence();
      if (isAddressed && !stream.jid.equals(presence.getFrom())) stream.write(addressed(presence, to));
    }
  }

  private void probe(Entity contact, Stream asker) {
    Entity to = asker.jid.getBareJID();
    if (!users.containsKey(contact) || !selfAndContacts(contact, RosterItem::hasFrom).contains(to)) return;
    for (Login login : users.get(contact).logins.values()) {
      Stanza presence = server.getPresenceCache().get(login.stream.jid);
      if (presence == null || login.stream == asker) continue;
      login.watchers.add(to);
      asker.write(addressed(presence, to));
    }
  }

  /** Vysper's subscriptions read who is available from its cache and its registry. */
  private void noteAvailability(Entity jid, PresenceStanza presence) {
    if (presence == null) server.getPresenceCache().remove(jid);
    else server.getPresenceCache().put(jid, presence);
    ResourceState before = resources.getResourceState(jid.getResource());
    ResourceState after = presence == null ? ResourceState.UNAVAILABLE : ResourceState.makeAvailable(before);
    if (before != null) resources.setResourceState(jid.getResource(), after);
  }

  private Set<Entity> selfAndContacts(Entity jid, Predicate<RosterItem> isWanted) {
    var found = new LinkedHashSet<>(List.of(jid.getBareJID()));
    try {
      var roster = ((RosterManager) server.getStorageProvider(RosterManager.class)).retrieve(jid.getBareJID());
      for (RosterItem item : roster) if (isWanted.test(item)) found.add(item.getJid());
    } catch (RosterException error) {
      throw new IllegalStateException(error);
    }
    return found;
  }

  private void route(Entity to, Stanza stanza) {
    relay(to, stanza, IgnoreFailureStrategy.IGNORE_FAILURE_STRATEGY);
  }

  private User userOf(Entity jid) {
    return users.computeIfAbsent(jid.getBareJID(), bare -> new User());
  }

  private Login loginOf(Entity jid) {
    User user = users.get(jid.getBareJID());
    return user == null ? null : user.logins.get(jid.getResource());
  }

  private static boolean isRoom(Entity jid) {
    return jid != null && jid.getDomain().equals("rooms.localhost");
  }

  private static boolean isAvailability(Stanza stanza) {
    String type = stanza.getAttributeValue("type");
    return PresenceStanza.isOfType(stanza) && (type == null || type.equals("unavailable"));
  }

  private static StanzaBuilder unavailable(Entity from) {
    return StanzaBuilder.createPresenceStanza(from, null, null, PresenceStanzaType.UNAVAILABLE, null, null);
  }

  private static Stanza addressed(Stanza stanza, Entity to) {
    return StanzaBuilder.createForwardStanza(stanza, null, to);
  }
}
