package waystate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What happens to a user: docs/reference/accounts.md. {@link #of} makes an event that has no method here. */
public record Event(Map<String, Object> fields) {
  public Event {
    fields = Map.copyOf(fields);
  }

  public static Event of(String type) {
    return new Event(Map.of("type", type));
  }

  /** This event with one more field, unless the value is null. */
  public Event with(String name, Object value) {
    var more = new HashMap<>(fields);
    if (value != null) more.put(name, value);
    return new Event(more);
  }

  public static Event bound(String session, String resource) {
    return of("resource.bound").with("session", session).with("resource", resource);
  }

  public static Event available(String session, int priority) {
    return of("presence.available").with("session", session).with("priority", priority);
  }

  public static Event unavailable(String session) {
    return of("presence.unavailable").with("session", session);
  }

  public static Event invisible(String session, boolean probe) {
    return of("presence.invisible").with("session", session).with("probe", probe);
  }

  public static Event visible(String session) {
    return of("presence.visible").with("session", session);
  }

  public static Event directedAvailable(String session, String room) {
    return of("directed.available").with("session", session).with("room", room);
  }

  public static Event directedUnavailable(String session, String room) {
    return of("directed.unavailable").with("session", session).with("room", room);
  }

  public static Event requestReceived(String session) {
    return of("request.received").with("session", session);
  }

  public static Event streamEnded(String session) {
    return of("stream.ended").with("session", session);
  }

  public static Event streamLost(String session) {
    return of("stream.lost").with("session", session);
  }

  public static Event serverRestarted() {
    return of("server.restarted");
  }

  public static Event acksEnabled(String session) {
    return of("acks.enabled").with("session", session);
  }

  public static Event resumptionEnabled(String session) {
    return of("resumption.enabled").with("session", session);
  }

  public static Event sessionResumed(String session) {
    return of("session.resumed").with("session", session);
  }

  public static Event messagesReceived(String session, long upTo) {
    return of("messages.received").with("session", session).with("upTo", upTo);
  }

  /** {@code messageType} and {@code resource} may be null. */
  public static Event messageAccepted(Message message, String from, String messageType, String resource) {
    return of("message.accepted")
        .with("message", message).with("from", from).with("messageType", messageType).with("resource", resource);
  }

  public static Event roomEntered(String resource, String room) {
    return of("room.entered").with("resource", resource).with("room", room);
  }

  public static Event roomLeft(String resource, String room) {
    return of("room.left").with("resource", resource).with("room", room);
  }

  public static Event roomRefused(String resource, String room, boolean isByRoom) {
    return of("room.refused").with("resource", resource).with("room", room).with("isByRoom", isByRoom);
  }

  public static Event ledgerLoaded(long request, Ledger ledger) {
    return of("ledger.loaded").with("request", request).with("ledger", ledger);
  }

  public static Event storeLoaded(long request, List<Message.Stored> messages, boolean more) {
    return of("store.loaded").with("request", request).with("messages", messages).with("more", more);
  }

  public static Event storeDone(long request) {
    return of("store.done").with("request", request);
  }

  public static Event storeFailed(long request) {
    return of("store.failed").with("request", request);
  }

  public static Event timerExpired(String timer) {
    return of("timer.expired").with("timer", timer);
  }
}
