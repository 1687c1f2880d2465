package dev.kafkarecovery.screen;

/** Lets tests of other packages press keys in a console that its command has set up. */
public final class HeadlessConsole {
  private final ConsoleRig rig;

  public HeadlessConsole(ConsoleProgram.Setup setup) {
    rig = new ConsoleRig(setup).window(400, 100);
    rig.look();
  }

  /** Gives what is on the screen afterwards. */
  public String press(String... keys) {
    return rig.press(keys).text();
  }

  /** Reads the cluster again. */
  public void look() {
    rig.look();
  }

  public int status() {
    return rig.session.changes().failed() ? 1 : 0;
  }

  /** Stops reading log recovery progress. */
  public void stopWatching() {
    rig.session.progress().close();
  }
}
