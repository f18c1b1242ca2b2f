package io.quorate.sql.index.vector;

/// The postings around one centroid. The centroid of an id never changes.
///
/// @param version that of the head when its postings last changed
/// @param removed how many postings users' changes have taken from it
@SuppressWarnings("ArrayRecordComponent") // Partitions are compared by their ids.
record Partition(long id, long version, int size, int removed, float[] centroid) {}
