/// The control files, scripts and versions of the extensions that can be installed.
@NullMarked
package io.quorate.sql.catalog.extension;

import org.jspecify.annotations.NullMarked;
