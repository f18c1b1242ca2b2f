/// The features that each cluster version adds.
@NullMarked
package io.quorate.common.version;

import org.jspecify.annotations.NullMarked;
