/// Builds and drops indexes while writers go on, after F1's online schema change.
///
/// An index passes through the states of [io.quorate.sql.catalog.part.IndexDescriptor.State], one committed
/// table version each. A version accepts the writers of the one before it, and the next step waits
/// until those have ended. So at most two adjacent states write at a time, and these are safe together:
/// nobody adds entries while a writer could leave them behind, and the backfill starts once every writer
/// maintains the index.
///
/// The states and the backfill's checkpoint are stored, and every step checks them first. Any node can
/// therefore continue a job, and two that run the same job do no harm.
@NullMarked
package io.quorate.sql.ddl.online;

import org.jspecify.annotations.NullMarked;
