package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionQuery;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.IndexWriter;
import io.quorate.server.backup.format.Manifest;
import io.quorate.sql.api.BackupService;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Reads the spans of a backup with [ExportTask]s, and adds their files to its index in key order. It works on a window of
/// [lanes][ExportState.Lane] that moves through the keys, so its memory does not grow with the number of files.
final class Exporter {
    /// How far the window may run ahead of its slowest lane, as a multiple of the runner's capacity.
    private static final int WINDOW_FACTOR = 4;

    private static final int LANE_QUERIES_MAX = 128;

    /// An index block lists one block for so many bytes of the page size, which makes 512.
    private static final int PAGE_BYTES_PER_ENTRY = 512;

    private final TaskRunner runner;
    private final BackupFiles files;
    private final int pageBytes;
    private final Manifest manifest;
    private final NavigableSet<ByteSlice> boundaries;
    private final IndexWriter index;
    private final Progress progress;
    private final Deque<BackupService.Span> spans;
    private final NavigableMap<Integer, ExportState.Lane> window = new TreeMap<>();
    private int lanesBegun;

    /// @param boundaries of the regions. They may split and merge later: a query continues across their ends
    Exporter(
            TaskRunner runner,
            BackupFiles files,
            JobContext context,
            ExportState state,
            List<ByteSlice> boundaries) {
        this.runner = runner;
        this.files = files;
        pageBytes = context.pageBytes();
        this.boundaries = new TreeSet<>(boundaries);
        manifest = state.manifest();
        index =
                new IndexWriter(
                        files,
                        Math.max(2, pageBytes / PAGE_BYTES_PER_ENTRY),
                        manifest.blocks(),
                        context.random());
        spans = new ArrayDeque<>(state.spans());
        lanesBegun = state.lanesBegun();
        long lanes = lanesBegun;
        for (Deque<BackupService.Span> rest = new ArrayDeque<>(spans); !rest.isEmpty(); lanes++) {
            takeLane(rest);
        }
        progress = runner.begin("copying", lanes);
        progress.printAs("read", lanes);
        progress.add((long) lanesBegun - state.lanes().size(), manifest.totals().versions());
        for (ExportState.Lane lane : state.lanes()) {
            progress.add(0, Block.Totals.of(lane.blocks()).versions());
            proceed(lane);
        }
    }

    /// Works for a moment. Returns false once all is written.
    boolean advance() throws IOException {
        while (!spans.isEmpty()
                && runner.hasRoom()
                && window.size() < WINDOW_FACTOR * runner.capacity()) {
            proceed(new ExportState.Lane(++lanesBegun, List.of(), takeLane(spans)));
        }
        runner.advance();
        while (!window.isEmpty() && window.firstEntry().getValue().queries().isEmpty()) {
            for (Block block : window.pollFirstEntry().getValue().blocks()) {
                index.add(block);
            }
        }
        return !spans.isEmpty() || !window.isEmpty();
    }

    ExportState state() {
        return new ExportState(
                manifest.with(index.roots(), null),
                List.copyOf(window.values()),
                lanesBegun,
                List.copyOf(spans));
    }

    private void proceed(ExportState.Lane lane) {
        window.put(lane.number(), lane);
        if (lane.queries().isEmpty()) {
            progress.add(1, 0);
            return;
        }
        runner.submit(
                new ExportTask(files.reference(), lane.number(), lane.queries()),
                output -> {
                    ExportTask.Exported exported = Codecs.decode(ExportTask.OUTPUT, output);
                    progress.add(0, Block.Totals.of(exported.blocks()).versions());
                    List<Block> blocks = new ArrayList<>(lane.blocks());
                    blocks.addAll(exported.blocks());
                    proceed(new ExportState.Lane(lane.number(), blocks, exported.rest()));
                });
    }

    /// Removes the keys of the first region from some spans, and returns the queries for them.
    private List<VersionQuery> takeLane(Deque<BackupService.Span> rest) {
        ByteSlice end = boundaries.higher(rest.getFirst().range().start());
        KeyRange region = new KeyRange(ByteSlice.EMPTY, end);
        List<VersionQuery> queries = new ArrayList<>();
        while (!rest.isEmpty()
                && region.contains(rest.getFirst().range().start())
                && queries.size() < LANE_QUERIES_MAX) {
            BackupService.Span span = rest.removeFirst();
            queries.add(
                    new VersionQuery(
                            span.range().intersect(region),
                            manifest.since(),
                            manifest.at(),
                            span.isNew(),
                            pageBytes));
            if (end != null && span.range().contains(end)) {
                rest.addFirst(
                        new BackupService.Span(
                                new KeyRange(end, span.range().end()), span.isNew()));
            }
        }
        return queries;
    }
}
