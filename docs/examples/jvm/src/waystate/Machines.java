package waystate;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.graalvm.polyglot.Context;
import org.graalvm.polyglot.PolyglotException;
import org.graalvm.polyglot.Value;

/**
 * Waystate's {@code stepAccount} on GraalJS. Any thread may call any method. One instance takes one step at a time, so
 * spread the users over several instances to use more cores. The script has no access to the host.
 *
 * <pre>{@code
 * try (var machines = new Machines(Files.readString(Path.of("waystate-machines.js")))) {
 *   var juliet = machines.newAccount(Map.of());
 *   juliet.step(Event.bound("login-1", "balcony")).effects().forEach(System.out::println);
 * }
 * }</pre>
 */
public final class Machines implements AutoCloseable {
  /** A session that the account still has. With {@code hearsPresence}, presence for the bare JID goes to it. */
  public record Session(String session, String resource, boolean hearsPresence) {}

  /** The result of an event. {@code ignored}: it has meant nothing. {@code isIdle}: the account can be forgotten. */
  public record Step(List<Effect> effects, List<Session> sessions, boolean ignored, boolean isIdle) {}

  /** One user. Her state stays in the engine, and is collected with this object. */
  public final class Account {
    private final Value account;

    private Account(String state) {
      account = call(script, "openAccount", state);
    }

    /**
     * Takes an event. Carry out the effects in order, and before those of this user's next step.
     *
     * @throws IllegalArgumentException if the event is malformed; the state is then unchanged
     */
    public Step step(Event event) {
      return JSON.fromJson(text(account, "step", JSON.toJson(event.fields())), Step.class);
    }

    /** The state as JSON, for {@link Machines#restore}. */
    public String save() {
      return text(account, "save");
    }
  }

  private static final Map<String, Class<?>> EFFECTS = Arrays.stream(Effect.class.getDeclaredClasses())
      .filter(type -> type.isRecord() && Effect.class.isAssignableFrom(type) && type != Effect.Unknown.class)
      .collect(Collectors.toUnmodifiableMap(type -> uncapitalized(type.getSimpleName()), type -> type));

  private static final Gson JSON = new GsonBuilder()
      .disableHtmlEscaping()
      .registerTypeAdapter(Effect.class, (JsonDeserializer<Effect>) (json, declared, gson) -> {
        JsonObject fields = json.getAsJsonObject();
        String type = fields.get("type").getAsString();
        return EFFECTS.containsKey(type) ? gson.deserialize(json, EFFECTS.get(type)) : new Effect.Unknown(type, fields);
      })
      .create();

  private final Context context = Context.newBuilder("js").option("engine.WarnInterpreterOnly", "false").build();
  private final Value script;

  /**
   * @param bundle the text of the file that {@code waystate export --format bundle} writes
   * @throws IllegalArgumentException if it is something else
   */
  public Machines(String bundle) {
    try {
      context.eval("js", bundle);
      script = context.eval("js", "waystate");
    } catch (PolyglotException error) {
      context.close();
      throw new IllegalArgumentException("This is not the script of: waystate export --format bundle", error);
    }
  }

  /** The release of Waystate that has written the script. */
  public String version() {
    return JSON.fromJson(text(script, "version"), String.class);
  }

  /**
   * @param settings those of {@code initialAccount}; times are in milliseconds
   * @throws IllegalArgumentException if one is out of range
   */
  public Account newAccount(Map<String, ?> settings) {
    return new Account(text(script, "initialAccount", JSON.toJson(settings)));
  }

  /**
   * Continues from the result of {@link Account#save}, also of another instance.
   *
   * @throws IllegalArgumentException if the state is not JSON; the first step checks the rest
   */
  public Account restore(String state) {
    return new Account(state);
  }

  /** Frees the engine. Each later call throws an {@link IllegalStateException}. */
  @Override
  public synchronized void close() {
    context.close();
  }

  // GraalJS admits one thread at a time, also for reading a result.
  private synchronized String text(Value receiver, String name, Object... arguments) {
    return call(receiver, name, arguments).asString();
  }

  private synchronized Value call(Value receiver, String name, Object... arguments) {
    try {
      return receiver.invokeMember(name, arguments);
    } catch (PolyglotException error) {
      if (error.isInternalError() || error.isResourceExhausted()) throw error;
      throw new IllegalArgumentException(error.getMessage());
    }
  }

  private static String uncapitalized(String name) {
    return Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }
}
