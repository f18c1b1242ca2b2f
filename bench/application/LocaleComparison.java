import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Runs each statement in two databases of one cluster, in random order: one with the locale C, and one with another.
record LocaleComparison(Workload workload, Settings settings, String locale) {
    void run(String step, String database) throws SQLException, IOException {
        List<String> ports = Settings.words("NODE_PORTS");
        String other = database + "_locale";
        try (Server plain = new Server(ports, database)) {
            if (step.equals("load")) {
                plain.execute("DROP DATABASE IF EXISTS \"%s\"".formatted(other));
                plain.execute(
                        "CREATE DATABASE \"%s\" TEMPLATE template0 LOCALE '%s' LOCALE_PROVIDER %s"
                                .formatted(
                                        other,
                                        locale.replace("'", "''"),
                                        locale.contains("_") ? "libc" : "icu"));
            }
            try (Server collated = new Server(ports, other)) {
                if (step.equals("load")) {
                    plain.load(workload);
                    collated.load(workload);
                } else {
                    measure(List.of(plain, collated));
                }
            }
        }
    }

    private void measure(List<Server> servers) throws SQLException {
        var random = new SplittableRandom(settings.seed());
        if (settings.passes() == 0) {
            alternate(servers, settings.warmSeconds(), random);
        }
        servers.getLast().resetPlanning();
        alternate(servers, settings.measureSeconds(), random)
                .print("Locales C and " + locale, servers.getLast().planning());
    }

    private Report alternate(List<Server> servers, int seconds, SplittableRandom random)
            throws SQLException {
        for (Server server : servers) {
            server.followLeader(workload.tables().keySet());
        }
        List<List<Measurement.Sample>> samples = List.of(new ArrayList<>(), new ArrayList<>());
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (int pass = 0;
                settings.passes() == 0 ? System.nanoTime() < end : pass < settings.passes();
                pass++) {
            for (Client.Mode mode : settings.modes()) {
                for (Workload.Kind kind : settings.kinds()) {
                    long seed = random.nextLong();
                    List<Sql> statements = new Generator(workload, seed).statements(kind);
                    for (int side : random.nextBoolean() ? List.of(0, 1) : List.of(1, 0)) {
                        samples.get(side)
                                .add(
                                        new Measurement.Sample(
                                                kind,
                                                mode,
                                                seed,
                                                servers.get(side).client(mode).run(statements)));
                    }
                    if (samples.getFirst().getLast().outcome().rows()
                            != samples.getLast().getLast().outcome().rows()) {
                        throw new IllegalStateException(
                                kind.name() + ": the databases return different numbers of rows");
                    }
                }
            }
        }
        return new Report(settings, locale, samples.getLast(), "C", samples.getFirst());
    }
}
