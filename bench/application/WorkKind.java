import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A workload of the comparison of two builds, read from its file. Besides `setup` and `rows` of [Workload], a file has these sections:
///
/// - `-- prepare`: statements before each run, which are not timed. It is optional.
/// - `-- run REPEATS CLIENTS`: a run executes these statements so many times, shared among the clients. Further words
///   may follow: `prepared` sends parameters instead of literals, and
///   `pipeline` sends the statements of a repeat together.
/// - `-- check`: statements that return the final contents.
///
/// A number after a tilde, such as `~5000`, is a size, which the comparison of builds divides.
record WorkKind(
        String name, Workload workload, List<String> prepare, Section run, List<String> check) {
    /// The statements of one run.
    record Run(List<Sql> prepare, List<List<Sql>> repeats) {}

    /// Reads the kinds in a folder, in the order of their names.
    static List<WorkKind> read(Path folder, int shrink) throws IOException {
        List<WorkKind> kinds = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".sql")).sorted().toList()) {
                kinds.add(parse(file.getFileName().toString().replace(".sql", ""), file, shrink));
            }
        }
        return kinds;
    }

    String schema() {
        return "work_" + name;
    }

    int repeats() {
        return Integer.parseInt(run.heading().get(1));
    }

    int clients() {
        return Integer.parseInt(run.heading().get(2));
    }

    Client.Mode mode() {
        return run.heading().contains("prepared") ? Client.Mode.JDBC : Client.Mode.LITERALS;
    }

    Run generate(long seed, int repeats) {
        var generator = new Generator(workload, seed);
        List<String> templates = run.statements();
        boolean isPipeline = run.heading().contains("pipeline");
        return new Run(
                generator.fillAll(prepare),
                Stream.generate(() -> generator.fillAll(templates))
                        .map(statements ->
                                isPipeline ? List.of(Sql.pipeline(statements)) : statements)
                        .limit(repeats)
                        .toList());
    }

    private static WorkKind parse(String name, Path file, int shrink) throws IOException {
        Workload workload = Workload.empty();
        workload.setup().add("DROP SCHEMA IF EXISTS work_" + name + " CASCADE");
        workload.setup().add("CREATE SCHEMA work_" + name);
        workload.setup().add("SET search_path = work_" + name);
        List<String> prepare = List.of();
        List<String> check = List.of();
        Section run = null;
        for (Section written : Section.read(file, "setup\n|rows |prepare\n|run \\d+ \\d|check\n")) {
            Section section = written.withSizes(shrink);
            switch (section.type()) {
                case "prepare" -> prepare = section.statements();
                case "run" -> run = section;
                case "check" -> check = section.statements();
                default -> workload.add(section, 1);
            }
        }
        if (run == null || check.isEmpty()) {
            throw new IllegalArgumentException(file + " needs the sections run and check");
        }
        return new WorkKind(name, workload, prepare, run, check);
    }
}
