package io.quorate.region.internal;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.TimestampOracle;
import java.util.List;

/// A store's answer to the marks of garbage collection: the keys of the regions that it leads and
/// that need no visit. A range may span several regions. Cluster version 7.
///
/// @param lockFree no transaction that started before the safe point has a lock here, or can get one
/// @param clean the part of `lockFree` that has no garbage
public record CollectionSurvey(List<KeyRange> lockFree, List<KeyRange> clean) {
    /// Takes marks that the oracle has stored.
    public static final Service<TimestampOracle.Marks, CollectionSurvey> SERVICE =
            new Service<>(
                    "region-collection-survey",
                    Codecs.versioned(1, TimestampOracle.Marks.class),
                    Codecs.versioned(1, CollectionSurvey.class));
}
