/// Who is connected to the cluster and what they do: for `pg_stat_activity`, `pg_cancel_backend` and
/// `pg_terminate_backend`, on whatever node they are asked.
@NullMarked
package io.quorate.sql.activity;

import org.jspecify.annotations.NullMarked;
