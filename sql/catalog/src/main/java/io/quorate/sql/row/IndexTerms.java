package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.catalog.builtin.InstalledClasses;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.inverted.OperatorClass;
import java.util.ArrayList;
import java.util.List;

/// The terms of one value in an inverted index: distinct, sorted, and within the limits.
public final class IndexTerms {
    public static final int TERM_BYTES_MAX = 2_712;
    public static final int TERMS_MAX = 250_000;

    /// With [IndexAttribute.LongTerms]. PostgreSQL limits the compressed size, and its default method compresses up to 87 times.
    private static final int LONG_TERM_BYTES_MAX = 256 << 10;

    /// What a term and its entry take on the heap, besides their bytes.
    private static final long OVERHEAD_BYTES = 160;

    private final IndexDescriptor index;
    private final int referenceBytes;
    private final int termBytesMax;
    private final List<ByteSlice> terms = new ArrayList<>();
    private long heapBytes;

    /// @param referenceBytes the length of the row's key, which each entry repeats
    IndexTerms(IndexDescriptor index, int referenceBytes) {
        this.index = index;
        this.referenceBytes = referenceBytes;
        termBytesMax =
                index.attribute(IndexAttribute.LongTerms.class) == null
                        ? TERM_BYTES_MAX
                        : LONG_TERM_BYTES_MAX;
    }

    /// One for each column; none unless the index is inverted.
    public static List<OperatorClass> classesOf(IndexDescriptor index) {
        return index.offers(Capability.TERM_SEARCH) ? InstalledClasses.of(index) : List.of();
    }

    void add(ByteSlice term) {
        Cancellation.step();
        if (term.length() > termBytesMax) {
            throw EntryLimits.exceeded(
                    index,
                    "index term size %d exceeds maximum %d for index \"%s\""
                            .formatted(term.length(), termBytesMax, index.name()));
        }
        terms.add(term);
        heapBytes += heapBytesOf(term);
        if (heapBytes >= StatementMemory.LARGE_BYTES) {
            StatementMemory.need(heapBytes);
        }
        // Repeated terms do not count, so they must not pile up either.
        if (terms.size() > TERMS_MAX + TERMS_MAX / 4) {
            distinct();
        }
    }

    List<ByteSlice> distinct() {
        terms.sort(null);
        int count = 0;
        for (int i = 0; i < terms.size(); i++) {
            ByteSlice term = terms.get(i);
            if (count == 0 || !term.equals(terms.get(count - 1))) {
                terms.set(count++, term);
            } else {
                heapBytes -= heapBytesOf(term);
            }
        }
        terms.subList(count, terms.size()).clear();
        if (count > TERMS_MAX) {
            throw EntryLimits.exceeded(
                            index,
                            "value has more than %d distinct terms for index \"%s\""
                                    .formatted(TERMS_MAX, index.name()))
                    .withHint(
                            "Index a part of the value, or leave such rows out with a partial index.");
        }
        return terms;
    }

    private long heapBytesOf(ByteSlice term) {
        return OVERHEAD_BYTES + 2L * term.length() + referenceBytes;
    }
}
