package io.quorate.tests.sqllogic.scripts;

import io.quorate.sql.script.SessionScript;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Each [SessionScript] gets its recorded answers on real nodes, under every [Topology].
///
/// The default tier runs each script under one topology, and the long tier under all.
///
/// - `-Dquorate.scripts=a,b` runs only `a.txt` and `b.txt`, under all topologies.
/// - `-Dquorate.topologies=gateway,disk` runs the scripts under each of these.
/// - `-Dregenerate=true` runs them on the leader, and rewrites the answers that are Quorate's own.
@Scaled
final class SessionScriptTest {
    private final boolean regenerates = Boolean.getBoolean("regenerate");

    @TestFactory
    Stream<DynamicContainer> scriptsAnswerAsRecorded(@TempDir Path data) throws IOException {
        List<SessionScript> scripts = SessionScript.chosen();
        return Stream.of(Topology.values()).map(topology -> testsOf(topology, scripts, data));
    }

    private DynamicContainer testsOf(Topology topology, List<SessionScript> scripts, Path data) {
        ScriptCluster cluster = new ScriptCluster(topology, data);
        List<DynamicTest> tests = new ArrayList<>();
        for (SessionScript script : scripts) {
            if (topologiesOf(script).contains(topology)) {
                tests.add(
                        DynamicTest.dynamicTest(
                                "%s (%s)".formatted(script.name(), topology),
                                () -> run(script, cluster)));
            }
        }
        if (!tests.isEmpty() && !SessionScript.areNamed()) {
            tests.add(
                    DynamicTest.dynamicTest(
                            "enough statements " + topology.path(), cluster::assertReach));
        }
        return DynamicContainer.dynamicContainer(
                topology.toString(), tests.stream().onClose(cluster::close));
    }

    private void run(SessionScript script, ScriptCluster cluster) throws IOException {
        if (regenerates) {
            cluster.regenerate(script);
        } else {
            cluster.check(script);
        }
    }

    private List<Topology> topologiesOf(SessionScript script) {
        String names = System.getProperty("quorate.topologies");
        if (regenerates) {
            return List.of(Topology.LEADER);
        }
        if (names != null) {
            return Stream.of(names.toUpperCase(Locale.ROOT).split(","))
                    .map(Topology::valueOf)
                    .toList();
        }
        return Tier.isLong() || SessionScript.areNamed()
                ? List.of(Topology.values())
                : List.of(Topology.of(script));
    }
}
