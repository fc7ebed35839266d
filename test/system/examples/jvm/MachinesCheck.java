import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import waystate.Effect;
import waystate.Event;
import waystate.Machines;

/** Plays traces through the class Machines, from four threads at once, and prints as JSON what it has seen. */
public class MachinesCheck {
  record Input(Map<String, Object> settings, List<List<Map<String, Object>>> traces) {}

  static final Gson JSON = new Gson();

  public static void main(String[] files) throws Exception {
    String bundle = Files.readString(Path.of(files[0]));
    Input input = JSON.fromJson(Files.readString(Path.of(files[1])), Input.class);
    var machines = new Machines(bundle);
    var jobs = new ArrayList<Callable<Object>>();
    for (var events : input.traces) jobs.add(() -> play(machines, input.settings, events));
    var threads = Executors.newFixedThreadPool(4);
    var results = threads.invokeAll(jobs);
    threads.shutdown();
    var effects = new ArrayList<>();
    for (var result : results) effects.add(result.get());

    // A newer bundle, which answers each event with an effect of the same type and fields.
    var newer = new Machines("var waystate = { openAccount: () => ({ step: (event) => `{\"effects\":[${event}]}` }) }");
    var unknown = (Effect.Unknown) newer.restore("{}").step(Event.of("novel").with("count", 3)).effects().get(0);

    var account = machines.newAccount(Map.of());
    var errors = List.of(
        errorOf(() -> account.step(Event.of("resource.bound"))),
        errorOf(() -> machines.newAccount(Map.of("pageSize", -1))),
        errorOf(() -> new Machines("1")),
        errorOf(() -> {
          machines.close();
          account.save();
        }));
    System.out.println(JSON.toJson(Map.of("effects", effects, "unknown", unknown.fields(), "errors", errors)));
  }

  static Object play(Machines machines, Map<String, Object> settings, List<Map<String, Object>> events) {
    var account = machines.newAccount(settings);
    var steps = new ArrayList<>();
    for (var event : events) {
      if (steps.size() % 7 == 6) account = machines.restore(account.save());
      steps.add(account.step(new Event(event)).effects().stream().map(MachinesCheck::jsonOf).toList());
    }
    return steps;
  }

  static JsonElement jsonOf(Effect effect) {
    JsonObject json = JSON.toJsonTree(effect).getAsJsonObject();
    String name = effect.getClass().getSimpleName();
    json.addProperty("type", Character.toLowerCase(name.charAt(0)) + name.substring(1));
    return json;
  }

  static String errorOf(Runnable call) {
    try {
      call.run();
      return "none";
    } catch (RuntimeException error) {
      return error.toString();
    }
  }
}
