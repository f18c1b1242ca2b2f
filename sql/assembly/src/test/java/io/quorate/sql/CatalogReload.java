package io.quorate.sql;

/// Updates the catalog of an engine that gets no announcements of schema changes.
public final class CatalogReload {
    private CatalogReload() {}

    public static void run(QuorateSql engine) {
        engine.utilities().schemas().reload();
    }
}
