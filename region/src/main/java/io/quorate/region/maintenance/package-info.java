/// A store's part in checks of replicas and in compactions that an operator asks for.
@NullMarked
package io.quorate.region.maintenance;

import org.jspecify.annotations.NullMarked;
