package io.quorate.raftstore.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// `ScenarioRunner FILE...` replays scenario files of etcd-io/raft. It prints this core's transcripts, lists on standard
/// error what a [StateComparison] finds, and exits with 1 if anything differs.
final class ScenarioRunner {
    private ScenarioRunner() {}

    public static void main(String[] files) throws IOException {
        int compared = 0;
        int differing = 0;
        for (String file : files) {
            Script script = new Script(Files.readString(Path.of(file)));
            StateComparison comparison = new StateComparison(commandsFor(script));
            System.out.print(script.rewrite(script.run(comparison)));
            comparison.differences().forEach(each -> System.err.println(file + " " + each));
            compared += comparison.compared();
            differing += comparison.differences().size();
        }
        System.err.printf(
                "%d files, %d states and refusals compared, %d differ%n",
                files.length, compared, differing);
        System.exit(differing == 0 ? 0 : 1);
    }

    static Script.Handler commandsFor(Script script) {
        return switch (script.firstCommand()) {
            case "committed", "vote" -> new QuorumScript();
            case "simple", "enter-joint", "leave-joint" -> new ConfChangeScript();
            default -> new GroupScript();
        };
    }
}
