package io.quorate.server.console;

import java.util.List;
import java.util.stream.Stream;

/// The routes from which the console's pages read their data.
final class PageRoutes {
    static final List<String> ALL =
            Stream.of(
                            "session",
                            "overview",
                            "regions",
                            "sizes",
                            "events",
                            "statements",
                            "transactions",
                            "jobs",
                            "history",
                            "hot-spots",
                            "slow-statements",
                            "spans",
                            "traces")
                    .map(name -> "GET /api/" + name)
                    .toList();

    private PageRoutes() {}
}
