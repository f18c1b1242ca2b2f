import java.io.IOException;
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
        Workload workload = empty();
        for (String file : List.of("shop.sql", "helpdesk.sql")) {
            for (Section section :
                    Section.read(folder.resolve(file), "setup\n|rows |read |write ")) {
                workload.add(section, shrink);
            }
        }
        return workload;
    }

    static Workload empty() {
        return new Workload(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
    }

    void add(Section section, int shrink) {
        List<String> heading = section.heading();
        switch (section.type()) {
            case "setup" -> setup.addAll(section.statements());
            case "rows" -> {
                int rows = Math.ceilDiv(Integer.parseInt(heading.get(2)), shrink);
                tables.put(heading.get(1), new Table(heading.get(1), rows, section.body()));
            }
            default -> {
                boolean writes = section.type().equals("write");
                kinds.add(new Kind(heading.get(1), writes, section.statements()));
            }
        }
    }
}
