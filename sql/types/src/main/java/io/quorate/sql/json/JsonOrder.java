package io.quorate.sql.json;

import java.util.Iterator;
import java.util.Map;

/// The order of `jsonb`: object, array, boolean, number, string, null, from the largest down; of two
/// containers the one with more in it is larger. Only an empty array by itself is below everything.
public final class JsonOrder {
    private JsonOrder() {}

    /// Of whole values. A scalar by itself counts as less than an array.
    public static int compare(Json left, Json right) {
        boolean mixed = left.isScalar() != right.isScalar();
        if (mixed && (isEmptyArray(left) || isEmptyArray(right))) {
            return isEmptyArray(left) ? -1 : 1;
        }
        return mixed ? Boolean.compare(right.isScalar(), left.isScalar()) : inner(left, right);
    }

    private static boolean isEmptyArray(Json json) {
        return json instanceof Json.Array array && array.elements().isEmpty();
    }

    private static int inner(Json left, Json right) {
        if (left instanceof Json.Text a && right instanceof Json.Text b) {
            return Json.compareTexts(a.value(), b.value());
        }
        if (left instanceof Json.Number a && right instanceof Json.Number b) {
            return a.value().compareTo(b.value());
        }
        if (left instanceof Json.Bool a && right instanceof Json.Bool b) {
            return Boolean.compare(a.value(), b.value());
        }
        byte[] leftBytes = JsonBytes.undecoded(left);
        byte[] rightBytes = JsonBytes.undecoded(right);
        if (leftBytes != null && rightBytes != null) {
            return new JsonCursor(leftBytes).compareValues(new JsonCursor(rightBytes));
        }
        if (left instanceof Json.Array a && right instanceof Json.Array b) {
            int order = Integer.compare(a.elements().size(), b.elements().size());
            for (int i = 0; order == 0 && i < a.elements().size(); i++) {
                order = inner(a.elements().get(i), b.elements().get(i));
            }
            return order;
        }
        if (left instanceof Json.Object a && right instanceof Json.Object b) {
            return members(a.members(), b.members());
        }
        return Integer.compare(rank(left), rank(right));
    }

    /// Each key and then its value.
    private static int members(Map<String, Json> left, Map<String, Json> right) {
        int order = Integer.compare(left.size(), right.size());
        Iterator<Map.Entry<String, Json>> others = right.entrySet().iterator();
        for (Map.Entry<String, Json> member : left.entrySet()) {
            if (order != 0) {
                return order;
            }
            Map.Entry<String, Json> other = others.next();
            order = Json.compareTexts(member.getKey(), other.getKey());
            order = order != 0 ? order : inner(member.getValue(), other.getValue());
        }
        return order;
    }

    /// The place of the value's kind in the order.
    public static int rank(Json json) {
        return switch (json) {
            case Json.Null none -> 0;
            case Json.Text text -> 1;
            case Json.Number number -> 2;
            case Json.Bool bool -> 3;
            case Json.Array array -> 4;
            case Json.Object object -> 5;
        };
    }

    /// Equal values have equal hashes: 1.0 and 1.00.
    public static int hash(Json json) {
        return switch (json) {
            case Json.Null none -> 0;
            case Json.Bool bool -> Boolean.hashCode(bool.value());
            case Json.Number number -> number.value().stripTrailingZeros().hashCode();
            case Json.Text text -> text.value().hashCode();
            case Json.Array array -> {
                int hash = 1;
                for (Json element : array.elements()) {
                    hash = 31 * hash + hash(element);
                }
                yield hash;
            }
            case Json.Object object -> {
                int hash = 2;
                for (Map.Entry<String, Json> member : object.members().entrySet()) {
                    hash = 31 * hash + member.getKey().hashCode();
                    hash = 31 * hash + hash(member.getValue());
                }
                yield hash;
            }
        };
    }
}
