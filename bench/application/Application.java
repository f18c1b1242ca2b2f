import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/// The client of application.sh. Its arguments are a step and the folder of the workload files.
final class Application {
    private Application() {}

    public static void main(String[] arguments) throws IOException, SQLException {
        try {
            Workload workload =
                    Workload.read(Path.of(arguments[1]), Settings.number("SHRINK", 1, 1));
            run(arguments[0], workload, Settings.read(workload));
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println("application.sh: " + e.getMessage());
            System.exit(1);
        }
    }

    private static void run(String step, Workload workload, Settings settings)
            throws IOException, SQLException {
        if (step.equals("print")) {
            print(workload, settings);
            return;
        }
        String database = Settings.text("DATABASE", "quorate");
        String locale = Settings.text("LOCALE", "");
        if (!locale.isEmpty()) {
            new LocaleComparison(workload, settings, locale).run(step, database);
            return;
        }
        List<String> ports = Settings.words("PG_PORTS");
        try (Server quorate = new Server(Settings.words("NODE_PORTS"), database);
                Server other = ports.isEmpty() ? null : new Server(ports.subList(0, 1), database)) {
            Optional<Server> postgres = Optional.ofNullable(other);
            switch (step) {
                case "load" -> {
                    quorate.load(workload);
                    if (postgres.isPresent()) {
                        postgres.get().load(workload);
                    }
                }
                case "statements" -> new Measurement(workload, settings, quorate, postgres).run();
                default -> throw new IllegalArgumentException("unknown step " + step);
            }
        }
    }

    private static void print(Workload workload, Settings settings) {
        var generator = new Generator(workload, settings.seed());
        for (int pass = 0; pass < Math.max(1, settings.passes()); pass++) {
            for (Workload.Kind kind : settings.kinds()) {
                System.out.println("-- " + kind.name());
                generator
                        .statements(kind)
                        .forEach(sql -> System.out.println(sql.withLiterals() + ";"));
            }
        }
    }
}
