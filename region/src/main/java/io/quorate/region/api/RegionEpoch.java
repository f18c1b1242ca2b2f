package io.quorate.region.api;

/// Grows whenever a region's borders (`version`) or its members (`confVersion`) change.
public record RegionEpoch(long version, long confVersion) {
    /// Of two descriptors that share keys, whether this is the later one's.
    public boolean isAfter(RegionEpoch other) {
        return version != other.version ? version > other.version : confVersion > other.confVersion;
    }

    @Override
    public String toString() {
        return version + "." + confVersion;
    }
}
