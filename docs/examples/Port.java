import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;

/**
 * Runs Waystate's exported resource in Java 25, with the JDK alone. It checks itself against the exported vectors, and
 * then plays the cases of the article about Openfire.
 *
 * <pre>
 * waystate export --format composition --format golden --out DIR
 * java docs/examples/Port.java DIR
 * </pre>
 *
 * A server needs Machine, Resource and Recipients. They know no state, event, effect or wire by name, so a changed
 * machine needs only a new export. docs/reference/export.md describes the files.
 */
public class Port {
  public static void main(String[] args) throws IOException {
    if (args.length != 1) exit("usage: java Port.java DIR");
    Path folder = Path.of(args[0]);
    Json composition = Json.parse(read(folder.resolve("resource.composition.json")));
    if (!composition.get("version").equals(Json.of(1))) exit("this program reads version 1 of the composition");
    var vectors = new Vectors(composition);
    boolean holds = vectors.check("resource", read(folder.resolve("resource.golden.jsonl")), vectors::ofResource);
    holds &= vectors.check("recipients", read(folder.resolve("recipients.golden.jsonl")), vectors::ofRecipients);
    holds &= Article.play(composition);
    System.exit(holds ? 0 : 1);
  }

  static String read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) exit(file + " is missing; export the formats composition and golden");
    return Files.readString(file);
  }

  static void exit(String message) {
    System.err.println(message);
    System.exit(2);
  }
}

/** The state of one machine, and the interpreter of its table. */
record Machine(Json table, String state, Json context) {
  record Step(Machine next, List<Json> effects) {}

  Machine(Json table) {
    this(table, table.get("initial").text(), table.get("context"));
  }

  /** Takes the first branch whose guard holds; null if the machine ignores the event. */
  Step step(Json event) {
    for (Json branch : table.get("cells").get(state).get(event.get("type")).items()) {
      Json scope = Json.object("event", event, "context", context);
      if (branch.has("guard") && !evaluate(table.get("guards").get(branch.get("guard")), scope).isTrue()) continue;
      List<Json> effects = new ArrayList<>();
      for (Json deed : branch.get("do").items()) {
        if (deed.has("update")) {
          Json changes = evaluateEach(table.get("updates").get(deed.get("update")), scope);
          scope = Json.object("event", event, "context", scope.get("context").with(changes));
        } else {
          effects.add(Json.object("type", deed.get("effect"), "params", evaluateEach(deed.get("params"), scope)));
        }
      }
      return new Step(new Machine(table, branch.get("next").text(), scope.get("context")), effects);
    }
    return null;
  }

  static Json evaluateEach(Json expressions, Json scope) {
    Map<String, Json> values = new LinkedHashMap<>();
    expressions.fields().forEach((name, expression) -> values.put(name, evaluate(expression, scope)));
    return Json.of(values);
  }

  static Json evaluate(Json expression, Json scope) {
    if (!(expression.value() instanceof Map)) return expression;
    String operator = expression.fields().keySet().iterator().next();
    Json operands = expression.get(operator);
    List<Json> parts = operands.value() instanceof List ? operands.items() : List.of(operands);
    java.util.function.IntFunction<Json> part = index -> evaluate(parts.get(index), scope);
    return Json.of(switch (operator) {
      case "var" -> {
        Json value = scope;
        for (String key : operands.text().split("\\.")) value = value.get(key);
        yield value;
      }
      case "and", "or" -> {
        Json value = Json.NULL;
        for (int index = 0; index < parts.size(); index++) {
          value = part.apply(index);
          if (value.isTrue() == operator.equals("or")) break;
        }
        yield value;
      }
      case "object" -> Json.object(parts.stream().map(each -> evaluate(each, scope)).toArray());
      case "if" -> part.apply(part.apply(0).isTrue() ? 1 : 2);
      case "!" -> !part.apply(0).isTrue();
      case "in" -> part.apply(1).items().contains(part.apply(0));
      case "===" -> part.apply(0).equals(part.apply(1));
      case "!==" -> !part.apply(0).equals(part.apply(1));
      case "<" -> part.apply(0).number() < part.apply(1).number();
      case ">" -> part.apply(0).number() > part.apply(1).number();
      case "<=" -> part.apply(0).number() <= part.apply(1).number();
      case ">=" -> part.apply(0).number() >= part.apply(1).number();
      case "+" -> part.apply(0).number() + part.apply(1).number();
      case "-" -> part.apply(0).number() - part.apply(1).number();
      case "max" -> Math.max(part.apply(0).number(), part.apply(1).number());
      default -> throw new IllegalArgumentException("There is no operator " + operator);
    });
  }

  Json toJson() {
    return Json.object("state", state, "context", context);
  }
}

/** One login of a user: its machines, joined as the composition says. Give it one event at a time. */
class Resource {
  /** What the server has to do, in order. */
  record Step(List<Json> effects, boolean ignored) {}

  final Json composition;
  final Map<String, Machine> machines;
  private Map<String, Map<String, Machine>> rooms = new LinkedHashMap<>();
  private List<Json> effects = new ArrayList<>();
  private boolean hasMoved;

  Resource(Json composition) {
    this.composition = composition;
    machines = begin("ofResource");
  }

  /** The next login with the same full JID. */
  Resource rebind() {
    Json rebinding = composition.get("rebinding");
    if (!holds(rebinding.get("if"), Json.NULL)) throw new IllegalStateException("The former resource has a route.");
    var next = new Resource(composition);
    String kept = rebinding.get("keep").text();
    rooms.forEach((room, own) -> next.machinesOf(room).put(kept, own.get(kept)));
    next.follow(rebinding.get("send"), Json.NULL, null);
    next.forgetRooms();
    return next;
  }

  Step step(Json event) {
    Json entry = composition.get("entries").get(event.get("type"));
    String room = event.get("room").text();
    effects = new ArrayList<>();
    hasMoved = false;
    if (room != null && !rooms.containsKey(room)) {
      machinesOf(room).replaceAll((name, machine) ->
          entry.has(name) ? new Machine(machine.table(), entry.get(name).text(), machine.context()) : machine);
    }
    Json withheld = composition.get("withheld");
    List<Json> dropped = holds(withheld.get("if"), event) ? withheld.get("effects").items() : List.of();
    Json rule = firstOf(entry.get("rules"), event);
    if (rule == Json.NULL) throw new IllegalArgumentException("A resource has no event " + event);
    for (Json send : rule.get("send").items()) follow(send, trimmed(event, entry), room);
    effects.removeIf(effect -> dropped.contains(effect.get("type")));
    forgetRooms();
    return new Step(effects, effects.isEmpty() && !hasMoved);
  }

  private Map<String, Machine> begin(String list) {
    Map<String, Machine> begun = new LinkedHashMap<>();
    for (Json name : composition.get(list).items()) {
      begun.put(name.text(), new Machine(composition.get("machines").get(name)));
    }
    return begun;
  }

  private Map<String, Machine> machinesOf(String room) {
    return room == null ? machines : rooms.computeIfAbsent(room, unknown -> begin("ofRoom"));
  }

  /** A key of a condition names a machine and its state, or a parameter of the event and its value. */
  private boolean holds(Json condition, Json event) {
    return condition.fields().entrySet().stream().allMatch(each -> {
      Machine machine = machines.getOrDefault(each.getKey(), machinesOf(event.get("room").text()).get(each.getKey()));
      if (machine == null) return each.getValue().equals(event.get(each.getKey()));
      Json states = composition.get("machines").get(each.getKey()).get("states");
      return states.get(machine.state()).get("tags").items().contains(each.getValue());
    });
  }

  private Json firstOf(Json rules, Json event) {
    return rules.items().stream().filter(rule -> holds(rule.get("if"), event)).findFirst().orElse(Json.NULL);
  }

  private static Json trimmed(Json event, Json entry) {
    if (!entry.has("flags") && !entry.has("integers")) return event;
    Map<String, Json> kept = new LinkedHashMap<>(Map.of("type", event.get("type")));
    for (Json name : entry.get("keep").items()) kept.put(name.text(), event.get(name));
    for (Json flag : entry.get("flags").items()) if (event.get(flag).isTrue()) kept.put(flag.text(), event.get(flag));
    entry.get("integers").fields().forEach((name, range) -> {
      double least = range.items().get(0).number(), most = range.items().get(1).number();
      kept.put(name, Json.of(Math.max(least, Math.min(most, (long) event.get(name).number()))));
    });
    return Json.of(kept);
  }

  /** Sends the event of a rule, an order or a wire, or else the cause itself. */
  private void follow(Json send, Json cause, String room) {
    Json event = send.get("after").get(cause.get("type")).or(send.get("event")).or(cause);
    String to = send.get("to").text();
    if (!send.has("room")) send(to, event, null);
    else if (send.get("room").text().equals("same")) send(to, event, room);
    else for (String each : List.copyOf(rooms.keySet())) send(to, event, each);
  }

  private void send(String to, Json event, String room) {
    Machine before = machinesOf(room).get(to);
    if (before == null) {
      // The server has its own streams, so rules stand in for that machine.
      Json rule = firstOf(composition.get("streamRules").get(event.get("type")), event);
      for (Json effect : rule.get("effects").items()) followWire(to, effect, event);
      return;
    }
    Machine.Step step = before.step(event);
    if (step == null) return;
    machinesOf(room).put(to, step.next());
    hasMoved |= !composition.get("ignoredIfUnchanged").items().contains(Json.of(to))
        || !step.next().toJson().equals(before.toJson());
    // Depth first: all that follows from one effect precedes the next.
    for (Json effect : step.effects()) {
      Json expansions = composition.get("expansions"), type = effect.get("type");
      Json ofTimer = expansions.get("any").get(type.text() + " " + effect.get("params").get("timer").text());
      for (Json order : ofTimer.or(expansions.get(to).get(type)).or(expansions.get("any").get(type)).items()) {
        String about = order.has("room") ? room : null;
        if (!order.has("perform")) follow(order, event, room);
        else effects.add(Json.object("type", order.get("perform"), "room", about, "timer", order.get("timer"),
            "delayMs", order.get("delayMs")));
      }
      followWire(to, effect, event);
    }
  }

  private void followWire(String from, Json effect, Json cause) {
    Json wire = composition.get("wires").get(from).get(effect.get("type"));
    if (!wire.has("to")) wire = wire.get(effect.get("params").get("event"));
    if (wire != Json.NULL) follow(wire, cause, null);
  }

  private void forgetRooms() {
    Json retention = composition.get("retention");
    List<String> kept = new ArrayList<>(), answered = new ArrayList<>();
    rooms.forEach((room, own) -> {
      String fate = retention.get("states").get(own.get(retention.get("machine").text()).state()).text();
      if (fate.equals("owing")) kept.add(room);
      if (fate.equals("answered")) answered.add(room);
    });
    int most = (int) retention.get("mostAnswered").number();
    kept.addAll(answered.subList(Math.max(0, answered.size() - most), answered.size()));
    Map<String, Map<String, Machine>> all = rooms;
    rooms = new LinkedHashMap<>();
    for (String room : kept) rooms.put(room, all.get(room));
  }

  Json toJson() {
    List<Json> list = new ArrayList<>();
    rooms.forEach((room, own) -> list.add(toJson(own).with(Json.object("room", room))));
    return toJson(machines).with(Json.object("rooms", list));
  }

  private static Json toJson(Map<String, Machine> machines) {
    Map<String, Json> states = new LinkedHashMap<>();
    machines.forEach((name, machine) -> states.put(name, machine.toJson()));
    return Json.of(states);
  }
}

/** Who gets a message to a user. Presence chooses among the resources, and never decides whether the user gets it. */
class Recipients {
  private record Route(String name, Json view, double priority) {
    boolean is(String fact) {
      return view.get(fact).isTrue();
    }
  }

  static Json of(Json composition, Json message, Map<String, Resource> resources) {
    Json rules = composition.get("recipients");
    Json type = rules.get("types").get(message.get("type")).or(rules.get("types").get(rules.get("otherType")));
    List<Route> eligible = new ArrayList<>();
    for (var each : resources.entrySet()) {
      Machine presence = each.getValue().machines.get("presence");
      Json view = rules.get("views").get(each.getValue().machines.get("route").state()).get(presence.state());
      var route = new Route(each.getKey(), view, presence.context().get("priority").number());
      if (route.is("isDraining")) continue;
      if (route.name().equals(message.get("resource").text())) return deliverTo(List.of(route));
      if (!route.is("hasOptedOut")) eligible.add(route);
    }
    Json decision = type.get(message.get("resource").isTrue() ? "toMissing" : "toBare");
    decision = decision.get(eligible.isEmpty() ? "otherwise" : "ifEligible");
    if (!decision.get("reach").text().equals("deliver")) return decision;
    List<Route> chosen = new ArrayList<>(best(eligible, type));
    if (chosen.stream().allMatch(route -> route.is("isDetached"))) {
      chosen.addAll(best(eligible.stream().filter(route -> !route.is("isDetached")).toList(), type));
    }
    return deliverTo(chosen);
  }

  private static List<Route> best(List<Route> routes, Json type) {
    Comparator<Route> order = Comparator.<Route, Boolean>comparing(route -> route.is("isAvailable"))
        .thenComparing(route -> route.is("isAvailable") && type.get("byPriority").isTrue() ? route.priority() : 0);
    return routes.stream().filter(route -> order.compare(route, Collections.max(routes, order)) == 0).toList();
  }

  private static Json deliverTo(List<Route> routes) {
    return Json.object("reach", "deliver", "resources", routes.stream().map(route -> Json.of(route.name())).toList());
  }
}

/** Compares the classes above with what the TypeScript has recorded. */
record Vectors(Json composition) {
  interface Runner {
    /** The steps of a trace as they turn out here. */
    List<Json> run(Json header, Json trace);
  }

  boolean check(String name, String text, Runner runner) {
    List<Json> lines = text.lines().map(Json::parse).toList();
    Json header = lines.get(0);
    if (header.get("traces").number() != lines.size() - 1) return fail(name, "traces are missing");
    int steps = 0;
    for (Json trace : lines.subList(1, lines.size())) {
      List<Json> recorded = trace.get("steps").items(), here = runner.run(header, trace);
      for (int index = 0; index < recorded.size(); index++, steps++) {
        if (recorded.get(index).equals(here.get(index))) continue;
        return fail(name, "%s, step %d%n      recorded %s%n      here     %s"
            .formatted(trace.get("trace").text(), index + 1, recorded.get(index), here.get(index)));
      }
    }
    System.out.printf("pass  %s: %d traces, %d steps%n", name, lines.size() - 1, steps);
    return true;
  }

  private static boolean fail(String name, String fault) {
    System.out.printf("FAIL  %s: %s%n", name, fault);
    return false;
  }

  List<Json> ofResource(Json header, Json trace) {
    List<Json> steps = new ArrayList<>();
    var resource = new Resource(composition);
    Json before = header.get("initial");
    for (Json recorded : trace.get("steps").items()) {
      var step = new Resource.Step(List.of(), false);
      if (recorded.has("rebind")) resource = resource.rebind();
      else step = resource.step(recorded.get("event"));
      Json after = resource.toJson();
      Map<String, Json> changed = new LinkedHashMap<>(after.fields());
      changed.entrySet().removeAll(before.fields().entrySet());
      before = after;
      steps.add(Json.object("event", recorded.get("event"), "rebind", recorded.get("rebind"),
          "ignored", step.ignored() ? true : null, "effects", step.effects(),
          "changed", recorded.has("changed") ? changed : null));
      // What follows a difference may not even be possible, such as a new binding.
      if (!steps.get(steps.size() - 1).equals(recorded)) break;
    }
    return steps;
  }

  List<Json> ofRecipients(Json header, Json trace) {
    Map<String, Resource> resources = new LinkedHashMap<>();
    for (Json each : trace.get("resources").items()) {
      var resource = new Resource(composition);
      each.get("events").items().forEach(resource::step);
      resources.put(each.get("name").text(), resource);
    }
    return trace.get("steps").items().stream().map(step -> step.get("message"))
        .map(message -> Json.object("message", message, "recipients", Recipients.of(composition, message, resources)))
        .toList();
  }
}

/** A JSON value: null, Boolean, Double, String, or a List or Map of values. What is missing reads as NULL. */
@SuppressWarnings("unchecked")
record Json(Object value) {
  static final Json NULL = new Json(null);

  static Json of(Object value) {
    if (value instanceof Json json) return json;
    // Adding zero turns -0.0 into 0.0, which Double.equals would tell apart.
    return value == null ? NULL : new Json(value instanceof Number number ? number.doubleValue() + 0.0 : value);
  }

  /** From names and values by turns, without the values that are null. */
  static Json object(Object... parts) {
    Map<String, Json> fields = new LinkedHashMap<>();
    for (int at = 0; at < parts.length; at += 2) {
      if (of(parts[at + 1]) != NULL) fields.put(of(parts[at]).text(), of(parts[at + 1]));
    }
    return of(fields);
  }

  Map<String, Json> fields() { return value instanceof Map ? (Map<String, Json>) value : Map.of(); }
  List<Json> items() { return value instanceof List ? (List<Json>) value : List.of(); }
  String text() { return value instanceof String text ? text : null; }
  double number() { return value instanceof Double number ? number : 0; }
  Json get(String key) { return key == null ? NULL : fields().getOrDefault(key, NULL); }
  Json get(Json key) { return get(key.text()); }
  boolean has(String key) { return get(key) != NULL; }
  Json or(Json other) { return this == NULL ? other : this; }
  boolean isTrue() { return value != null && !List.of(false, 0.0, "").contains(value); }

  Json with(Json changes) {
    Map<String, Json> fields = new LinkedHashMap<>(fields());
    fields.putAll(changes.fields());
    return of(fields);
  }

  @Override
  public String toString() { return String.valueOf(value); }

  /** Reads what the export writes. It is no validator, so a server should use its own JSON library. */
  static Json parse(String text) { return new Reader(text).read(); }

  private static class Reader {
    private final String text;
    private int at;

    Reader(String text) { this.text = text; }

    Json read() {
      if (takes('"')) return of(string());
      if (takes('[')) {
        List<Json> items = new ArrayList<>();
        while (!takes(']')) items.add(read());
        return of(items);
      }
      if (takes('{')) {
        Map<String, Json> fields = new LinkedHashMap<>();
        while (!takes('}')) fields.put(read().text(), read());
        return of(fields);
      }
      int start = at;
      while (" \r\n,]}".indexOf(text.charAt(at)) < 0) at++;
      String word = text.substring(start, at);
      if (word.equals("true") || word.equals("false")) return of(word.equals("true"));
      return word.equals("null") ? NULL : of(Double.parseDouble(word));
    }

    private boolean takes(char sign) {
      while (" \t\r\n,:".indexOf(text.charAt(at)) >= 0) at++;
      if (text.charAt(at) != sign) return false;
      at++;
      return true;
    }

    private String string() {
      var result = new StringBuilder();
      for (char next = text.charAt(at++); next != '"'; next = text.charAt(at++)) {
        if (next != '\\') result.append(next);
        else if (text.charAt(at++) == 'u') result.append((char) Integer.parseInt(text, at, at += 4, 16));
        else result.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at - 1))));
      }
      return result.toString();
    }
  }
}

/** The article's cases. This is the part that a server writes: it names events, and carries out effects. */
class Article {
  static final String ROOM = "hall@rooms.mantua.test", GOODBYE = "you have left the room";

  private final Json composition;
  private final User juliet = new User("Juliet"), romeo = new User("Romeo");
  /** The room is on another server, so its answers take time. */
  private final Deque<Runnable> underWay = new ArrayDeque<>();
  private boolean isShown = true;

  Article(Json composition) {
    this.composition = composition;
  }

  static boolean play(Json composition) {
    return new Article(composition).message()
        & new Article(composition).room()
        & new Article(composition).invisible()
        & new Article(composition).close()
        & new Article(composition).silence();
  }

  boolean message() {
    show("%nA message without presence");
    juliet.logIn();
    romeo.logIn();
    romeo.write(juliet, "Art thou there?");
    juliet.write(romeo, "I am.");
    return verdict("both get their messages", juliet.hasRead("Art thou there?") && romeo.hasRead("I am."));
  }

  boolean room() {
    inRoom("Leaving a remote room");
    juliet.does("becomes unavailable", "presence.unavailable");
    deliver();
    return verdict("Juliet is told that she has left", juliet.hasRead(GOODBYE));
  }

  boolean invisible() {
    inRoom("Going invisible");
    juliet.does("becomes unavailable", "presence.unavailable");
    deliver();
    show("  Juliet hides by a privacy list");
    juliet.isHidden = true;
    juliet.does("becomes available", "presence.available");
    romeo.write(juliet, "Art thou gone?");
    return verdict("Juliet is told that she has left, and can be reached", juliet.hasRead(GOODBYE, "Art thou gone?"));
  }

  boolean close() {
    inRoom("Closing the stream");
    juliet.does("closes the stream", "stream.ended");
    deliver();
    return verdict("the room's goodbye precedes the end of the stream", juliet.hasRead(GOODBYE, "</stream:stream>"));
  }

  boolean silence() {
    inRoom("Closing the stream while the room is silent");
    juliet.does("closes the stream", "stream.ended");
    show("  The deadline passes");
    if (juliet.timer != Json.NULL) juliet.take(Json.object("type", "timer.expired", "timer", juliet.timer));
    return verdict("the server says the goodbye", juliet.hasRead(GOODBYE + " (status 333)", "</stream:stream>"));
  }

  private void inRoom(String title) {
    show("%n" + title + "%n  Juliet is in a room on Romeo's server");
    isShown = false;
    for (User user : List.of(romeo, juliet)) {
      user.logIn();
      user.take(Json.object("type", "presence.available"));
    }
    juliet.take(Json.object("type", "directed.available", "room", ROOM));
    deliver();
    isShown = true;
  }

  private void deliver() {
    show("  The room's answer arrives");
    while (!underWay.isEmpty()) underWay.remove().run();
  }

  private void show(String line) {
    if (isShown) System.out.printf(line + "%n");
  }

  private boolean verdict(String claim, boolean holds) {
    show((holds ? "pass  " : "FAIL  ") + claim);
    return holds;
  }

  private class User {
    final String name;
    final List<String> read = new ArrayList<>();
    Resource resource;
    Json timer = Json.NULL;
    boolean isHidden;

    User(String name) {
      this.name = name;
    }

    void logIn() {
      show("  " + name + " logs in, without presence");
      resource = new Resource(composition);
    }

    void does(String what, String type) {
      show("  " + name + " " + what);
      take(Json.object("type", type));
    }

    void write(User to, String text) {
      show("  " + name + " writes to " + to.name);
      Json decision = Recipients.of(composition, Json.object("type", "chat"), Map.of("only", to.resource));
      if (decision.has("resources")) to.reads(text);
      else show("      the server decides: " + decision.get("reach"));
    }

    void take(Json event) {
      User contact = this == juliet ? romeo : juliet;
      for (Json effect : resource.step(event).effects()) {
        switch (effect.get("type").text()) {
          case "echoAvailable" -> reads("you are available");
          case "echoUnavailable" -> reads("you are unavailable");
          case "broadcastAvailable" -> { if (!isHidden) contact.reads(name + " is available"); }
          case "broadcastUnavailable" -> { if (!isHidden) contact.reads(name + " is unavailable"); }
          case "routePresence" -> tellRoom(event.get("type").text().equals("directed.available"));
          case "sendUnavailable" -> tellRoom(false);
          case "deliverAnswer" -> reads(event.get("type").text().equals("room.left") ? GOODBYE : "you are in the room");
          case "speakForRoom" -> reads(GOODBYE + " (status 333)");
          case "startTimer" -> timer = effect.get("timer");
          case "cancelTimer" -> timer = Json.NULL;
          case "closeRoute" -> reads("</stream:stream>");
          default -> { /* These users have no stored messages, requests or queues. */ }
        }
      }
    }

    private void tellRoom(boolean isJoin) {
      show("      the room is told that " + name + (isJoin ? " joins" : " is gone"));
      underWay.add(() -> take(Json.object("type", isJoin ? "room.entered" : "room.left", "room", ROOM)));
    }

    private void reads(String text) {
      show("      " + name + " reads: " + text);
      read.add(text);
    }

    /** Whether the client has read these, in this order. */
    boolean hasRead(String... texts) {
      return read.stream().filter(List.of(texts)::contains).toList().equals(List.of(texts));
    }
  }
}
