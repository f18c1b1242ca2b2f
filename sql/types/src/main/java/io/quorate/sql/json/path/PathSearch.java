package io.quorate.sql.json.path;

import io.quorate.sql.json.Json;
import io.quorate.sql.pattern.ParsedDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One evaluation of a path for a function of SQL/JSON, whose variables and items may be dates and times.
public final class PathSearch {
    private final PathRun run;
    private final PathNode node;

    PathSearch(PathRun run, PathNode node) {
        this.run = run;
        this.node = node;
    }

    /// Declares the value of a variable, a string in ISO format, to be a date or time.
    public void declareDateTime(Json.Text value) {
        run.dateTimes().declare(value);
    }

    public List<Json> items() {
        return run.query(node, false);
    }

    public boolean exists() {
        return Boolean.TRUE.equals(run.exists(node, false));
    }

    /// The type of an item that is a date or time; null for any other.
    public ParsedDateTime.@Nullable Kind dateTimeKind(Json item) {
        ParsedDateTime value = run.dateTimes().valueOf(item);
        return value == null ? null : value.kind();
    }
}
