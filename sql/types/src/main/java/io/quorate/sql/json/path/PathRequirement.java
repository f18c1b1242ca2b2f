package io.quorate.sql.json.path;

import io.quorate.sql.json.Json;
import java.util.List;

/// A necessary condition on a document for a path to find something in it, or to be true: what an index can look up.
public sealed interface PathRequirement {
    /// The document has this scalar under these keys, with any arrays before, between and after them.
    record Scalar(List<String> keys, Json value) implements PathRequirement {}

    /// Without parts it holds for every document.
    record AllOf(List<PathRequirement> parts) implements PathRequirement {}

    record AnyOf(List<PathRequirement> parts) implements PathRequirement {}

    /// For `@?`.
    static PathRequirement toExist(JsonPath path) {
        return PathAnalysis.toYield(path.node(), null, null, 0);
    }

    /// For `@@`.
    static PathRequirement toMatch(JsonPath path) {
        return path.node() instanceof PathNode.Predicate predicate
                ? PathAnalysis.toHold(predicate, null, 0)
                : PathAnalysis.toYield(path.node(), Json.of(true), null, 0);
    }
}
