package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Ground;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.Optional;

/** The first line of the main screen: the cluster, how bad it is, and how old that is. */
final class TitleBar {
  private TitleBar() {}

  static void draw(Canvas canvas, Session session) {
    ConsoleState state = session.state();
    canvas.ground(0, Ground.TITLE_BAR);
    String status = session.status();
    Optional<ClusterSnapshot> snapshot = state.snapshot().filter(last -> !state.withoutCluster());
    int offline = state.decisions().size();
    // None of them is good news only where all are seen.
    boolean unsure =
        offline == 0 && snapshot.filter(ClusterSnapshot::mayHidePartitions).isPresent();
    String count =
        snapshot.isEmpty() ? "" : Words.number(offline) + (unsure ? " SEEN OFFLINE" : " OFFLINE");
    long blocked = snapshot.isEmpty() ? 0 : session.checks().notWritable();
    if (offline == 0 && blocked > 0) {
      count = Words.number(blocked) + " NOT WRITABLE";
    }
    int x = canvas.put(1, 0, "KAFKA RECOVERY", Role.TITLE) + 2;
    int room = canvas.width() - x - Text.width(count) - Text.width(status) - 6;
    String name = Text.cutMiddle(session.clusterName(), Math.max(6, Math.min(30, room)));
    x = canvas.put(x, 0, name, Role.STRONG) + 3;
    x =
        canvas.put(
            x,
            0,
            count,
            offline > 0 || blocked > 0 ? Role.OFFLINE : unsure ? Role.WAITING : Role.DONE);
    if (snapshot.isPresent()) {
      String all = " of " + Words.count(snapshot.get().totalPartitions(), "partition");
      if (x + Text.width(all) + 3 < canvas.width() - Text.width(status)) {
        canvas.put(x, 0, all, Role.DIM);
      }
    }
    String resumed =
        session
            .resume()
            .resumedFrom()
            .map(since -> "resumed from " + Words.time(since, session.now()))
            .orElse("");
    if (canvas.width() - x - Text.width(status) > Text.width(resumed) + 28) {
      canvas.putRight(canvas.width() - Text.width(status) - 4, 0, resumed, Role.NOTICE);
    }
    status = Text.cut(status, canvas.width() - x - 2);
    canvas.putRight(canvas.width() - 1, 0, status, session.whole() ? Role.DONE : Role.WAITING);
  }
}
