/// Statistics, plan choice and plan caching, tested through sessions.
@NullMarked
package io.quorate.sql.script.plans;

import org.jspecify.annotations.NullMarked;
