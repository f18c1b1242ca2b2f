/// Where to split a region: by size ([RegionSize]), by load ([RegionLoad]), or ahead of a bulk load ([PreSplitter]).
/// [CommitSample] and [PeakSize] tell where a boundary should not stay.
@NullMarked
package io.quorate.region.split;

import org.jspecify.annotations.NullMarked;
