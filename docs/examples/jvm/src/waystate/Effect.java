package waystate;

import com.google.gson.JsonObject;
import java.util.List;

/** What a server does for a user. Each record has the name of its effect in docs/reference/accounts.md. */
public sealed interface Effect {
  /** An effect of a newer bundle, with all its fields. */
  record Unknown(String type, JsonObject fields) implements Effect {}

  /** Pass {@code isReturned} on to the event of the error, which then waits for a sender who has left. */
  record Return(Message message, boolean isReturned) implements Effect {}
  record Drop(Message message, String rule) implements Effect {}
  record StartTimer(String timer, long delayMs) implements Effect {}
  record CancelTimer(String timer) implements Effect {}

  /** A request to the store, which answers it once. */
  sealed interface Request extends Effect {
    long request();
  }

  record LoadLedger(long request) implements Request {}
  record ReadTexts(long request, List<Ledger.Range> positions) implements Request {}
  record SaveLedger(long request, Ledger ledger, List<Message.Stored> texts) implements Request {}

  /** An effect for one session, which is often not that of the event. */
  sealed interface ForSession extends Effect {
    String session();
  }

  record Write(String session, Message message, long number, boolean isDelayed) implements ForSession {}
  record EchoAvailable(String session) implements ForSession {}
  record EchoUnavailable(String session) implements ForSession {}
  record BroadcastAvailable(String session) implements ForSession {}
  record BroadcastUnavailable(String session) implements ForSession {}
  record SendProbes(String session) implements ForSession {}
  record DeliverRequests(String session) implements ForSession {}
  record EndDirected(String session) implements ForSession {}
  record RoutePresence(String session, String room) implements ForSession {}
  record SendUnavailable(String session, String room) implements ForSession {}
  record DeliverAnswer(String session, String room) implements ForSession {}
  record SpeakForRoom(String session, String room) implements ForSession {}
  record RequestAck(String session) implements ForSession {}
  record DeliverQueue(String session) implements ForSession {}
  record ReportOverflow(String session) implements ForSession {}
  record CloseRoute(String session) implements ForSession {}
}
