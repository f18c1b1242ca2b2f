package io.quorate.sql.plan;

import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.inverted.opclass.VectorClasses;
import io.quorate.sql.row.VectorEntries;
import java.util.regex.Pattern;

/// Translates pgvector's settings into the numbers of partitions and candidates of a search. Both grow with its *depth*: the number
/// of nearest rows that it is to find before any filter.
///
/// @param breadth `hnsw.ef_search`
/// @param fractionMin the least fraction of the partitions to probe

public record SearchEffort(int breadth, double fractionMin) {
    public static final SearchEffort DEFAULT = new SearchEffort(40, 0);

    /// A search that needs more candidates scans the table.
    public static final int CANDIDATES_MAX = 20_000;

    public static final int DEPTH_MIN = 10;

    private static final String EF_SEARCH = "hnsw.ef_search";
    private static final String PROBES = "ivfflat.probes";
    private static final Pattern COUNT = Pattern.compile("\\d{1,5}");
    private static final int DEFAULT_LISTS = 100;
    private static final double PROBES_PER_BREADTH = 1.5;

    /// With more partitions than this, the probes grow with their square root.
    private static final double USUAL_PARTITIONS = 1_000;

    public static SearchEffort of(IndexDescriptor index, CallContext session) {
        IndexAttribute.Vector vector = VectorEntries.attributeOf(index);
        if (vector.method().equals(VectorClasses.HNSW)) {
            return new SearchEffort(setting(EF_SEARCH, DEFAULT.breadth, session), 0);
        }
        return new SearchEffort(
                DEFAULT.breadth,
                setting(PROBES, 1, session) / (double) vector.option("lists", DEFAULT_LISTS));
    }

    public static boolean dependsOn(String setting) {
        return setting.equals(EF_SEARCH) || setting.equals(PROBES);
    }

    /// A setting loses its default and its check if the extension is dropped while a query runs.
    private static int setting(String name, int otherwise, CallContext session) {
        String value = session.setting(name);
        return value != null && COUNT.matcher(value).matches()
                ? Integer.parseInt(value)
                : otherwise;
    }

    /// Whether all lists are to be probed, which in pgvector gives the exact result.
    public boolean isExact() {
        return fractionMin >= 1;
    }

    public double candidates(double depth) {
        return 2 * depth + breadth / 4.0;
    }

    public double probes(double depth, int partitions) {
        double growth = depth / DEPTH_MIN * Math.max(1, partitions / USUAL_PARTITIONS);
        return Math.max(fractionMin * partitions, PROBES_PER_BREADTH * breadth * Math.sqrt(growth));
    }
}
