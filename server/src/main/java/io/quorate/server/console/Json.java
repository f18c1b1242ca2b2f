package io.quorate.server.console;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.server.net.http.Request;
import io.quorate.server.net.http.Response;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// The bodies of the console's API. Errors are plain text.
public final class Json {
    private static final String TYPE = "application/json";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Json() {}

    /// @param value made of records, maps, lists and scalars
    public static Response ok(Object value) {
        try {
            return Response.of(200, TYPE, MAPPER.writeValueAsBytes(value));
        } catch (JsonProcessingException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /// A scalar field of the request's body as text. Null if there is none, or if the body is not declared as JSON,
    /// which a form of another site cannot do.
    public static @Nullable String field(Request request, String name) {
        if (!request.header("content-type").startsWith(TYPE)) {
            return null;
        }
        try {
            JsonNode field = MAPPER.readTree(request.body()).path(name);
            return field.isValueNode() && !field.isNull() ? field.asText() : null;
        } catch (JsonProcessingException malformed) {
            return null;
        }
    }
}
