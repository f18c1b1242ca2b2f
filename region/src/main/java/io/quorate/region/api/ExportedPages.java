package io.quorate.region.api;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The first part of the answer to some queries, which fills at most one file of a backup.
///
/// @param pages in key order; none is empty
/// @param rest the queries for what follows
public record ExportedPages(List<CompressedPage> pages, List<VersionQuery> rest) {
    /// The size limit of a file as a multiple of the page size, which makes it 4 MiB.
    public static final int FILE_PAGES = 16;

    private static final int FILE_BYTES_MAX = 4 << 20;

    /// Ends a file whose pages are small or empty.
    private static final int READS_MAX = 256;

    /// Reads the first part of one query's answer.
    public interface Reader {
        /// @param roomBytes what is left of the file. The last page may exceed it
        ExportedPages read(VersionQuery query, int roomBytes);
    }

    /// Compresses the result of a query.
    public static ExportedPages of(VersionQuery.Result result) {
        VersionQuery rest = result.rest();
        return new ExportedPages(
                result.page().isEmpty() ? List.of() : List.of(CompressedPage.of(result.page())),
                rest == null ? List.of() : List.of(rest));
    }

    /// Reads queries in their order until a file is full. It reads at least once.
    ///
    /// @param queries at least one, all with the same page size
    /// @param goesOn is asked after each read, and ends the file early with false
    public static ExportedPages fillFile(
            List<VersionQuery> queries, Reader reader, BooleanSupplier goesOn) {
        return fill(queries, (long) FILE_PAGES * queries.getFirst().bytesMax(), reader, goesOn);
    }

    /// As [#fillFile], for a file with this much room.
    public static ExportedPages fill(
            List<VersionQuery> queries, long roomBytes, Reader reader, BooleanSupplier goesOn) {
        List<CompressedPage> pages = new ArrayList<>();
        Deque<VersionQuery> rest = new ArrayDeque<>(queries);
        long leftBytes = Math.clamp(roomBytes, 1, FILE_BYTES_MAX);
        int reads = 0;
        do {
            ExportedPages part = reader.read(rest.removeFirst(), (int) leftBytes);
            pages.addAll(part.pages());
            part.rest().reversed().forEach(rest::addFirst);
            leftBytes -= part.pages().stream().mapToLong(CompressedPage::weightBytes).sum();
        } while (!rest.isEmpty() && leftBytes > 0 && ++reads < READS_MAX && goesOn.getAsBoolean());
        return new ExportedPages(List.copyOf(pages), List.copyOf(rest));
    }
}
