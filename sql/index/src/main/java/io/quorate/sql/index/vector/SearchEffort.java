package io.quorate.sql.index.vector;

import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.inverted.opclass.VectorClasses;
import io.quorate.sql.row.VectorEntries;
import java.util.regex.Pattern;

/// Translates pgvector's settings into the numbers of partitions, postings and candidates of a search. They grow with its *depth*: the number
/// of nearest rows that it is to find before any filter.
///
/// @param breadth `hnsw.ef_search`
/// @param fractionMin the least fraction of the postings to rank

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
    private static final double POSTINGS_PER_BREADTH = 1.5;

    /// A smaller index is searched as if it had this many rows.
    private static final long ROWS_MIN = 10_000;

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

    /// Returns the least number of partitions that a search probes, however large they are.
    public double probes(double depth) {
        return PROBES_PER_BREADTH * breadth * Math.sqrt(depth / DEPTH_MIN);
    }

    /// Returns the least number of postings that a search ranks in an index of this many rows. On real
    /// embeddings, the recall stays about the same if they grow with the square root of the rows.
    public double postings(double depth, long rows) {
        double growth = Math.sqrt(depth / DEPTH_MIN * Math.max(ROWS_MIN, rows));
        return Math.max(fractionMin * rows, POSTINGS_PER_BREADTH * breadth * growth);
    }
}
