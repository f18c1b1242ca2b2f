package io.quorate.tools.slt;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One run of `quorate slt`. The components are that command's options.
///
/// @param url a JDBC URL
public record SltRun(
        String url,
        List<Path> paths,
        int step,
        int connections,
        int failuresShown,
        @Nullable Path journalFile,
        @Nullable Long splitSeed) {
    /// Runs the files and prints a summary. Returns whether records ran, and all of them passed.
    public boolean run(PrintWriter out) throws IOException, SQLException, InterruptedException {
        SltSummary summary = new SltSummary();
        SltJournal journal = new SltJournal(journalFile);
        Map<String, SltResult> done = new HashMap<>();
        journal.done().forEach(result -> done.put(result.report().file(), result));
        try (SltSource source = new SltSource(paths)) {
            List<SltSource.Script> open = new ArrayList<>();
            int reused = 0;
            for (SltSource.Script script : source.scripts(step)) {
                SltResult result = done.get(script.name());
                if (result == null) {
                    open.add(script);
                } else {
                    summary.add(script.folder(), result);
                    reused++;
                }
            }
            if (reused > 0) {
                out.printf(
                        "The results of %,d files are from %s. Delete it to run them again.%n",
                        reused, journalFile);
            }
            new SltCampaign(url, failuresShown, splitSeed, journal, summary, open, out)
                    .run(connections);
        }
        summary.print(out);
        return summary.allPassed();
    }
}
