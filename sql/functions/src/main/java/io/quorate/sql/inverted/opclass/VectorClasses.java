package io.quorate.sql.inverted.opclass;

import io.quorate.common.check.Check;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.embedding.Distance;
import java.util.ArrayList;
import java.util.List;

/// The operator classes of vector indexes, with the names and limits that pgvector gives them.
public final class VectorClasses {
    public static final String HNSW = "hnsw";
    public static final String IVFFLAT = "ivfflat";

    private static final int FIRST_OID = 14_610;

    /// What the classes of one name have in common.
    ///
    /// @param function the oid of the function behind the operator that the index serves
    public record Ordering(String name, SqlType type, Distance distance, int function) {
        public int dimensionsMax() {
            if (!ExtensionTypes.isVector(type)) {
                return 64_000;
            }
            return type.sameTypeAs(ExtensionTypes.HALFVEC) ? 4_000 : 2_000;
        }
    }

    /// Oids follow the positions in this list.
    private static final List<Ordering> ORDERINGS =
            List.of(
                    new Ordering("vector_l2_ops", ExtensionTypes.VECTOR, Distance.L2, 14_420),
                    new Ordering(
                            "vector_ip_ops",
                            ExtensionTypes.VECTOR,
                            Distance.NEGATIVE_INNER_PRODUCT,
                            14_421),
                    new Ordering(
                            "vector_cosine_ops", ExtensionTypes.VECTOR, Distance.COSINE, 14_422),
                    new Ordering("vector_l1_ops", ExtensionTypes.VECTOR, Distance.L1, 14_423),
                    new Ordering("halfvec_l2_ops", ExtensionTypes.HALFVEC, Distance.L2, 14_470),
                    new Ordering(
                            "halfvec_ip_ops",
                            ExtensionTypes.HALFVEC,
                            Distance.NEGATIVE_INNER_PRODUCT,
                            14_471),
                    new Ordering(
                            "halfvec_cosine_ops", ExtensionTypes.HALFVEC, Distance.COSINE, 14_472),
                    new Ordering("halfvec_l1_ops", ExtensionTypes.HALFVEC, Distance.L1, 14_473),
                    new Ordering("bit_hamming_ops", SqlType.BIT, Distance.HAMMING, 14_520),
                    new Ordering("bit_jaccard_ops", SqlType.BIT, Distance.JACCARD, 14_521));

    private VectorClasses() {}

    public static boolean isMethod(String method) {
        return method.equals(HNSW) || method.equals(IVFFLAT);
    }

    public static Ordering orderingOf(String className) {
        for (Ordering each : ORDERINGS) {
            if (each.name().equals(className)) {
                return each;
            }
        }
        throw Check.unreachable("a stored operator class exists");
    }

    static List<OperatorClass> classes() {
        List<OperatorClass> classes = new ArrayList<>();
        for (int i = 0; i < ORDERINGS.size(); i++) {
            Ordering each = ORDERINGS.get(i);
            classes.add(classOf(FIRST_OID + 2 * i, HNSW, each));
            if (each.distance() != Distance.L1 && each.distance() != Distance.JACCARD) {
                classes.add(classOf(FIRST_OID + 2 * i + 1, IVFFLAT, each));
            }
        }
        return classes;
    }

    private static OperatorClass classOf(int oid, String method, Ordering ordering) {
        boolean isDefault = method.equals(IVFFLAT) && ordering.name().equals("vector_l2_ops");
        return new OperatorClass(
                oid, method, ordering.name(), ordering.type(), isDefault, "vector", null);
    }
}
