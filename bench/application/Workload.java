import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The schemas, rows and statement templates of the workload files. A file has these sections:
///
/// - `-- setup`: statements that create the tables.
/// - `-- rows TABLE COUNT`: one placeholder for each column.
/// - `-- read KIND` and `-- write KIND`: statements that are timed together.
///
/// Statements end with a semicolon. [Generator] describes the placeholders.
record Workload(List<String> setup, Map<String, Table> tables, List<Kind> kinds) {
    record Table(String name, int rows, String template) {}

    record Kind(String name, boolean writes, List<String> templates) {}

    /// Reads the files, and divides each table's row count by `shrink`.
    static Workload read(Path folder, int shrink) throws IOException {
        var workload = new Workload(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
        for (String file : List.of("shop.sql", "helpdesk.sql")) {
            String[] sections =
                    Files.readString(folder.resolve(file))
                            .split("\n-- (?=setup\n|rows |read |write )");
            for (int i = 1; i < sections.length; i++) {
                workload.add(sections[i], shrink);
            }
        }
        return workload;
    }

    Kind kind(String name) {
        return kinds.stream()
                .filter(kind -> kind.name().equals(name))
                .findAny()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "KINDS takes "
                                        + kinds.stream().map(Kind::name).toList()
                                        + ", not "
                                        + name));
    }

    private void add(String section, int shrink) {
        String[] parts = section.split("\n", 2);
        String[] head = parts[0].split(" ");
        String body = parts[1].replaceAll("(?m)^--.*", "").replaceAll("\\s+", " ").strip();
        List<String> statements = List.of(body.split("; ?"));
        switch (head[0]) {
            case "setup" -> setup.addAll(statements);
            case "rows" ->
                    tables.put(
                            head[1],
                            new Table(
                                    head[1],
                                    Math.ceilDiv(Integer.parseInt(head[2]), shrink),
                                    body));
            default -> kinds.add(new Kind(head[1], head[0].equals("write"), statements));
        }
    }
}
