package io.quorate.raftstore.driver;

/// The part of [io.quorate.raftstore.RaftStoreConfig] that loops and cores need.
///
/// @param entryCacheBytesMax of one loop
public record DriverConfig(
        int tickMillis,
        int electionTicks,
        int heartbeatTicks,
        int loops,
        int appliers,
        long entryCacheBytesMax,
        long uncommittedBytesMax) {}
