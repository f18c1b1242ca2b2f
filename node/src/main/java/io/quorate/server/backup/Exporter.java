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
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Reads the spans of a backup with [ExportTask]s, and adds their files to its index in key order. It works on a window of
/// [lanes][ExportState.Lane] that moves through the keys, so its memory does not grow with the number of files.
///
/// A lane that reads all rows has the keys of one region. A lane that reads only changes begins with many regions, so that
/// those with few changes share a file. It is halved whenever a file does not hold all that is left of it.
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

    /// In key order.
    private final List<Slot> window = new ArrayList<>();

    private int lanesBegun;

    /// A lane of the window. The halves of a lane keep its number, so that files are numbered in key order.
    private static final class Slot {
        private ExportState.Lane lane;
        private boolean isRunning;

        Slot(ExportState.Lane lane) {
            this.lane = lane;
        }
    }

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
        long done = (long) lanesBegun - state.lanes().size();
        long regions = done;
        long records = manifest.totals().versions();
        for (ExportState.Lane lane : state.lanes()) {
            window.add(new Slot(lane));
            regions += regionStarts(lane.queries()).size();
            records += Block.Totals.of(lane.blocks()).versions();
        }
        for (Deque<BackupService.Span> rest = new ArrayDeque<>(spans); !rest.isEmpty(); ) {
            regions += regionStarts(takeLane(rest)).size();
        }
        progress = runner.begin("copying", regions);
        progress.printAs("read", regions);
        progress.add(done, records);
    }

    /// Works for a moment. Returns false once all is written.
    boolean advance() throws IOException {
        for (int at = 0; runner.hasRoom() && (at < window.size() || beginLane()); at++) {
            Slot slot = window.get(at);
            if (!slot.isRunning && !slot.lane.queries().isEmpty()) {
                submit(slot);
            }
        }
        runner.advance();
        while (!window.isEmpty() && window.getFirst().lane.queries().isEmpty()) {
            for (Block block : window.removeFirst().lane.blocks()) {
                index.add(block);
            }
        }
        return !spans.isEmpty() || !window.isEmpty();
    }

    /// The lanes get distinct numbers, by which a driver of 0.7.0 tells them apart.
    ExportState state() {
        List<ExportState.Lane> lanes = new ArrayList<>();
        int number = lanesBegun - window.size();
        for (Slot slot : window) {
            lanes.add(new ExportState.Lane(++number, slot.lane.blocks(), slot.lane.queries()));
        }
        return new ExportState(
                manifest.with(index.roots(), null), lanes, lanesBegun, List.copyOf(spans));
    }

    /// Adds the next lane to the window. Returns false if there is none, or no room for it.
    private boolean beginLane() {
        if (spans.isEmpty() || window.size() >= WINDOW_FACTOR * runner.capacity()) {
            return false;
        }
        window.add(new Slot(new ExportState.Lane(++lanesBegun, List.of(), takeLane(spans))));
        return true;
    }

    private void submit(Slot slot) {
        slot.isRunning = true;
        runner.submit(
                new ExportTask(files.reference(), slot.lane.number(), slot.lane.queries()),
                output -> finishTask(slot, Codecs.decode(ExportTask.OUTPUT, output)));
    }

    private void finishTask(Slot slot, ExportTask.Exported exported) {
        ExportState.Lane lane = slot.lane;
        List<VersionQuery> rest = exported.rest();
        List<Integer> starts = regionStarts(rest);
        progress.add(
                (long) regionStarts(lane.queries()).size() - starts.size(),
                Block.Totals.of(exported.blocks()).versions());
        if (starts.size() > 1) {
            int half = starts.get(starts.size() / 2);
            List<VersionQuery> second = rest.subList(half, rest.size());
            window.add(
                    window.indexOf(slot) + 1,
                    new Slot(new ExportState.Lane(lane.number(), List.of(), second)));
            lanesBegun++;
            rest = rest.subList(0, half);
        }
        List<Block> blocks = new ArrayList<>(lane.blocks());
        blocks.addAll(exported.blocks());
        slot.lane = new ExportState.Lane(lane.number(), blocks, rest);
        slot.isRunning = false;
    }

    /// Returns the positions of the queries that are the first of their regions.
    private List<Integer> regionStarts(List<VersionQuery> queries) {
        return IntStream.range(0, queries.size())
                .filter(at ->
                        at == 0 || !regionOf(queries.get(at - 1)).equals(regionOf(queries.get(at))))
                .boxed()
                .toList();
    }

    private KeyRange regionOf(VersionQuery query) {
        return regionOf(query.range().start());
    }

    /// Returns all keys up to the end of a key's region.
    private KeyRange regionOf(ByteSlice key) {
        return new KeyRange(ByteSlice.EMPTY, boundaries.higher(key));
    }

    /// Removes the keys of the first lane from some spans, and returns the queries for them.
    private List<VersionQuery> takeLane(Deque<BackupService.Span> rest) {
        List<VersionQuery> queries = new ArrayList<>();
        KeyRange first = regionOf(rest.getFirst().range().start());
        boolean readsAllRows = false;
        while (!rest.isEmpty() && queries.size() < LANE_QUERIES_MAX) {
            BackupService.Span span = rest.getFirst();
            KeyRange region = regionOf(span.range().start());
            readsAllRows |= span.isNew();
            if (readsAllRows && !region.equals(first)) {
                break;
            }
            rest.removeFirst();
            queries.add(
                    new VersionQuery(
                            span.range().intersect(region),
                            manifest.since(),
                            manifest.at(),
                            span.isNew(),
                            pageBytes));
            ByteSlice end = region.end();
            if (end != null && span.range().contains(end)) {
                rest.addFirst(
                        new BackupService.Span(
                                new KeyRange(end, span.range().end()), span.isNew()));
            }
        }
        return queries;
    }
}
