import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;

/// The client of `bench/run application`. Its arguments are the folder of the workload files, and
/// `load` or `measure`.
final class Application {
    private Application() {}

    public static void main(String[] arguments) throws IOException, SQLException {
        Workload workload = Workload.read(Path.of(arguments[0]), Settings.number("shrink"));
        try (Server quorate = new Server(Settings.words("nodePorts"));
                Server postgres = new Server(Settings.words("postgresPort"))) {
            if (arguments[1].equals("load")) {
                quorate.load(workload);
                postgres.load(workload);
            } else {
                new Measurement(workload, quorate, postgres).run();
            }
        }
    }
}
