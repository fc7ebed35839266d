package example;

import java.util.ArrayList;
import java.util.List;
import org.apache.vysper.xmpp.addressing.EntityImpl;
import waystate.Machines;

/** Runs {@code waystate verify} against Vysper without and with the machines. Ends with 0 if only the first fails. */
public final class Compare {
  /** @param options further ones for {@code waystate verify}, such as {@code --runs 100} */
  public static void main(String[] options) throws Exception {
    var machines = new Machines(Waystate.bundle());
    int without = verify("Vysper without the machines", new Vysper(), options);
    int with = verify("Vysper with the machines", new VysperWithMachines(machines), options);
    System.exit(without == 1 && with == 0 ? 0 : 1); // Vysper's offline store has a thread that never ends.
  }

  private static int verify(String title, Vysper vysper, String[] options) throws Exception {
    for (String name : List.of("a", "b", "c")) vysper.accounts.addUser(new EntityImpl(name, "localhost", null), "x");
    var arguments = new ArrayList<>(List.of("verify", "127.0.0.1:" + vysper.listen(), "--accounts", "a:x,b:x,c:x",
        "--profile", "strict", "--room", "garden@rooms.localhost", "--runs", "8", "--seed", "84", "--wait", "300"));
    arguments.addAll(List.of(options));
    System.out.println("\n== " + title);
    return Waystate.run(ProcessBuilder.Redirect.INHERIT, arguments);
  }
}
