package io.quorate.testing.runner;

import java.util.ArrayList;
import java.util.List;

/// Collects the events of a running suite. It follows the current test and its seeds, so that a crash or a hang names them too.
final class SuiteProgress {
    private final Suite suite;
    private final List<Event> events = new ArrayList<>();
    private String test;
    private long seedsDrawn;
    private String seedProperty = "";
    private boolean isFinished;

    SuiteProgress(Suite suite) {
        this.suite = suite;
        test = suite.name();
    }

    void add(Event event) {
        switch (event.kind()) {
            case STARTED -> test = event.field(0);
            case ENDED -> {
                test = suite.name();
                seedsDrawn = 0;
                seedProperty = "";
            }
            case DRAWN -> {
                seedsDrawn = Math.max(seedsDrawn, Long.parseLong(event.field(0)));
                seedProperty = "-Dquorate.seeds=" + seedsDrawn;
            }
            case BLAMED -> seedProperty = "-Dquorate.seed=" + event.field(0);
            case FAILED -> addFailure(event.field(0), event.field(1));
            case EXITED -> abort("its JVM exited with status " + event.field(0));
            case DONE -> {
                if (events.isEmpty()) {
                    addFailure(test, "no test of this tier has that name");
                }
                events.add(event);
                isFinished = true;
            }
            case FOUND, TIMED, THROWN, TRACE, PASSED, SKIPPED -> events.add(event);
        }
    }

    /// Ends the suite with a failure of the current test.
    void abort(String message) {
        addFailure(test, message);
        isFinished = true;
    }

    boolean isFinished() {
        return isFinished;
    }

    List<Event> events() {
        return events;
    }

    private void addFailure(String failedTest, String message) {
        events.add(Event.of(Event.Kind.FAILED, failedTest, message, seedProperty));
    }
}
