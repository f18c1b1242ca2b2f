package io.quorate.sql.inverted.opclass;

import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Every operator class of inverted indexes, whether or not its extension is installed.
public final class OperatorClasses {
    private static final List<OperatorClass> ALL = register();

    private static final Map<List<String>, OperatorClass> BY_NAME =
            ALL.stream()
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    each -> List.of(each.method(), each.name()), each -> each));

    private OperatorClasses() {}

    private static List<OperatorClass> register() {
        List<OperatorClass> all = new ArrayList<>();
        // Arrays, jsonb and btree_gin.
        all.add(ArrayTerms.CLASS);
        all.addAll(JsonTerms.CLASSES);
        all.addAll(ScalarTerms.classes());

        // Text search.
        all.addAll(TsVectorOps.classes());

        // pg_trgm and hstore.
        TrigramOps trigrams = new TrigramOps();
        all.add(
                new OperatorClass(
                        13_950,
                        OperatorClass.GIN,
                        "gin_trgm_ops",
                        SqlType.TEXT,
                        false,
                        "pg_trgm",
                        trigrams));
        all.add(
                new OperatorClass(
                        13_951,
                        OperatorClass.GIST,
                        "gist_trgm_ops",
                        SqlType.TEXT,
                        false,
                        "pg_trgm",
                        trigrams));
        HstoreOps pairs = new HstoreOps();
        all.add(
                new OperatorClass(
                        13_952,
                        OperatorClass.GIN,
                        "gin_hstore_ops",
                        ExtensionTypes.HSTORE,
                        true,
                        "hstore",
                        pairs));
        all.add(
                new OperatorClass(
                        13_953,
                        OperatorClass.GIST,
                        "gist_hstore_ops",
                        ExtensionTypes.HSTORE,
                        true,
                        "hstore",
                        pairs));

        // Ranges, btree_gist, networks and ltree.
        GistClass.ALL.forEach(each -> all.add(each.inverted()));
        all.addAll(VectorClasses.classes());
        all.add(InetOps.CLASS);
        all.addAll(LtreeOps.CLASSES);
        all.addAll(IntArrayOps.CLASSES);
        return List.copyOf(all);
    }

    public static List<OperatorClass> all() {
        return ALL;
    }

    public static @Nullable OperatorClass named(String method, String name) {
        return BY_NAME.get(List.of(method, name));
    }
}
