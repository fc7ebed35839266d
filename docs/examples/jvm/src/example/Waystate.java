package example;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the command {@code waystate}: that of the installed package, or the one in the system property of that name. */
final class Waystate {
  /** Returns the exit code. */
  static int run(ProcessBuilder.Redirect output, List<String> arguments) throws IOException, InterruptedException {
    String npx = System.getProperty("os.name").startsWith("Windows") ? "npx.cmd" : "npx";
    var command = new ArrayList<>(List.of(System.getProperty("waystate", npx + " --no-install waystate").split(" ")));
    command.addAll(arguments);
    return new ProcessBuilder(command).inheritIO().redirectOutput(output).start().waitFor();
  }

  /** Exports the machines. A real server has this script among its resources. */
  static String bundle() throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("waystate");
    Path script = folder.resolve("waystate-machines.js");
    try {
      var export = List.of("export", "--format", "bundle", "--out", folder.toString());
      if (run(ProcessBuilder.Redirect.DISCARD, export) == 0) return Files.readString(script);
      throw new IOException("waystate export has failed. Run this in a project that has the package waystate.");
    } finally {
      Files.deleteIfExists(script);
      Files.delete(folder);
    }
  }
}
